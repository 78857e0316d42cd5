// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Text
internal import Usage

struct TopicAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(TopicEndpoints.topics, use: topics)
            .offered(on: TopicPath.list, by: "topic list", "topic search")
        Route(TopicEndpoints.createTopic, use: createTopic)
            .offered(on: TopicPath.new, by: "apply", "topic create")
        Route(TopicEndpoints.checkTopic, use: checkTopic)
            .offered(on: TopicPath.new, by: "plan", "topic create")
        Route(TopicEndpoints.topic, use: topic)
            .offered(
                on: TopicPath.page(":topic"), TopicPath.edit(":topic"), TopicPath.access(to: ":topic"),
                by: "export", "topic describe", "topic replication")
        Route(TopicEndpoints.partitions) { call in
            OK(
                try await service.topics.partitions(
                    of: call.path("topic"), in: call.query(.environment), for: call.account))
        }
        .offered(by: "topic describe", "topic consume", gap: "The pages sum a topic's partitions up.")
        Route(TopicEndpoints.traffic) { call in
            let view = try await service.topics.entry(
                of: call.path("topic"), in: call.query(.environment), for: call.account)
            let minutes = try await service.topics.minutes(of: [view.topic])
            return OK(List(items: minutes.map { TrafficSample(time: Moment($0.start), records: $0.recordCount) }))
        }
        .offered(on: TopicPath.page(":topic"), by: "topic traffic")
        Route(TopicEndpoints.editTopic, use: editTopic)
            .offered(
                on: TopicPath.edit(":topic"), ErasurePath.page(of: ":topic"), by: "apply", "topic alter", "topic keep",
                "topic replication")
        Route(TopicEndpoints.checkEdit, use: checkEdit)
            .offered(on: TopicPath.edit(":topic"), by: "plan", "topic alter", "topic keep", "topic replication")
        Route(TopicEndpoints.promote, use: promote)
            .offered(on: TopicPath.promotion(of: ":topic"), by: "topic promote")
        Route(TopicEndpoints.checkPromotion) { call, wish in
            let preview = try await service.promotions.previewPromotion(
                of: call.path("topic"), in: call.query(.environment), to: wish.to, by: call.account)
            return OK(PromotionView(preview, request: nil))
        }
        .offered(on: TopicPath.promotion(of: ":topic"), by: "topic promote")
        Route(TopicEndpoints.adoptTopic) { call, adoption in
            let topic = try await service.topics.adopt(
                call.path("topic"), of: adoption.tenant, in: call.query(.environment), by: call.account)
            var item = TopicItem(topic)
            item.exposure = topic.exposure(to: topic.tenant)
            return OK(item, version: try topic.version())
        }
        .offered(on: TopicPath.owner(of: ":topic"), by: "apply")
        Route(TopicEndpoints.assignWorkers) { call, workers in
            try await service.topics.assign(
                call.path("topic"), in: call.query(.environment), toWorkers: workers.applications, by: call.account)
            return Done()
        }
        .offered(on: TopicPath.workers(of: ":topic"), by: "topic workers")
        Route(TopicEndpoints.openTopic) { call in
            try await service.topics.open(call.path("topic"), in: call.query(.environment), by: call.account)
            return Done()
        }
        .offered(on: TopicPath.open(":topic"), by: "topic workers")
        Route(TopicEndpoints.deleteTopic) { call in
            let (name, environment) = (
                try call.path("topic"), try await service.environmentName(call.query(.environment))
            )
            call.requireVersion(of: OwnedTopic.self, OwnedTopic.id(environment, name))
            try await service.topics.delete(
                name, in: environment, by: call.account)
            return Done()
        }
        .offered(on: TopicPath.delete(":topic"), by: "topic delete")
    }

    private func topics(_ call: Call) async throws -> OK<List<TopicItem>> {
        let (start, count) = try call.page()
        var query = TopicQuery()
        (query.search, query.tenant) = (call.query(.search) ?? "", call.query(.tenant))
        (query.environment, query.isMine) = (call.query(.onlyEnvironment), try call.flag(.mine))
        query.classification = try call.choice(OwnedTopic.Classification.self, .classification)
        query.order = try call.choice(TopicOrder.self, .topicOrder)
        query.isDescending = query.order ?? .name != .name
        let page = try await service.topics.catalogue(query, from: start, atMost: count, for: call.account).page
        let counted = try call.flag(.counts) ? page.items.map(\.topic) : []
        let counts = try await service.topics.counts(of: counted, for: call.account)
        return OK(List(page) { TopicItem(listed: $0, counts: counts[$0.topic.id]) })
    }

    private func createTopic(
        _ call: Call, _ new: NewTopic
    ) async throws -> Either<Created<CreatedTopic>, Accepted<AskedTopic>> {
        if let topic = try await service.receipts.earlierDecision(OwnedTopic.self) {
            return .first(Created(CreatedTopic(try await service.topics.settled(topic))))
        }
        let warning = MaskWarning.text(for: new.maskedFields)
        if let request = try await service.receipts.earlierDecision(ApprovalRequest.self),
            case .topic(let topic, _) = request.subject
        {
            guard request.state == .approved else {
                return .second(Accepted(AskedTopic(request: request.id, maskWarning: warning)))
            }
            return .first(Created(CreatedTopic(try await service.topics.settled(topic))))
        }
        switch try await service.topics.create(
            new.plan(), of: call.path("tenant"), in: new.environment, by: call.account)
        {
        case .created(let topic): return .first(Created(CreatedTopic(topic)))
        case .asked(let request): return .second(Accepted(AskedTopic(request: request.id, maskWarning: warning)))
        }
    }

    private func checkTopic(_ call: Call, _ new: NewTopic) async throws -> OK<TopicCheck> {
        let (plan, tenant) = (try new.plan(), try call.path("tenant"))
        let violations = try await service.topics.violations(
            of: plan, of: tenant, in: new.environment, by: call.account)
        var check = TopicCheck(violations: violations.map(ViolationView.init))
        if violations.allSatisfy(\.isNegotiable) {
            check.storageCost = try await service.tier.storageCost(
                of: plan, expecting: new.expectedBytesPerDay, of: tenant, in: new.environment, by: call.account)
        }
        return OK(check)
    }

    private func topic(_ call: Call) async throws -> OK<TopicDetails> {
        let view = try await service.topics.topic(call.path("topic"), in: call.query(.environment), for: call.account)
        var details = TopicDetails(view)
        details.residency = view.residency
        var activity = await service.topics.activity(of: view.topic)
        activity?.byteCount = view.live?.byteCount
        activity?.tieredByteCount = view.live?.tier?.sizeBytes
        (details.activity, details.isRetiring) = (activity.map(TopicActivityView.init), view.isRetiring ? true : nil)
        details.unmatchedMaskedFields = await unmatchedMasks(of: view.topic, for: call)
        return OK(details, version: try view.topic.version())
    }

    private func editTopic(
        _ call: Call, _ edit: TopicChange
    ) async throws -> Either<OK<TopicItem>, Accepted<AskedTopic>> {
        let (name, environment) = (try call.path("topic"), try service.environment(call.query(.environment)).name)
        let warning = MaskWarning.text(for: edit.maskedFields)
        do {
            call.requireVersion(of: OwnedTopic.self, OwnedTopic.id(environment, name))
            let topic = try await service.topics.update(
                name, in: environment, try await self.edit(edit, for: call), reason: edit.reason,
                consent: .to(call.query(.acceptedLoss)), by: call.account)
            var item = TopicItem(topic)
            item.maskWarning = warning
            item.producerWarning = ReplicationVia.warning(about: edit.edit.settings)
            if edit.maskedFields != nil { item.unmatchedMaskedFields = await unmatchedMasks(of: topic, for: call) }
            return .first(OK(item, version: try topic.version()))
        } catch let waiting as AwaitsApproval where edit.reason != nil {
            // A client that gives no reason expects no approval, and may take any 2xx for the change itself.
            return .second(Accepted(AskedTopic(request: waiting.request.id, maskWarning: warning)))
        }
    }

    private func unmatchedMasks(of topic: OwnedTopic, for call: Call) async -> [String]? {
        let names = await service.schemas.unmatchedMasks(of: topic, for: call.account)
        return names.isEmpty ? nil : names
    }

    private func checkEdit(_ call: Call, _ change: TopicChange) async throws -> OK<TopicCheck> {
        let edit = try await edit(change, for: call)
        let (violations, review) = try await service.topics.check(
            edit, of: call.path("topic"), in: call.query(.environment), by: call.account)
        var check = TopicCheck(violations: violations.map(ViolationView.init))
        check.producerWarning = ReplicationVia.warning(about: edit.settings)
        if let review, review.needsApproval {
            (check.weakening, check.request) = (review.weakening.map(WeakeningView.init), review.request?.id)
        }
        if let topic = review?.topic {
            let impacts = try await service.terms.impacts(
                of: .editTopic(topic.name, edit), in: topic.environment, by: call.account)
            check.readersLose = impacts.isEmpty ? nil : impacts.map(\.text)
            let warnings = try await service.lake.warnings(aboutMasks: edit.maskedFields ?? [], of: topic)
            check.tablesLose = warnings.isEmpty ? nil : warnings
            check.recordsLost = try await service.topics.loss(by: edit, of: topic.name, in: topic.environment)
        }
        if violations.isEmpty, edit.concernsRetention {
            check.storageCost = try await service.tier.storageCost(
                of: view(for: call), after: edit, expecting: change.expectedBytesPerDay)
        }
        return OK(check)
    }

    private func edit(_ change: TopicChange, for call: Call) async throws -> TopicEdit {
        var edit = change.edit
        edit.settings = try edit.settings.adding(residency: change.residency)
        guard change.keepForEver != nil else { return edit }
        let view = try await view(for: call)
        // The edit itself is refused then, and says why.
        guard view.mayEdit else { return edit }
        let present = view.live.map(view.topic.with) ?? view.topic
        edit.settings = try KeepForEver.applying(change.keepForEver, to: edit.settings, over: present.settings)
        return edit
    }

    private func view(for call: Call) async throws -> TopicView {
        try await service.topics.topic(
            call.path("topic"), in: call.query(.environment), readers: false, for: call.account)
    }

    private func promote(_ call: Call, _ wish: PromotionWish) async throws -> Either<
        OK<PromotionView>, Accepted<PromotionView>
    > {
        let (preview, request) = try await service.promotions.promote(
            call.path("topic"), in: call.query(.environment), to: wish.to, reason: wish.reason, by: call.account)
        let view = PromotionView(preview, request: request?.id)
        return request == nil ? .first(OK(view)) : .second(Accepted(view))
    }
}

extension TopicActivityView {
    fileprivate init(_ activity: TopicActivity) {
        self.init(
            recordsPerHour: activity.recordsPerHour, observed: activity.period.map(ObservedView.init),
            lastWrittenAt: activity.writtenAt.map(Moment.init),
            readers: activity.readerCount, sizeBytes: activity.byteCount, tieredBytes: activity.tieredByteCount)
    }
}

extension PromotionView {
    fileprivate init(_ preview: PromotionPreview, request: String?) {
        self.init(
            topic: preview.source.name, from: preview.source.environment, to: preview.target, creates: preview.isNew,
            changes: preview.changes.map { Change(field: $0.field, from: $0.from, to: $0.to) },
            violations: preview.violations.map(ViolationView.init), request: request, maskWarning: preview.maskWarning,
            producerWarning: preview.producerWarning)
        guard let review = preview.review, review.needsApproval else { return }
        violations += (review.weakening?.losses ?? []).map {
            ViolationView(field: "protection", rule: $0, validValue: "", isNegotiable: true)
        }
    }
}

extension NewTopic {
    func plan() throws -> TopicPlan {
        var plan = TopicPlan(name: name)
        plan.partitionCount = partitions ?? 0
        plan.settings = try KeepForEver.applying(keepForEver, to: settings?.mapValues(\.text) ?? [:])
            .adding(residency: residency)
        plan.description = description ?? ""
        plan.classification = classification ?? plan.classification
        plan.maskedFields = maskedFields ?? []
        plan.reason = reason
        return plan
    }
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
        edit.masksOfNextSchema = masksOfNextSchema
        return edit
    }
}

extension TopicItem {
    fileprivate init(listed entry: CatalogueEntry, counts: TopicCounts?) {
        self.init(entry.topic)
        self.counts = counts
        (activity, isRetiring) = (entry.activity.map(TopicActivityView.init), entry.isRetiring ? true : nil)
        matchedFields = entry.matchedFields.isEmpty ? nil : entry.matchedFields
    }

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
            description: topic.description, classification: topic.classification,
            maskedFields: view.showsSchemas ? topic.maskedFields : [],
            environment: topic.environment, state: topic.state, role: view.role, live: view.live.map(LiveView.init),
            access: view.access.map(AccessView.init),
            table: view.table.map {
                TableWish(
                    lagSeconds: $0.lagSeconds, name: $0.name, current: $0.current, retentionDays: $0.retentionDays,
                    columnTypes: view.showsSchemas ? $0.columnTypes : nil)
            })
    }
}

extension LiveView {
    fileprivate init(_ live: LiveTopic) {
        self.init(
            partitions: live.partitionCount, replicationFactor: live.replicationFactor, sizeBytes: live.byteCount,
            settings: live.overrides,
            retentionMilliseconds: live.retentionMilliseconds, groups: live.readers.map(GroupView.init),
            tier: live.tier,
            producerSettings: ReplicationVia(settings: live.settings) == .store ? ProducerTuning.throughStore : nil)
    }
}

extension GroupView {
    fileprivate init(_ reader: TopicReader) {
        self.init(
            group: reader.group, state: reader.state, recordLag: reader.recordLag,
            timeLagMilliseconds: reader.timeLagMilliseconds)
    }
}
