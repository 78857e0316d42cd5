// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ClusterSecurity
internal import Metadata
internal import Primitives
internal import Shard
internal import WireProtocol

/// Spreads replicas and leaders over the brokers.
struct BalanceService: RPCSubject {
    /// The most moves in a plan that is only shown, not applied.
    private static let plannedMoveCountMax = 1_000
    /// The most partitions that move at once. Each move costs disk and network bandwidth, so more would not finish
    /// sooner. The caller repeats the request to start further moves.
    static let movesInMotionMax = 50

    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.balance, .cluster(.alter)) { request, _ in try await balance(request) }
        methods.on(Admin.brokerDrain, .cluster(.alter)) { request, _ in try await brokerDrain(request) }
    }

    func balance(_ request: Admin.BalanceRequest) async throws -> Admin.BalanceResponse {
        let view = await node.view()
        let electionCount =
            request.validateOnly ? await node.validate(RebalanceLeaders()) : try await node.command(RebalanceLeaders())
        let plan =
            request.validateOnly
            ? await node.validate(
                BalanceStep(loads: view.loads(), moveCountMax: Self.plannedMoveCountMax, validateOnly: true))
            : try await node.command(BalanceStep(moveCountMax: Self.movesInMotionMax))
        return .with {
            $0.moves = plan.moves.map { Admin.BalanceMove($0) }
            $0.brokers = view.brokerLoads(after: plan)
            $0.isApplied = !request.validateOnly
            $0.electionCount = Int32(electionCount)
        }
    }

    func brokerDrain(_ request: Admin.BrokerDrainRequest) async throws -> Admin.BrokerDrainResponse {
        let drain = DrainBroker(request.brokerID, isDraining: !request.undo)
        let outcome = request.validateOnly ? await node.validate(drain) : try await node.command(drain)
        if let refusal = outcome.refusal { throw RPCError(refusal) }
        if !request.validateOnly, !request.undo {
            // Start the first moves now. The caller repeats the request to start the next ones.
            _ = try await node.command(BalanceStep(moveCountMax: Self.movesInMotionMax, evens: false))
        }
        let held = await node.image().topicsByName().flatMap(\.partitions).filter {
            $0.replicas.contains(request.brokerID)
        }
        return .with {
            $0.replicaCount = Int32(held.count)
            $0.leaderCount = Int32(held.count { $0.leader == request.brokerID })
        }
    }
}

extension NodeView {
    /// The load of each partition, as far as its leader has reported it.
    fileprivate func loads() -> [PartitionLoad] {
        image.topicsByName().flatMap { topic in
            topic.partitions.indices.map { index in
                let id = PartitionID(topic: topic.id, index: PartitionIndex(Int32(index)))
                return load(of: id)
            }
        }
    }

    private func load(of id: PartitionID) -> PartitionLoad {
        let state = state(of: id)
        return PartitionLoad(
            partition: id, bytes: state?.byteCount ?? 0, bytesInPerSecond: state?.bytesInPerSecond ?? 0,
            bytesOutPerSecond: state?.bytesOutPerSecond ?? 0)
    }

    fileprivate func brokerLoads(after plan: BalancePlan) -> [Admin.BrokerLoad] {
        var loads: [NodeID: Admin.BrokerLoad] = [:]
        for broker in image.brokers() {
            loads[broker.id] = .with { ($0.nodeID, $0.rack) = (broker.id, broker.rack ?? "") }
        }
        let moved = Dictionary(plan.moves.map { ($0.partition, $0.to) }, uniquingKeysWith: { $1 })
        for topic in image.topicsByName() {
            for (index, partition) in topic.partitions.enumerated() {
                let reference = PartitionReference(topic: topic.name, index: PartitionIndex(Int32(index)))
                let load = load(of: PartitionID(topic: topic.id, index: reference.index))
                let planned = moved[reference] ?? partition.targetReplicas
                loads[partition.leader]?.leaderCount += 1
                loads[partition.leader]?.bytesOutPerSecond += load.bytesOutPerSecond
                for broker in partition.replicas { loads[broker]?.addReplica(load) }
                if let first = planned.first {
                    loads[first]?.plannedLeaderCount += 1
                    loads[first]?.plannedBytesOutPerSecond += load.bytesOutPerSecond
                }
                for broker in planned { loads[broker]?.planReplica(load) }
            }
        }
        return loads.values.sorted { $0.nodeID < $1.nodeID }
    }
}

extension Admin.BrokerLoad {
    fileprivate mutating func addReplica(_ load: PartitionLoad) {
        replicaCount += 1
        byteCount += load.bytes
        bytesInPerSecond += load.bytesInPerSecond
    }

    fileprivate mutating func planReplica(_ load: PartitionLoad) {
        plannedReplicaCount += 1
        plannedByteCount += load.bytes
        plannedBytesInPerSecond += load.bytesInPerSecond
    }
}

extension Admin.BalanceMove {
    fileprivate init(_ move: ClusterControl.BalanceMove) {
        self.init()
        topic = move.partition.topic
        partition = move.partition.index
        previousReplicas = move.from
        replicas = move.to
        byteCount = move.bytes
        reason = move.reason.description
    }
}
