// SPDX-License-Identifier: Apache-2.0

import Primitives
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
        case .maskAfterCompaction:
            site.cluster.isCompacted = true
            try await fillTable()
            for index in site.cluster.logs.indices { compact(index) }
            try await fillTable()
            setMasks(masks)
        }
    }

    /// Produces, and gives the workers up to ten seconds to catch up.
    private func fillTable() async throws {
        for _ in 0..<3 { produce(in: site) }
        let start = stage.now
        for _ in 0..<10 {
            await stage.tasks.sleep(.seconds(1))
            let isRefilling = site.rows.entry?.head.refillWarning != nil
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
