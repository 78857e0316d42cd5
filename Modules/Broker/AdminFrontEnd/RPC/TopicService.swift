// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ClusterSecurity
internal import KafkaFrontEnd
internal import Linking
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import WireProtocol

/// Lists, describes, creates, alters and deletes topics.
struct TopicService: RPCSubject {
    /// What a summary with a classification takes besides the topic's name.
    private static let summaryByteCount = 200

    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.topicList) { request, access in
            var response = try await topicList(request, access)
            for (place, topic) in response.topics.enumerated()
            where !topic.protection.isEmpty && !access.allows(AccessNeed(.describeConfigs, .topic, topic.name)) {
                response.topics[place].protection = []
            }
            return response
        }
        methods.on(Admin.topicDescribe) { request, access in
            var response = try await topicDescribe(request)
            for (place, topic) in response.topics.enumerated()
            where !access.allows(AccessNeed(.describeConfigs, .topic, topic.name)) {
                response.topics[place].configs = []
            }
            return response
        }
        methods.on(Admin.partitionList) { request, access in try await partitionList(request, access) }
        methods.on(Admin.topicCreate) { request, access in try await topicCreate(request, access) }
        methods.on(Admin.topicAlter) { request, access in try await topicAlter(request, access) }
        methods.on(Admin.topicDelete) { request, access in try await topicDelete(request, access) }
    }

    func topicList(_ request: Admin.TopicListRequest, _ access: ClientAccess) async throws -> Admin.TopicListResponse {
        try RequestLimits.check(prefixes: request.prefixes)
        let (image, named) = (await node.image(), Set(request.names).sorted())
        return try await Pager.answer(request) { next in
            let names =
                named.isEmpty ? image.topicNames(from: next.after, withPrefixes: next.prefixes) : AnySequence(named)
            let listed = names.lazy.filter { name in
                (next.after.map { $0 < name } ?? true) && access.mayDescribe(topic: name)
                    && (next.includesInternal || !named.isEmpty || !InternalTopic.isInternal(name))
            }
            let page = Pager.take(listed) { name in
                let partitionCount = next.skipsReplicas ? 0 : image.topic(named: name)?.partitions.count ?? 0
                return Self.summaryByteCount + name.utf8.count + partitionCount * NodeView.replicaByteCount
            }
            let view = next.skipsReplicas ? await node.ownView(of: []) : await node.view(of: Set(page.items))
            var topics: [Admin.TopicSummary] = []
            for name in page.items {
                topics.append(summary(name, image.topic(named: name), view, skippingReplicas: next.skipsReplicas))
                // Thousands of topics take long enough to hold up the other requests that wait for this thread.
                if topics.count.isMultiple(of: 100) { await Task.yield() }
            }
            return .with {
                $0.fill(from: topics, hasMore: page.hasMore)
                $0.unreachable = view.unreachable
            }
        }
    }

    /// - Parameter known: The topic as it was when the page was chosen. It stands in for one that was deleted since.
    private func summary(
        _ name: String, _ known: TopicImage?, _ view: NodeView, skippingReplicas: Bool
    ) -> Admin.TopicSummary {
        .with {
            $0.name = name
            guard let topic = view.image.topic(named: name) ?? known else {
                $0.error = .unknownTopic(name, in: view.image)
                return
            }
            $0.topicID = topic.id
            $0.isInternal = topic.isInternal
            $0.partitionCount = Int32(topic.partitions.count)
            $0.replicationFactor = topic.replicationFactor
            ($0.byteCount, $0.recordCount) = (-1, -1)
            $0.mirror = Admin.MirrorStatus(of: topic.id, in: view.image)
            $0.cleanupPolicy = view.configs.topicEntry("cleanup.policy", of: name)?.value ?? ""
            let names = Protection.settingNames + [CopyOrigin.settingName, Protection.knownColumnsName]
            $0.protection = names.compactMap { setting in
                view.image.configValue(setting, of: .topic(name)).map { value in
                    .with { ($0.name, $0.value) = (setting, value) }
                }
            }
            $0.offlinePartitionCount = Int32(topic.partitions.count(where: \.isOffline))
            // A log keeps no count of its markers. There are none before the cluster's first transaction.
            $0.isRecordCountUpperBound =
                $0.cleanupPolicy.contains("compact")
                || view.image.topic(named: InternalTopic.transactionState.name) != nil
            guard !skippingReplicas else {
                $0.underReplicatedPartitionCount = topic.underReplicatedPartitionCount
                return
            }
            let states = view.states(of: topic)
            $0.tier = Admin.TierSummary(of: topic, in: view)
            $0.underReplicatedPartitionCount = Int32(
                zip(topic.partitions, states).count { partition, state in partition.isUnderReplicated || state == nil })
            // Report no totals if a partition is missing, because a partial sum would look complete.
            let known = states.compactMap(\.self)
            guard known.count == states.count else { return }
            $0.byteCount = known.reduce(0) { $0 + $1.byteCount }
            $0.recordCount = known.clampedSum { $0.highWatermark.distance(from: $0.logStartOffset) }
        }
    }

    func topicDescribe(_ request: Admin.TopicDescribeRequest) async throws -> Admin.TopicDescribeResponse {
        try RequestLimits.requireSome(request.topics, "topic")
        try RequestLimits.check(topics: request.topics, in: await node.image())
        let view = await node.view(of: Set(request.topics))
        return .with {
            $0.topics = request.topics.map { name in
                .with {
                    $0.name = name
                    guard let topic = view.image.topic(named: name) else {
                        $0.error = .unknownTopic(name, in: view.image)
                        return
                    }
                    $0.topicID = topic.id
                    $0.isInternal = topic.isInternal
                    $0.replicationFactor = topic.replicationFactor
                    $0.tier = Admin.TierSummary(of: topic, in: view)
                    $0.mirror = Admin.MirrorStatus(of: topic.id, in: view.image)
                    $0.copies = Admin.TopicCopyInfo.list(view.image.copies(of: topic.id), in: view.image)
                    ($0.hasForeignSchemaIDs, $0.awaitsSchemas) = SchemaSources(in: view.image).doubts(about: name)
                    $0.partitions = topic.partitions.indices.map { view.info(topic, $0) }
                    $0.configs = view.configs.topicEntries(of: name).map { Admin.ConfigEntry($0) }
                }
            }
        }
    }

    func partitionList(
        _ request: Admin.PartitionListRequest, _ access: ClientAccess
    ) async throws -> Admin.PartitionListResponse {
        let own = await node.ownView(of: [])
        let named = try Set(request.topics).sorted().map { name in
            guard let topic = own.image.topic(named: name) else { throw RPCError.unknownTopic(name, in: own.image) }
            return topic
        }
        return try await Pager.answer(request) { next in
            let topics = named.isEmpty ? PartitionPage.topics(in: own.image, from: next.after) : AnySequence(named)
            let page = PartitionPage(of: topics, after: next.after) { topic in
                guard next.includesInternal || !named.isEmpty || !topic.isInternal,
                    access.mayDescribe(topic: topic.name)
                else { return [] }
                let inSyncMin = next.filter == .underMinInSync ? own.image.inSyncReplicasMin(of: topic.name) : nil
                return topic.partitions.indices.filter {
                    topic.partitions[$0].matches(next.filter, inSyncReplicasMin: inSyncMin)
                }
            }
            guard !page.partitions.isEmpty else { return Admin.PartitionListResponse() }
            let view = await node.view(of: page.topicNames)
            return .with { $0.fill(from: page.partitions.lazy.map(view.info), hasMore: page.hasMore) }
        }
    }

    // MARK: Changes

    func topicCreate(
        _ request: Admin.TopicCreateRequest, _ access: ClientAccess
    ) async throws -> Admin.TopicCreateResponse {
        guard !request.ignoresPolicies || access.isUnlimited else { throw RPCError.noException(for: access.client) }
        try RequestLimits.requireSome(request.topics, "topic")
        let admission = await admit(request.topics.map { NewTopic($0) }, of: request, from: access.client)
        let decided = try await node.command(
            CreateTopics(
                admission.admitted, validateOnly: request.validateOnly, ignoresPolicies: request.ignoresPolicies))
        return .with {
            $0.topics = zip(request.topics, admission.outcomes(.success(decided))).map { topic, outcome in
                switch outcome {
                case .success(let created): Admin.TopicOutcome(created)
                case .failure(let refusal): Admin.TopicOutcome(topic.name, RPCError(refusal))
                }
            }
        }
    }

    func topicAlter(_ request: Admin.TopicAlterRequest, _ access: ClientAccess) async throws -> Admin.TopicAlterResponse
    {
        try RequestLimits.requireSome(request.topics, "topic")
        for change in request.topics.flatMap(\.configs) { try change.check() }
        let admission = await admit(request.topics.map { AlterTopics.Alteration($0) }, of: request, from: access.client)
        var command = AlterTopics(topics: admission.admitted, validateOnly: request.validateOnly)
        command.mayWeaken = access.mayWeakenProtection
        let decided = try await node.command(command)
        let topics = await shown(admission.outcomes(.success(decided)), of: request.topics.map(\.name), to: access)
        return .with { $0.topics = topics }
    }

    func topicDelete(
        _ request: Admin.TopicDeleteRequest, _ access: ClientAccess
    ) async throws -> Admin.TopicDeleteResponse {
        try RequestLimits.requireSome(request.topics, "topic")
        let admission = await admit(request.topics, of: request, from: access.client)
        let obstacles = await FinalUpload(node: node).obstacles(
            toDeleting: request.skipsUpload ? [] : admission.admitted, validateOnly: request.validateOnly)
        let others = zip(request.topics, admission.verdicts).filter { obstacles[$0.0] == nil }
        let ready = Admission(verdicts: others.map(\.1))
        let decided = try await node.command(RemoveTopics(names: ready.admitted, validateOnly: request.validateOnly))
        var rest = await shown(ready.outcomes(.success(decided)), of: others.map(\.0), to: access)[...]
        let topics = request.topics.map { name in
            obstacles[name].map { Admin.TopicOutcome(name, $0) } ?? rest.removeFirst()
        }
        return .with { $0.topics = topics }
    }

    private func admit<Item: Sendable>(
        _ items: [Item], of request: some OperationCall & AuditedCall, from client: ClientIdentity
    ) async -> Admission<Item> {
        let (operation, validateOnly) = (request.adminOperation, request.validateOnly)
        return await node.ask { shard, reply in
            var quota = MutationGate(client, validateOnly: validateOnly, on: shard)
            reply(operation.admit(items, on: shard, quota: &quota))
        }
    }

    private func shown(
        _ outcomes: [Result<TopicShape, AdminRefusal>], of names: [String], to access: ClientAccess
    ) async -> [Admin.TopicOutcome] {
        let image = await node.image()
        return zip(names, outcomes).map { name, outcome in
            switch outcome {
            case .success(let shape):
                var topic = Admin.TopicOutcome(shape)
                if !access.allows(AccessNeed(.describeConfigs, .topic, name)) { topic.configs = [] }
                return topic
            case .failure(let refusal):
                guard case AlterTopicRefusal.unknownTopic? = refusal.cause else {
                    return Admin.TopicOutcome(name, RPCError(refusal, in: image))
                }
                return Admin.TopicOutcome(name, .unknownTopic(name, in: image))
            }
        }
    }
}

extension PartitionImage {
    fileprivate func matches(_ filter: Admin.PartitionFilter, inSyncReplicasMin: Int?) -> Bool {
        switch filter {
        case .unspecified: true
        case .underReplicated: isUnderReplicated
        case .underMinInSync: isUnderMinInSync(inSyncReplicasMin)
        case .offline: isOffline
        case .moving: isReassigning
        case .notPreferred: !isLedByPreferred
        }
    }
}

extension NewTopic {
    /// Converts a topic from the RPC, which uses 0 for the cluster's default where Kafka uses −1.
    init(_ topic: Admin.NewTopic) {
        self.init(
            name: topic.name, partitionCount: topic.partitionCount == 0 ? -1 : topic.partitionCount,
            replicationFactor: topic.replicationFactor == 0 ? -1 : topic.replicationFactor,
            assignment: topic.assignments.map { ReplicaAssignment(partition: $0.partition, brokers: $0.replicas) },
            configs: topic.configs.map { NewTopic.Config(name: $0.name, value: $0.value) })
    }
}

extension Admin.TopicOutcome {
    fileprivate init(_ name: String, _ error: RPCError) {
        self.init()
        self.name = name
        self.error = error
    }

    init(_ topic: CreatedTopic) {
        self.init()
        name = topic.name
        topicID = topic.id
        partitionCount = topic.partitionCount
        replicationFactor = topic.replicationFactor
        configs = topic.configs.filter { $0.origin == .topic }.map { entry in
            .with { ($0.name, $0.value) = (entry.name, entry.value ?? "") }
        }
    }

    fileprivate init(_ topic: TopicShape) {
        self.init()
        name = topic.name
        topicID = topic.id
        partitionCount = topic.partitionCount
        replicationFactor = topic.replicationFactor
        configs = topic.configs.map { entry in .with { ($0.name, $0.value) = (entry.name, entry.value) } }
    }
}

extension AlterTopics.Alteration {
    init(_ topic: Admin.TopicAlteration) {
        self.init(
            name: topic.name, changes: topic.configs.map { AlterConfigs.Change($0) }, totalCount: topic.partitionCount)
    }
}
