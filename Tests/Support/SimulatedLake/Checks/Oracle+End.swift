// SPDX-License-Identifier: Apache-2.0

import Primitives
import SimulatedCluster
import Tenancy

extension Oracle {
    /// What the workers have yet to do once the faults have ended; nil if the table has caught up.
    func backlog(in site: Installation, since time: Timestamp) throws -> String? {
        guard let entry = site.rows.entry, movingSince == nil else { return "it has not moved to its new folder" }
        let head = entry.head
        if let reason = try site.rows.lake.missingProtection(of: entry, inRegion: nil) { return reason }
        guard head.state == .current, entry.completeUntil ?? Timestamp.none >= time else {
            return "it is \(head.state.rawValue), and not complete: \(head.reason ?? "no reason")"
        }
        if let order = site.cluster.orders.first(where: { !$0.isCertified }) { return "\(order.id) is open" }
        if head.custody.awaitsUploads == true { return "it waits for late uploads" }
        guard entry.table.current == true ? head.current?.historyFile == head.metadataFile : head.current == nil else {
            return "its state is behind: \(head.current?.trouble ?? "no reason")"
        }
        let needed = entry.table.current == true ? table.state : []
        if let row = expiredRows(of: entry).first(where: {
            !needed.contains($0.number) && !($0.isTombstone && entry.table.current == true)
        }) {
            return "\(row) has not expired"
        }
        return missingValue(in: site.cluster)
    }

    private func expiredRows(of entry: LakeEntry) -> [ModelRecord] {
        table.rows.values.map(\.record).filter { $0.time.day < firstKeptDay(of: entry) }
    }

    private func missingValue(in cluster: ModelCluster) -> String? {
        let hidden = cluster.schemas.families(under: cluster.masks)
        for record in cluster.records where !expiredRecords.contains(record.number) {
            if table.rows[record.number] == nil, compactedRecords.contains(record.number) { continue }
            guard let row = table.rows[record.number] else { return "\(record) has no row" }
            guard row.hasKeyHash || hasLostSecret else { return "\(record) has no hash of its key" }
            let values = record.values.filter { !hidden.contains($0.field.family) }.map(\.text)
            for value in values + (hidden.isEmpty || cluster.showsKeys ? [record.person] : [])
            where table.column(of: value, in: row) == nil {
                return "the row of \(record) lacks \(value)"
            }
        }
        return nil
    }

    func checkEnd(of site: Installation) {
        guard let entry = site.rows.entry else { return }
        if entry.table.current == true { checkState() }
        stage.count(.keptForState, expiredRows(of: entry).count)
        let endings = site.cluster.schemas.fields(named: site.cluster.masks).map { "-\($0)!" }
        for (name, bytes) in stage.store.objects where name.hasPrefix(entry.head.folder) && name.hasSuffix(".parquet") {
            world.check(bytes.firstText(among: endings) == nil, "no object keeps a masked value", name)
        }
    }
}
