// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Metadata
import Primitives
import RecordBatch
import Shard
import Simulation
import StorageEngine

/// The steps of the scene `mistakes`: a backup, more work, the mistake, a start in any order, and the audit.
///
/// No system can know of a loss whose evidence has gone with it, so these cases are left out or excused:
/// - Several nodes go back in time together. Only one node's folder is changed.
/// - The only replica of a partition goes back with its broker's whole folder, to a snapshot of the broker's last run,
///   and a controller has restarted too. That looks exactly like a power cut at the time of the snapshot.
/// - The only replica loses what it acknowledged just before a crash, and so before its witness was written again.
/// - A controller lacks only what the brokers learned just before they all crashed. Here the backup is seconds older.
final class MistakeStory {
    /// How far the witness may be behind the log.
    private static let witnessLag = Nanoseconds.seconds(3)

    let script: Script
    private unowned let scene: MistakesScene
    private let mistake: Mistake
    private let victim: Machine
    private let repair: MistakeRepair
    private var backup: SimulatedDisk?
    /// The victim's process that ran during the backup, if one did.
    private var backedUpLife: Int?
    private var hasStoppedGracefully = false
    private var hasStoppedController = false
    private var changedPath: String?
    private var reading: ReplicaReading<MistakesScene>?
    /// The end of the damage that the operator has given up in the only replica.
    private var trimmedEnd = Offset.zero

    private var world: World { scene.world }
    private var isBroker: Bool { victim.address.role == .broker }

    var description: String {
        "\(mistake.rawValue) '\(changedPath ?? "")' of \(victim.address) after a "
            + "\(hasStoppedGracefully ? "graceful stop" : "crash"), \(scene.quorum.ids.count) controllers, "
            + "step '\(script.current ?? "")', remedies \(repair.remedies)"
    }

    init(in scene: MistakesScene) {
        let world = scene.world
        self.scene = scene
        script = Script(world: world)
        mistake = world.streams.workload.pick(Mistake.allCases + [.olderDisk, .removedFile, .olderFile])
        let broker = world.streams.workload.pick([scene.brokerMachines[0]] + scene.brokerMachines)
        victim = world.streams.workload.chance(1, in: 4) ? scene.quorum.machines[0] : broker
        repair = MistakeRepair(of: victim, in: scene)
        addWork()
        addMistake()
        addAudit()
    }

    // MARK: Before the mistake

    private func addWork() {
        create(NewTopic(name: MistakesScene.replicated, partitionCount: 2, replicationFactor: 3))
        let only = ReplicaAssignment(partition: PartitionIndex(0), brokers: [scene.ids[0]])
        create(NewTopic(name: MistakesScene.single, assignment: [only]))
        wait(.seconds(1), .seconds(4))
        let isCold = world.streams.workload.chance(1, in: 2)
        if isCold { stop(victim) }
        script.once("takes the backup") { [self] in
            (backup, backedUpLife) = (victim.snapshot(), victim.process?.life)
            // A second copy, because the mistake may put the first one to use.
            repair.backup = victim.snapshot()
            victim.boot()
        }
        create(NewTopic(name: MistakesScene.late, partitionCount: 1, replicationFactor: 3))
        wait(Self.witnessLag, .seconds(5))
        for _ in 0..<world.streams.workload.number(in: 0...2) {
            let machine = world.streams.workload.pick(scene.machines)
            stop(machine)
            wait(0, .seconds(3))
            script.once("starts a node") { machine.boot() }
            wait(0, .seconds(4))
        }
    }

    private func create(_ topic: NewTopic) {
        script.step("creates a topic", until: { [self] in scene.image.topic(named: topic.name) != nil }) { [self] in
            if scene.hasAllBrokers { _ = scene.submit(CreateTopics([topic])) }
        }
        script.once("starts producers") { [self] in scene.startProducers(of: topic.name) }
    }

    private func wait(_ shortest: Nanoseconds, _ longest: Nanoseconds) {
        let span = world.streams.workload.span(shortest, longest)
        var end = Nanoseconds.max
        script.once("begins to wait") { [self] in end = world.now + span }
        script.step("waits") { [self] in world.now >= end }
    }

    private func stop(_ machine: Machine) {
        script.once("stops a node") { [self] in
            let broker = machine.address.role == .broker ? scene.broker(at: machine.address) : nil
            let isGraceful = broker?.isServing == true && world.streams.process.chance(1, in: 2)
            if machine === victim { hasStoppedGracefully = isGraceful }
            if machine.address.role == .controller { hasStoppedController = true }
            if let broker, isGraceful { return broker.process.run { broker.stop() } }
            if world.streams.process.chance(1, in: 2) { machine.kill() } else { machine.cutPower() }
        }
        script.step("awaits the stop") { !machine.isUp }
    }

    // MARK: The mistake

    private func addMistake() {
        let stopsAll = world.streams.workload.chance(2, in: 3)
        let stopped = scene.machines.filter { $0 === victim || stopsAll || world.streams.workload.chance(1, in: 4) }
        for machine in stopped.shuffled(using: &world.streams.workload) {
            stop(machine)
            if world.streams.workload.chance(1, in: 2) { wait(0, .seconds(2)) }
        }
        // The last acknowledgements are still on their way.
        wait(.milliseconds(200), .milliseconds(500))
        script.once("makes the mistake", makeMistake)
        // A broker that leads after a crash waits 30 s for the others, so some starts come later than that.
        let lateStart = world.streams.workload.index(below: 2 * stopped.count)
        for (place, machine) in stopped.shuffled(using: &world.streams.workload).enumerated() {
            if place == lateStart, place > 0 { wait(.seconds(32), .seconds(36)) } else { wait(0, .seconds(1)) }
            script.once("starts a node") { machine.boot() }
        }
        script.once("begins to watch", repair.begin)
        script.step("awaits a healthy cluster", until: repair.isDone, repair.actIfStuck)
    }

    private func makeMistake() {
        guard let backup else { preconditionFailure("a mistake before the backup") }
        do throws(DiskFault) {
            changedPath = try mistake.make(on: victim, backup: backup, using: &world.streams.workload)
        } catch { preconditionFailure("\(error)") }
        world.tell("MISTAKE: \(description)")
        scene.lastComplaint = nil
        repair.mayNeedOperator = changedPath != nil && !(isBroker && mistake == .emptyDisk)
        repair.mayLoseSingle = changedPath != nil && victim === scene.brokerMachines[0]
        world.tally.situations["\(mistake.rawValue) of a \(isBroker ? "broker" : "controller")", default: 0] += 1
        guard repair.mayLoseSingle else { return }
        for producers in scene.producers where producers.partition.topic == MistakesScene.single {
            if mistake == .olderDisk, hasStoppedController, backedUpLife == scene.servedLives[victim.address] {
                producers.acknowledged = []
            }
            let witnessed = hasStoppedGracefully ? producers.lastSuccess : producers.lastSuccess - Self.witnessLag
            producers.acknowledged.removeAll { $0.time > witnessed }
        }
    }

    // MARK: The audit

    private func addAudit() {
        var since = Nanoseconds.max
        script.once("begins the last records") { [self] in since = world.now }
        script.step("awaits the last records") { [self] in
            world.check(world.now < since + Run.patience, "a healthy cluster takes records", scene.whatIsMissing)
            return scene.producers.allSatisfy { $0.lastSuccess > since || scene.id(of: $0.partition) == nil }
        }
        script.once("ends the producers") { [self] in scene.wantsRecords = false }
        wait(.seconds(2), .seconds(2))
        var audited = 0
        let client = scene.newClient(100)
        script.step("reads every partition") { [self] in
            while audited < scene.producers.count, audit(scene.producers[audited], by: client) { audited += 1 }
            return audited == scene.producers.count
        }
    }

    /// - Returns: Whether the audit of this partition has ended.
    private func audit(_ producers: ShortLivedProducers, by client: SimulatedProcess) -> Bool {
        let partition = producers.partition
        guard let id = scene.id(of: partition), let leader = scene.image.partition(id)?.leader else {
            checkSetAside(producers)
            return true
        }
        guard let reading else {
            guard let log = scene.leadingReplica(of: partition) else { return false }
            let start = partition.topic == MistakesScene.single ? max(log.startOffset, trimmedEnd) : log.startOffset
            reading = ReplicaReading(start..<log.highWatermark, of: partition, at: leader, in: scene, by: client)
            return false
        }
        guard reading.isDone || reading.failure != nil else { return false }
        self.reading = nil
        if let failure = reading.failure {
            guard !passesDamage(of: producers) else { return false }
            world.fail("a healthy partition can be read", "\(failure); \(scene.whatIsMissing)")
        }
        let stored = Dictionary(reading.records.map { ($0.offset, $0.value) }) { first, _ in first }
        let lost = producers.acknowledged.filter { stored[$0.offset] != $0.value }.map(\.offset)
        world.check(
            lost.isEmpty, "each acknowledged record of '\(partition.topic)' is there, or its loss was named",
            "\(partition) lacks \(lost.count) of \(producers.acknowledged.count), from \(lost[0]); \(scene.whatIsMissing)"
        )
        return true
    }

    /// Readers of the only replica get an error at its damage, until an operator trims the log past it.
    private func passesDamage(of producers: ShortLivedProducers) -> Bool {
        guard repair.mayLoseSingle, producers.partition.topic == MistakesScene.single, scene.lastComplaint != nil,
            let end = scene.leadingReplica(of: producers.partition)?.log.damages.last?.offsets.upperBound,
            end > trimmedEnd
        else { return false }
        world.tally.situations["remedy: passes named damage", default: 0] += 1
        trimmedEnd = end
        producers.acknowledged.removeAll { $0.offset < end }
        return true
    }

    /// The records of a topic that the operator has given up with the metadata must still be on the disks.
    private func checkSetAside(_ producers: ShortLivedProducers) {
        let topic = producers.partition.topic
        world.check(repair.hasGivenUpMetadata, "no topic vanishes unasked", "\(topic); \(scene.whatIsMissing)")
        let isKept = scene.brokerMachines.contains { machine in
            ((try? machine.disk.list("")) ?? []).contains {
                $0.hasPrefix(topic) && $0.hasSuffix(LogDirectory.straySuffix)
            }
        }
        world.check(isKept, "a topic that old metadata lacks is set aside", "\(topic); \(scene.whatIsMissing)")
    }
}
