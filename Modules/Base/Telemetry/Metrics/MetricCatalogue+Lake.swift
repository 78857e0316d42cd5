// SPDX-License-Identifier: Apache-2.0

extension MetricCatalogue {
    public static let lakeState = Metric(
        "myelin_lake_table_state", .gauge, .one, ["environment", "topic", "state"], seriesCountMax: 10_000,
        help: "1 for the state of each table that this worker keeps.")
    public static let lakeTrouble = Metric(
        "myelin_lake_table_trouble", .gauge, .one, ["environment", "topic", "cause"], seriesCountMax: 10_000,
        help: "1 for each cause that stops a table, or needs attention while it continues.")
    public static let lakeLag = Metric(
        "myelin_lake_table_lag_seconds", .greatestGauge, .seconds, ["environment", "topic"], seriesCountMax: 10_000,
        help: "Time since the moment up to which a table has every committed record.")
    public static let lakeLagTarget = Metric(
        "myelin_lake_table_lag_target_seconds", .greatestGauge, .seconds, ["environment", "topic"],
        seriesCountMax: 10_000, help: "The lag that a table's owner has asked for.")
    public static let lakeBacklog = Metric(
        "myelin_lake_table_backlog_records", .gauge, .one, ["environment", "topic"], seriesCountMax: 10_000,
        help: "Offsets of a topic that its table does not have yet.")
    public static let lakeGaps = Metric(
        "myelin_lake_table_missing_records", .gauge, .one, ["environment", "topic"], seriesCountMax: 10_000,
        help: "Offsets that a topic lost before they reached its table.")
    public static let lakeErrorRows = Metric(
        "myelin_lake_table_error_records", .gauge, .one, ["environment", "topic"], seriesCountMax: 10_000,
        help: "Rows of a table whose records did not fit its columns.")
    public static let lakeRecords = Metric(
        "myelin_lake_records_total", .counter, help: "Records that this worker has committed to tables.")
    public static let lakeReadBytes = Metric(
        "myelin_lake_read_bytes_total", .counter, .bytes, help: "Bytes of the batches that those records came in.")
    public static let lakeCommits = Metric(
        "myelin_lake_commits_total", .counter, help: "Commits to tables, including those of maintenance.")
    public static let lakeFaults = Metric(
        "myelin_lake_failed_rounds_total", .counter,
        help: "Rounds of work on a table that failed, or whose commit another worker overtook.")
    public static let lakeDeletedFiles = Metric(
        "myelin_lake_deleted_files_total", .counter, help: "Files that no table used, and that were deleted.")

    public static let derivedState = Metric(
        "myelin_derived_state", .gauge, .one, ["environment", "topic", "state"], seriesCountMax: 10_000,
        help: "1 for the state of this worker's partitions of each derived topic.")
    public static let derivedBacklog = Metric(
        "myelin_derived_backlog_records", .gauge, .one, ["environment", "topic"], seriesCountMax: 10_000,
        help: "Offsets of this worker's input partitions that a derived topic has yet to process.")
    public static let derivedRecords = Metric(
        "myelin_derived_records_total", .counter, .one, ["environment", "topic"], seriesCountMax: 10_000,
        help: "Records that this worker has committed to a derived topic.")
    public static let derivedLetters = Metric(
        "myelin_derived_dead_letters_total", .counter, .one, ["environment", "topic"], seriesCountMax: 10_000,
        help: "Input records that this worker has committed to a derived topic's dead letters.")
    public static let derivedCPU = Metric(
        "myelin_derived_cpu_seconds_total", .counter, .seconds, ["environment", "topic"], seriesCountMax: 10_000,
        help: "CPU time that DuckDB has spent on a derived topic's query.")
    public static let derivedFaults = Metric(
        "myelin_derived_failed_rounds_total", .counter, .one, ["environment", "topic"], seriesCountMax: 10_000,
        help: "Rounds of work on a derived topic that failed, or that another worker fenced.")

    /// What a lake worker exports beside `process`.
    public static let lake = [
        lakeState, lakeTrouble, lakeLag, lakeLagTarget, lakeBacklog, lakeGaps, lakeErrorRows, lakeRecords,
        lakeReadBytes, lakeCommits, lakeFaults, lakeDeletedFiles, derivedState, derivedBacklog, derivedRecords,
        derivedLetters, derivedCPU, derivedFaults,
    ]
}
