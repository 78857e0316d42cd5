// SPDX-License-Identifier: Apache-2.0

import ControllerNode
import Metadata
import Primitives
import Shard
import StorageEngine

extension LivenessScene {
    func addStory() {
        addHealing()
        switch story {
        case .broker(let fault):
            addStrike(fault) { [self] in LastingFault.ofRealWork.contains(fault) ? anyBusyLeader() : anyLeader() }
            addProgress(within: fault.patience)
        case .activeController(let fault):
            addStrike(fault) { [self] in quorum.machines.first { $0.process === quorum.leader?.process } }
            addProgress(within: fault.patience)
        case .twoBrokers: addTwoFaults()
        case .allDisksSlow: addEqualSlowness()
        case .flapping: addFlapping()
        case .overload(let overload): add(overload)
        }
        addAudit()
    }

    private func anyLeader() -> Machine { brokerMachines[Int(world.streams.workload.pick(leaders).rawValue) - 1] }

    /// A broker without a lasting fault that leads a partition of the writers.
    private func anyBusyLeader() -> Machine? {
        let busy = partitions.compactMap { id(of: $0).flatMap(image.partition)?.leader }.map(address)
        let healthy = brokerMachines.filter { busy.contains($0.address) && suspects?.contains($0.address) != true }
        return healthy.isEmpty ? nil : world.streams.workload.pick(healthy)
    }

    /// Whether the machine follows a partition of the writers.
    private func isBusyFollower(_ machine: Machine) -> Bool {
        partitions.compactMap { id(of: $0).flatMap(image.partition) }.contains {
            address($0.leader) != machine.address && $0.replicas.map(address).contains(machine.address)
        }
    }

    /// Waits until the cluster is whole, and has served each client since. A broker may still be in its quiet period.
    func addHealing() {
        var lastTrouble: Nanoseconds = 0
        script.step("heals") { [self] in
            restartBrokers()
            let isWhole =
                !world.isDisturbed && machines.allSatisfy(\.isUp) && running.allSatisfy(\.isServing)
                && quorum.hasPublished(upTo: imageEnd) && ids.allSatisfy(isTrusted) && areControllersFit
                && partitionIDs.allSatisfy { image.partition($0)?.inSyncReplicas.count == story.replicaCount }
            if !isWhole { lastTrouble = world.now }
            // A heartbeat that was lost is repeated after a second, and shortens its session until then.
            return world.now > lastTrouble + .milliseconds(1_500)
                && clients.allSatisfy { $0.lastSuccessStart > max(lastTrouble, $0.lastWait) }
        }
    }

    /// A controller counts as unfit for ten seconds after a fault, and the story's fault would then be the second one.
    private var areControllersFit: Bool {
        let voters = quorum.leader?.controller.clusterStatus?.voters ?? []
        return voters.allSatisfy { ($0.unfitness?.stage ?? .recovering) == .recovering }
    }

    /// Adds a step that lasts for `span`, and calls `check` again and again with the time at which it began.
    private func watch(_ name: StaticString, for span: Nanoseconds, _ check: @escaping (Nanoseconds) -> Void) {
        var began: Nanoseconds?
        script.step(name) { [world] in
            let start = began ?? world.now
            began = start
            check(start)
            return world.now >= start + span
        }
    }

    private func demandService(within patience: Nanoseconds, of start: Nanoseconds) {
        for client in clients {
            let wait = max(0, client.lastWait - start)
            world.tally.waited(wait, in: story.description)
            guard wait > patience else { continue }
            fail("clients are served in time", "\(client.description), \(wait / 1_000_000) ms after the fault")
        }
    }

    private func addStrike(_ fault: LastingFault, at victim: @escaping () -> Machine?) {
        script.step("strikes") { [self] in
            guard let machine = victim() else { return false }
            world.tell("\(machine.address): \(fault.rawValue)")
            struckAt = world.now
            let everyone = machines.map(\.address) + clients.map(\.process.address)
            let blamable = fault.strike(machine, among: everyone, receivesRecords: isBusyFollower(machine))
            strikes.append((fault, blamable))
            suspects = strikes.flatMap(\.suspects)
            return true
        }
    }

    /// The second broker may be tolerated. Producers then wait until its new leaders have dropped it.
    private func addTwoFaults() {
        let faults = (0..<2).map { _ in world.streams.workload.pick(LastingFault.ofPairs) }
        let pause = world.streams.workload.chance(1, in: 3) ? 0 : world.streams.workload.span(0, .seconds(12))
        addStrike(faults[0], at: anyBusyLeader)
        watch("waits for the second fault", for: pause) { _ in }
        addStrike(faults[1], at: anyBusyLeader)
        addProgress(within: max(faults[0].patience, faults[1].patience) + .seconds(5))
    }

    /// Most runs end soon after the cluster has coped. Some last long enough for a wrong recovery of the faulty node.
    private func addProgress(within patience: Nanoseconds) {
        let calm = Nanoseconds.seconds(world.streams.workload.chance(1, in: 8) ? 25 : 3)
        var lastTrouble: Nanoseconds = 0
        script.step("demands progress") { [self] in
            demandService(within: patience, of: struckAt)
            for (fault, suspects) in strikes {
                guard let promise = unkeptPromise(under: fault, of: suspects) else { continue }
                lastTrouble = world.now
                if world.now > struckAt + patience { fail(promise, fault.rawValue) }
            }
            return clients.allSatisfy { world.now > max(struckAt, lastTrouble, $0.lastWait) + calm }
        }
    }

    private func unkeptPromise(under fault: LastingFault, of suspects: [NodeAddress]) -> String? {
        guard !story.strikesController else {
            // Either end of a bridge still has a majority.
            let isGood = quorum.leader.map { fault == .bridge || suspects != [$0.process.address] } ?? false
            return isGood ? nil : "a healthy controller is active"
        }
        let stages: [Unfitness.Stage] = story == .twoBrokers ? [.demoted, .tolerated] : [.demoted]
        let candidates = image.brokers().filter { suspects.contains(address($0.id)) }
        guard let named = candidates.first(where: { fault.isNamed(by: $0, as: stages) }) else {
            return "the metadata names the broker and the reason"
        }
        return leaders.contains(named.id) ? "an unfit broker leads nothing" : nil
    }

    private func addEqualSlowness() {
        script.once("slows all disks") { [self] in
            suspects = []
            let latency = world.streams.disk.span(.milliseconds(150), .milliseconds(600))
            for machine in world.streams.disk.chance(1, in: 2) ? machines : brokerMachines {
                machine.diskLatency = latency
            }
        }
        watch("demands progress", for: LastingFault.diskSlow.patience) { [self] in demandService(within: 0, of: $0) }
    }

    private func addFlapping() {
        let faults: [LastingFault] = [
            .diskFull, .diskFrozen, .noDescriptors, .cutOffFromPeers, .clientPortClosed, .paused,
        ]
        let fault = world.streams.workload.pick(faults)
        var victim: Machine?
        var formerLeaders: [NodeID] = []
        script.once("picks a broker") { [self] in
            victim = anyLeader()
            formerLeaders = leaders
        }
        for _ in 0..<world.streams.workload.number(in: 2...3) {
            addStrike(fault) { victim }
            watch("demands progress", for: world.streams.workload.span(.seconds(3), .seconds(9))) { [self] _ in
                demandService(within: fault.patience, of: struckAt)
            }
            script.once("ends the fault") { [self] in
                network.heal()
                victim?.heal()
            }
            watch("rests", for: world.streams.workload.span(.seconds(2), .seconds(18))) { [self] in
                demandService(within: fault.patience, of: $0)
            }
        }
        script.step("gives the leaderships back") { [self] in
            leaders == formerLeaders && image.brokers().allSatisfy { $0.unfitness == nil }
        }
        watch("lets the brokers hear of it", for: .seconds(1)) { _ in }
    }

    /// Reads all offsets, and all records from each healthy replica, while the fault goes on.
    private func addAudit() {
        var readings: [ReplicaReading<LivenessScene>] = []
        script.step("stops the clients") { [self] in
            wantsMore = false
            return clients.allSatisfy(\.isIdle) && partitions.allSatisfy { settledEnd(of: $0) != nil }
        }
        script.once("reads everything") { [self] in
            for case let committer as SteadyCommitter in clients { committer.audit() }
            for partition in partitions {
                let offsets = Offset.zero..<(settledEnd(of: partition) ?? .zero)
                readings += healthyReplicas(of: partition).map {
                    ReplicaReading(offsets, of: partition, at: $0, in: self, by: clients[0].process)
                }
            }
        }
        script.step("waits for the answers") { [self] in
            readings.allSatisfy { $0.isDone || $0.failure != nil }
                && clients.allSatisfy { ($0 as? SteadyCommitter)?.isAudited ?? true }
        }
        script.once("compares") { [self] in
            for case let writer as SteadyWriter in clients {
                for reading in readings where reading.partition == writer.partition {
                    guard !writer.isComplete(in: reading.records) else { continue }
                    fail(
                        "each acknowledged record is there once",
                        "\(writer.description), \(reading.failure ?? reading.place)")
                }
            }
        }
    }

    private func healthyReplicas(of partition: TopicPartition) -> [NodeID] {
        let unreached = strikes.filter { $0.fault == .recordsLost }.flatMap(\.suspects)
        let replicas = id(of: partition).flatMap(image.partition)?.replicas ?? []
        return replicas.filter { isTrusted($0) && !unreached.contains(address($0)) }
    }

    /// The end of a partition whose healthy replicas let `read_committed` consumers read all that the leader has.
    private func settledEnd(of partition: TopicPartition) -> Offset? {
        guard let id = id(of: partition), let end = leadingReplica(of: partition)?.log.logEndOffset else { return nil }
        return healthyReplicas(of: partition).allSatisfy { replica(id, at: $0)?.lastStableOffset == end } ? end : nil
    }
}
