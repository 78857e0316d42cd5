// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ClusterSecurity
internal import Governance
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard

struct MetadataHandler {
    /// How long a request waits for a topic that it creates automatically.
    private static let creationMilliseconds: Int64 = 1_000

    let shard: BrokerShard
    /// Present for a request that describes many partitions.
    var cache: MetadataCache?
    private var kafka: KafkaService { .of(shard) }

    func handle(_ request: MetadataRequest, _ context: RequestContext) {
        // Version 0 asks for all topics with an empty list, later versions with null.
        let named = context.version == 0 && request.topics?.isEmpty == true ? nil : request.topics
        let partitionCount =
            named?.reduce(0) { $0 + (find($1.withoutEmptyName)?.partitions.count ?? 0) } ?? shard.image.partitionCount
        guard partitionCount >= MetadataQueue.partitionCountMin else { return serve(named, request, context) }
        let cached = MetadataHandler(shard: shard, cache: kafka.metadataCache)
        kafka.metadataQueue.add(context) { cached.serve(named, request, context) }
    }

    private func find(_ topic: MetadataRequest.MetadataRequestTopic) -> TopicImage? {
        topic.name.map { shard.image.topic(named: $0) } ?? shard.image.topic(topic.topicID)
    }

    /// - Parameter named: Nil for all topics.
    private func serve(
        _ named: [MetadataRequest.MetadataRequestTopic]?, _ request: MetadataRequest, _ context: RequestContext
    ) {
        guard let named else {
            let visible = (cache?.topicsByName ?? shard.image.topicsByName()).filter {
                shard.allows(context.connection.client, .describe, .topic, $0.name)
            }
            return answerMetadata(visible.map { encode($0, request, context) }, request, context)
        }
        let wanted = named.map(\.withoutEmptyName).uniqued(on: \.reference)
        let wouldCreate = context.version < 4 || request.allowAutoTopicCreation
        let mayCreate = wouldCreate && shard.configs.settings[.autoCreateTopics]
        let refused = refused(wanted, wouldCreate: wouldCreate, mayCreate: mayCreate, context)
        let missing = wanted.filter { !refused.contains($0.reference) }.compactMap(\.name)
            .filter { !$0.isEmpty && shard.image.topic(named: $0) == nil }
        guard mayCreate, !missing.isEmpty else { return answerMetadata(wanted, but: refused, request, context) }
        create(Set(missing).filter { !InternalTopic.isInternal($0) }.sorted(), for: context) { wait in
            // A failed creation is reported as an unknown topic or an invalid name.
            answerMetadata(wanted, but: refused, request, context, afterCreation: true, waitNanoseconds: wait)
        }
    }

    /// The topics that the client may not describe, and the missing topics that it may not create.
    private func refused(
        _ topics: [MetadataRequest.MetadataRequestTopic], wouldCreate: Bool, mayCreate: Bool, _ context: RequestContext
    ) -> Set<TopicReference> {
        guard let gate = context.gate(on: shard) else { return [] }
        // All producers would create a missing topic. So would some consumers, which also look for their group.
        defer { gate.tell(purpose: wouldCreate && !context.connection.hasSoughtGroup ? .write : .read) }
        let refused = topics.filter { topic in
            if gate.refusal(.describe, topic: topic.name, topic.topicID) != nil { return true }
            guard mayCreate, let name = topic.name, shard.image.topic(named: name) == nil else { return false }
            return gate.refusal(.create, .topic, name, orCluster: .create) != nil
        }
        return Set(refused.map(\.reference))
    }

    /// Creates the topics that a client asked about, or waits for a creation that another client started.
    ///
    /// - Parameter reply: Called once, with the client's throttle time in nanoseconds. That happens when the first
    ///   creation ends, or after a second, because later requests of the connection wait behind this one.
    private func create(_ names: [String], for context: RequestContext, then reply: @escaping (Int64) -> Void) {
        // A topic that exceeds the mutation quota is reported as unknown, so the client asks again.
        var gate = MutationGate(context, strictFrom: 0, at: shard.now)
        let settings = shard.configs.settings
        let new = names.filter { kafka.creations[$0] == nil }.map { NewTopic(name: $0) }
            .filter { gate.admits($0.countedPartitions(settings)) }
        let wait = gate.waitNanoseconds
        for topic in new { kafka.creations[topic.name] = [] }
        let awaited = names.filter { kafka.creations[$0] != nil }
        guard !awaited.isEmpty else { return reply(wait) }
        var isAnswered = false
        let answer = {
            guard !isAnswered else { return }
            isAnswered = true
            reply(wait)
        }
        for name in awaited { kafka.creations[name]?.append(answer) }
        shard.schedule(afterMilliseconds: Self.creationMilliseconds) { answer() }
        guard !new.isEmpty else { return }
        shard.command(CreateTopics(new)) { result in
            // Audit the rule that refused a topic, since the response cannot carry it and the client keeps retrying.
            for case (let topic, .failure(let refusal)) in zip(new, (try? result.get()) ?? []) {
                let rule: String
                switch refusal {
                case .policies(let violations): rule = violations.sentence
                case .tenantIsFull(let excess): rule = excess.description
                default: continue
                }
                shard.audit(
                    AuditEvent(
                        context.api.name, by: context.connection.client, at: shard.wallClock,
                        on: ["topic:\(topic.name)"], .failed, detail: rule))
            }
            for topic in new { kafka.creations.removeValue(forKey: topic.name)?.forEach { $0() } }
        }
    }

    private func answerMetadata(
        _ wanted: [MetadataRequest.MetadataRequestTopic], but refused: Set<TopicReference>, _ request: MetadataRequest,
        _ context: RequestContext, afterCreation: Bool = false, waitNanoseconds: Int64 = 0
    ) {
        let topics = wanted.map { topic -> EncodedTopic in
            let isRefused = refused.contains(topic.reference)
            if !isRefused, let found = find(topic) { return encode(found, request, context) }
            var unknown = MetadataResponse.MetadataResponseTopic()
            unknown.name = topic.name
            unknown.topicID = topic.topicID
            // A client would wait in vain for a topic whose name the policies forbid.
            let isForbidden = afterCreation && topic.name.map(shard.image.policiesForbid) ?? false
            let code = isForbidden ? .invalidTopicException : unknownCode(topic.name)
            unknown.errorCode = (isRefused && topic.name != nil ? .topicAuthorizationFailed : code).rawValue
            if context.version < 12, topic.name == nil { unknown.name = "" }
            return EncodedTopic(unknown, version: context.version)
        }
        answerMetadata(topics, request, context, waitNanoseconds: waitNanoseconds)
    }

    /// The error code for a topic that does not exist. `name` is nil if the client asked by id.
    private func unknownCode(_ name: String?) -> ErrorCode {
        guard let name else { return .unknownTopicID }
        return TopicName.problem(of: name) == nil ? .unknownTopicOrPartition : .invalidTopicException
    }

    private func answerMetadata(
        _ topics: [EncodedTopic], _ request: MetadataRequest, _ context: RequestContext,
        waitNanoseconds: Int64 = 0
    ) {
        var response = MetadataResponse()
        response.clusterID = shard.node.clusterID
        response.controllerID = shard.node.id.rawValue
        response.brokers = context.connection.knownBrokers().map { MetadataResponse.MetadataResponseBroker($0) }
        if (8...10).contains(context.version), request.includeClusterAuthorizedOperations {
            response.clusterAuthorizedOperations = shard.authorizedClusterOperations(of: context.connection.client)
        }
        var encoded = EncodedMetadata()
        (encoded.rest, encoded.topics) = (response, topics)
        context.respond(encoded, waitNanoseconds: waitNanoseconds, for: .controllerMutationRate)
    }

    private func encode(_ topic: TopicImage, _ request: MetadataRequest, _ context: RequestContext) -> EncodedTopic {
        let entrances = context.entrances.flatMap { $0.serve(topic.name) ? $0 : nil }
        func encodeAnew() -> EncodedTopic {
            var described = describe(topic, through: entrances, context)
            if request.includeTopicAuthorizedOperations {
                described.topicAuthorizedOperations = shard.authorizedOperations(
                    of: context.connection.client, on: .topic, topic.name)
            }
            return EncodedTopic(described, version: context.version)
        }
        // Entrances and rights differ from client to client.
        guard let cache, entrances == nil, !request.includeTopicAuthorizedOperations else { return encodeAnew() }
        return cache.topic(topic.id, version: context.version, encode: encodeAnew)
    }

    private func describe(_ topic: TopicImage, through entrances: Entrances?, _ context: RequestContext)
        -> MetadataResponse.MetadataResponseTopic
    {
        var described = MetadataResponse.MetadataResponseTopic()
        described.name = topic.name
        described.topicID = topic.id
        described.isInternal = InternalTopic.isInternal(topic.name)
        described.partitions = topic.partitions.enumerated().map { index, partition in
            var entry = MetadataResponse.MetadataResponsePartition()
            entry.partitionIndex = Int32(index)
            entry.errorCode = (partition.leader == .none ? ErrorCode.leaderNotAvailable : .none).rawValue
            entry.leaderID = (entrances?.entrance(of: partition) ?? partition.leader).rawValue
            entry.leaderEpoch = partition.leaderEpoch.rawValue
            entry.replicaNodes = partition.replicas.map(\.rawValue)
            entry.isrNodes = partition.inSyncReplicas.map(\.rawValue)
            if context.version >= 5 {
                entry.offlineReplicas = partition.replicas.filter { shard.image.broker($0)?.isFenced ?? true }
                    .map(\.rawValue)
            }
            return entry
        }
        return described
    }
}

extension MetadataRequest.MetadataRequestTopic {
    /// Java's client sends an empty name, not null, when it asks by id, as it does for a subscription by pattern.
    fileprivate var withoutEmptyName: Self {
        var topic = self
        if name == "", topicID != .zero { topic.name = nil }
        return topic
    }

    fileprivate var reference: TopicReference { name.map { .name($0) } ?? .id(topicID) }
}
