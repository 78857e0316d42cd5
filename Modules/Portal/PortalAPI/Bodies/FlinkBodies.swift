// SPDX-License-Identifier: Apache-2.0

/// What a script for Flink should do.
package struct FlinkJob: APIBody {
    /// In Flink's SQL. Absent: the script only declares tables.
    package var query: String?
    /// Absent: those that the query names, or else all that the application may read.
    package var topics: [String]?
    /// A topic of the application's tenant that gets the query's rows.
    package var into: String?
    /// The columns by which a later row replaces an earlier one.
    package var key: [String]?
    /// Whether Flink has `flink-sql-connector-kafka`, which renames Kafka's classes.
    package var shaded: Bool?
    /// How late a record may arrive before windows and joins by time drop it, such as `30s`. Absent: none is dropped,
    /// and the query cannot have a window.
    package var lateness: String?

    package init(query: String?, topics: [String]?, into: String?, key: [String]?, shaded: Bool?, lateness: String?) {
        self.query = query
        self.topics = topics
        self.into = into
        self.key = key
        self.shaded = shaded
        self.lateness = lateness
    }

    package static let example = FlinkJob(
        query: "SELECT store, count(*) AS sales FROM payments.orders GROUP BY store", topics: ["payments.orders"],
        into: "payments.sales", key: ["store"], shaded: true, lateness: "30s")
}

/// A script for Flink's SQL client, with `PASSWORD` in place of the application's password.
package struct FlinkFile: APIBody {
    package var text: String
    package var warnings: [String]

    package init(text: String, warnings: [String]) {
        self.text = text
        self.warnings = warnings
    }

    package static let example = FlinkFile(
        text: "SET 'execution.checkpointing.mode' = 'EXACTLY_ONCE';\n…",
        warnings: ["Erasures in payments.orders do not reach Flink's state and checkpoints."])
}
