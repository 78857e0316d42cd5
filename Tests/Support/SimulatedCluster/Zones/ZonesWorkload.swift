// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Metadata
import Primitives
import Replication

/// Puts brokers and clients into three zones, and has the topics replicate through a store that fails in every way.
final class ZonesWorkload {
    /// The topic of the producers without idempotence.
    static let topic = "clicks"
    private static let setting = "myelin.replication.via"
    private static let zoneCount: Int64 = 3

    private unowned let scene: BrokersScene
    let store: SimulatedStore
    let ledger: ForwardLedger
    let wiretap: Wiretap
    private let partitionCount: Int32
    private var producers: [PlainProducer] = []
    /// Until then the store loses or damages the relay objects that it has confirmed.
    private var lossEnd: Nanoseconds = 0
    /// Whether the cluster has worked for a while without faults, and no record has crossed zones meanwhile.
    private var hasSettled = false

    private var world: World { scene.world }

    init(scene: BrokersScene) {
        self.scene = scene
        store = SimulatedStore(world: scene.world, isFast: scene.world.options.faults.isEmpty)
        ledger = ForwardLedger(world: scene.world)
        wiretap = Wiretap(scene: scene, ledger: ledger)
        partitionCount = Int32(scene.world.streams.workload.number(in: 1...3))
        store.willWrite = { [weak self] name, bytes in
            if let name = RelayObjectName(name), let bytes { self?.willPut(bytes, as: name) }
        }
    }

    static func drawFlags(in world: World) -> [String: String] {
        // A transaction waits for the store once for each of its batches.
        let longestLinger = world.options.workloads.contains(.transactions) ? "50" : "150"
        return [
            "myelin.replication.store.linger.ms": world.streams.store.pick(["20", longestLinger, longestLinger]),
            "replica.lag.time.max.ms": world.streams.store.pick(["1500", "5000"]),
            "myelin.store.lease.ms": "2000",
        ]
    }

    /// A fourth broker shares the zone of the first.
    static func rack(of broker: NodeID) -> String { "rack\((Int64(broker.rawValue) - 1) % zoneCount + 1)" }

    /// The zone in a client's id. One client in four names none.
    func zone(of client: NodeAddress) -> String? {
        var entropy = Entropy(seed: world.seed &* 10_007 &+ UInt64(client.number))
        let number = entropy.number(in: 0...Int(Self.zoneCount))
        return number == 0 ? nil : "rack\(number)"
    }

    // MARK: Topics

    /// `topics` with the setting, after the workload's own.
    func relaying(_ topics: [NewTopic]) -> [NewTopic] {
        // A leader that changes a batch's header can still refer to the entrance's upload. One that compresses cannot.
        let treatments = [
            NewTopic.Config(name: "compression.type", value: "producer"),
            NewTopic.Config(name: "compression.type", value: "lz4"),
            NewTopic.Config(name: "message.timestamp.type", value: "LogAppendTime"),
        ]
        let anyTime = NewTopic.Config(name: "message.timestamp.after.max.ms", value: "1000000000000")
        let own = NewTopic(
            name: Self.topic, partitionCount: partitionCount, replicationFactor: 3,
            configs: [anyTime, world.streams.store.pick(treatments)])
        return ([own] + topics).map { topic in
            var topic = topic
            topic.configs.append(NewTopic.Config(name: Self.setting, value: "store"))
            return topic
        }
    }

    func begin() {
        producers = (0...partitionCount).map { number in
            let partition = TopicPartition(topic: Self.topic, partition: PartitionIndex(number % partitionCount))
            return PlainProducer(number: PlainProducer.firstNumber + Int64(number), partition: partition, scene: scene)
        }
        for producer in producers { producer.work() }
        operate()
    }

    var isHealthy: Bool { !world.isDisturbed || world.options.faults.isEmpty }
    var wantsMore: Bool { world.isDisturbed || !hasSettled }

    private func operate() {
        world.after(.milliseconds(250)) { [weak self] in
            guard let self, wantsMore else { return }
            for topic in [Self.topic, BrokersScene.topic, TransactionWorkload.topic] { maySwitch(topic) }
            if isHealthy { checkCalm() } else { wiretap.interruptCalm("the faults go on") }
            operate()
        }
    }

    /// Topics use the store most of the time, and all do in the end.
    private func maySwitch(_ topic: String) {
        guard scene.image.topic(named: topic) != nil else { return }
        let usesStore = scene.image.configValue(Self.setting, of: .topic(topic)) == "store"
        let switches = isHealthy ? !usesStore : world.streams.store.chance(1, in: usesStore ? 24 : 3)
        guard switches else { return }
        let change = AlterConfigs.Change(.set, name: Self.setting, value: usesStore ? "network" : "store")
        guard scene.submit(AlterConfigs([(ConfigTarget(.topic, name: topic), [change])])) else { return }
        world.note("switches", nil, usesStore ? 0 : 1)
        world.tally.situations["zones: topics switched", default: 0] += 1
    }

    // MARK: Faults

    func beginSlowness() {
        let span = Nanoseconds.milliseconds(world.streams.store.pick([300, 1_000, 3_000]))
        store.delayRelayRequests(byUpTo: span, for: world.streams.store.span(.milliseconds(200), .seconds(3)))
    }

    func beginLosingObjects() { lossEnd = world.now + world.streams.store.span(.milliseconds(50), .seconds(1)) }

    /// How long the network holds back a call that forwards batches. Some outlast a request's timeout, others a ticket.
    func drawForwardDelay() -> Nanoseconds? {
        guard world.has(.clog), world.streams.network.chance(1, in: 16) else { return nil }
        world.tally[.clog] += 1
        let milliseconds: Int64 = world.streams.network.pick([900, 1_500, 2_500])
        return world.streams.network.span(.milliseconds(milliseconds), .milliseconds(milliseconds + 500))
    }

    private func willPut(_ object: SharedBytes, as name: RelayObjectName) {
        wiretap.uploaded(object, as: name)
        guard world.isDisturbed, world.now < lossEnd else { return }
        world.after(0) { [store] in store.spoil(name.path) }
    }

    // MARK: Checks

    /// Call this with each new state of a partition.
    func decided(_ state: PartitionImage, after former: PartitionImage?, in topic: String) {
        guard let former, world.options.faults.isSubset(of: Fault.ofStore + Fault.ofRelay) else { return }
        world.check(
            former.inSyncReplicas.allSatisfy { state.inSyncReplicas.contains($0) },
            "no fault of the store takes a replica out of sync",
            "\(topic): \(state.inSyncReplicas) after \(former.inSyncReplicas)")
    }

    private func checkCalm() {
        let calm = wiretap.calm
        let isLong = producers.allSatisfy { $0.lastSuccessfulSend > calm.start + .seconds(1) }
        world.check(isLong || !hasSettled, "no record crosses the zones of a healthy cluster", calm.lastInterruption)
        guard isLong else { return }
        if world.options.faults.isEmpty { wiretap.checkUploadCounts() }
        hasSettled = true
    }

    var missing: String? {
        guard hasSettled else { return "records do not stay in their zones: \(wiretap.calm.lastInterruption)" }
        return producers.first { !$0.isDone }.map { "\($0.process.address) waits for an answer" }
    }
}
