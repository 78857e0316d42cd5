// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import Shard
import SimulatedCluster
import Tenancy

extension Story {
    /// A situation that is too rare to leave to chance. The raw value is the last two digits of its seeds.
    enum Script: UInt64 {
        /// Records come back after the first of their rows have expired, and other records have had their offsets.
        case returnAfterExpiry = 16
        /// Records come back after the mask under which they were read has ended.
        case returnAfterMask = 17
        /// A mask meets rows whose offsets lie within the log, but whose records are gone.
        case maskAfterCompaction = 18
        /// A cluster comes back twice from one backup, and only the first one's fork has some of the rows.
        case restoreBeforeFork = 19
        /// A mask meets rows whose records the topic has, but whose schema is permanently deleted.
        case maskWithoutSchema = 20
        /// The brokers need more than a minute for an erasure.
        case slowErasure = 21
        /// A standby forks from a first commit that then fails.
        case forkOfFailedCommit = 22
        /// The former cluster masks its table after the standby's copy has begun.
        case maskDuringFork = 23
        /// The brokers' disks are rolled back, often by a single commit, while the workers keep running.
        case rollback = 26
        /// All machines reboot, and nobody claims the lake.
        case reboot = 27
        /// All machines resume from a copy of their memory, after the original has committed.
        case memoryClone = 33
        /// A backup has a shorter retention than the table has had since.
        case restoreOfShorterRetention = 34
    }

    func follow(_ script: Script) async throws {
        let masks = [stage.pick(site.cluster.schemas.latest).name]
        switch script {
        case .returnAfterExpiry:
            try await fillTable()
            await skip(.minutes(2 * 24 * 60))
            try set(LakeOptions(retentionDays: 1))
            try await fillTable()
            try await whileRecordsAreLost {}
        case .returnAfterMask:
            setMasks(masks)
            try await fillTable()
            try await whileRecordsAreLost { setMasks([]) }
        case .restoreBeforeFork: try await restoreTwice()
        case .maskWithoutSchema: try await maskWithoutSchema(masks)
        case .slowErasure: try await eraseSlowly()
        case .forkOfFailedCommit: try await forkFailedCommit()
        case .maskDuringFork: try await maskDuringFork(masks)
        case .rollback: try await rollBack()
        case .reboot: try await reboot()
        case .memoryClone: try await resumeFromMemory()
        case .restoreOfShorterRetention: try await restoreShorterRetention()
        case .maskAfterCompaction:
            site.cluster.isCompacted = true
            try await fillTable()
            for index in site.cluster.logs.indices { compact(index) }
            try await fillTable()
            setMasks(masks)
        }
    }

    private func restoreTwice() async throws {
        produce(in: site)
        try await catchUp()
        let rows = site.rows
        let copies = site.cluster.copies
        try replaceCluster(isFailover: false)
        produce(in: site)
        try await catchUp()
        changeLogs { for (index, log) in site.cluster.logs.enumerated() { site.cluster.logs[index].trim(to: log.end) } }
        backup = rows
        site.cluster.copies = copies
        site.cluster.formerCopies = []
        try replaceCluster(isFailover: false)
        try await catchUp()
        let known = site.cluster.copies.union(site.cluster.formerCopies)
        world.check(known.isSuperset(of: oracle.folders.values), "the brokers know every folder", "\(known.sorted())")
    }

    private func maskWithoutSchema(_ masks: [String]) async throws {
        while site.cluster.records.allSatisfy(\.isTombstone) { produce(in: site) }
        try await catchUp()
        let schemas = site.cluster.schemas
        site.cluster.schemas.deleteFirstVersion()
        setMasks(masks)
        await expect("a record without its schema supplies no value") { site.rows.entry?.openLoss != nil }
        site.cluster.schemas.restore(schemas)
        produce(in: site)
        await expect("a loss ends when its schema is back") { site.rows.entry?.openLoss == nil }
    }

    private func eraseSlowly() async throws {
        produce(in: site)
        try await catchUp()
        try await erase {
            await stage.tasks.sleep(.seconds(75))
            let reason = try site.rows.entry.flatMap { try site.rows.lake.missingProtection(of: $0, inRegion: nil) }
            world.check(reason != nil, "a table is withheld while the brokers erase", "it is served")
        }
    }

    private func forkFailedCommit() async throws {
        func objects(_ ending: String) -> [String] { stage.store.objects.keys.filter { $0.hasSuffix(ending) }.sorted() }
        world.isDisturbed = false
        produce(in: site)
        for _ in 0..<5_000 where objects(".metadata.json").isEmpty { await stage.tasks.sleep(.milliseconds(1)) }
        guard oracle.table.file == nil else { return }
        let uploads = objects(".parquet")
        site.end()
        try replaceCluster(isFailover: true)
        for _ in 0..<5_000 where site.rows.entry?.head.metadataFile == nil { await stage.tasks.sleep(.milliseconds(1)) }
        // A worker does this when its commit has failed.
        for name in uploads { stage.store.send(.delete(name)) { _ in } }
        produce(in: site)
    }

    private func maskDuringFork(_ masks: [String]) async throws {
        while site.cluster.records.allSatisfy(\.isTombstone) { produce(in: site) }
        try await catchUp()
        let former = site
        try replaceCluster(isFailover: true, losesRecords: false)
        let standby = site
        var hasBegun: Bool { standby.ownsFolder && standby.rows.entry?.head.metadataFile != nil }
        for _ in 0..<30_000 where !hasBegun { await stage.tasks.sleep(.milliseconds(1)) }
        world.check(hasBegun, "a standby forks", "not within 30 s")
        standby.end()
        await expect("the former cluster stops") { former.workers.isEmpty }
        site = former
        setMasks(masks)
        former.start(workerCount: workerCount)
        await expect("the former cluster masks its table") { former.rows.entry?.head.maskedFields == masks }
        former.end()
        site = standby
        standby.start(workerCount: workerCount)
    }

    private func rollBack() async throws {
        produce(in: site)
        try await catchUp()
        let rows = site.rows
        let ends = site.cluster.logs.map(\.end)
        produce(in: site)
        try await catchUp()
        // Until the fork, the oracle only guards the files of the latest version.
        site.oracle = nil
        site.rollBack(to: rows)
        changeLogs { for (index, end) in ends.enumerated() { site.cluster.logs[index].truncate(to: end) } }
        claim()
        await expect("a table forks after a rollback") { site.rows.entry?.head.id != rows.entry?.head.id }
        oracle.beginMove(from: site)
        site.oracle = oracle
        produce(in: site)
    }

    private func reboot() async throws {
        try set(LakeOptions(current: true))
        produce(in: site)
        try await catchUp()
        site.end()
        site.cluster.info.brokers[0].folder?.mount = 1
        site.start(workerCount: workerCount)
        await expect("deletions pause after a reboot") { site.rows.entry?.head.awaitsClaim == true }
        try await fillTable()
        produce(in: site)
    }

    func expect(_ rule: String, _ holds: () -> Bool) async {
        for _ in 0..<30 where !holds() { await stage.tasks.sleep(.seconds(1)) }
        world.check(holds(), rule, "not within 30 s")
    }

    /// Produces, and gives the workers up to ten seconds to catch up.
    private func fillTable() async throws {
        for _ in 0..<3 { produce(in: site) }
        let start = stage.now
        for _ in 0..<10 {
            await stage.tasks.sleep(.seconds(1))
            let isRefilling = site.rows.entry?.head.custody.masking.refillFrom != nil
            if !isRefilling, try oracle.backlog(in: site, since: start) == nil { return }
        }
    }

    private func whileRecordsAreLost(_ step: () -> Void) async throws {
        let logs = site.cluster.logs
        for index in logs.indices { elect(ModelLog(), in: index) }
        step()
        try await fillTable()
        for index in logs.indices { elect(logs[index], in: index) }
    }
}
