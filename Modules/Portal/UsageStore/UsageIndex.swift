// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import GRDB
internal import Metering
package import Primitives
internal import RowStore
package import Usage

/// The SQLite file that holds what was read from `__usage`, and the offset reached.
package final class UsageIndex: Sendable {
    /// How far the index has read, stored in the same transaction as the figures.
    package struct Progress: Codable, Hashable, Sendable {
        /// The id of `__usage`; empty if it does not exist.
        package var topicID: String
        package var position = Offset.zero
        /// The first record that was read after others had expired unread; nil if none did.
        package var resumedAt: Timestamp?
        /// The timestamps of the first and of the latest record.
        package var span: ClosedRange<Timestamp>?
        /// For the days on which reading began after reports had expired: how far the archive had them by then.
        package var archivedUntil: [Day: Timestamp]?
        /// The days on which a broker's crash has left usage uncertain.
        package var estimatedDays: Set<Day>?
        /// Since when the minutes are complete. A release that does not count minutes drops this field.
        package var minutesSince: Timestamp?
        /// Set while it is undecided whether skipped transfers have expired.
        var lossCheck: TransferLossCheck?
        /// The days that the check has found.
        var expiredTransfers: ClosedRange<Day>?

        package init(topicID: String) { self.topicID = topicID }
    }

    /// A file of an unknown layout is built again, so a rollback would lose usage if this number rose.
    private static let layout = 3
    /// The tables that a file of this layout may lack.
    private static let sideTables = """
        \(MinuteTable.creation)
        \(FlowTable.byDay.transfersCreation)
        CREATE TABLE IF NOT EXISTS transfer_progress (only INTEGER PRIMARY KEY, position INTEGER);
        """
    /// For how long the counts of a deleted topic and the runs of brokers are kept.
    static let countMilliseconds = 7 * Day.milliseconds

    private let pool: SnapshotPool

    package init(path: String) throws {
        pool = try SnapshotPool(.copy(at: path)) { database in
            switch try Int.fetchOne(database, sql: "PRAGMA user_version") {
            case Self.layout: break
            case 1: try Self.addSince(to: database)
            case 2: try Self.addTier(to: database)
            default: try Self.clear(database)
            }
            try database.execute(sql: Self.sideTables)
        }
    }

    /// Layout 1 has one flow for a whole day. Its file may have the only copy of old days, so it is converted.
    private static func addSince(to database: Database) throws {
        try database.execute(
            sql: """
                DROP INDEX flows_of_principal;
                ALTER TABLE flows RENAME TO whole_days;
                \(FlowTable.byDay.creation)
                INSERT INTO flows
                SELECT day, topic, principal, 0, \(FlowTable.columns.prefix(10).joined(separator: ", ")), 0 FROM whole_days;
                DROP TABLE whole_days;
                PRAGMA user_version = \(layout);
                """)
    }

    /// Layout 2 has no byte-hours in the object store.
    private static func addTier(to database: Database) throws {
        try database.execute(
            sql: "ALTER TABLE flows ADD COLUMN tieredByteHours DEFAULT 0; PRAGMA user_version = \(layout);")
    }

    private static func clear(_ database: Database) throws {
        try database.dropAllTables()
        try database.execute(
            sql: """
                CREATE TABLE progress (only INTEGER PRIMARY KEY, document BLOB NOT NULL);
                CREATE TABLE runs (run INTEGER PRIMARY KEY, sequence INTEGER, time INTEGER);
                CREATE TABLE counts (
                    topic TEXT, generation INTEGER, seen INTEGER, hasGaps INTEGER, encoded BLOB,
                    PRIMARY KEY (topic, generation)) WITHOUT ROWID;
                CREATE INDEX counts_with_gaps ON counts (seen) WHERE hasGaps;
                \(FlowTable.byDay.creation)
                CREATE TABLE contacts (
                    topic TEXT, principal TEXT, consumerGroup TEXT, writtenAt INTEGER, readAt INTEGER,
                    PRIMARY KEY (topic, principal, consumerGroup)) WITHOUT ROWID;
                CREATE INDEX contacts_of_principal ON contacts (principal);
                CREATE TABLE windows (
                    start INTEGER, topic TEXT, generation INTEGER, encoded BLOB,
                    PRIMARY KEY (start, topic, generation)) WITHOUT ROWID;
                \(sideTables)
                PRAGMA user_version = \(layout);
                """)
    }

    package func close() throws { try pool.close() }

    package func read<Value: Sendable>(_ body: @escaping @Sendable (UsageRows) throws -> Value) async throws -> Value {
        try await pool.read { try body(UsageRows(database: $0)) }
    }

    /// Loads what is needed to read on. The index is cleared first if it is of another topic or ahead of this one.
    ///
    /// - Parameter offsets: What the topic holds.
    package func begin(with topicID: String, holding offsets: Range<Offset>) async throws -> (Progress, UsageTally) {
        try await pool.write { database in
            var progress = try UsageRows(database: database).progress() ?? Progress(topicID: "")
            if progress.topicID != topicID || progress.position > offsets.upperBound {
                try Self.clear(database)
                progress = Progress(topicID: topicID)
            }
            // The counts do not continue across records that expired unread.
            if progress.position < offsets.lowerBound { try database.execute(sql: "DELETE FROM counts") }
            let counts = try Data.fetchAll(database, sql: "SELECT encoded FROM counts")
                .map { try TopicCount(decoding: SharedBytes($0)) }
            let runs = try Row.fetchAll(database, sql: "SELECT run, sequence, time FROM runs").map { row in
                (UInt64(bitPattern: row[0]), UsageTally.Run(sequence: row[1], time: Timestamp(row[2])))
            }
            return (progress, UsageTally(counts: counts, runs: Dictionary(runs) { $1 }, resumedAt: progress.resumedAt))
        }
    }

    package func store(_ changes: UsageTally.Changes, _ progress: Progress) async throws {
        try await pool.write { database in
            let windowsStart = (progress.span?.upperBound ?? .none).advanced(
                byMilliseconds: -WriteWindow.keptMilliseconds)
            for tally in changes.topics {
                try database.store(tally.count)
                for flow in tally.flows { try FlowTable.byDay.add(flow, under: flow.day.number, to: database) }
                for contact in tally.contacts { try database.add(contact) }
                for (start, windows) in Dictionary(grouping: tally.windows, by: \.start) where start >= windowsStart {
                    try database.add(windows, of: tally.count.topic, startingAt: start)
                }
            }
            try MinuteTable.add(changes.topics, latest: progress.span?.upperBound ?? .none, to: database)
            for (id, run) in changes.runs {
                try database.run(
                    "INSERT OR REPLACE INTO runs VALUES (?, ?, ?)",
                    [Int64(bitPattern: id), run.sequence, run.time.rawValue])
            }
            try database.run("INSERT OR REPLACE INTO progress VALUES (0, ?)", [try JSONEncoder().encode(progress)])
            try database.run("INSERT OR REPLACE INTO transfer_progress VALUES (0, ?)", [progress.position.rawValue])
        }
    }

    /// Deletes what is no longer kept.
    package func prune(at now: Timestamp) async throws {
        try await pool.write { database in
            let firstDay = Day(now).advanced(by: -Stretch.keptDayCount)
            try database.execute(
                literal: """
                    DELETE FROM flows WHERE day < \(firstDay.number);
                    DELETE FROM transfers WHERE day < \(firstDay.number);
                    DELETE FROM contacts WHERE max(writtenAt, readAt) < \(firstDay.start.rawValue);
                    DELETE FROM windows WHERE start < \(now.rawValue - WriteWindow.keptMilliseconds);
                    DELETE FROM counts WHERE seen < \(now.rawValue - Self.countMilliseconds);
                    DELETE FROM runs WHERE time < \(now.rawValue - Self.countMilliseconds);
                    """)
        }
    }
}

extension Database {
    fileprivate func store(_ count: TopicCount) throws {
        try run(
            "INSERT OR REPLACE INTO counts VALUES (?, ?, ?, ?, ?)",
            [
                count.topic.name, count.topic.generation, count.seen.upperBound.rawValue, !count.gaps.isEmpty,
                Data(count.encoded().array),
            ])
    }

    /// A time of -1 stands for "never".
    fileprivate func add(_ contact: Contact) throws {
        try run(
            """
            INSERT INTO contacts VALUES (?, ?, ?, ?, ?) ON CONFLICT DO UPDATE
            SET writtenAt = max(writtenAt, excluded.writtenAt), readAt = max(readAt, excluded.readAt)
            """,
            [
                contact.topic, contact.principal, contact.group, (contact.writtenAt ?? .none).rawValue,
                (contact.readAt ?? .none).rawValue,
            ])
    }

    fileprivate func add(_ windows: [WriteWindow], of topic: MeteredTopic, startingAt start: Timestamp) throws {
        var merged = try UsageRows(database: self).windows(of: topic, startingAt: start)
        for window in windows { merged.add(window) }
        try run(
            "INSERT OR REPLACE INTO windows VALUES (?, ?, ?, ?)",
            [start.rawValue, topic.name, topic.generation, Data(merged.encoded().array)])
    }
}
