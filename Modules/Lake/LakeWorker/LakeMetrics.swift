// SPDX-License-Identifier: Apache-2.0

internal import Tenancy
package import Telemetry

/// The metrics of a lake worker, and the snapshot from which they are read.
package struct LakeMetrics: Sendable {
    /// A table that this worker keeps.
    struct Table: Sendable {
        let head: LakeHead
        /// Nil once its owner no longer wants the table.
        let lag: (nanoseconds: Int64, targetNanoseconds: Int64)?

        fileprivate var labels: [String] { [head.environment, head.topic] }
    }

    /// This worker's partitions of a derived topic.
    struct Derived: Sendable {
        let environment: String
        let topic: String
        let state: String
        let backlog: Int64
    }

    private let counters: LakeCounters
    private let tables: [Table]
    private let derived: [Derived]

    package init(_ tableWorker: TableWorker, _ derivedWorker: DerivedWorker) async {
        counters = await tableWorker.counters
        tables = await tableWorker.tableNumbers
        derived = await derivedWorker.topicNumbers
    }

    private var wantedTables: [Table] { tables.filter { $0.lag != nil } }
    private var derivedCounts: [(key: [String], value: LakeCounters.Derived)] { Array(counters.derived) }

    package static let all: [ExportedMetric<Self>] = [
        Metric(
            "myelin_lake_table_state", .gauge, .one, ["environment", "topic", "state"], seriesCountMax: 10_000,
            help: "1 for the state of each table that this worker keeps."
        ).reading(each: \.wantedTables, labels: { $0.labels + [$0.head.state.rawValue] }, { _ in 1 }),
        Metric(
            "myelin_lake_table_trouble", .gauge, .one, ["environment", "topic", "cause"], seriesCountMax: 10_000,
            help: "1 for each cause that stops a table, or needs attention while it continues."
        ).readingSeries(each: \.tables) { table, series in
            let head = table.head
            let troubles = [
                head.cause, head.hasUnmappedSchema.map { _ in "schema" }, head.outsideTrouble.map { _ in "catalog" },
                head.upkeepTrouble.map { _ in "maintenance" }, head.maskLoss.map { _ in "loss" },
            ]
            for case let cause? in troubles { series.add(1, head.environment, head.topic, cause) }
        },
        Metric(
            "myelin_lake_table_lag_seconds", .greatestGauge, .seconds, ["environment", "topic"], seriesCountMax: 10_000,
            help: "Time since the moment up to which a table has every committed record."
        ).reading(each: \.wantedTables, labels: \.labels) { $0.lag?.nanoseconds },
        Metric(
            "myelin_lake_table_lag_target_seconds", .greatestGauge, .seconds, ["environment", "topic"],
            seriesCountMax: 10_000, help: "The lag that a table's owner has asked for."
        ).reading(each: \.wantedTables, labels: \.labels) { $0.lag?.targetNanoseconds },
        Metric(
            "myelin_lake_table_backlog_records", .gauge, .one, ["environment", "topic"], seriesCountMax: 10_000,
            help: "Offsets of a topic that its table does not have yet."
        ).reading(each: \.wantedTables, labels: \.labels) { $0.head.lagRecords },
        Metric(
            "myelin_lake_table_missing_records", .gauge, .one, ["environment", "topic"], seriesCountMax: 10_000,
            help: "Offsets that a topic lost before they reached its table."
        ).reading(each: \.wantedTables, labels: \.labels) { $0.head.missingCount ?? 0 },
        Metric(
            "myelin_lake_table_error_records", .gauge, .one, ["environment", "topic"], seriesCountMax: 10_000,
            help: "Rows of a table whose records did not fit its columns."
        ).reading(each: \.wantedTables, labels: \.labels) { $0.head.errorCount },
        Metric(
            "myelin_lake_records_total", .counter, help: "Records that this worker has committed to tables."
        ).reading { $0.counters.recordCount },
        Metric(
            "myelin_lake_read_bytes_total", .counter, .bytes, help: "Bytes of the batches that those records came in."
        ).reading { $0.counters.readByteCount },
        Metric(
            "myelin_lake_commits_total", .counter, help: "Commits to tables, including those of maintenance."
        ).reading { $0.counters.commitCount },
        Metric(
            "myelin_lake_failed_rounds_total", .counter,
            help: "Rounds of work on a table that failed, or whose commit another worker overtook."
        ).reading { $0.counters.failedRoundCount },
        Metric(
            "myelin_lake_deleted_files_total", .counter, help: "Files that no table used, and that were deleted."
        ).reading { $0.counters.deletedFileCount },

        Metric(
            "myelin_derived_state", .gauge, .one, ["environment", "topic", "state"], seriesCountMax: 10_000,
            help: "1 for the state of this worker's partitions of each derived topic."
        ).reading(each: \.derived, labels: { [$0.environment, $0.topic, $0.state] }, { _ in 1 }),
        Metric(
            "myelin_derived_backlog_records", .gauge, .one, ["environment", "topic"], seriesCountMax: 10_000,
            help: "Offsets of this worker's input partitions that a derived topic has yet to process."
        ).reading(each: \.derived, labels: { [$0.environment, $0.topic] }, \.backlog),
        Metric(
            "myelin_derived_records_total", .counter, .one, ["environment", "topic"], seriesCountMax: 10_000,
            help: "Records that this worker has committed to a derived topic."
        ).reading(each: \.derivedCounts, labels: \.key) { $0.value.recordCount },
        Metric(
            "myelin_derived_dead_letters_total", .counter, .one, ["environment", "topic"], seriesCountMax: 10_000,
            help: "Input records that this worker has committed to a derived topic's dead letters."
        ).reading(each: \.derivedCounts, labels: \.key) { $0.value.deadLetterCount },
        Metric(
            "myelin_derived_cpu_seconds_total", .counter, .seconds, ["environment", "topic"], seriesCountMax: 10_000,
            help: "CPU time that DuckDB has spent on a derived topic's query."
        ).reading(each: \.derivedCounts, labels: \.key) { $0.value.cpuNanoseconds },
        Metric(
            "myelin_derived_failed_rounds_total", .counter, .one, ["environment", "topic"], seriesCountMax: 10_000,
            help: "Rounds of work on a derived topic that failed, or that another worker fenced."
        ).reading(each: \.derivedCounts, labels: \.key) { $0.value.failedRoundCount },
    ]
}

/// What a worker has done since its start.
struct LakeCounters: Sendable {
    struct Derived: Sendable {
        var recordCount: Int64 = 0
        var deadLetterCount: Int64 = 0
        var cpuNanoseconds: Int64 = 0
        var failedRoundCount = 0
    }

    var recordCount = 0
    var readByteCount = 0
    var commitCount = 0
    var failedRoundCount = 0
    var deletedFileCount = 0
    /// By environment and topic.
    fileprivate var derived: [[String]: Derived] = [:]

    subscript(topic: DerivedTopic) -> Derived {
        get { derived[key(of: topic)] ?? Derived() }
        set { derived[key(of: topic)] = newValue }
    }

    mutating func forget(_ topic: DerivedTopic) { derived[key(of: topic)] = nil }

    private func key(of topic: DerivedTopic) -> [String] { [topic.environment, topic.topic] }
}
