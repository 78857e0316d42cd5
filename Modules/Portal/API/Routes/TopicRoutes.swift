// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Tenancy
internal import Text

extension PortalAPI {
    var topicRoutes: [Route] {
        [
            Route(
                .get, "topics", "The catalogue of topics", .account, query: [.search, .tenant, .cursor, .limit],
                use: topics),
            Route(
                .post, "tenants/{tenant}/topics", "Create a topic, or ask for one outside the guardrails", .developer,
                use: createTopic),
            Route(
                .post, "tenants/{tenant}/topics/check", "What stands against a topic; nothing is created", .developer,
                use: checkTopic),
            Route(
                .get, "topics/{topic}", "One topic, as people and its cluster know it", .account, query: [.environment],
                use: topic),
            Route(
                .patch, "topics/{topic}", "Change a topic", .developer, query: [.environment], isVersioned: true,
                use: editTopic),
            Route(
                .post, "topics/{topic}/check", "What stands against a change of a topic; nothing is changed",
                .developer,
                query: [.environment], use: checkEdit),
            Route(
                .put, "topics/{topic}/owner", "Say whose a topic is that the cluster has", .platformAdmin,
                query: [.environment], use: adoptTopic),
            Route(
                .delete, "topics/{topic}", "Delete a topic with its records", .admin, query: [.environment],
                isVersioned: true, use: deleteTopic),
            Route(
                .get, "topics/{topic}/records", "The latest records, with what is masked hidden", .viewer,
                query: [.environment, .limit], use: records),
        ]
    }

    private func topics(_ call: Call) async throws -> OK<List<TopicItem>> {
        let (start, count) = try call.page()
        let page = try await service.topics(
            search: call.query(.search) ?? "", tenant: call.query(.tenant), from: start, atMost: count)
        return OK(List(page, TopicItem.init))
    }

    private func createTopic(
        _ call: Call, _ new: NewTopic
    ) async throws -> Either<Created<CreatedTopic>, Accepted<AskedTopic>> {
        if let topic = try await call.repeated(OwnedTopic.self) {
            return .first(Created(CreatedTopic(try await service.provisioner.settled(topic))))
        }
        if let request = try await call.repeated(ApprovalRequest.self), case .topic(let topic, _) = request.subject {
            guard request.state == .approved else { return .second(Accepted(AskedTopic(request: request.id))) }
            return .first(Created(CreatedTopic(try await service.provisioner.settled(topic))))
        }
        switch try await call.service.createTopic(
            new.plan, of: call.path("tenant"), in: new.environment, by: call.account)
        {
        case .created(let topic): return .first(Created(CreatedTopic(topic)))
        case .asked(let request): return .second(Accepted(AskedTopic(request: request.id)))
        }
    }

    private func checkTopic(_ call: Call, _ new: NewTopic) async throws -> OK<TopicCheck> {
        let violations = try await service.violations(
            of: new.plan, of: call.path("tenant"), in: new.environment, by: call.account)
        return OK(TopicCheck(violations: violations.map(ViolationView.init)))
    }

    private func topic(_ call: Call) async throws -> OK<TopicDetails> {
        let view = try await service.topic(call.path("topic"), in: call.query(.environment), for: call.account)
        return OK(TopicDetails(view), version: try view.topic.version())
    }

    private func editTopic(_ call: Call, _ edit: TopicChange) async throws -> OK<TopicItem> {
        let (name, environment) = (try call.path("topic"), try service.environment(call.query(.environment)).name)
        let topic = try await call.editing(OwnedTopic.self, OwnedTopic.id(environment, name)).updateTopic(
            name, in: environment, edit.edit, by: call.account)
        return OK(TopicItem(topic), version: try topic.version())
    }

    private func checkEdit(_ call: Call, _ edit: TopicChange) async throws -> OK<TopicCheck> {
        let violations = try await service.violations(
            of: edit.edit, to: call.path("topic"), in: call.query(.environment), by: call.account)
        return OK(TopicCheck(violations: violations.map(ViolationView.init)))
    }

    private func adoptTopic(_ call: Call, _ adoption: Adoption) async throws -> OK<TopicItem> {
        let topic = try await call.service.adoptTopic(
            call.path("topic"), of: adoption.tenant, in: call.query(.environment), by: call.account)
        return OK(TopicItem(topic), version: try topic.version())
    }

    private func deleteTopic(_ call: Call) async throws -> Done {
        let (name, environment) = (try call.path("topic"), try service.environment(call.query(.environment)).name)
        try await call.editing(OwnedTopic.self, OwnedTopic.id(environment, name)).deleteTopic(
            name, in: environment, by: call.account)
        return Done()
    }

    private func records(_ call: Call) async throws -> OK<List<RecordView>> {
        let records = try await service.records(
            of: call.path("topic"), in: call.query(.environment), for: call.account, atMost: call.page().count)
        return OK(List(items: records.map(RecordView.init)))
    }
}

private struct NewTopic: APIBody {
    /// The tenant's prefix is optional.
    var name: String
    /// nil takes the cluster's default.
    var partitions: Int32?
    var settings: [String: SettingText]?
    var description: String?
    var classification: OwnedTopic.Classification?
    var environment: String?
    static let example = NewTopic(
        name: "orders", partitions: 6, settings: ["retention.ms": "604800000"], description: "Orders as they come in",
        classification: .internal, environment: "production")
    static let rules: [String: JSONValue] = [
        "name": ["pattern": "^[a-z][a-z0-9.-]{0,119}[a-z0-9]$"], "description": .text(1_000),
        "partitions": ["minimum": 1, "maximum": 10_000],
    ]

    var plan: TopicPlan {
        var plan = TopicPlan(name: name)
        plan.partitionCount = partitions ?? 0
        plan.settings = settings?.mapValues(\.text) ?? [:]
        plan.description = description ?? ""
        plan.classification = classification ?? plan.classification
        return plan
    }
}

extension OwnedTopic.Classification: Choice {}

private struct CreatedTopic: APIBody {
    var name: String
    var state: ProvisioningState
    static let example = CreatedTopic(name: "payments.orders", state: .ready)
}

extension CreatedTopic {
    fileprivate init(_ topic: OwnedTopic) { self.init(name: topic.name, state: topic.state) }
}

/// The platform's administrators decide on the request.
private struct AskedTopic: APIBody {
    var request: String
    static let example = AskedTopic(request: "fJ2bx7Kq")
}

private struct TopicCheck: APIBody {
    /// Empty if the request breaks no rule.
    var violations: [ViolationView]
    static let example = TopicCheck(violations: [.example])
}

private struct ViolationView: APIBody {
    var field, rule: String
    var validValue: String
    /// Whether the platform's administrators may make an exception.
    var isNegotiable: Bool
    static let example = ViolationView(
        field: "partitions", rule: "has to be at most 12", validValue: "12", isNegotiable: true)
    static let schemaName = "Violation"
}

extension ViolationView {
    fileprivate init(_ violation: TopicViolation) {
        self.init(
            field: violation.field, rule: violation.message, validValue: violation.validValue,
            isNegotiable: violation.isNegotiable)
    }
}

/// Absent members are left unchanged.
private struct TopicChange: APIBody {
    var description: String?
    var classification: OwnedTopic.Classification?
    /// Members of JSON records whose values the portal hides.
    var maskedFields: [String]?
    /// Must be higher than the current count.
    var partitions: Int32?
    /// Only those to change; an empty value takes the cluster's default.
    var settings: [String: SettingText]?
    static let example = TopicChange(
        description: "Orders as they come in", classification: .personal, maskedFields: ["email"], partitions: 12,
        settings: ["retention.ms": "86400000"])
    static let rules: [String: JSONValue] = [
        "description": .text(1_000), "partitions": ["minimum": 1, "maximum": 10_000], "maskedFields": ["maxItems": 100],
    ]

    var edit: TopicEdit {
        var edit = TopicEdit()
        (edit.description, edit.classification, edit.maskedFields) = (description, classification, maskedFields)
        (edit.partitionCount, edit.settings) = (partitions, settings?.mapValues(\.text) ?? [:])
        return edit
    }
}

private struct Adoption: APIBody {
    var tenant: String
    static let example = Adoption(tenant: "payments")
}

private struct TopicItem: APIBody {
    var name, tenant, owner, description: String
    var classification: OwnedTopic.Classification
    var environment: String
    var state: ProvisioningState
    static let example = TopicItem(
        name: "payments.orders", tenant: "payments", owner: "payments", description: "Orders as they come in",
        classification: .internal, environment: "production", state: .ready)
    static let schemaName = "Topic"
}

extension TopicItem {
    fileprivate init(_ topic: OwnedTopic) {
        self.init(
            name: topic.name, tenant: topic.tenant, owner: topic.tenant, description: topic.description,
            classification: topic.classification, environment: topic.environment, state: topic.state)
    }
}

private struct TopicDetails: APIBody {
    var name, tenant, owner, contact, description: String
    var classification: OwnedTopic.Classification
    var maskedFields: [String]
    var environment: String
    var state: ProvisioningState
    /// The caller's role in the owning tenant; absent if the caller is not a member.
    var role: TenantRole?
    /// The topic's state in the cluster; absent while the cluster does not answer.
    var live: LiveView?
    /// The access granted to other tenants. Empty unless the caller is a member of the owner.
    var access: [AccessView]
    static let example = TopicDetails(
        name: "payments.orders", tenant: "payments", owner: "payments", contact: "#payments",
        description: "Orders as they come in", classification: .internal, maskedFields: ["email"],
        environment: "production", state: .ready, role: .developer, live: .example, access: [.example])
}

extension TopicDetails {
    fileprivate init(_ view: TopicView) {
        let topic = view.topic
        self.init(
            name: topic.name, tenant: topic.tenant, owner: topic.tenant, contact: view.owner?.contact ?? "",
            description: topic.description, classification: topic.classification, maskedFields: topic.maskedFields,
            environment: topic.environment, state: topic.state, role: view.role, live: view.live.map(LiveView.init),
            access: view.access.map(AccessView.init))
    }
}

private struct LiveView: APIBody {
    var partitions, replicationFactor: Int
    var sizeBytes: Int64
    /// Only the settings that the topic overrides.
    var settings: [String: String]
    /// Absent: records stay for ever.
    var retentionMilliseconds: Int64?
    var groups: [GroupView]
    static let example = LiveView(
        partitions: 6, replicationFactor: 3, sizeBytes: 1_048_576, settings: ["retention.ms": "604800000"],
        retentionMilliseconds: 604_800_000, groups: [.example])
}

extension LiveView {
    fileprivate init(_ live: LiveTopic) {
        self.init(
            partitions: live.partitionCount, replicationFactor: live.replicationFactor, sizeBytes: live.byteCount,
            settings: live.settings.filter { live.ownSettings.contains($0.key) },
            retentionMilliseconds: live.retentionMilliseconds, groups: live.readers.map(GroupView.init))
    }
}

/// A consumer group that reads the topic.
private struct GroupView: APIBody {
    var group, state: String
    var recordLag, timeLagMilliseconds: Int64?
    static let example = GroupView(group: "payments.reports", state: "Stable", recordLag: 12, timeLagMilliseconds: 800)
}

extension GroupView {
    fileprivate init(_ reader: TopicReader) {
        self.init(
            group: reader.group, state: reader.state, recordLag: reader.recordLag,
            timeLagMilliseconds: reader.timeLagMilliseconds)
    }
}

private struct AccessView: APIBody {
    var application: String
    var operation: TopicAccess.Operation
    /// The id of the request that granted the access. Revoking that request ends the access.
    var request: String
    var expires: Moment?
    static let example = AccessView(
        application: "reports.daily", operation: .read, request: "fJ2bx7Kq", expires: .example)
}

extension AccessView {
    fileprivate init(_ access: TopicAccess) {
        self.init(
            application: access.application, operation: access.operation, request: access.request,
            expires: access.expiresAt.map(Moment.init))
    }
}

extension TopicAccess.Operation: Choice {}

private struct RecordView: APIBody {
    var partition: Int32
    var offset: Int64
    var timestamp: Moment
    var key, value: String?
    static let example = RecordView(
        partition: 0, offset: 41, timestamp: .example, key: "4711", value: #"{"amount": 12, "email": "•••"}"#)
    static let schemaName = "Record"
}

extension RecordView {
    fileprivate init(_ record: SeenRecord) {
        self.init(
            partition: record.partition, offset: record.offset, timestamp: Moment(record.timestamp), key: record.key,
            value: record.value)
    }
}
