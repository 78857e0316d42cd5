// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Settings
package import Tenancy
internal import Text

/// Takes a change of terms from its proposal to the operation that makes it, and ends or masks granted access.
package struct TermsChangeService: SubjectService {
    package let context: ServiceContext
    @Given var completenessService: CompletenessService
    @Given var grantService: GrantService
    @Given var lakeService: LakeService
    @Given var productService: ProductService
    @Given var requestService: RequestService
    @Given var schemaService: SchemaService
    @Given var termsService: TermsService
    @Given var topicService: TopicService

    /// Tells the readers of a proposal. Returns once all have their notice, and the change is made if it is due.
    ///
    /// - Parameter isEarly: Makes it now, without waiting for the end of the notice period.
    @discardableResult
    package func announce(_ id: String, of product: String, reason: String?, isEarly: Bool = false, by account: Account)
        async throws -> PendingChange
    {
        // A due change is claimed at once. Otherwise the job could take it, and this call return before it is made.
        let announced = try await store.change { draft in
            let change = try draft.terms.announce(id, of: product, reason: reason, isEarly: isEarly, by: account)
            return Announced(change: change, author: try draft.terms.begin(id)?.account)
        }
        let change = announced.change
        try await reviewProducts(of: change)
        if let author = announced.author, let refusal = try await make(change, by: author) {
            throw TenancyRefusal.conflict(.wrongState, refusal)
        }
        return change
    }

    private struct Announced: Codable, Sendable {
        let change: PendingChange
        /// Set if this attempt has claimed the change. A retry leaves an interrupted change to the job.
        var author: Account?

        private enum CodingKeys: String, CodingKey { case change }
    }

    package func withdraw(_ id: String, of product: String, by account: Account) async throws {
        try await store.change { try $0.terms.withdraw(id, of: product, by: account) }
    }

    /// Makes what is in force a product's terms. If readers lose by that, it announces so.
    package func accept(termsOf name: String, reason: String?, by account: Account) async throws {
        let product = try await store.read { try $0.products.product(name, for: account, as: .developer) }
        if ChangeTerms.isResuming {
            try await termsService.review(product)
            return
        }
        guard product.isOffered else {
            throw TenancyRefusal.conflict(.wrongState, "product '\(name)' has no terms in force")
        }
        if let waiting = try await termsService.proposal(
            for: .accept(product: name), in: product.environment, by: account)
        {
            try await announce(waiting.change.id, of: name, reason: reason, by: account)
        } else {
            try await termsService.review(product)
        }
    }

    /// Ends an access, or takes an open request back.
    package func revoke(_ id: String, reason: String? = nil, afterNotice: Bool = false, by account: Account)
        async throws -> ApprovalRequest
    {
        try await restrict(request: id, masks: false, reason: reason, afterNotice: afterNotice, by: account)
    }

    /// Turns the full grant of an approved request into a masked one.
    package func mask(request id: String, reason: String?, afterNotice: Bool = false, by account: Account) async throws
        -> ApprovalRequest
    {
        try await grantService.requireEnforcement(
            of: store.read { rows in
                var draft = Draft(rows, at: rows.now)
                return try draft.grants.mask(request: id, reason: reason, by: account)
            })
        return try await restrict(request: id, masks: true, reason: reason, afterNotice: afterNotice, by: account)
    }

    /// Ends or masks an access, or takes an open request back.
    ///
    /// - Parameter afterNotice: Announces it to a product's reader instead. Otherwise it takes effect at once.
    /// - Throws: `AwaitsNotice` for a copy that a product's readers use, unless `afterNotice`.
    private func restrict(request id: String, masks: Bool, reason: String?, afterNotice: Bool, by account: Account)
        async throws -> ApprovalRequest
    {
        let request = try await requestService.request(id, for: account).request
        if ChangeTerms.isResuming {
            try await requestService.bringAbout(request)
            return request
        }
        let action = TermsAction.restrict(request: id, masks: masks)
        var waiting: AwaitsNotice?
        if let copy = request.copy, request.isGrantedCopy {
            waiting = try await termsService.proposal(for: action, in: copy.sourceEnvironment, by: account)
        } else if afterNotice {
            guard let access = request.access, let product = access.product, request.state == .approved else {
                throw TenancyRefusal.invalid(
                    field: "afterNotice", "is only for a granted access to a product, or a copy", validValue: "false")
            }
            _ = try await store.read { try $0.products.product(product, for: account, as: .admin) }
            waiting = try await termsService.proposal(for: action, in: access.environment, by: account)
        }
        guard let waiting else { return try await restrictNow(request: id, masks: masks, reason: reason, by: account) }
        guard afterNotice else { throw waiting }
        try await announce(waiting.change.id, of: waiting.product, reason: reason, by: account)
        return try await requestService.request(id, for: account).request
    }

    private func restrictNow(request id: String, masks: Bool, reason: String?, by account: Account) async throws
        -> ApprovalRequest
    {
        let request = try await store.change {
            try $0.terms.restrict(request: id, masks: masks, reason: reason, by: account)
        }
        try await requestService.bringAbout(request)
        return request
    }

    /// Makes a change that `ProductTerms.begin` has handed out, by the operation that was proposed.
    ///
    /// - Returns: Why it is refused and withdrawn; otherwise nil.
    /// - Throws: If the cluster is in trouble. The job then tries again.
    fileprivate func make(_ change: PendingChange, by account: Account) async throws -> String? {
        var refusal: String?
        do {
            try await ChangeTerms.suspended { try await perform(change, by: account) }
        } catch let error as TenancyRefusal {
            refusal = "\(error.cause)."
        } catch let waiting as AwaitsApproval {
            refusal = "request \(waiting.request.id) waits for a second person."
        } catch is AwaitsNotice {
            refusal = "readers would lose more by now than was announced."
        }
        try await provisioner.store.change { [refusal] in try $0.terms.finish(change.id, refusal: refusal) }
        try await reviewProducts(of: change)
        return refusal
    }

    private func perform(_ change: PendingChange, by account: Account) async throws {
        let environment = change.environment
        switch change.action {
        case .editTopic(let topic, var edit):
            // A change that an earlier portal has stored can list masks, and must not remove those added since.
            let listed = Protection(
                classification: edit.classification.flatMap { .init(rawValue: $0.rawValue) },
                maskedFields: edit.maskedFields ?? [])
            let raise = try await store.read { try $0.find(OwnedTopic.self, OwnedTopic.id(environment, topic)) }?
                .edit(raisingTo: listed)
            (edit.classification, edit.maskedFields) = (raise?.classification, raise?.maskedFields)
            _ = try await topicService.update(topic, in: environment, edit, consent: .givenEarlier, by: account)
        case .setLevel(let topic, let part, let level, let edit):
            if !edit.settings.isEmpty { _ = try await topicService.update(topic, in: environment, edit, by: account) }
            let rules = SchemaRulesEdit(
                level: level.flatMap(CompatibilityLevel.init), validation: nil, deadLetterTopic: nil)
            try await schemaService.editRules(
                rules, for: RecordPart(rawValue: part) ?? .value, of: topic, in: environment, by: account)
        case .register(let topic, let part, let definition):
            _ = try await schemaService.register(
                try SchemaDefinition(JSONValue(parsing: definition)), as: RecordPart(rawValue: part) ?? .value,
                of: topic,
                in: environment, by: account)
        case .setObjectives(let topic, let completeness, let freshness):
            try await completenessService.setObjectives(
                of: topic, in: environment, completeness: completeness, freshness: freshness, by: account)
        case .setTable(let topic, let lag?):
            // The table may have been deleted with the notice running, and must not come back.
            _ = try await lakeService.table(of: topic, in: environment, for: account)
            try await lakeService.switchOn(topic, in: environment, lagSeconds: lag, by: account)
        case .setTable(let topic, nil):
            try await lakeService.switchOff(topic, in: environment, isConfirmed: true, by: account)
        case .setTableRetention(let topic, let days):
            _ = try await lakeService.table(of: topic, in: environment, for: account)
            try await lakeService.switchOn(
                topic, in: environment, lagSeconds: nil, options: LakeOptions(retentionDays: days), isConfirmed: true,
                by: account)
        case .setTables(let product, let lag?):
            try await lakeService.switchOn(product: product, lagSeconds: lag, by: account)
        case .setTables(let product, nil):
            try await lakeService.switchOff(product: product, isConfirmed: true, by: account)
        case .deleteTopic(let topic): try await topicService.delete(topic, in: environment, by: account)
        case .editProduct(let name, var edit):
            if edit.topics != nil {
                // The proposal's own list would undo what the product has gained and lost since.
                var topics = Set(try await productService.product(name, for: account).topics)
                for promise in change.differences[name, default: []].map(\.to) where promise.term == .included {
                    if promise.value.isEmpty { topics.remove(promise.topic) } else { topics.insert(promise.topic) }
                }
                edit.topics = topics.sorted()
            }
            _ = try await productService.update(name, edit, by: account)
        case .retire(let product): _ = try await productService.retire(product, by: account)
        case .accept: break
        case .restrict(let request, masks: true):
            _ = try await mask(request: request, reason: change.reason, by: account)
        case .restrict(let request, masks: false):
            _ = try await restrictNow(request: request, masks: false, reason: change.reason, by: account)
        }
    }

    private func reviewProducts(of change: PendingChange) async throws {
        let products = try await store.read { rows in try change.products.compactMap { try rows.find(Product.self, $0) }
        }
        for product in products { try await termsService.review(product) }
    }
}

extension TenancyRefusal {
    /// A clause, without a full stop.
    package var cause: String {
        switch self {
        case .notFound(let what, let name): "there is no \(what) '\(name)'"
        case .alreadyExists(let what, let name): "there is \(what) '\(name)' already"
        case .forbidden(let needed): "it needs \(needed)"
        case .invalid(let field, let rule, _): "'\(field)' \(rule)"
        case .conflict(_, let message): message
        }
    }
}

extension Job {
    /// Makes the announced changes whose notice has run out, and drops the proposals that nobody has announced.
    package static let termsChanges = Job.repeating("terms", seconds: 2) { worker in
        let due = try await worker.store.read {
            try $0.all(
                PendingChange.self, where: "nextAttemptAt", upTo: $0.now.rawValue, atMost: PortalWorker.batchCount)
        }
        let terms = worker.service.termsChanges
        for id in due.map(\.id) {
            guard let (change, account) = try await terms.provisioner.store.change({ try $0.terms.begin(id) })
            else { continue }
            _ = try await terms.make(change, by: account)
        }
    }
    .woken(by: [.due(PendingChange.self, "nextAttemptAt")])

    /// Keeps a warning up for each access that ends soon.
    package static let expiryWarnings = Job("expiry warnings", seconds: 3) { worker, _ in
        { _ in
            let (due, raised) = try await worker.store.read { rows in
                let limit = rows.now.advanced(byMilliseconds: TopicAccess.warningMilliseconds).rawValue
                let grants = try rows.all(TopicAccess.self, where: "expiresAt", upTo: limit, atMost: .max)
                let due = grants.compactMap { grant in grant.warningKey(at: rows.now).map { ($0, grant.id) } }
                return (Dictionary(due) { $1 }, try rows.notices.conditionKeys(of: .accessExpiring, at: rows.now))
            }
            for key in raised.symmetricDifference(due.keys).sorted() {
                try await worker.store.change { draft in
                    if let id = due[key] { try draft.requests.warn(ofExpiring: id) } else { try draft.notices.end(key) }
                }
            }
            return Job.rest(afterHandling: due.count)
        }
    }
    .woken(by: [
        .due(TopicAccess.self, "expiresAt", milliseconds: -TopicAccess.warningMilliseconds),
        .having(Notice.self, "type", among: [NoticeType.accessExpiring.rawValue]),
    ])
}
