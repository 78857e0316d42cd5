// SPDX-License-Identifier: Apache-2.0

import Primitives
import Shard
import SimulatedCluster
import Tenancy

// Scripts in which only the table's folder shows that the cluster has gone back in time.
extension Story {
    func resumeFromMemory() async throws {
        produce(in: site)
        try await catchUp()
        let clone = site
        for worker in clone.workers { worker.suspend() }
        await stage.tasks.sleep(.seconds(1))
        let id = clone.rows.entry?.head.id
        // Until the clone's fork, the oracle guards the files of the original's latest version.
        clone.oracle = nil
        site = Installation("original", clone.cluster, rows: clone.rows, settings: clone.settings, on: stage)
        site.oracle = oracle
        site.start(workerCount: workerCount)
        produce(in: site)
        try await catchUp()
        site.end()
        changeLogs { site = clone }
        produce(in: site)
        for worker in clone.workers { worker.resume() }
        await expect("a clone of the memory stops") { site.rows.entry?.head.cause == "rival" }
        await stage.tasks.sleep(.seconds(2))
        claim()
        await expect("a clone of the memory forks") { site.rows.entry?.head.id != id }
        oracle.beginMove(from: site)
        site.oracle = oracle
        produce(in: site)
    }

    func restoreShorterRetention() async throws {
        try set(LakeOptions(retentionDays: 5))
        produce(in: site)
        try await catchUp()
        backup = site.rows
        try set(LakeOptions(retentionDays: stage.pick([0, 30])))
        await stage.tasks.sleep(.seconds(3))
        await skip(.minutes(7 * 24 * 60))
        try await catchUp()
        let rows = Set(oracle.table.rows.keys)
        try replaceCluster(isFailover: stage.chance(1, in: 2))
        try await catchUp()
        let lost = rows.subtracting(oracle.table.rows.keys)
        world.check(lost.isEmpty, "a restore brings back no shorter retention", "records \(lost.sorted()) are gone")
    }
}
