// SPDX-License-Identifier: Apache-2.0

internal import Primitives

// The one step that every change of terms goes through, wherever it comes from.
extension ProductTerms<Draft> {
    private static var proposalDayCount: Int { 14 }
    /// Another portal, or this one, tries a due change again after this long.
    private static var attemptMilliseconds: Int64 { 60_000 }

    /// Who would lose what. Changes nothing.
    ///
    /// - Parameter inCluster: The terms in the cluster that the action changes, with their new values.
    public func impacts(of action: TermsAction, _ inCluster: [Promise], in environment: String, by account: Account)
        throws -> [TermsImpact]
    {
        try impacts(of: differences(by: action, inCluster, in: environment, by: account))
    }

    /// Lets an action pass unless readers would lose something by it without notice. The caller then makes it.
    ///
    /// - Parameter id: A unique id for a new proposal.
    /// - Returns: Nil if it passes. Otherwise its proposal, of which the readers know nothing until it is announced.
    ///   Of a topic's edit it holds only the settings by which they lose: see `TopicEdit.rest`.
    public mutating func admit(
        _ action: TermsAction, _ inCluster: [Promise], in environment: String, id: String, by account: Account
    ) throws -> PendingChange? {
        var differences = try differences(by: action, inCluster, in: environment, by: account)
        let isFree = try impacts(of: differences).allSatisfy {
            try $0.product.noticeDays == 0 && draft.products.answers(for: $0.product, account)
        }
        guard !isFree else {
            try supersede(by: differences, account) { !$0.isDue(at: $1) }
            try expect(differences, by: account.email, remark: nil)
            return nil
        }
        let action = try trimmed(action, with: &differences)
        let same = try differences.keys.flatMap(pending).first { $0.action == action && $0.differences == differences }
        if let same { return same }
        try supersede(by: differences, account) { change, _ in change.dueAt == nil }
        let change = PendingChange(
            id: id, environment: environment, action: action, differences: differences, proposedBy: account.email,
            proposedAt: now, nextAttemptAt: now.advanced(byDays: Self.proposalDayCount))
        put(change)
        for name in change.products {
            guard var terms = try published(name) else { continue }
            terms.pending.append(id)
            put(terms)
        }
        try tellOwners(of: change, by: account)
        return change
    }

    /// Tells the readers of a proposal, and starts its notice period.
    ///
    /// - Parameter isEarly: Cuts the notice period short, also of a change that is announced already.
    public mutating func announce(
        _ id: String, of product: String, reason: String?, isEarly: Bool = false, by account: Account
    ) throws -> PendingChange {
        var change = try change(id, of: product, for: account)
        let tenant = try draft.products.product(product, for: account).tenant
        guard try decides(change, account), try !isEarly || draft.role(of: account, in: tenant) == .admin else {
            let owner = isEarly ? "" : "the owner of \(change.products.listed(atMost: 10)), or "
            throw TenancyRefusal.forbidden(needs: "\(owner)the role 'admin' in tenant '\(tenant)'")
        }
        guard change.dueAt == nil || isEarly && !change.isDue(at: now) else { return change }
        let reason = try draft.text(
            reason ?? "", "reason", countMax: 1_000, example: "A court has ordered it", isOptional: !isEarly)
        let dueAt = isEarly ? now : now.advanced(byDays: try noticeDays(of: change))
        (change.announcedBy, change.dueAt, change.nextAttemptAt, change.isEarly) = (
            account.email, dueAt, dueAt, isEarly
        )
        if !reason.isEmpty { change.reason = reason }
        try supersede(by: change.differences, account) { other, now in other.id != id && !other.isDue(at: now) }
        put(change)
        try record(.announced, of: change, remark: change.schedule, by: account)
        for name in change.products { _ = try tell(about: name) }
        return change
    }

    /// Takes a change back. Its author may do so too.
    public mutating func withdraw(_ id: String, of product: String, by account: Account) throws {
        let change = try change(id, of: product, for: account)
        guard try decides(change, account) || account.isMeant(by: change.proposedBy, at: change.proposedAt) else {
            throw TenancyRefusal.forbidden(needs: "the change's author, the product's owner, or the role 'admin'")
        }
        try withdraw(change, because: nil, by: account)
    }

    /// Claims a change whose time has come, and lets its action pass `admit`. A proposal lapses instead.
    ///
    /// - Returns: The change and the person in whose name the caller makes it; nil if there is nothing to make.
    public mutating func begin(_ id: String) throws -> (change: PendingChange, account: Account)? {
        guard var change = try find(PendingChange.self, id), change.nextAttemptAt <= now else { return nil }
        let tenant = try change.products.compactMap { try find(Product.self, $0) }.first?.tenant ?? ""
        let people = try [change.proposedBy, change.announcedBy ?? ""].compactMap { try find(Account.self, $0) }
            .filter { try !$0.isDisabled && draft.role(of: $0, in: tenant) ?? .viewer >= .developer }
        let topic = try change.action.topic.flatMap { try find(OwnedTopic.self, OwnedTopic.id(change.environment, $0)) }
        let isSameTopic = change.action.topic == nil || topic.map { $0.createdAt <= change.proposedAt } == true
        guard change.dueAt != nil, isSameTopic, let account = people.first else {
            let cause = isSameTopic ? "Those who wanted it have left the team." : "The topic was deleted."
            try withdraw(change, because: cause, by: nil)
            return nil
        }
        change.nextAttemptAt = now.advanced(byMilliseconds: Self.attemptMilliseconds)
        put(change)
        let remark = (change.isEarly ? "The notice period was cut short." : "It was announced.") + change.reasonText
        try expect(change.differences, by: change.announcedBy ?? account.email, remark: remark)
        return (change, account)
    }

    /// Ends a change that `begin` has handed out.
    ///
    /// - Parameter refusal: Why it cannot be made; nil if it was.
    public mutating func finish(_ id: String, refusal: String?) throws {
        guard let change = try find(PendingChange.self, id) else { return }
        guard let refusal else { return try remove(change) }
        for name in change.products {
            guard var terms = try published(name) else { continue }
            terms.expected.removeAll { expected in change.losses(of: name).contains { $0.to == expected.promise } }
            put(terms)
        }
        try withdraw(change, because: "It could not be made: \(refusal)", by: nil)
    }

    /// Ends or masks an access at once, which a leak may call for, and notes that in its product's history.
    public mutating func restrict(request id: String, masks: Bool, reason: String?, by account: Account) throws
        -> ApprovalRequest
    {
        let action = TermsAction.restrict(request: id, masks: masks)
        let differences = try differences(by: action, [], in: "", by: account)
        let isAnnounced = try differences.keys.flatMap(pending).contains { $0.action == action && $0.isDue(at: now) }
        let request =
            try masks
            ? draft.grants.mask(request: id, reason: reason, by: account)
            : draft.requests.revoke(id, reason: reason, by: account)
        try draft.requests.tellOfTwins(of: request, masks: masks, by: account)
        for (name, differences) in differences {
            guard var terms = try published(name) else { continue }
            let remark = isAnnounced ? "It was announced." : "It took effect at once."
            try record(
                TermsEntry(event: .restricted, at: now, by: account.email, differences: differences, remark: remark),
                in: &terms)
            put(terms)
        }
        return request
    }

    // MARK: Idle topics

    /// The steps of a topic's retirement are their own announcement, if they let readers read for long enough.
    func requireNotice(seconds: Int64, ofRetiring topic: OwnedTopic) throws {
        for product in try products(concernedBy: .deleteTopic(topic.name), in: topic.environment) {
            let needed = Int64(product.noticeDays) * 86_400
            guard seconds < needed, try !dependants(of: product, on: topic.deletion).isEmpty else { continue }
            throw TenancyRefusal.invalid(
                field: "askedSeconds",
                "has to leave the readers of \(product.name), with readOnlySeconds, their notice period of "
                    + "\(product.noticeDays) days", validValue: "\(needed)")
        }
    }

    /// A step before its time may cut readers off within their notice period only for a reason, which they are told.
    mutating func admit(advancing retirement: Retirement, reason: String?, by account: Account) throws {
        guard let topic = try find(OwnedTopic.self, OwnedTopic.id(retirement.environment, retirement.topic)) else {
            return
        }
        let reason = try draft.text(reason ?? "", "reason", countMax: 1_000, example: "", isOptional: true)
        let cutAt = now.advanced(
            byMilliseconds: retirement.step == .asked ? retirement.schedule.readOnlySeconds * 1_000 : 0)
        for product in try products(concernedBy: .deleteTopic(topic.name), in: topic.environment) {
            let (end, readers) = (
                retirement.createdAt.advanced(byDays: product.noticeDays),
                try dependants(of: product, on: topic.deletion)
            )
            guard cutAt < end, !readers.isEmpty else { continue }
            guard !reason.isEmpty else {
                throw TenancyRefusal.conflict(
                    .noticePeriod,
                    "the readers of \(product.name) have their notice period until \(end.minuteText). This concerns "
                        + "\(readers.text). To cut it short, give a reason: in the topic's settings, or with --reason")
            }
            let remark = "The notice period was cut short. The reason: \(reason)"
            let text = "\(topic.name) is retired early, and can be read until \(cutAt.minuteText). \(remark)"
            try tellUsers(of: [topic], of: product, key: "retirement/\(retirement.id)", text)
            guard var terms = try published(product.name) else { continue }
            try record(
                TermsEntry(event: .announced, at: now, by: account.email, differences: topic.deletion, remark: remark),
                in: &terms)
            put(terms)
        }
    }

    mutating func expect(endOf topic: OwnedTopic, by retirement: Retirement) throws {
        for product in try products(concernedBy: .deleteTopic(topic.name), in: topic.environment) {
            try expect([product.name: topic.deletion], by: retirement.createdBy, remark: "It was retired in steps.")
        }
    }

    // MARK: Pending changes

    private func change(_ id: String, of product: String, for account: Account) throws -> PendingChange {
        _ = try draft.products.product(product, for: account, as: .developer)
        guard let change = try pending(for: product).first(where: { $0.id == id }) else {
            throw TenancyRefusal.notFound("pending change", name: id)
        }
        return change
    }

    /// Withdraws the pending changes of the same terms, so that none of them undoes a later decision.
    private mutating func supersede(
        by differences: [String: [TermDifference]], _ account: Account,
        where isMeant: (PendingChange, Timestamp) -> Bool
    ) throws {
        for name in differences.keys.sorted() {
            for change in try pending(for: name) where change.overlaps(differences) && isMeant(change, now) {
                try withdraw(change, because: "A later change has replaced it.", by: account)
            }
        }
    }

    mutating func withdraw(_ change: PendingChange, because cause: String?, by account: Account?) throws {
        if change.dueAt != nil {
            try record(.withdrawn, of: change, remark: cause, by: account)
            try tellOfWithdrawal(change, because: cause)
        }
        try remove(change)
    }

    mutating func remove(_ change: PendingChange) throws {
        delete(change)
        for name in change.products {
            try draft.notices.end(change.noticeKey(for: name))
            guard var terms = try published(name) else { continue }
            terms.pending.removeAll { $0 == change.id }
            put(terms)
        }
    }

    private mutating func record(
        _ event: TermsEntry.Event, of change: PendingChange, remark: String?, by account: Account?
    ) throws {
        for name in change.products {
            guard var terms = try published(name), case let losses = change.losses(of: name), !losses.isEmpty
            else { continue }
            try record(
                TermsEntry(event: event, at: now, by: account?.email, differences: losses, remark: remark), in: &terms)
            put(terms)
        }
    }

    private mutating func expect(_ differences: [String: [TermDifference]], by email: String, remark: String?) throws {
        for (name, differences) in differences.sorted(by: { $0.key < $1.key }) {
            guard var terms = try published(name) else { continue }
            for promise in differences.map(\.to) where promise.term != .access && promise.term != .copy {
                guard remark != nil || !terms.expected.contains(where: { $0.promise == promise }) else { continue }
                terms.expected.removeAll { $0.promise.key == promise.key }
                terms.expected.append(.init(promise: promise, by: email, at: now, remark: remark))
            }
            put(terms)
        }
    }
}

extension OwnedTopic {
    fileprivate var deletion: [TermDifference] {
        [TermDifference(from: "true", to: Promise(.included, of: name, "", isBreaking: true))]
    }
}
