// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Consensus
import Metadata
import Primitives
import RecordBatch
import Shard
import StorageEngine
import Transactions

/// A cluster that must serve its clients while one or two nodes stay faulty, and while no operator helps.
///
/// The other scenes end every fault, so a cluster that only waits would pass them. Timeouts have their defaults here.
final class LivenessScene: Scene, BrokerHost {
    static let topic = BrokersScene.topic
    /// The quiet period of the story `flapping`. In the others it has its default, and outlasts the run.
    static let quietPeriod = Nanoseconds.seconds(30)

    let world: World
    let network: Network
    let quorum: ControllerQuorum
    let ids: [NodeID]
    private(set) var brokerMachines: [Machine] = []
    var brokers: [NodeID: SimulatedBroker] = [:]
    private(set) var image = MetadataImage()
    private(set) var imageEnd = Offset.zero
    let shardCount: Int
    let inFlightByteCountMax = 1 << 20
    var visitTime: Nanoseconds
    private let metadata: MetadataChecker

    let story: LivenessStory
    let script: Script
    let partitions: [TopicPartition]
    let compressor = Compressor()
    private(set) var clients: [SteadyClient] = []
    var wantsMore = true
    /// The nodes outside the healthy core; nil until the story's fault has struck.
    var suspects: [NodeAddress]?
    /// The story's faults, each with the nodes that may be blamed for it.
    var strikes: [(fault: LastingFault, suspects: [NodeAddress])] = []
    /// When the latest of them has struck.
    var struckAt: Nanoseconds = 0
    /// When each partition has changed its leader since the first fault.
    private var moves: [PartitionID: [Nanoseconds]] = [:]

    var machines: [Machine] { quorum.machines + brokerMachines }
    var store: SimulatedStore? { nil }
    var source: LinkedCluster? { nil }
    /// An operation that takes longer has waited for a fault. One write to a slow disk takes longer.
    var promptTime: Nanoseconds { story == .allDisksSlow ? .seconds(10) : .milliseconds(300) }
    /// Those of the coordinators too.
    var partitionIDs: [PartitionID] { image.topicsByName().flatMap(\.partitionIDs) }
    var leaders: [NodeID] { partitionIDs.compactMap { image.partition($0)?.leader } }

    init(world: World, network: Network) {
        self.world = world
        self.network = network
        story = world.options.scene == .storm ? .overload(Overload(seed: world.seed)) : LivenessStory(seed: world.seed)
        visitTime = world.options.visitTime
        script = Script(world: world)
        metadata = MetadataChecker(world: world)
        ids = (1...Int32(world.options.brokerCount)).map { NodeID($0) }
        partitions = (0..<Int32(3)).map { TopicPartition(topic: LivenessScene.topic, partition: PartitionIndex($0)) }
        shardCount = world.streams.workload.pick([1, 1, 1, 2])
        let journalByteCount = world.streams.workload.pick([0, 64 << 10])
        let storyFlags =
            switch story {
            case .broker(.journalSlow): ["myelin.journal.dir": "/journal", "myelin.journal.bytes": "\(64 << 10)"]
            case .twoBrokers:
                ["offsets.topic.replication.factor": "4", "transaction.state.log.replication.factor": "4"]
            default: [String: String]()
            }
        quorum = ControllerQuorum(
            world: world, network: network, voterCount: world.options.voterCount, spareCount: 0,
            flags: [
                "min.insync.replicas": "2",
                "myelin.journal.bytes": "\(journalByteCount)",
                "offsets.topic.num.partitions": "1", "transaction.state.log.num.partitions": "1",
                // Everything that deletes by age runs while a clock is wrong.
                "log.retention.check.interval.ms": "3000", "offsets.retention.check.interval.ms": "3000",
                "transaction.remove.expired.transaction.cleanup.interval.ms": "3000",
                "myelin.fitness.quiet.ms": story == .flapping ? "\(Self.quietPeriod / 1_000_000)" : "600000",
                "leader.imbalance.check.interval.seconds": story == .flapping ? "1" : "300",
            ].merging(storyFlags) { $1 }, limits: RaftLimits())
        quorum.host = self
        brokerMachines = ids.map(makeMachine)
    }

    /// The story is part of the invariant's name, so that a survey lists the failures by story.
    func fail(_ invariant: String, _ details: String) {
        world.fail("\(invariant) (\(story))", "\(details); \(whatIsMissing)")
    }

    // MARK: Observing

    func published(_ image: MetadataImage, upTo end: Offset, by controller: SimulatedController) {
        metadata.published(image, upTo: end, by: controller.process.address)
        guard end > imageEnd else { return }
        let before = self.image
        self.image = image
        imageEnd = end
        if ids.map(image.broker) != ids.map(before.broker)
            || partitionIDs.map(image.partition) != partitionIDs.map(before.partition)
        {
            world.tell(whatIsMissing)
        }
        guard let suspects else { return }
        let blamed = ids.filter { !isTrusted($0) }
        if blamed.count > (story == .twoBrokers ? 2 : 1) || blamed.contains(where: { !suspects.contains(address($0)) })
        {
            fail("no healthy broker is demoted or fenced", "brokers \(blamed)")
        }
        for id in partitionIDs where image.partition(id)?.leader != before.partition(id)?.leader { moved(id) }
    }

    private func moved(_ id: PartitionID) {
        world.note("leads", image.partition(id).map { address($0.leader) }, Int64(id.index.rawValue))
        let recent = moves[id, default: []].filter { $0 > world.now - Self.quietPeriod } + [world.now]
        moves[id] = recent
        if suspects?.contains(where: { $0.role == .broker }) == false {
            fail("no leadership moves among equal brokers", "\(id)")
        }
        if recent.count > 2 { fail("a partition moves at most twice in a quiet period", "\(id) at \(recent) ns") }
    }

    /// Whether the metadata has no current complaint about the broker.
    func isTrusted(_ id: NodeID) -> Bool {
        image.broker(id).map { $0.isActive && ($0.unfitness?.stage ?? .recovering) == .recovering } ?? false
    }

    func decides(_ controller: SimulatedController, in term: Term) {
        metadata.decides(controller.process.address, in: term)
    }

    func observe(_ broker: SimulatedBroker, _ shard: BrokerShard) {
        guard broker.process.isAlive, world.checksThoroughly else { return }
        shard.checkInvariants(thoroughly: true)
        for partition in shard.partitions.values where partition.log.logStartOffset > .zero {
            fail("no record expires before its time", "broker \(broker.id), \(partition.topic)")
        }
    }

    // MARK: The run

    func begin() {
        for machine in machines { machine.boot() }
        supervise()
        script.step("creates the topic", until: { [self] in image.topic(named: Self.topic) != nil }, createTopic)
        script.once("starts the clients", startClients)
        addStory()
        script.play()
    }

    private func createTopic() {
        restartBrokers()
        guard ids.allSatisfy(isTrusted) else { return }
        let configs: [NewTopic.Config] = [
            .init(name: "retention.ms", value: "86400000"),
            .init(name: "segment.ms", value: world.streams.workload.pick(["4000", "3600000"])),
            .init(name: "message.timestamp.type", value: world.streams.workload.pick(["CreateTime", "LogAppendTime"])),
        ]
        let count = Int32(partitions.count)
        let factor = Int16(story.replicaCount)
        let topic = NewTopic(name: Self.topic, partitionCount: count, replicationFactor: factor, configs: configs)
        _ = submit(CreateTopics([topic]))
    }

    private func startClients() {
        clients = partitions.map { SteadyWriter(number: Int64($0.partition.rawValue), to: $0, in: self) }
        let output = world.streams.workload.pick(partitions)
        clients.append(SteadyWriter(number: 10, to: output, as: TransactionalID("steady"), in: self))
        clients.append(SteadyCommitter("offset commits", number: 20, in: self))
        if story.strikesController { clients.append(SteadyAdministrator("metadata changes", number: 30, in: self)) }
        for client in clients { client.work() }
    }

    func disturb(with fault: Fault) -> Bool { quorum.disturb(with: fault) }

    func faultsEnded() {}

    var hasRecovered: Bool { script.current == nil }

    var whatIsMissing: String {
        let brokers = image.brokers().map { broker in
            "\(broker.id) \(broker.isFenced ? "fenced" : "up")"
                + (broker.unfitness.map { " \($0.reason.rawValue) \($0.stage.rawValue)" } ?? "")
        }
        let states = partitionIDs.compactMap(image.partition).map { "\($0.leader) of \($0.inSyncReplicas)" }
        return "\(story) at \(suspects ?? []), step '\(script.current ?? "")', brokers \(brokers), leaders \(states), "
            + "controller \(quorum.leader?.process.address.number ?? -1)"
    }

    /// The story ends with its own audit.
    func checkHistory() {}

    func end() {
        script.end()
        quorum.end()
        brokers = [:]
        clients = []
    }
}
