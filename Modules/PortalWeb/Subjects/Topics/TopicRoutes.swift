// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import PortalAPI
internal import PortalService
internal import Tenancy

extension APIServer {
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
            return .first(Created(CreatedTopic(try await service.settled(topic))))
        }
        if let request = try await call.repeated(ApprovalRequest.self), case .topic(let topic, _) = request.subject {
            guard request.state == .approved else { return .second(Accepted(AskedTopic(request: request.id))) }
            return .first(Created(CreatedTopic(try await service.settled(topic))))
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
        var details = TopicDetails(view)
        details.unmatchedMaskedFields = await unmatchedMasks(of: view.topic, for: call)
        return OK(details, version: try view.topic.version())
    }

    private func editTopic(_ call: Call, _ edit: TopicChange) async throws -> OK<TopicItem> {
        let (name, environment) = (try call.path("topic"), try service.environment(call.query(.environment)).name)
        let topic = try await call.editing(OwnedTopic.self, OwnedTopic.id(environment, name)).updateTopic(
            name, in: environment, edit.edit, by: call.account)
        var item = TopicItem(topic)
        if edit.maskedFields != nil { item.unmatchedMaskedFields = await unmatchedMasks(of: topic, for: call) }
        return OK(item, version: try topic.version())
    }

    private func unmatchedMasks(of topic: OwnedTopic, for call: Call) async -> [String]? {
        let names = await service.unmatchedMasks(of: topic, for: call.account)
        return names.isEmpty ? nil : names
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
        let (name, environment) = (try call.path("topic"), try await service.environmentName(call.query(.environment)))
        try await call.editing(OwnedTopic.self, OwnedTopic.id(environment, name)).deleteTopic(
            name, in: environment, by: call.account)
        return Done()
    }
}

extension NewTopic {
    var plan: TopicPlan {
        var plan = TopicPlan(name: name)
        plan.partitionCount = partitions ?? 0
        plan.settings = settings?.mapValues(\.text) ?? [:]
        plan.description = description ?? ""
        plan.classification = classification ?? plan.classification
        plan.maskedFields = maskedFields ?? []
        return plan
    }
}

extension CreatedTopic {
    fileprivate init(_ topic: OwnedTopic) { self.init(name: topic.name, state: topic.state) }
}

extension ViolationView {
    fileprivate init(_ violation: TopicViolation) {
        self.init(
            field: violation.field, rule: violation.message, validValue: violation.validValue,
            isNegotiable: violation.isNegotiable)
    }
}

extension TopicChange {
    var edit: TopicEdit {
        var edit = TopicEdit()
        (edit.description, edit.classification, edit.maskedFields) = (description, classification, maskedFields)
        (edit.partitionCount, edit.settings) = (partitions, settings?.mapValues(\.text) ?? [:])
        return edit
    }
}

extension TopicItem {
    fileprivate init(_ topic: OwnedTopic) {
        self.init(
            name: topic.name, tenant: topic.tenant, owner: topic.tenant, description: topic.description,
            classification: topic.classification, environment: topic.environment, state: topic.state)
    }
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

extension LiveView {
    fileprivate init(_ live: LiveTopic) {
        self.init(
            partitions: live.partitionCount, replicationFactor: live.replicationFactor, sizeBytes: live.byteCount,
            settings: live.settings.filter { live.ownSettings.contains($0.key) },
            retentionMilliseconds: live.retentionMilliseconds, groups: live.readers.map(GroupView.init))
    }
}

extension GroupView {
    fileprivate init(_ reader: TopicReader) {
        self.init(
            group: reader.group, state: reader.state, recordLag: reader.recordLag,
            timeLagMilliseconds: reader.timeLagMilliseconds)
    }
}

extension AccessView {
    fileprivate init(_ access: TopicAccess) {
        self.init(
            application: access.application, operation: access.operation, request: access.request,
            expires: access.expiresAt.map(Moment.init))
    }
}
