// SPDX-License-Identifier: Apache-2.0

import Iceberg
import ObjectStorage
import Primitives
import Shard
import SimulatedCluster
import Tenancy
import Text

// Scripts in which only the table's folder shows that the cluster has gone back in time.
extension Story {
    private static let attemptKey = "myelin.attempt"

    func findReleasedCommit(isRolledBack: Bool) async throws {
        for _ in 0..<20 {
            produce(in: site)
            try await catchUp()
            let ends = site.cluster.logs.map(\.end)
            produce(in: site)
            guard let name = await nextVersion(), let head = site.rows.entry?.head, let base = head.metadataFile,
                let count = try summary(of: name)["total-records"].flatMap({ Int64($0) }), count > head.recordCount
            else { continue }
            site.end()
            try await removeCount(from: name, after: base)
            if isRolledBack {
                changeLogs { for (index, end) in ends.enumerated() { site.cluster.logs[index].truncate(to: end) } }
                for _ in 0..<stage.pick([0, 8]) { produce(in: site) }
            }
            site.start(workerCount: workerCount)
            try await catchUp()
            let last = site.rows.entry?.head ?? head
            let lostCount = last.lostRows?.count ?? 0
            return world.check(
                isRolledBack ? lostCount == count - head.recordCount : last.id == head.id,
                "only a rollback forks an earlier release's table", "\(last.folder) has \(lostCount) lost rows")
        }
        world.fail("a worker can be killed within a commit", "not in 20 attempts")
    }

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

    /// Waits for a metadata file that the head does not name yet.
    private func nextVersion() async -> String? {
        guard let head = site.rows.entry?.head, let file = head.metadataFile else { return nil }
        let end = ObjectName.endOfVersion(of: file)
        for _ in 0..<5_000 where site.rows.entry?.head.metadataFile == file {
            let names = stage.store.objects.keys.filter {
                $0.hasSuffix(".metadata.json") && $0.hasPrefix(head.folder + "metadata/") && $0 > end
            }
            if let name = names.min() { return name }
            await stage.tasks.sleep(.milliseconds(1))
        }
        return nil
    }

    private func summary(of name: String) throws -> [String: String] {
        let json = try JSONValue(parsing: stage.store.objects[name]?.array ?? [], depthMax: TableMetadata.depthMax)
        return try TableMetadata(json: json).currentSnapshot?.summary ?? [:]
    }

    /// An earlier release writes no count, or copies the one that this release has left.
    private func removeCount(from name: String, after base: String) async throws {
        func entry(in name: String) throws -> String {
            "\"\(Self.attemptKey)\":\"\(try summary(of: name)[Self.attemptKey] ?? "")\""
        }
        func replace(_ old: String, with new: String, in name: String) {
            let text = String(decoding: stage.store.objects[name]?.array ?? [], as: UTF8.self)
            stage.store.send(.put(name, [SharedBytes(text.replacing(old, with: new))])) { _ in }
        }
        if stage.chance(1, in: 2) {
            try replace(entry(in: name), with: entry(in: base), in: name)
        } else {
            for file in [base, name] { replace(Self.attemptKey, with: "unused", in: file) }
        }
        await stage.tasks.sleep(.seconds(1))
    }
}
