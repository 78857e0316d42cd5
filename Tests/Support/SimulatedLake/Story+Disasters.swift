// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import SimulatedCluster
import Tenancy
import WireProtocol

// Other clusters on the same lake.
extension Story {
    /// The new cluster has earlier rows, and may lack the ends of the logs, or all their records.
    func replaceCluster(isFailover: Bool, losesRecords: Bool = true) throws {
        guard siteCount < 3 else { return produce(in: site) }
        siteCount += 1
        let old = site
        let rows = backup.take() ?? old.rows
        let cluster = successor(of: old.cluster, isFailover: isFailover, losesRecords: losesRecords)
        stage.tell(
            "\(isFailover ? "fail over" : "restore") with the ends \(cluster.logs.map(\.end)), and the head at \(rows.entry?.head.metadataFile?.suffix(34).prefix(8) ?? "none")"
        )
        stage.count(isFailover ? .failover : .restore)
        oracle.beginMove(from: old)
        if rows.count(of: LakeSecret.kind) == 0 { oracle.hasLostSecret = true }
        old.oracle = nil
        formerLeaders = [:]
        changeLogs { site = Installation("site\(siteCount)", cluster, rows: rows, settings: old.settings, on: stage) }
        // A standby cannot tell whether the other region has ended.
        if isFailover, stage.chance(1, in: 2) { world.after(.seconds(4)) { old.end() } } else { old.end() }
        let sighting = TopicSighting(id: cluster.topicID, sourceID: old.cluster.topicID)
        try site.decide {
            try $0.catalogue.note(sighting, of: Stage.topic, in: Stage.environment, seen: rows.entry?.topic)
        }
        noteOrders()
        site.oracle = oracle
        setMasks(cluster.masks)
        if stage.chance(1, in: 2) { produce(in: site) }
        site.start(workerCount: workerCount)
    }

    private func successor(of old: ModelCluster, isFailover: Bool, losesRecords: Bool) -> ModelCluster {
        var cluster = old
        cluster.info = ModelCluster().info
        cluster.info.life = "life\(siteCount)"
        cluster.info.isRestored = !isFailover
        cluster.mirror = isFailover ? .with { $0.state = .writable } : nil
        if isFailover {
            cluster.topicID = TopicID(high: 1, low: UInt64(siteCount))
            cluster.copies = []
        }
        let keepsRecords = isFailover || stage.chance(1, in: 2)
        for (index, log) in old.logs.enumerated() {
            if losesRecords { cluster.logs[index].truncate(to: keepsRecords ? offset(in: log) : 0) }
            cluster.logs[index].forgetEpochs()
        }
        return cluster
    }

    /// Runs a copy of the installation's disks or files for a while, beside the original or while that is down.
    /// Somebody who takes the copy for a test system writes to it, or deletes its table.
    func clone() async throws {
        guard siteCount < 3, oracle.movingSince == nil, oracle.table.file != nil else { return produce(in: site) }
        siteCount = 3
        let copy = Installation("clone", site.cluster, rows: site.rows, settings: site.settings, on: stage)
        let isAlone = stage.chance(1, in: 2)
        copy.cluster.info.brokers[0].folder?.mount = 1
        if stage.chance(1, in: 4) { copy.cluster.info.brokers[0].folder?.files = 1 }
        stage.tell("start a clone\(isAlone ? ", and stop the original" : "")")
        stage.count(.clone)
        if isAlone { site.end() } else { produce(in: site) }
        copy.start(workerCount: 1)
        for turn in 0..<4 {
            let file = copy.rows.entry?.head.metadataFile
            if turn == 3, stage.chance(1, in: 2) {
                stage.tell("the clone deletes its table")
                try copy.decide { try $0.lake.switchOff(Stage.topic, in: Stage.environment, by: admin) }
            } else {
                produce(in: copy)
            }
            await stage.tasks.sleep(.seconds(turn == 0 && isAlone ? 12 : 2))
            if copy.rows.entry?.head.metadataFile ?? file != file { stage.count(.cloneCommit) }
        }
        copy.end()
        await skip(.minutes(1))
        if isAlone { site.start(workerCount: workerCount) }
        claim()
    }

    func claim() {
        stage.tell("claim the lake")
        site.cluster.info.brokers[0].lakeClaimedAt = stage.now
    }
}
