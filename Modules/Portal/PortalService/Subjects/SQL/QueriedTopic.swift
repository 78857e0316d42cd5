// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeRows
internal import LakeTail
internal import Primitives
internal import RowStore
internal import Tenancy

/// What one name in a query stands for: a topic's table, its tail, or both.
struct QueriedTopic: Sendable {
    let name: TableName
    let topic: OwnedTopic
    /// Nil for a topic without a table.
    let entry: LakeEntry?
    /// Nil before the table's first commit too.
    var table: IcebergTable?
    /// Nil if the table answers alone.
    var tail: TailRows?
    /// Why the table answers alone, as a clause.
    var delay: String?
    /// Set only with `delay`.
    var isTableOfMirror = false
    /// Nil unless the name is that of a current state.
    var state: QueriedState?
    /// That of the rows in which `TopicOpener.find` has found it.
    var mark: TableMark?

    /// The columns that a query sees.
    var schema: IcebergSchema { groupSchema ?? storedSchema }

    var storedSchema: IcebergSchema {
        state?.live?.schema ?? tail?.columns.schema ?? table?.metadata.schema ?? IcebergSchema(fields: [])
    }

    /// The tail whose records it has, if only through a committed state; nil if a table answers alone.
    var latestTail: TailRows? { state == nil ? tail : state?.reachedTail }
    var recordCount: Int64 { (filled?.head.recordCount ?? 0) + Int64(tail?.recordCount ?? 0) }
    var errorCount: Int64 { (filled?.head.errorCount ?? 0) + Int64(tail?.errorCount ?? 0) }

    /// The table of all records of the topic; nil if it has none.
    var history: LakeEntry? { state == nil ? entry : state?.history }

    /// The entry of a table whose files the query reads.
    var filled: LakeEntry? { entry?.head.metadataFile == nil ? nil : entry }

    var editions: [TableCache.Edition] {
        [filled.map(TableCache.Edition.init), tail.map { .tail($0.edition) }].compactMap(\.self)
    }

    /// Whether `_value` can have text that is not JSON, beside columns that were inferred from JSON.
    var hasText: Bool {
        OwnColumn.infersColumns(schema) && (filled?.head.hasRawValues == true || tail?.recordCount ?? 0 > 0)
    }

    /// Stands in a query's plan for the records that the tail has skipped.
    var omitted: DataFile? { tail?.since.map(file(before:)) }

    /// The time before which it has all committed records, which for a mirror are those of its source; nil if that is
    /// not known.
    ///
    /// - Parameter start: A time before the tail was read.
    func completeUntil(inQueryOf start: Timestamp) -> Timestamp? {
        guard state?.groupDelay == nil else { return nil }
        // A table's own time says nothing about a link.
        guard let tail = latestTail else { return isTableOfMirror ? nil : entry?.completeUntil }
        guard let link = tail.link else { return tail.isHeldBack ? entry?.completeUntil : start }
        return link.isReached(by: tail.ends) ? link.completeTime.map { min($0, start) } : nil
    }

    func unreadable(in cluster: ClusterEnvironment, because cause: String) -> ClusterTrouble {
        .unable(environment: cluster.name, because: "SQL does not get the records of '\(topic.name)': \(cause)")
    }

    func awaitingRewrite(because cause: String) -> TenancyRefusal {
        .conflict(.busy, "table '\(name)' has to be rewritten first, because \(cause): ask again later")
    }

    /// The latest time before which a plan needs no record; nil if there is none after 1970, which is also the time of
    /// rows whose record has no valid one.
    func earliestTime(in plan: QueryPlan) -> Timestamp? {
        // In milliseconds. The later one is in the year 10000.
        var (skipped, needed) = (Int64(0), Int64(253_402_300_800_000))
        while needed - skipped > 1 {
            let middle = (skipped + needed) / 2
            let isNeeded = plan.needs(file(before: Timestamp(middle)), of: name, schema: schema)
            if isNeeded { needed = middle } else { skipped = middle }
        }
        return skipped > 0 ? Timestamp(skipped) : nil
    }

    private func file(before time: Timestamp) -> DataFile {
        let field = IcebergField(id: OwnColumn.timestamp.field(in: schema)?.id ?? 0, name: "", type: .long)
        let latest = time.rawValue.clampedMinus(1).clampedTimes(1_000)
        let times = ColumnStatistics(of: field, minimum: "\(Int64.min)", maximum: "\(latest)")
        return DataFile(path: "", day: 0, recordCount: 0, byteCount: 0, columns: [times])
    }
}
