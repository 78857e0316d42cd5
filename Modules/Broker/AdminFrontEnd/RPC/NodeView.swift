// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import StorageEngine
internal import WireProtocol

/// A snapshot of the metadata and of the replicas on this broker, and optionally on the others. Responses that combine
/// the two are built from it.
struct NodeView: Sendable {
    /// About what one replica takes in another broker's answer.
    static let replicaByteCount = 70

    let node: BrokerIdentity
    let image: MetadataImage
    let imageOffset: Offset
    let configs: EffectiveConfigs
    let directory: DirectoryHealth
    let wallClock: Timestamp
    let systemTime: Timestamp
    /// The replicas on this broker.
    let partitions: [PartitionID: ReplicaFigures]
    /// The answer or error from each other broker. Empty if they were not asked.
    var others: [NodeID: Result<OtherBroker, RPCError>] = [:]

    init(_ shard: BrokerShard, _ partitions: [PartitionID: ReplicaFigures]) {
        node = shard.node
        image = shard.image
        imageOffset = shard.imageOffset
        configs = shard.configs
        directory = shard.directory
        wallClock = shard.wallClock
        systemTime = shard.systemTime
        self.partitions = partitions
    }
}

/// What another broker said of itself.
struct OtherBroker: Sendable {
    let state: Admin.BrokerStateResponse
    let partitions: [PartitionID: ReplicaFigures]

    /// - Parameter earlier: What the broker has said of other topics.
    init(_ state: Admin.BrokerStateResponse, after earlier: OtherBroker? = nil) {
        self.state = state
        let figures = state.partitions.map { ReplicaFigures($0) }.map { ($0.id, $0) }
        partitions = (earlier?.partitions ?? [:]).merging(figures) { $1 }
    }
}

extension NodeHandle {
    /// A view of this broker's replicas of `topics`, or of all topics if that is nil.
    func ownView(of topics: Set<String>? = nil) async -> NodeView {
        await ask { shard, reply in
            guard topics != [] else { return reply(NodeView(shard, [:])) }
            ReplicaFigures.collect(of: topics, from: shard) { reply(NodeView(shard, $0)) }
        }
    }

    /// A view of the replicas on all brokers that answer.
    ///
    /// - Parameters:
    ///   - topics: Nil means all topics.
    ///   - includingPartitions: If false, the other brokers report only their totals.
    ///   - milliseconds: The timeout for each broker.
    func view(
        of topics: Set<String>? = nil, includingPartitions: Bool = true,
        withinMilliseconds milliseconds: Int64 = PeerBrokers.answerMilliseconds
    ) async -> NodeView {
        var view = await ownView(of: topics)
        let peers = view.image.peers(of: identity.id)
        guard !peers.isEmpty else { return view }
        // The topics are asked for in pages, so that every answer fits into a message.
        var names = (includingPartitions ? topics?.sorted() ?? Array(view.image.topicNames(from: nil)) : [])[...]
        var asked = peers
        repeat {
            let page = Pager.take(names) {
                $0.utf8.count + NodeView.replicaByteCount * (view.image.topic(named: $0)?.partitions.count ?? 1)
            }.items
            names = names.dropFirst(page.count)
            let request = Admin.BrokerStateRequest.with { ($0.topics, $0.includesPartitions) = (page, !page.isEmpty) }
            let answers = await self.peers.askEach(
                asked, in: view.image, Admin.brokerState, withinMilliseconds: milliseconds
            ) { _ in request }
            for (id, answer) in answers {
                view.others[id] = answer.map { OtherBroker($0, after: try? view.others[id]?.get()) }
                if case .failure = answer { asked.removeAll { $0 == id } }
            }
        } while !names.isEmpty && !asked.isEmpty
        return view
    }
}

extension NodeView {
    /// What a broker says of a replica, where it said anything.
    func state(of id: PartitionID, on broker: NodeID) -> ReplicaFigures? {
        if broker == node.id { return partitions[id] }
        guard case .success(let other)? = others[broker] else { return nil }
        return other.partitions[id]
    }

    /// What the leader of a partition says of it.
    func state(of id: PartitionID) -> ReplicaFigures? {
        image.partition(id).flatMap { state(of: id, on: $0.leader) }
    }

    /// The name of a topic; its id once it is deleted.
    func name(of topic: TopicID) -> String { image.topic(topic)?.name ?? "\(topic)" }

    /// The name of a partition in messages, such as `orders-0`.
    func place(of id: PartitionID) -> String { "\(name(of: id.topic))-\(id.index)" }

    /// The acknowledged findings that are in force by the cluster's time, as they are stored.
    var acknowledgements: [String] {
        AcknowledgedFinding.list(image.configValue(AcknowledgedFinding.settingName, of: .brokerDefaults))
            .filter { $0.isInForce(at: wallClock) }.map(\.text)
    }

    /// Whether a broker is fenced or not registered.
    func isDown(_ broker: NodeID) -> Bool { image.broker(broker)?.isFenced ?? true }

    /// The brokers that did not answer, sorted by id.
    var unreachable: [Admin.BrokerFailure] {
        others.sorted { $0.key < $1.key }.compactMap { id, answer in
            guard case .failure(let error) = answer else { return nil }
            return .with { ($0.nodeID, $0.error) = (id, error) }
        }
    }

    /// Everything about one partition.
    func info(_ topic: TopicImage, _ index: Int) -> Admin.PartitionInfo {
        let partition = topic.partitions[index]
        let id = PartitionID(topic: topic.id, index: PartitionIndex(Int32(index)))
        return .with {
            $0.topic = topic.name
            $0.topicID = topic.id
            $0.partition = id.index
            $0.leaderID = partition.leader
            $0.leaderEpoch = partition.leaderEpoch
            $0.partitionEpoch = partition.partitionEpoch
            $0.replicas = partition.replicas
            $0.inSyncReplicas = partition.inSyncReplicas
            $0.eligibleLeaderReplicas = partition.eligibleLeaderReplicas
            $0.addingReplicas = partition.addingReplicas
            $0.removingReplicas = partition.removingReplicas
            if partition.isOffline, partition.lastKnownLeader != .none {
                $0.lastKnownLeaderID = partition.lastKnownLeader
            }
            $0.offlineReplicas = partition.replicas.filter { isDown($0) }
            $0.logDirectory = directory(of: partition.leader)
            guard let state = state(of: id) else {
                $0.error = missing("\(topic.name)-\(index)", led: partition)
                return
            }
            $0.logStartOffset = state.logStartOffset
            $0.highWatermark = state.highWatermark
            $0.lastStableOffset = state.lastStableOffset
            $0.logEndOffset = state.logEndOffset
            $0.byteCount = state.byteCount
        }
    }

    private func directory(of broker: NodeID) -> String {
        if broker == node.id { return node.dataDirectory }
        guard case .success(let other)? = others[broker] else { return "" }
        return other.state.logDirectory
    }

    /// Why nothing is known of the log of a partition.
    private func missing(_ place: String, led partition: PartitionImage) -> RPCError {
        if partition.isOffline {
            return RPCError(
                kafka: .leaderNotAvailable, "\(place) has no leader",
                remedy: "Start the brokers \(partition.replicas.map { "\($0)" }.joined(separator: ", ")).")
        }
        if case .failure(let error)? = others[partition.leader] { return error }
        return RPCError(
            kafka: .kafkaStorageError, "\(place) is not open on broker \(partition.leader)",
            remedy: "'myelin doctor' tells why.")
    }

    /// What the leader of each partition of a topic says of it; nil where none answers.
    func states(of topic: TopicImage) -> [ReplicaFigures?] {
        topic.partitions.indices.map {
            state(of: PartitionID(topic: topic.id, index: PartitionIndex(Int32($0))))
        }
    }
}

extension TopicImage {
    /// Replicas that a partition should have.
    var replicationFactor: Int16 {
        Int16(partitions.first.map { $0.replicas.count - $0.addingReplicas.count } ?? 0)
    }
    var underReplicatedPartitionCount: Int32 { Int32(partitions.count { $0.isUnderReplicated }) }
    var isInternal: Bool { InternalTopic.isInternal(name) }
}
