// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

extension DatabaseSource {
    static func postgresSettings(of id: String) -> [String: String] {
        // A server has one namespace of slots, with names of up to 63 bytes.
        let slot =
            "myelin_\(LakeName.identifier(id.drop { $0 != "/" }.dropFirst()).prefix(47))_\(fingerprint(of: id.utf8).prefix(8))"
        return [
            "plugin.name": "pgoutput", "slot.name": slot, "publication.name": slot,
            "publication.autocreate.mode": "filtered", "publish.via.partition.root": "true",
        ]
    }

    /// Sets `REPLICA IDENTITY FULL` where it is wanted or needed, in the tables and partitions that the user owns.
    ///
    /// PostgreSQL refuses updates and deletes in a published table without a replica identity, which a deferrable
    /// primary key is not. Debezium's own setting comes only after the snapshot, and does not quote names. Like
    /// Debezium, this ignores the letter case of names.
    var identityStatement: String {
        let keyless =
            " AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisvalid AND indimmediate"
            + " AND (relreplident = 'd' AND indisprimary OR relreplident = 'i' AND indisreplident))"
        // The application's queries wait behind a request for the lock, so that must not last.
        return """
            DO $$DECLARE t regclass; BEGIN PERFORM set_config('lock_timeout', '2s', true); \
            FOR t IN WITH RECURSIVE captured(id) AS (SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace \
            WHERE lower(nspname || '.' || relname) IN (\(tables.map { "'\($0.lowercased())'" }.joined(separator: ", "))) \
            UNION SELECT inhrelid FROM pg_inherits JOIN captured ON inhparent = id) \
            SELECT c.oid FROM pg_class c JOIN captured ON id = c.oid WHERE relkind IN ('r', 'p') AND relreplident <> 'f' \
            AND pg_has_role(relowner, 'USAGE') AND NOT pg_is_in_recovery()\(logsWholeRows ? "" : keyless) \
            LOOP EXECUTE format('ALTER TABLE %s REPLICA IDENTITY FULL', t); END LOOP; END$$
            """
    }

    /// If the slot is lost, this makes the session's queries of `pg_replication_slots` fail. Debezium would otherwise
    /// wait for the slot, and count as running meanwhile. It would also retry an error of this statement forever.
    static func slotCheck(of slot: String) -> String {
        // Before version 13, PostgreSQL has no column wal_status, and loses no slot.
        """
        DO $$BEGIN IF EXISTS (SELECT FROM pg_replication_slots s WHERE slot_name = '\(slot)' \
        AND to_jsonb(s) ->> 'wal_status' = 'lost') THEN \
        CREATE FUNCTION pg_temp.lost() RETURNS SETOF pg_replication_slots LANGUAGE plpgsql \
        AS 'BEGIN RAISE ''the replication slot \(slot) \(lostSlotSign)''; END'; \
        CREATE TEMP VIEW pg_replication_slots AS SELECT * FROM pg_temp.lost(); END IF; END$$
        """
    }

    private static let lostSlotSign = "has lost changes that were not read yet"

    func postgresLoginRules(quoting message: String) -> [LoginRule] {
        let role = Self.quoted(user)
        return [
            (
                ["PKIX path", "could not be verified by hostnameverifier"], "host",
                "has a certificate that the worker cannot verify: give its CA, and the name that is in the certificate"
            ),
            (["does not support SSL"], "host", Self.lacksTLS),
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
    }

    func postgresRemedies(publication: String) -> [RemedyRule] {
        let role = Self.quoted(user)
        let names = tables.map { $0.split(separator: ".").map { Self.quoted(String($0)) } }
        let list = names.map { $0.joined(separator: ".") }.joined(separator: ", ")
        var grants = Set(names.map { "GRANT USAGE ON SCHEMA \($0[0]) TO \(role);" }).sorted()
        grants.append("GRANT SELECT ON \(list) TO \(role);")
        grants.append("\(identityStatement);")
        return [
            (
                ["wal_level"],
                "PostgreSQL does not log changes for capture. Run this, and restart PostgreSQL. Instead, set rds.logical_replication to 1 on Amazon RDS, the flag cloudsql.logical_decoding on Cloud SQL, and the server parameter wal_level on Azure.",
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
                [
                    "no longer available on the server", "obtain valid replication slot", "no longer get changes",
                    "no longer access replication slot", Self.lostSlotSign,
                ],
                "The replication slot is gone or lost, and so are the changes that it kept. Drop the slot if it is listed as lost, and reset the connector's offsets to read all rows again.",
                ["SELECT slot_name, wal_status FROM pg_replication_slots;"]
            ),
            (
                ["due to lock timeout"],
                "A long transaction keeps the connector from setting the replica identity of a table. It tries again, or you can run this.",
                ["\(identityStatement);"]
            ),
            (
                ["replication slots are in use"],
                "PostgreSQL has no free replication slot. Drop one that is no longer needed, or raise max_replication_slots.",
                ["SELECT slot_name, active FROM pg_replication_slots;"]
            ),
        ]
    }

    private static func quoted(_ name: String) -> String { "\"\(name.replacing("\"", with: "\"\""))\"" }
}
