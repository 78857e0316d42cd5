// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import SimulatedCluster
import Tenancy

/// Compares each version of the table with the one before it, and with what the operator has done. It uses no code of
/// the worker, and none of its offsets, warrants or counts.
final class Oracle {
    static let filesExist = "every file that a head names exists"

    let stage: Stage
    let reader: TableReader
    private(set) var table = TableContent()
    private(set) var state = TableContent()
    private var head: LakeHead?
    /// By its folder, the name under which brokers know each table that there has been.
    private(set) var folders: [String: String] = [:]
    /// Set from a restore or a failover until the table has its rows in a new folder.
    private(set) var movingSince: Timestamp?

    // What the operator has allowed.
    var erasedPeople: Set<String> = []
    /// By column, the values that an acceptance still covers.
    var acceptedCounts: [String: Int64] = [:]
    var masksChangedAt = Timestamp(0)
    var everListedMasks: [String] = []
    var hasWithdrawnLearnedMasks = false
    /// Whether a restore has brought back rows from before the table's secret.
    var hasLostSecret = false
    private var formerFirstKeptDay = 0
    private(set) var expiredRecords: Set<Int> = []
    /// An elected replica may have these again, at offsets that the table has passed while they were empty.
    var compactedRecords: Set<Int> = []

    /// By folder, the texts that a confirmed erasure has banned from it.
    var banned: [String: [String]] = [:]

    init(on stage: Stage) {
        self.stage = stage
        reader = TableReader(on: stage)
        stage.store.willWrite = { [weak self] in self?.willWrite($0, $1) }
    }

    var world: World { stage.world }

    /// The former cluster's workers may still change the former folder, by what they know.
    func beginMove(from site: Installation) {
        let times = site.workers.map(\.describedAt) + [movingSince ?? stage.now]
        movingSince = times.min()
        formerFirstKeptDay = max(formerFirstKeptDay, site.rows.entry.map(firstKeptDay) ?? 0)
    }

    func firstKeptDay(of entry: LakeEntry) -> Int { entry.table.retentionDays.map { stage.now.day - $0 } ?? 0 }

    func check(_ site: Installation, afterChangeBy worker: WorkerProcess?) {
        guard let entry = site.rows.entry else { return }
        let next = entry.head
        if let worker { tell(next, by: worker) }
        if next.awaitsFormerRows, movingSince == nil { movingSince = worker?.describedAt ?? stage.now }
        guard !next.awaitsFormerRows, movingSince == nil || site.ownsFolder else { return }
        if folders[next.folder] == nil { folders[next.folder] = next.copyName }
        if next.metadataFile != table.file {
            let content = reader.read(next.metadataFile)
            compare(content, entry, site.cluster, knownAt: movingSince ?? worker?.describedAt ?? stage.now)
            table = content
        }
        if next.current?.metadataFile != state.file { state = reader.read(next.current?.metadataFile) }
        movingSince = nil
        // The former workers may have read and expired records that the oracle has never seen as rows.
        if case let day = exchange(&formerFirstKeptDay, with: 0), day > 0 {
            expiredRecords.formUnion(reader.records.values.filter { $0.time.day < day }.map(\.number))
        }
        count(next)
        if (try? site.rows.lake.missingProtection(of: entry, inRegion: nil)) == nil { checkServed(entry, site.cluster) }
        head = next
    }

    // MARK: Losses

    /// - Parameter knownAt: The worker cannot know what has left the topic since then.
    private func compare(_ next: TableContent, _ entry: LakeEntry, _ cluster: ModelCluster, knownAt: Timestamp) {
        let hasSameColumns = next.columns.names == table.columns.names
        var hasExpired = false
        for (number, old) in table.rows {
            let record = old.record
            if let new = next.rows[number] {
                guard new !== old || !hasSameColumns else { continue }
                for value in old.values.keys where next.column(of: value, in: new) == nil {
                    if let column = table.column(of: value, in: old) {
                        lose(value, in: column, of: record, cluster, knownAt: knownAt)
                    }
                }
                if new.values.count > old.values.count { stage.count(.refilled, new.values.count - old.values.count) }
            } else if erasedPeople.contains(record.person) {
                stage.count(.erased)
            } else {
                let isExpired = record.time.day < max(firstKeptDay(of: entry), formerFirstKeptDay)
                world.check(isExpired, "only an erasure or retention takes a row", "\(record) is gone")
                stage.count(.expired)
                expiredRecords.insert(number)
                hasExpired = true
            }
        }
        guard hasExpired, movingSince == nil, entry.table.current == true, entry.head.current != nil else { return }
        world.check(
            next.state == table.state, "retention leaves the state as it is",
            "records \(next.state.symmetricDifference(table.state).sorted())")
    }

    private func lose(
        _ value: String, in column: String, of record: ModelRecord, _ cluster: ModelCluster, knownAt: Timestamp
    ) {
        let families = cluster.schemas.families(under: everListedMasks)
        let field = record.values.first { $0.text == value }?.field
        let isMasked = field.map { families.contains($0.family) } ?? (!families.isEmpty && !cluster.showsKeys)
        world.check(isMasked, "only a mask takes a value", "\(column) of \(record) is gone")
        // Nothing tells a worker of a compaction after its count.
        let since = record.isCompacted ? min(knownAt, masksChangedAt) : knownAt
        guard let removedAt = record.removedAt, removedAt < since, !erasedPeople.contains(record.person) else {
            return stage.count(.masked)
        }
        acceptedCounts[column, default: 0] -= 1
        stage.count(.lossAccepted)
        world.check(
            acceptedCounts[column, default: 0] >= 0, "the only copy of a value goes only by acceptance",
            "\(column) of \(record) is gone")
    }

    // MARK: What readers get

    private func checkServed(_ entry: LakeEntry, _ cluster: ModelCluster) {
        let masked = cluster.schemas.fields(named: entry.topic.maskedFields)
        let servesState = entry.currentState?.head.metadataFile != nil
        for content in servesState ? [table, state] : [table] {
            for row in content.rows.values {
                let person = row.record.person
                world.check(
                    !erasedPeople.contains(person) || hasLostSecret, "no served table has an erased person",
                    "\(row.record) in \(content.file ?? "")")
                for (field, text) in row.record.values
                where masked.contains(field.number) || field.isTagged && !hasWithdrawnLearnedMasks {
                    world.check(
                        row.values[text] == nil, "no served table has a masked value",
                        "\(field.name) of \(row.record) in \(content.file ?? "")")
                }
            }
        }
        if servesState, entry.head.current?.historyFile == table.file, entry.head.current != head?.current {
            checkState()
        }
    }

    func checkState() {
        stage.count(.state)
        let wanted = table.state
        world.check(
            Set(state.rows.keys) == wanted, "the state equals the model",
            "it has the records \(state.rows.keys.sorted()), not \(wanted.sorted())")
        for (number, row) in state.rows {
            world.check(
                row.values == table.rows[number]?.values, "the state equals the model",
                "\(row.record) has \(row.values.keys.sorted())")
        }
    }

    private func willWrite(_ name: String, _ bytes: SharedBytes?) {
        if let bytes { return search(bytes, named: name) }
        guard movingSince == nil else { return }
        world.check(
            !table.objects.contains(name) && !state.objects.contains(name), Self.filesExist, "\(name) is deleted")
    }

    // MARK: The report

    private func tell(_ head: LakeHead, by worker: WorkerProcess) {
        let debts = head.custody.debts.map(\.rawValue).joined(separator: ",")
        let version = head.metadataFile?.suffix(34).prefix(8) ?? "none"
        stage.tell(
            "  \(worker.name) writes \(head.id.prefix(4)) \(version): \(head.state.rawValue), \(head.recordCount) rows, \(head.lostRows?.count ?? 0) lost, owes [\(debts)] \(head.maskLoss?.name ?? "")"
        )
    }

    private func count(_ next: LakeHead) {
        guard let head else { return }
        let lostCount = Int((next.lostRows?.count ?? 0) - (head.lostRows?.count ?? 0))
        if lostCount != 0 { stage.count(lostCount > 0 ? .lostRows : .regained, abs(lostCount)) }
        if next.id != head.id { stage.count(.fork) }
        if next.metadataFile != head.metadataFile { stage.count(.commit) }
        if next.fileCount < head.fileCount, next.recordCount == head.recordCount { stage.count(.merge) }
        if head.worker ?? next.worker != next.worker { stage.count(.takeover) }
        if next.gaps.count > head.gaps.count { stage.count(.gap) }
        if next.maskLoss != nil, head.maskLoss == nil { stage.count(.lossShown) }
    }
}
