// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Consensus
import Metadata
import Primitives
import Shard
import StorageEngine

/// One of the two clusters of the scene `links`.
final class LinkedCluster: BrokerHost {
    let name: String
    let world: World
    let network: Network
    let quorum: ControllerQuorum
    let ids: [NodeID]
    private(set) var brokerMachines: [Machine] = []
    var brokers: [NodeID: SimulatedBroker] = [:]
    private(set) var image = MetadataImage()
    private var imageEnd = Offset.zero
    let shardCount: Int
    let inFlightByteCountMax: Int
    let store: SimulatedStore?
    weak var source: LinkedCluster?
    /// While this is true, no answer of this cluster reaches the other one.
    var isCutOff = false
    /// Whether all brokers crash when the controller orders the next cut, before any has heard of it.
    var crashesAtCut = false

    private unowned let scene: LinksScene
    private let metadata: MetadataChecker
    private let tierAudit: TierAudit?
    let checker: MirrorChecker

    init(_ name: String, firstID: Int32, in scene: LinksScene) {
        let world = scene.world
        (self.name, self.world, network, self.scene) = (name, world, scene.network, scene)
        ids = (firstID..<firstID + Int32(world.options.brokerCount)).map { NodeID($0) }
        shardCount = world.streams.workload.pick([1, 1, 2])
        inFlightByteCountMax = world.streams.workload.pick([1, 10_000, 1 << 20])
        store = world.options.workloads.contains(.tier) ? SimulatedStore(world: world) : nil
        tierAudit = store.map { TierAudit(world: world, store: $0) }
        metadata = MetadataChecker(world: world)
        checker = MirrorChecker(world: world, cluster: name)
        quorum = ControllerQuorum(
            world: world, network: network, voterCount: world.options.voterCount, spareCount: 0,
            flags: [
                "min.insync.replicas": "\(world.streams.workload.pick([1, 2, 2]))",
                "replica.lag.time.max.ms": "\(world.streams.workload.pick([1_000, 5_000]))",
                "myelin.journal.bytes": "\(world.streams.workload.pick([0, 16 << 10, 64 << 10]))",
                "myelin.clock.skew.max.ms": "1000000000000",
                "myelin.metadata.snapshot.records": "\(world.streams.workload.pick([20, 1000]))",
                "offsets.topic.num.partitions": "1", "transaction.state.log.num.partitions": "1",
                "log.cleaner.backoff.ms": "500", "log.cleaner.min.cleanable.ratio": "0.1",
                "log.segment.delete.delay.ms": "2000",
            ].merging(store == nil ? [:] : TierWorkload.flags) { $1 }, limits: RaftLimits(), cluster: ClusterID(name)!,
            firstID: firstID)
        quorum.host = self
        quorum.marksHistory = false
        brokerMachines = ids.map(makeMachine)
    }

    var machines: [Machine] { quorum.machines + brokerMachines }

    func end() {
        quorum.end()
        brokers = [:]
    }

    // MARK: Observing

    func published(_ image: MetadataImage, upTo end: Offset, by controller: SimulatedController) {
        metadata.published(image, upTo: end, by: controller.process.address)
        guard end > imageEnd else { return }
        tierAudit?.published(image) { _, _ in }
        checker.published(image, after: self.image)
        let wasSavingTail = mirror?.state == .savingTail
        (self.image, imageEnd) = (image, end)
        guard wasSavingTail, mirror?.state == .mirroring, crashesAtCut, world.has(.kill) else { return }
        world.after(0) { [self] in for machine in brokerMachines { machine.kill() } }
    }

    func decides(_ controller: SimulatedController, in term: Term) {
        metadata.decides(controller.process.address, in: term)
    }

    func observe(_ broker: SimulatedBroker, _ shard: BrokerShard) {
        if broker.process.isAlive { shard.checkInvariants(thoroughly: world.checksThoroughly) }
        for partition in shard.partitions.values where partition.topic == LinksScene.topic {
            checker.observe(partition, at: broker, knowing: shard.image)
        }
    }

    func failed(_ process: SimulatedProcess, _ fault: DiskFault) { scene.failed(process, fault) }

    // MARK: What an operator sees

    var topic: TopicImage? { image.topic(named: LinksScene.topic) }
    var mirror: Mirror? { topic.flatMap { image.mirror($0.id) } }
    var hasOpenTransaction: Bool { topic?.partitionIDs.first.flatMap(leader)?.log.openTransactions.isEmpty == false }
    var hasAllBrokers: Bool { image.brokers().count(where: \.isActive) == ids.count }

    /// A link from this cluster to the other one.
    func link(_ name: String, topic: String) -> Link {
        guard let source else { preconditionFailure("\(self.name) has no source") }
        var link = Link(name: name, source: source.ids.map { "broker:\($0)" }, topics: [topic])
        link.sourceCluster = source.quorum.cluster.text
        return link
    }

    /// The leader in the newest epoch, if it runs and knows that it leads.
    func leader(of id: PartitionID) -> Partition? {
        guard let state = image.partition(id), let replica = replica(id, at: state.leader) else { return nil }
        return replica.isLeader && replica.leaderEpoch == state.leaderEpoch ? replica : nil
    }

    func progress(of id: PartitionID) -> MirrorProgress? {
        guard leader(of: id) != nil, let node = image.partition(id)?.leader else { return nil }
        return broker(at: address(node))?.shards.flatMap { $0.mirrors.progress() }.first { $0.partition == id }
    }

    /// The end of a partition whose replicas are all in sync and let consumers read all that they have.
    func settledEnd(of id: PartitionID) -> Offset? {
        guard let state = image.partition(id), state.inSyncReplicas.count == state.replicas.count,
            let end = leader(of: id)?.log.logEndOffset
        else { return nil }
        let isSettled = state.replicas.allSatisfy { node in
            replica(id, at: node).map { $0.log.logEndOffset == end && $0.lastStableOffset == end } ?? false
        }
        return isSettled ? end : nil
    }

    var description: String {
        let partitions = (topic?.partitionIDs ?? []).map { id in
            let logs = ids.compactMap { node in
                replica(id, at: node).map {
                    "\(node): \($0.startOffset), \($0.lastStableOffset), \($0.log.logEndOffset)"
                }
            }
            return "\(id.index): leader \(image.partition(id)?.leader ?? .none), in sync "
                + "\(image.partition(id)?.inSyncReplicas ?? []), start, stable end and end \(logs), "
                + "\(progress(of: id)?.fault?.detail ?? "no fault")"
        }
        let down = ids.filter { broker(at: address($0))?.isServing != true }
        return
            "\(name) (\(mirror?.state.rawValue ?? "no mirror"), not serving \(down)) \(partitions.joined(separator: "; "))"
    }
}
