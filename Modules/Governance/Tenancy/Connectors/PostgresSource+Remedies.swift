// SPDX-License-Identifier: Apache-2.0

/// What a database lacks, and the statements that supply it.
public struct DatabaseRemedy: Equatable, Sendable {
    public let advice: String
    public let statements: [String]

    public var text: String { ([advice] + statements).joined(separator: " ") }
}

extension ConnectorEntry {
    /// Nil unless it captures PostgreSQL's tables, and the portal knows the cause of its failure.
    public var remedy: DatabaseRemedy? {
        guard let cause, let connector else { return nil }
        return PostgresSource(connector)?.remedy(
            for: cause, publication: connector.config["publication.name"] ?? "dbz_publication")
    }
}

// Reads the English messages of PostgreSQL, its driver and Debezium. Callers show any other message as it is.
extension PostgresSource {
    /// The short form's names of the settings.
    public static let fields = [
        "database.hostname": "host", "database.port": "host", "database.dbname": "database", "database.user": "user",
        "database.password": "password", "table.include.list": "tables",
    ]

    /// Names the field at fault in a failed login, because Debezium blames the host for all of them.
    public func refusal(ofLogin message: String) -> TenancyRefusal? {
        let role = Self.quoted(user)
        let rules: [(signs: [String], field: String, reason: String)] = [
            (["authentication failed", "no password"], "password", "is wrong, or the server has no user \(role)"),
            (
                ["walsender", "start WAL sender"], "user",
                "may not read changes: run ALTER ROLE \(role) REPLICATION, or on Amazon RDS GRANT rds_replication TO \(role)"
            ),
            (["not permitted to log in"], "user", "may not log in: run ALTER ROLE \(role) LOGIN"),
            (["role \(role) does not exist"], "user", "does not exist on this server"),
            (["database \(Self.quoted(database)) does not exist"], "database", "does not exist on this server"),
            (
                ["permission denied for database"], "user",
                "may not connect: run GRANT CONNECT ON DATABASE \(Self.quoted(database)) TO \(role)"
            ),
            (["max_wal_senders"], "host", "accepts no further replica: raise max_wal_senders, and restart PostgreSQL"),
            (["pg_hba.conf"], "host", "does not admit the worker: add a line for it to pg_hba.conf (\(message))"),
            (
                ["refused. Check", "connection attempt", "timed out"], "host",
                "cannot be reached from the worker on port \(port): check the name, listen_addresses and the firewall"
            ),
        ]
        return rules.first { $0.signs.contains { message.contains($0) } }
            .map { .invalid(field: $0.field, $0.reason, validValue: "") }
    }

    /// For what Debezium finds out only when its task starts.
    public func remedy(for cause: String, publication: String) -> DatabaseRemedy? {
        let role = Self.quoted(user)
        let names = tables.map { $0.split(separator: ".").map { Self.quoted(String($0)) } }
        let full = names.map { $0.joined(separator: ".") }
        let list = full.joined(separator: ", ")
        var grants = Set(names.map { "GRANT USAGE ON SCHEMA \($0[0]) TO \(role);" }).sorted()
        grants.append("GRANT SELECT ON \(list) TO \(role);")
        if logsWholeRows { grants += full.map { "ALTER TABLE \($0) REPLICA IDENTITY FULL;" } }
        let rules: [(signs: [String], advice: String, statements: [String])] = [
            (
                ["wal_level"],
                "PostgreSQL does not log changes for capture. Run this, and restart PostgreSQL. On Amazon RDS, set rds.logical_replication to 1 instead.",
                ["ALTER SYSTEM SET wal_level = logical;"]
            ),
            (
                ["walsender", "start WAL sender", "use replication slots"], "The user may not read changes.",
                ["ALTER ROLE \(role) REPLICATION;"]
            ),
            (
                ["permission denied for", "must be owner of table"],
                "The user may not publish or read these tables. Run this as an administrator of the database.",
                grants + [
                    "CREATE PUBLICATION \(Self.quoted(publication)) FOR TABLE \(list) WITH (publish_via_partition_root = true);"
                ]
            ),
            (
                ["must be owner of publication"],
                "The user may not change the publication. Run this as an administrator of the database.",
                grants + ["ALTER PUBLICATION \(Self.quoted(publication)) SET TABLE \(list);"]
            ),
            (
                ["No table filters found"], "The database has none of these tables. This lists the ones that it has.",
                ["SELECT schemaname, relname FROM pg_stat_user_tables;"]
            ),
            (
                ["replication slots are in use"],
                "PostgreSQL has no free replication slot. Drop one that is no longer needed, or raise max_replication_slots.",
                ["SELECT slot_name, active FROM pg_replication_slots;"]
            ),
        ]
        return rules.first { $0.signs.contains { cause.contains($0) } }
            .map { DatabaseRemedy(advice: $0.advice, statements: $0.statements) }
    }

    private static func quoted(_ name: String) -> String { "\"\(name.replacing("\"", with: "\"\""))\"" }
}
