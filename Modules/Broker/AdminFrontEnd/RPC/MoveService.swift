// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard
internal import WireProtocol

/// Starts, cancels and lists partition reassignments.
struct MoveService: RPCSubject {
    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.partitionMove) { request, _ in try await partitionMove(request) }
        methods.on(Admin.partitionMoveList) { request, _ in try await partitionMoveList(request) }
    }

    func partitionMove(_ request: Admin.PartitionMoveRequest) async throws -> Admin.PartitionMoveResponse {
        try RequestLimits.requireSome(request.moves, "partition")
        let view = await node.view(of: Set(request.moves.map(\.topic)))
        let command = AlterPartitionReassignments(
            request.moves.map {
                Reassignment(
                    PartitionReference(topic: $0.topic, index: $0.partition),
                    to: $0.replicas.isEmpty ? nil : $0.replicas)
            })
        let outcomes = request.validateOnly ? await node.validate(command) : try await node.command(command)
        return .with {
            $0.moves = zip(request.moves, outcomes).map { outcome($0, $1, view) }
        }
    }

    private func outcome(
        _ move: Admin.PartitionMove, _ result: Result<Done, ReassignmentRefusal>, _ view: NodeView
    ) -> Admin.PartitionMoveOutcome {
        let id = view.image.partitionID(PartitionReference(topic: move.topic, index: move.partition))
        let before = id.flatMap { view.image.partition($0) }
        return .with {
            $0.topic = move.topic
            $0.partition = move.partition
            $0.previousReplicas = before?.settledReplicas ?? []
            $0.replicas = move.replicas.isEmpty ? $0.previousReplicas : move.replicas
            $0.byteCount = id.flatMap { view.state(of: $0) }?.byteCount ?? 0
            guard case .failure(let refusal) = result else { return }
            $0.error =
                refusal == .unknownPartition
                ? .unknown(move.topic, move.partition, in: view.image)
                : RPCError(kafka: refusal.kafkaCode, "\(move.topic)-\(move.partition): \(refusal)")
        }
    }

    func partitionMoveList(_ request: Admin.PartitionMoveListRequest) async throws -> Admin.PartitionMoveListResponse {
        let (image, names) = (await node.image(), Set(request.topics))
        let moving = Set(image.reassigningPartitions().map(\.topic)).compactMap { image.topic($0) }
            .filter { names.isEmpty || names.contains($0.name) }.sorted { $0.name < $1.name }
        return try await Pager.answer(request) { next in
            let page = PartitionPage(of: moving, after: next.after) { topic in
                topic.partitions.indices.filter { topic.partitions[$0].isReassigning }
            }
            guard !page.partitions.isEmpty else { return Admin.PartitionMoveListResponse() }
            let view = await node.view(of: page.topicNames)
            return .with {
                $0.fill(
                    from: zip(page.partitions, page.ids).map { progress(of: $0.topic, $1, view) }, hasMore: page.hasMore
                )
                $0.unreachable = view.unreachable
            }
        }
    }

    private func progress(of topic: TopicImage, _ id: PartitionID, _ view: NodeView) -> Admin.PartitionMoveProgress {
        let partition = topic.partitions[Int(id.index.rawValue)]
        let byteCount = view.state(of: id)?.byteCount ?? 0
        return .with {
            $0.topic = topic.name
            $0.partition = id.index
            $0.replicas = partition.targetReplicas
            $0.addingReplicas = partition.addingReplicas
            $0.removingReplicas = partition.removingReplicas
            $0.byteCount = byteCount * Int64(partition.addingReplicas.count)
            // An in-sync replica has nothing left to copy, even if retention made it smaller than the leader.
            let copying = partition.addingReplicas.filter { !partition.inSyncReplicas.contains($0) }
            $0.bytesLeft = copying.reduce(0) { $0 + max(0, byteCount - (view.state(of: id, on: $1)?.byteCount ?? 0)) }
        }
    }
}
