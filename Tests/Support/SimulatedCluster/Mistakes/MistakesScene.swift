// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Consensus
import ControllerNode
import Metadata
import NodeRuntime
import Primitives
import RecordBatch
import Shard
import Simulation
import StorageEngine

/// A cluster whose operator removes a folder or a file of one node, or puts an older copy in its place.
///
/// Each acknowledged record must be there afterwards, unless the cluster has named a problem and waited for the
/// operator. A crash, a power cut or a broker's empty disk must need no operator. See `MistakeStory` for the losses that
/// no system can know of.
final class MistakesScene: Scene, BrokerHost {
    /// Has three replicas, of which two must be in sync.
    static let replicated = "replicated"
    /// Has one replica, on broker 1.
    static let single = "single"
    /// Is like `replicated`, but newer than the backups.
    static let late = "late"

    let world: World
    let network: Network
    let quorum: ControllerQuorum
    let ids: [NodeID] = [NodeID(1), NodeID(2), NodeID(3)]
    private(set) var brokerMachines: [Machine] = []
    var brokers: [NodeID: SimulatedBroker] = [:]
    let shardCount: Int
    let inFlightByteCountMax = 1 << 20
    let compressor = Compressor()
    private(set) var producers: [ShortLivedProducers] = []
    var wantsRecords = true
    /// Why each node that is down has refused to start.
    var refusals: [NodeAddress: String] = [:]
    /// The last warning or error that a broker has logged.
    var lastComplaint: String?
    /// The furthest that a broker has followed the metadata as a member.
    private(set) var seen = HistoryPosition()
    /// The latest process of each broker that has served.
    private(set) var servedLives: [NodeAddress: Int] = [:]
    private var producerIDs: Set<ProducerID> = []
    private var leaderLives: [PartitionID: [LeaderEpoch: Int]] = [:]
    private var memberLives: [BrokerEpoch: Int] = [:]
    private var story: MistakeStory?

    var machines: [Machine] { quorum.machines + brokerMachines }
    var store: SimulatedStore? { nil }
    var source: LinkedCluster? { nil }
    /// That of the active controller, which may have gone back in time.
    var image: MetadataImage { quorum.leader?.controller.image ?? MetadataImage() }

    init(world: World, network: Network) {
        self.world = world
        self.network = network
        shardCount = world.streams.workload.pick([1, 1, 2])
        quorum = ControllerQuorum(
            world: world, network: network, voterCount: world.options.voterCount, spareCount: 0,
            flags: [
                "myelin.journal.bytes": "\(world.streams.workload.pick([0, 16 << 10, 64 << 10]))",
                "myelin.metadata.snapshot.records": "\(world.streams.workload.pick([20, 1000]))",
                "replica.lag.time.max.ms": "5000", "log.roll.ms": "\(world.streams.workload.pick([2_000, 3_600_000]))",
                "log.retention.ms": "-1", "log.message.timestamp.after.max.ms": "1000000000000",
            ], limits: RaftLimits())
        quorum.host = self
        quorum.folderRefused = { [unowned self] machine, error in refuse(machine, "\(error)") }
        brokerMachines = ids.map(makeBrokerMachine)
    }

    /// A machine whose broker refuses the folders that `myelin-broker` refuses before it has shards.
    private func makeBrokerMachine(_ id: NodeID) -> Machine {
        let machine = makeMachine(id)
        let start = machine.start
        machine.start = { [unowned self, unowned machine] process, disk in
            do {
                _ = try DataFolderIdentity.existing(on: disk, node: id)
                let volume = try JournalVolume(inspecting: disk, isStoppedCleanly: CleanShutdown.proof(on: disk) != nil)
                if let loss = volume.loss { return refuse(machine, "the journals of \(loss.id) are lost") }
            } catch { return refuse(machine, "\(error)") }
            start?(process, disk)
        }
        return machine
    }

    private func refuse(_ machine: Machine, _ reason: String) {
        world.tell("\(machine.address) refuses to start: \(reason)")
        refusals[machine.address] = reason
        machine.kill()
    }

    func startProducers(of topic: String) {
        for index in image.topic(named: topic)?.partitionIDs.map(\.index) ?? [] {
            let partition = TopicPartition(topic: topic, partition: index)
            producers.append(ShortLivedProducers(number: Int64(producers.count), to: partition, in: self))
            producers.last?.work()
        }
    }

    // MARK: Observing

    func gave(_ id: ProducerID) {
        world.check(producerIDs.insert(id).inserted, "a producer id is given once", "\(id); \(whatIsMissing)")
    }

    func observe(_ broker: SimulatedBroker, _ shard: BrokerShard) {
        guard broker.process.isAlive else { return }
        if world.checksThoroughly { shard.checkInvariants(thoroughly: true) }
        guard broker.isServing, let record = shard.image.broker(broker.id), record.incarnation == shard.node.incarnation
        else { return }
        let life = broker.process.life
        servedLives[broker.process.address] = life
        if shard.image.history.position.end > seen.end { seen = shard.image.history.position }
        let member = memberLives.updateValue(life, forKey: record.epoch) ?? life
        world.check(member == life, "a broker epoch names one registration", "\(record.epoch); \(whatIsMissing)")
        for partition in shard.partitions.values where partition.isLeader {
            let leader =
                leaderLives[partition.id, default: [:]].updateValue(life, forKey: partition.leaderEpoch) ?? life
            world.check(
                leader == life, "a leader epoch has one leader",
                "\(partition.leaderEpoch) of \(partition.topic); \(whatIsMissing)")
        }
    }

    func log(of process: SimulatedProcess) -> EventLog {
        // One thread runs everything.
        nonisolated(unsafe) let (process, scene) = (process, Weak(scene: self))
        return EventLog { severity, text, _ in
            process.world.tell("\(process.address) \(severity): \(text)")
            if severity != .info, severity != .notice { scene.scene?.lastComplaint = text }
        }
    }

    private struct Weak { weak var scene: MistakesScene? }

    func published(_ image: MetadataImage, upTo end: Offset, by controller: SimulatedController) {
        world.note("publishes", controller.process.address, end.rawValue)
    }

    func decides(_ controller: SimulatedController, in term: Term) {}

    func failed(_ process: SimulatedProcess, _ fault: DiskFault) {
        guard process.isAlive, let machine = machines.first(where: { $0.address == process.address }) else { return }
        refuse(machine, "\(fault)")
    }

    // MARK: What an operator sees

    var partitions: [(id: PartitionID, topic: String, state: PartitionImage)] {
        let image = image
        return image.topicsByName().flatMap { topic in
            zip(topic.partitionIDs, topic.partitions).map { ($0, topic.name, $1) }
        }
    }

    /// Whether every broker serves as a member.
    var hasAllBrokers: Bool {
        let image = image
        return running.count { broker in
            let record = image.broker(broker.id)
            return broker.isServing && record?.isActive == true
                && record?.incarnation == broker.shards[0].node.incarnation
                && broker.shards[0].image.history.position.token == image.history.position.token
        } == ids.count
    }

    /// Whether the partition has a working leader, and all its replicas in sync.
    func isWhole(_ id: PartitionID, _ state: PartitionImage) -> Bool {
        guard state.inSyncReplicas.count == state.replicas.count, let leader = replica(id, at: state.leader) else {
            return false
        }
        return leader.isLeader && leader.leaderEpoch == state.leaderEpoch && leader.log.damages.isEmpty
    }

    var whatIsMissing: String {
        let states = partitions.map { id, topic, state in
            let ends = state.replicas.map { replica(id, at: $0).map { "\($0.log.logEndOffset)" } ?? "none" }
            return "\(topic)-\(id.index) led by \(state.leader), in sync \(state.inSyncReplicas) of \(state.replicas), "
                + "ends \(ends)"
        }
        return "\(story?.description ?? ""); \(states.joined(separator: "; ")); serving "
            + "\(running.filter(\.isServing).map(\.id)), refusals \(refusals.values.sorted()), "
            + "last complaint: \(lastComplaint ?? "none")"
    }

    // MARK: The run

    func begin() {
        for machine in machines { machine.boot() }
        story = MistakeStory(in: self)
        story?.script.play()
    }

    func disturb(with fault: Fault) -> Bool { false }
    func faultsEnded() {}
    var hasRecovered: Bool { story?.script.current == nil }
    /// The story ends with its own audit.
    func checkHistory() {}

    func end() {
        story?.script.end()
        quorum.end()
        (brokers, producers, story) = ([:], [], nil)
    }
}
