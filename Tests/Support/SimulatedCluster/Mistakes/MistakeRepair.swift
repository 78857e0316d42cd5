// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import ControllerNode
import Metadata
import Primitives
import Shard
import Simulation
import StorageEngine

/// The operator of the scene `mistakes`, who acts only when the cluster has stayed unhealthy and has said why.
final class MistakeRepair {
    /// Longer than any wait of the cluster for a node that is running.
    private static let patience = Nanoseconds.seconds(40)
    private static let remedyCountMax = 4

    var backup: SimulatedDisk?
    var mayNeedOperator = false
    /// Whether the mistake may have destroyed the only replica of a partition, which no cluster can mend by itself.
    var mayLoseSingle = false
    private(set) var remedies: [String] = []
    private(set) var hasGivenUpMetadata = false
    private unowned let scene: MistakesScene
    private let victim: Machine
    private var deadline = Nanoseconds.max

    private var world: World { scene.world }
    private var leaderless: [(id: PartitionID, topic: String, state: PartitionImage)] {
        scene.partitions.filter { $0.state.leader == .none }
    }

    init(of victim: Machine, in scene: MistakesScene) { (self.victim, self.scene) = (victim, scene) }

    func begin() { deadline = world.now + Self.patience }

    func isDone() -> Bool {
        guard scene.hasAllBrokers, scene.partitions.allSatisfy({ scene.isWhole($0.id, $0.state) }) else { return false }
        // A majority of three controllers does without the third.
        world.check(mayNeedOperator || scene.refusals.isEmpty, "a node starts from its folder", scene.whatIsMissing)
        for remedy in remedies { world.tally.situations["remedy: \(remedy)", default: 0] += 1 }
        return true
    }

    func actIfStuck() {
        // The service manager restarts what has ended.
        for machine in scene.machines where scene.refusals[machine.address] == nil { machine.boot() }
        scene.restartBrokers()
        let isRefused =
            scene.refusals[victim.address] != nil && (victim.address.role == .broker || scene.quorum.ids.count == 1)
        guard world.now >= deadline || isRefused else { return }
        let stuck = scene.partitions.filter { !scene.isWhole($0.id, $0.state) }
        let isOnlySingle = scene.hasAllBrokers && stuck.allSatisfy { $0.topic == MistakesScene.single }
        world.check(
            mayNeedOperator || (mayLoseSingle && isOnlySingle), "no crash, power cut or empty disk needs an operator",
            scene.whatIsMissing)
        world.check(
            isRefused || scene.lastComplaint != nil || !leaderless.isEmpty, "a cluster that waits says why",
            scene.whatIsMissing)
        world.check(remedies.count < Self.remedyCountMax, "the operator's remedies help", scene.whatIsMissing)
        guard world.violation == nil else { return }
        world.tell("STUCK: \(scene.whatIsMissing)")
        if victim.address.role == .controller, !hasGivenUpMetadata, !scene.hasAllBrokers {
            recoverController()
        } else if scene.hasAllBrokers, !leaderless.isEmpty {
            electUncleanly()
        } else if victim.address.role == .broker {
            emptyDisk()
        } else {
            remedies.append("none")
        }
        begin()
    }

    /// Accepts the loss of the metadata, as `myelin-controller recover` does after the brokers have restarted. One of
    /// three controllers can need that too, if it has made a majority with another that was behind.
    private func recoverController() {
        remedies.append("recovers the metadata")
        hasGivenUpMetadata = true
        for machine in scene.machines { machine.kill() }
        // An unreadable or empty folder has nothing to recover from, so the operator takes the backup.
        if let backup { victim.replaceDisk(with: backup) }
        scene.refusals = [:]
        victim.disk.delivery = .atOnce
        do {
            try QuorumRecovery.giveUpMetadata(upTo: scene.seen, on: victim.disk, at: Timestamp(1_750_000_000_000))
        } catch { world.fail("a backup can be recovered", "\(error)") }
        victim.disk.delivery = .released
    }

    /// Prefers the longest log, as `myelin partition elect-leader --unclean` does.
    private func electUncleanly() {
        remedies.append("elects uncleanly")
        for (id, topic, state) in leaderless {
            func end(at node: NodeID) -> (LeaderEpoch, Offset) {
                scene.replica(id, at: node).map { ($0.log.latestEpoch, $0.log.logEndOffset) } ?? (.none, .zero)
            }
            let candidates = state.replicas.sorted { end(at: $0) > end(at: $1) }
            let partition = PartitionReference(topic: topic, index: id.index)
            _ = scene.submit(ElectLeaders(.unclean, partitions: [partition], candidates: candidates))
            if topic == MistakesScene.single { acceptLossOfSingle() }
        }
    }

    private func emptyDisk() {
        remedies.append("empties the disk")
        victim.kill()
        victim.replaceDisk(with: SimulatedDisk(seed: world.streams.disk.next()))
        scene.refusals[victim.address] = nil
        acceptLossOfSingle()
    }

    /// The other topics always have an intact replica, so no remedy may cost one of their records.
    private func acceptLossOfSingle() {
        for producers in scene.producers where mayLoseSingle && producers.partition.topic == MistakesScene.single {
            producers.acknowledged = []
        }
    }
}
