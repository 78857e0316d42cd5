// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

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

/// A query that Flink should keep running, because a derived topic cannot.
package struct NewFlinkJob: APIBody {
    /// That of its application and of its output, without the tenant. If a derived topic has it, they get `-flink`
    /// after it.
    package var name: String
    /// In Myelin's SQL. Absent: that of the derived topic.
    package var query: String?
    /// Another topic of the tenant for the query's rows, by its full name.
    package var into: String?
    /// Whether Flink has `flink-sql-connector-kafka`, which renames Kafka's classes.
    package var shaded: Bool?

    package init(name: String, query: String?, into: String?, shaded: Bool?) {
        (self.name, self.query, self.into, self.shaded) = (name, query, into, shaded)
    }

    package static let example = NewFlinkJob(
        name: "paid", query: "SELECT o.id, p.cents FROM payments.orders o JOIN payments.receipts p USING (id)",
        into: "payments.paid", shaded: true)
}

/// A script that runs a query, and the names of what it uses.
package struct PreparedFlinkJob: APIBody {
    /// It has the password if the application is new, and otherwise `PASSWORD`.
    package var text: String
    package var warnings: [String]
    package var application, topic: String

    package init(text: String, warnings: [String], application: String, topic: String) {
        (self.text, self.warnings, self.application, self.topic) = (text, warnings, application, topic)
    }

    package static let example = PreparedFlinkJob(
        text: FlinkFile.example.text, warnings: FlinkFile.example.warnings, application: "payments.paid",
        topic: "payments.paid")
}

/// A script for Flink's SQL client, with `PASSWORD` in place of the application's password.
package struct FlinkFile: APIBody {
    package var text: String
    package var warnings: [String]

    package init(text: String, warnings: [String]) {
        self.text = text
        self.warnings = warnings
    }

    /// What stands before the password in a script.
    package static func passwordMark(of user: String) -> String { "username=\"\(user)\" password=\"" }

    package static func adding(password: String, of user: String, to script: String) -> String {
        // Only in these options, since another team's schema could have the placeholder as a field's default.
        [passwordMark(of: user), "user-info' = '\(user):"].reduce(script) {
            $0.replacing($1 + ProgramSettings.passwordPlaceholder, with: $1 + password)
        }
    }

    package static let example = FlinkFile(
        text: "SET 'execution.checkpointing.mode' = 'EXACTLY_ONCE';\n…",
        warnings: ["Erasures in payments.orders do not reach Flink's state and checkpoints."])
}
