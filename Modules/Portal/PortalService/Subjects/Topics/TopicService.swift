// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Primitives
package import Tenancy
internal import WireProtocol

/// A topic as its page shows it.
package struct TopicView: Sendable {
    package var topic: OwnedTopic
    /// nil if the topic has no known owner.
    package var owner: Tenant?
    /// The account's role in the owning tenant; nil if the account may see only the catalogue entry.
    package var role: TenantRole?
    /// Whether the account may see records: a member of the owner, or of a tenant whose applications read them.
    package var showsRecords = false
    /// Nil unless only a Kafka Connect worker reads the topic.
    package var storage: WorkerTopic?
    /// The access granted to applications of other tenants. Empty unless the account is a member of the owner.
    package var access: [TopicAccess] = []
    /// The access granted to the account itself, and to applications of its tenants.
    package var ownAccess: [TopicAccess] = []
    /// The latest retirement. Accounts outside the owning tenant see only one that is under way.
    package var retirement: Retirement?
    /// The open request to weaken its protection. Nil unless the account is a member of the owner.
    package var weakening: ApprovalRequest?
    /// The products that have the topic, as far as the account may see them.
    package var products: [Product] = []
    /// The head of the product that has only this topic. The portal shows the two as one thing.
    package var asProduct: ProductDetails?
    /// Nil unless a link fills the topic from another cluster.
    package var mirror: TopicMirror?
    /// Whether it is a mirror that gets its owner and its catalogue entry from its source.
    package var followsSource = false
    /// Its own mirrors in the portal's environments.
    package var mirrors: [TopicMirror] = []
    package var table: LakeTable?
    /// Whether it has no table, and another topic's table has the name by which SQL would know it.
    package var isSQLNameTaken = false
    /// nil while the cluster does not answer, or has no such topic.
    package var live: LiveTopic?

    /// Whether the account may change the topic.
    package var mayEdit: Bool { role ?? .viewer >= .developer }
    /// A mirror gets its schemas from its source.
    package var mayEditSchemas: Bool { mayEdit && mirror == nil }
    package var isRetiring: Bool { retirement?.isUnderWay ?? false }
    /// Whether the account may see its schemas, and so the names of its masked fields.
    package var showsSchemas: Bool {
        !topic.classification.isRestricted || role != nil || ownAccess.contains(where: \.isInEffect)
    }
}

/// The catalogue, and the topics that tenants own.
package struct TopicService: SubjectService {
    package let context: ServiceContext
    @Given var protectionService: ProtectionService
    @Given var tenantService: TenantService
    @Given var termsService: TermsService

    /// The first topics of a tenant, sorted by environment and name. Every account may see them.
    package func list(tenant: String, atMost count: Int = 50) async throws -> Page<OwnedTopic> {
        let found = try await store.read { rows in
            try rows.all(OwnedTopic.self, matching: ["tenant": tenant], atMost: count + 1)
                .filter { try !rows.workers.isStorage($0) }
        }
        return Page(items: Array(found.prefix(count)), next: found.count > count ? count : nil)
    }

    /// What the catalogue knows of a topic, without `live`.
    package func entry(of name: String, in environment: String? = nil, for account: Account) async throws -> TopicView {
        let environment = try self.environment(environment)
        try await provisioner.catalog(name, in: environment)
        return try await store.read { try $0.view(of: name, in: environment.name, for: account) }
    }

    /// - Parameter readers: Whether members of the owner get the lag of the topic's consumer groups too.
    package func topic(
        _ name: String, in environment: String? = nil, readers: Bool = true, for account: Account
    ) async throws -> TopicView {
        var view = try await entry(of: name, in: environment, for: account)
        let environment = try self.environment(environment)
        var live: LiveTopic?
        do {
            try environment.requireAnswers()
            live = try await environment.within(environment.ifHealthy(.topicFacts)) {
                [readers = readers && view.role != nil] in
                try await environment.topics.describe(name, readers: readers)
            }
        } catch {
            guard (error as? RPCError)?.code == .notFound else { return view }
        }
        if live?.id != view.topic.topicID || live == nil || live?.protection != view.topic.inCluster {
            try await provisioner.lookAgain(at: name, in: environment)
            view = try await store.read { try $0.view(of: name, in: environment.name, for: account) }
            if view.role == nil { live?.readers = [] }
        }
        if !view.showsSchemas { live?.withholdFieldNames() }
        view.live = live
        return view
    }

    /// The result of asking for a new topic.
    package enum TopicOutcome: Sendable {
        case created(OwnedTopic)
        /// The topic breaks a policy, so a platform administrator has to approve it.
        case asked(ApprovalRequest)
    }

    /// Creates a topic, or asks the platform's administrators for it if it breaks rules that they may set aside.
    package func create(
        _ plan: TopicPlan, of tenant: String, in environment: String? = nil, by account: Account
    ) async throws -> TopicOutcome {
        let environment = try self.environment(environment)
        try await environment.topics.probeIfSilent()
        try await tenantService.claimName(of: tenant, in: environment, by: account)
        let planned = try await planned(plan, of: tenant, in: environment, by: account)
        let violations = try await environment.topics.violations(of: planned)
        if let violation = violations.first(where: { !$0.isNegotiable }) { throw violation.refusal }
        guard violations.isEmpty else {
            let id = Secret.random(count: 12)
            let request = try await store.change {
                try $0.requests.requestTopic(
                    id: id, plan, violations: violations.map(\.message), of: tenant, in: environment.name, by: account)
            }
            guard request.state == .approved, case .topic(let topic, _) = request.subject else {
                return .asked(request)
            }
            return .created(try await settled(topic))
        }
        let topic = try await store.change { try $0.topics.create(plan, of: tenant, in: environment.name, by: account) }
        return .created(try await settled(topic))
    }

    /// The rules that a planned topic breaks; empty if it would be created without approval.
    ///
    /// - Parameter tenant: If it does not exist yet, the check assumes that the account creates it first.
    package func violations(
        of plan: TopicPlan, of tenant: String, in environment: String? = nil, by account: Account
    ) async throws -> [TopicViolation] {
        let environment = try self.environment(environment)
        try await environment.topics.probeIfSilent()
        do {
            return try await environment.topics.violations(
                of: try await planned(plan, of: tenant, in: environment, by: account))
        } catch let refusal as TenancyRefusal {
            guard let violation = TopicViolation(refusal) else { throw refusal }
            return [violation]
        }
    }

    private func planned(
        _ plan: TopicPlan, of tenant: String, in environment: ClusterEnvironment, by account: Account
    ) async throws -> OwnedTopic {
        // A topic that was deleted outside the portal can be made again at once.
        for name in [plan.name, "\(tenant).\(plan.name)"]
        where try await provisioner.isCatalogued(name, in: environment) {
            try await provisioner.lookAgain(at: name, in: environment)
        }
        return try await store.read {
            var draft = Draft($0, at: $0.now)
            if try draft.find(Tenant.self, tenant) == nil { _ = try draft.tenants.create(tenant, by: account) }
            let topic = try draft.topics.plannedTopic(plan, of: tenant, in: environment.name, by: account)
            try $0.checkDeadLetterTopic(in: plan.settings, of: topic)
            return topic
        }
    }

    /// Changes a topic, and returns when its cluster has the change.
    ///
    /// - Parameters:
    ///   - reason: For the person who decides, if the edit weakens the topic's protection.
    ///   - consent: An edit that would destroy records is refused unless this covers them.
    /// - Throws: `AwaitsApproval` for such an edit, and `AwaitsNotice` if the readers of a product lose by it. The
    ///   rest of that edit is made.
    package func update(
        _ name: String, in environment: String? = nil, _ edit: TopicEdit, reason: String? = nil,
        consent: LossConsent = .to(nil), by account: Account
    ) async throws -> OwnedTopic {
        if let earlier = try await RequestReceipts(store: store).earlierDecision(EditDecision.self),
            earlier.edit == edit
        {
            return try await carryOut(earlier)
        }
        let (environment, id) = (try self.environment(environment), Secret.random(count: 12))
        let (review, live, isSoleAdmin, maskMatches) = try await protectionService.review(
            edit, of: name, in: environment, by: account)
        try await requireConsent(consent, to: edit, of: name, in: environment.name)
        if var waiting = try await termsService.proposal(
            for: .editTopic(name, edit), in: environment.name, mayWait: !review.needsApproval, by: account)
        {
            let rest = edit.rest(beside: waiting.change)
            guard rest != edit, rest != TopicEdit() else { throw waiting }
            _ = try await update(name, in: environment.name, rest, reason: reason, consent: .givenEarlier, by: account)
            waiting.isPartial = true
            throw waiting
        }
        let decision = try await store.change { draft in
            let masks = try draft.find(OwnedTopic.self, OwnedTopic.id(environment.name, name))?.maskedFields ?? []
            let (topic, request) = try draft.protections.update(
                name, in: environment.name, edit, over: live, orRequest: id, reason: reason, by: account,
                isSoleAdmin: isSoleAdmin)
            try draft.protections.note(maskMatches: maskMatches, of: topic.id)
            return EditDecision(edit: edit, formerMasks: masks, topic: topic, request: request)
        }
        return try await carryOut(decision)
    }

    private struct EditDecision: Codable, Sendable {
        let edit: TopicEdit
        let formerMasks: [String]
        let topic: OwnedTopic
        let request: ApprovalRequest?
    }

    private func carryOut(_ decision: EditDecision) async throws -> OwnedTopic {
        let formerMasks = decision.formerMasks
        let topic = decision.topic
        let request = decision.request
        if let request, let weakening = request.weakening {
            let step = request.state == .open ? "waits for a second person" : "had nobody else to decide"
            RequestTrail.note { $0.fields.insert("request \(request.id) \(step): \(weakening.auditText)", at: 0) }
        }
        let hasOtherMasks = topic.maskedFields != formerMasks
        if hasOtherMasks, request?.state != .approved {
            let (old, new) = (formerMasks.joined(separator: ", "), topic.maskedFields.joined(separator: ", "))
            RequestTrail.note { $0.fields.insert("masks changed from [\(old)] to [\(new)]", at: 0) }
        }
        guard let request, request.state == .open else { return try await settled(topic) }
        if hasOtherMasks { _ = try await settled(topic) }
        throw AwaitsApproval(request: request, hasAddedMasks: hasOtherMasks)
    }

    /// Applies a topic's row to its cluster, and returns the row as it is then, with the protection that it inherits.
    package func settled(_ topic: OwnedTopic) async throws -> OwnedTopic {
        try await provisioner.settle(topic)
        if topic.state == .requested { await protectionService.followInheritance(of: topic) }
        return try await store.read { try $0.find(OwnedTopic.self, topic.id) } ?? topic
    }
}

extension StoredRows {
    func view(of name: String, in environment: String, for account: Account) throws -> TopicView {
        guard let topic = try find(OwnedTopic.self, OwnedTopic.id(environment, name)) else {
            throw TenancyRefusal.notFound("topic", name: name)
        }
        var view = TopicView(topic: topic, owner: try find(Tenant.self, topic.tenant))
        view.role = try role(of: account, in: topic.tenant)
        let access = try access(to: topic)
        let tenants = try tenantNames(of: account)
        view.ownAccess = access.filter {
            tenants.contains($0.application.tenantPrefix) || $0.application == account.party
        }
        view.showsRecords =
            view.role != nil
            || view.ownAccess.contains { $0.operation == .read && $0.isInEffect && !$0.awaitsMasks(of: topic) }
        view.storage = try workers.storage(name, in: environment)
        if view.storage != nil { view.showsRecords = false }
        if view.role != nil { view.access = access }
        if view.role != nil { view.weakening = try protections.openRequests(toWeaken: topic).first }
        view.products = try products.list(ofTopic: name, in: environment).filter { try products.sees($0, account) }
        view.asProduct = try view.products.sole.map { try head(of: $0, for: account) }
        (view.mirror, view.mirrors) = (try regions.mirror(topic), try regions.mirrors(of: topic))
        view.table = try lake.table(of: topic)
        let sqlName = LakeName.id(environment, LakeName.standardFullName(for: topic))
        view.isSQLNameTaken = try view.table == nil && find(LakeName.self, sqlName) != nil
        view.followsSource = try view.mirror != nil && regions.followsSource(topic)
        view.retirement = try retirements.list(of: name, in: environment).last {
            try $0.isUnderWay || retirements.role(of: account, in: $0) != nil
        }
        return view
    }

    func access(to topic: OwnedTopic) throws -> [TopicAccess] {
        try all(TopicAccess.self, where: "topic", is: topic.name)
            .filter { $0.environment == topic.environment && $0.state != .removing }
    }

    /// Whether the account belongs to the tenant whose prefix `name` has.
    func isMember(_ account: Account, of name: String) throws -> Bool {
        try role(of: account, in: String(name.prefix { $0 != "." })) != nil
    }
}
