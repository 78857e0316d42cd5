// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard
internal import WireProtocol

/// Runs leader elections.
struct LeaderService: RPCSubject {
    /// The size of an outcome with an error, without the topic's name in both.
    private static let outcomeByteCount = 150

    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.leaderElect) { request, _ in try await leaderElect(request) }
    }

    func leaderElect(_ request: Admin.LeaderElectRequest) async throws -> Admin.LeaderElectResponse {
        let kind: ElectLeaders.Kind
        switch request.type {
        case .preferred: kind = .preferred
        case .unclean: kind = .unclean
        case .unspecified:
            throw RPCError(
                .invalidRequest, "the request has no election type", remedy: "Use preferred or unclean.")
        }
        let before = await node.image()
        let isOfAll = request.partitions.isEmpty
        let partitions = (isOfAll ? kind.wanting(on: before) : try references(request.partitions, in: before))
            .sorted { ($0.topic, $0.index) < ($1.topic, $1.index) }
        // A partition that the caller did not name may have got its leader in the meantime.
        func hideSettled(_ rows: inout [Admin.LeaderElectOutcome]) {
            let settled = RPCError(kafka: ElectLeaderRefusal.notNeeded.kafkaCode, "").reason
            rows.removeAll { isOfAll && $0.error?.reason == settled }
        }
        return try await Pager.answer(request, hide: hideSettled) { next in
            let rest = partitions.drop { next.after?.precedes($0.topic, $0.index) == false }
            let (batch, hasMore) = Pager.take(rest) { Self.outcomeByteCount + 2 * $0.topic.utf8.count }
            let elections =
                request.validateOnly
                ? await node.validate(ElectLeaders(kind, partitions: batch))
                : try await node.decided { $0.elect(kind, batch, then: $1) }
            return .with { ($0.partitions, $0.hasMore) = (elections.map { outcome($0, before) }, hasMore) }
        }
    }

    /// The named partitions. A topic without partition indexes stands for all its partitions.
    private func references(
        _ chosen: [Admin.TopicPartitions], in image: MetadataImage
    ) throws(RPCError) -> [PartitionReference] {
        try RequestLimits.check(topics: chosen.filter(\.partitions.isEmpty).map(\.topic), in: image)
        var references: [PartitionReference] = []
        for topic in chosen {
            guard let known = image.topic(named: topic.topic) else { throw .unknownTopic(topic.topic, in: image) }
            let all = known.partitions.indices.map { PartitionIndex(Int32($0)) }
            for index in topic.partitions.isEmpty ? all : Set(topic.partitions).sorted() {
                references.append(PartitionReference(topic: topic.topic, index: index))
            }
        }
        return references
    }

    private func outcome(_ election: LeaderElection, _ image: MetadataImage) -> Admin.LeaderElectOutcome {
        let reference = election.partition
        let before = image.partitionID(reference).flatMap { image.partition($0) }?.leader ?? .none
        return .with {
            $0.topic = reference.topic
            $0.partition = reference.index
            $0.previousLeaderID = before
            $0.leaderID = before
            switch election.leader {
            case .success(let leader): $0.leaderID = leader
            case .failure(.unknownPartition): $0.error = .unknown(reference.topic, reference.index, in: image)
            case .failure(let refusal):
                $0.error = RPCError(
                    kafka: refusal.kafkaCode, "\(reference.topic)-\(reference.index): \(refusal)")
            }
        }
    }
}
