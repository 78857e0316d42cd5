// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard

/// What a connection's produce requests have found out: their terms, and the topics that the client may write to.
///
/// It is valid until the metadata or the login changes. It keeps only what the rules themselves grant, because a
/// refusal must be audited each time, also if it is not enforced.
final class ProduceRoute {
    /// All that precedes the topics in a request, but for the correlation id.
    struct Head: Equatable {
        /// Compared byte by byte, as access rules compare it.
        struct TransactionalID: Primitives.Name { let rawValue: String }

        let version: Int16
        let clientID: String?
        let transactionalID: TransactionalID?
        let acks: Int16
        let timeoutMilliseconds: Int32

        init(decoding reader: inout ByteReader, _ context: borrowing RequestContext) throws(DecodeError) {
            (version, clientID) = (context.version, context.clientID)
            let id = try reader.readNullableString(flexible: APIKey.produce.isFlexible(version))
            transactionalID = id.map { TransactionalID($0) }
            acks = try reader.readInt16()
            timeoutMilliseconds = try reader.readInt32()
        }
    }

    /// A topic that a request names.
    final class Topic {
        /// As the request has them. One of the two is empty.
        let name: String
        let id: TopicID
        /// Nil if the topic is unknown or refused.
        fileprivate var found: (id: TopicID, partitionCount: Int)?
        fileprivate var refusal: ErrorCode?
        /// Whether it replicates through the object store.
        fileprivate(set) var usesStore = false

        var foundID: TopicID? { found?.id }

        fileprivate init(name: String, id: TopicID) { (self.name, self.id) = (name, id) }

        func resolve(_ index: Int32, version: Int16) -> ResolvedPartition {
            if let refusal { return .refused(refusal) }
            guard let found else { return version >= 13 ? .unknownTopicID : .unknownPartition }
            guard index >= 0, index < found.partitionCount else { return .unknownPartition }
            return .known(PartitionID(topic: found.id, index: PartitionIndex(index)))
        }
    }

    /// A further topic is looked up for each request.
    private static let topicCountMax = 1_000

    let head: Head
    let generation: UInt64
    let terms: ProduceTerms
    let entrances: Entrances?
    /// The transactional id, if the rules do not grant it.
    let deniedID: String?
    /// By their names or ids, as they are encoded.
    private var topics: [SharedBytes: Topic] = [:]

    /// - Parameter previous: The connection's last route. Some clients choose a new timeout for each request.
    init(_ head: Head, after previous: ProduceRoute?, _ context: RequestContext) {
        let (client, shard) = (context.connection.client, context.connection.shard)
        let patientMillisecondsMin =
            QuotaEntity.tenant(of: client.principal.name) == nil
            ? shard.limits.patientTimeoutMillisecondsMin : shard.limits.tenantPatientTimeoutMillisecondsMin
        let id = head.transactionalID?.rawValue
        (self.head, generation, entrances) = (head, KafkaService.of(shard).routeGeneration, context.entrances)
        terms = ProduceTerms(
            acks: RequiredAcks(rawValue: head.acks), timeoutMilliseconds: Int64(max(0, head.timeoutMilliseconds)),
            isImpatient: head.acks != 0 && head.timeoutMilliseconds < patientMillisecondsMin, transactionalID: id,
            version: head.version, client: shard.authorizer == nil ? nil : client,
            principal: shard.usage == nil ? "" : client.principal.name, requestRate: context.rates?.request,
            crossing: context.crossing)
        deniedID = id.flatMap { context.gate(on: shard)?.allows(.write, .transactionalID, $0) == false ? $0 : nil }
        if let previous, previous.generation == generation, previous.head.version == head.version {
            topics = previous.topics
        }
    }

    /// Reads the name or id of a topic, and resolves and authorizes it.
    ///
    /// - Parameters:
    ///   - refusal: That of the whole request.
    ///   - gate: The request's gate, which is made when it is first needed.
    func readTopic(
        from reader: inout ByteReader, flexible: Bool, refusal: ErrorCode?, _ gate: inout RequestGate?,
        _ context: RequestContext
    ) throws(DecodeError) -> Topic {
        let (start, isByID) = (reader.position, head.version >= 13)
        try reader.skip(isByID ? 16 : flexible ? Int(reader.readUnsignedVarint32()) - 1 : Int(reader.readInt16()))
        let encoded = reader.bytes.slice(from: start, count: reader.position - start)
        if refusal == nil, let known = topics[encoded] { return known }

        let shard = context.connection.shard
        reader = ByteReader(reader.bytes, from: start)
        let topic =
            isByID
            ? Topic(name: "", id: try reader.readTopicID())
            : Topic(name: try reader.readString(flexible: flexible), id: .zero)
        gate = gate ?? context.gate(on: shard)
        topic.refusal = refusal ?? gate?.refusal(.write, topic: topic.name, topic.id)
        guard topic.refusal == nil,
            let found = isByID ? shard.image.topic(topic.id) : shard.image.topic(named: topic.name)
        else { return topic }
        (topic.found, topic.usesStore) = ((found.id, found.partitions.count), shard.relay.carries(found.name))
        if topics.count < Self.topicCountMax, gate?.allows(.write, .topic, found.name) != false {
            topics[encoded.copied] = topic
        }
        return topic
    }
}
