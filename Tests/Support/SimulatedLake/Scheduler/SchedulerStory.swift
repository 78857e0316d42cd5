// SPDX-License-Identifier: Apache-2.0

import LakeWorker
import Primitives
import ServiceSettings
import Settings
import SimulatedCluster
import Tenancy

/// The random steps of one run of the scene `scheduler` or `aggregates`, and what must hold after them.
final class SchedulerStory {
    private static let leaseMilliseconds: Int64 = 3_000
    /// Longer than a query stays loaded without records, and far shorter than the time between its idle rounds.
    private static let patience = Nanoseconds.seconds(45)

    private let stage: Stage
    private let cluster: DerivedCluster
    private let site: Installation
    private let teams: Teams
    private let audit: WorkerAudit
    private let client: ClientProcess

    private var world: World { stage.world }

    init(on stage: Stage, _ cluster: DerivedCluster) throws {
        let flags = [
            "myelin.lake.url": Stage.lakeURL, "myelin.lake.lease.ms": "\(Self.leaseMilliseconds)",
            "myelin.lake.concurrency": "0", "myelin.lake.derived.memory.bytes": "\(ModelEngine.queryByteCount)",
            "myelin.lake.derived.concurrency": stage.pick(["1", "2", "4"]),
            "myelin.lake.derived.resident.max.count": stage.pick(["0", "2", "16"]),
        ]
        self.stage = stage
        self.cluster = cluster
        let settings = try BrokerSettings(SettingLayers(flags: flags), table: .node)
        site = Installation("lake", ModelCluster(), rows: MemoryRows(), settings: settings, on: stage)
        teams = try Teams(in: site, on: cluster)
        audit = WorkerAudit(in: stage.world)
        client = ClientProcess(in: cluster, hasFaults: false)
    }

    func play() async throws {
        try await teams.setUp(as: client)
        let topics = teams.all
        // One thread runs everything.
        nonisolated(unsafe) let (cluster, audit) = (cluster, audit)
        site.makeWorker = { tools, process in
            DerivedWorker(tools, rows: RowsPort(process: process), environments: Teams.environments) { _ in
                try ClusterPort(of: process, to: cluster, with: topics, audit)
            }
        }
        try teams.create()
        try teams.finishPreparing()
        try await startWorkers()
        for _ in 0..<80 {
            try await takeStep()
            try checkNoneHasStopped()
            await client.sleep(milliseconds: stage.pick([20, 200, 800]))
        }
        try endFaults()
        try await checkRecovery()
        try await checkLeaving()
        client.close()
    }

    // MARK: Steps

    /// In some runs the cluster is a standby at first, whose rows have the leases of the primary's workers.
    private func startWorkers() async throws {
        audit.isStandby = stage.chance(1, in: 4)
        site.start(workerCount: stage.number(in: 1...3))
        guard audit.isStandby else { return }
        stage.tell("the cluster is a standby")
        world.reach("standbys")
        try site.decide { try $0.derived.setLease(of: site.workers[0].id, milliseconds: Self.leaseMilliseconds) }
        await client.sleep(milliseconds: Self.leaseMilliseconds)
        audit.isStandby = false
    }

    private func takeStep() async throws {
        switch stage.number(in: 0...19) {
        case 0...1: try teams.create()
        case 2...3: try teams.change()
        case 4...7: try teams.finishPreparing()
        case 8...10: disturb(stage.pick(site.workers))
        default:
            let partitions = ModelQuery.partitions(of: stage.pick(teams.inputs))
            await cluster.produce(to: stage.pick(partitions), as: client)
        }
    }

    private func disturb(_ worker: WorkerProcess) {
        switch stage.number(in: 0...7) {
        case 0: worker.ambush = (.kill, stage.number(in: 0...30))
        case 1...2: worker.ambush = (.pause, stage.number(in: 0...30))
        case 3...4 where world.has(.partition):
            let span = Nanoseconds.milliseconds(stage.pick([1_500, 4_000, 7_000]))
            stage.tell("\(worker.name) cannot change the rows for \(span / .milliseconds(1)) ms")
            world.tally[.partition] += 1
            worker.rowsOutage = (world.now + span, lostAnswerCount: stage.number(in: 0...2))
        case 5 where world.has(.wallClockJump):
            worker.skewMilliseconds = stage.pick([-4_000, -1_000, 1_000, 4_000])
            stage.tell("the clock of \(worker.name) is off by \(worker.skewMilliseconds) ms")
            world.tally[.wallClockJump] += 1
        case 6 where cluster.mayCutPower: cluster.cutPower()
        default:
            world.reach("orderly restarts")
            worker.restart()
        }
    }

    /// Pauses and outages that have begun still take their time, and one worker may never come back.
    private func endFaults() throws {
        stage.tell("the faults end")
        world.isDisturbed = false
        if site.workers.count > 1, stage.chance(1, in: 3) {
            world.reach("workers lost for good")
            site.workers.removeLast().end()
        }
        for worker in site.workers { worker.skewMilliseconds = 0 }
        try teams.finishPreparing()
    }

    // MARK: Checks

    /// No fault of this scene loses a record, an offset or a state.
    private func checkNoneHasStopped() throws {
        for derived in teams.present {
            let progress = try site.rows.derived.progress(of: derived, at: stage.now)
            world.check(progress.state != .stopped, "no fault stops a query", "\(derived.id) is \(progress)")
        }
    }

    private func checkRecovery() async throws {
        while !site.workers.allSatisfy(\.isAlive) { await client.sleep(milliseconds: 500) }
        let running = teams.present.filter(\.isRunnable)
        try await cluster.awaitOutput(of: running, as: client)
        try await expect("exactly the running workers have leases") {
            let live = try site.rows.derived.workers().live(at: stage.now)
            return live == site.workers.map(\.id) || teams.present.isEmpty ? nil : "\(live) have leases"
        }
        try await expect("the portal shows each derived topic's state") {
            for derived in teams.present {
                let progress = try site.rows.derived.progress(of: derived, at: stage.now)
                if progress.state != (derived.isPaused ? .paused : .running) { return "\(derived.id) is \(progress)" }
            }
            return nil
        }
        await expect("a quiet query has no process and no connection") {
            let loadedCount = site.workers.reduce(0) { $0 + $1.engine.loadedCount }
            guard loadedCount + audit.loginCount > 0 else { return nil }
            return "\(loadedCount) queries are loaded, and \(audit.loginCount) are logged in"
        }
        stage.tell("the quiet inputs get records")
        audit.expectOneOwner()
        for partition in teams.inputs.flatMap(ModelQuery.partitions) {
            await cluster.produce(to: partition, as: client)
        }
        try await cluster.awaitOutput(of: running, within: Self.patience, as: client)
        for derived in teams.all where !running.contains(derived) {
            _ = try await cluster.checkOutput(of: derived, as: client)
        }
    }

    private func checkLeaving() async throws {
        audit.allowTakeovers()
        if stage.chance(1, in: 2) {
            for derived in teams.present { try teams.delete(derived) }
            try await expect("workers without derived topics have no lease") { try holdersOfLeases() }
        }
        for worker in site.workers { await worker.stop() }
        let holders = try holdersOfLeases()
        world.check(holders == nil, "a worker that stops gives up its lease", holders ?? "")
        while stage.workerCount > 0 { await client.sleep(milliseconds: 1_000) }
        world.check(audit.loginCount == 0, "a worker that stops closes its connections", "\(audit.loginCount) are open")
        site.end()
    }

    private func holdersOfLeases() throws -> String? {
        let live = try site.rows.derived.workers().live(at: stage.now)
        return live.isEmpty ? nil : "\(live) have leases"
    }

    /// Waits until `obstacle` returns nil, and fails the run if that takes too long.
    private func expect(_ invariant: String, unless obstacle: () throws -> String?) async rethrows {
        let deadline = world.now + Self.patience
        while let details = try obstacle() {
            world.check(world.now < deadline, invariant, details)
            await client.sleep(milliseconds: 500)
        }
    }
}
