// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

extension DatabaseSource {
    static func mysqlSettings(of id: String) -> [String: String] {
        // Each replica of a server needs an id of its own. People choose small ones, and MySQL has 32 bits.
        let serverID = 1 << 30 + (Int(fingerprint(of: id.utf8).prefix(7), radix: 16) ?? 0)
        return [
            "database.server.id": "\(serverID)", "include.schema.changes": "false",
            "schema.history.internal.store.only.captured.databases.ddl": "true",
            // By default, the upper half of BIGINT UNSIGNED becomes negative.
            "bigint.unsigned.handling.mode": "precise",
        ]
    }

    var mysqlLoginRules: [LoginRule] {
        [
            (
                ["Access denied for user"], "password",
                "is wrong, or the server has no user '\(user)' for the worker's host"
            ),
            (
                ["SHOW BINARY LOG STATUS", "REPLICATION CLIENT"], "user",
                "may not read changes: run \(replicationGrant)"
            ),
            (["is not allowed to connect"], "host", "does not admit the worker: create the user for the worker's host"),
            (["SSL Connection required"], "host", Self.lacksTLS),
            (
                ["Communications link failure", "timed out"], "host",
                "cannot be reached from the worker on port \(port): check the name, bind_address and the firewall, and that the worker trusts its certificate"
            ),
        ]
    }

    var mysqlRemedies: [RemedyRule] {
        [
            (
                ["Access denied", "command denied", "'LOCK TABLES' privilege"],
                "The user may not read these tables or their changes. Run this as an administrator of the database.",
                ["\(replicationGrant);", "GRANT SELECT, LOCK TABLES ON `\(database)`.* TO \(account);"]
            ),
            (
                ["binlog_format", "binlog_row_image"],
                "MySQL does not log whole rows. Run this, and reconnect the applications. On a managed server, set these parameters instead.",
                ["SET PERSIST binlog_format = 'ROW';", "SET PERSIST binlog_row_image = 'FULL';"]
            ),
            (
                ["Cannot read the binlog filename", "Binary log is not open", "not using binary logging"],
                "MySQL keeps no binary log. Start it with log_bin, or on Amazon RDS switch on automated backups.",
                ["SHOW VARIABLES LIKE 'log_bin';"]
            ),
            (
                ["no longer available on the server", "Could not find first log file", "purged"],
                "MySQL has deleted changes that the connector had not read. Keep the binary log longer, and reset the connector's offsets to read all rows again.",
                ["SHOW VARIABLES LIKE 'binlog_expire_logs_seconds';"]
            ),
            (
                ["history topic is missing"],
                "The schema history is lost. Save the connector to create its topic, and reset its offsets to read all rows again.",
                []
            ),
        ]
    }

    private var account: String { "'\(user.replacing("\\", with: "\\\\").replacing("'", with: "''"))'" }

    private var replicationGrant: String {
        "GRANT RELOAD, SHOW DATABASES, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO \(account)"
    }
}
