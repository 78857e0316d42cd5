// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import GRDB
package import Primitives
package import Usage

/// The SQLite file that holds what was read from `_portal_usage`, and the offset reached.
///
/// Records wait in the table `parts` until `settle` turns them into flows. A new file therefore spends little on the
/// many stretches that later records delete.
package final class ArchiveIndex: Sendable {
    /// A file of another layout is built again.
    private static let layout = 4

    private let pool: DatabasePool

    package init(path: String) throws {
        pool = try .copy(at: path)
        try pool.write { database in
            if try Int.fetchOne(database, sql: "PRAGMA user_version") != Self.layout {
                try Self.clear(database, for: "")
            }
        }
    }

    private static func clear(_ database: Database, for topicID: String) throws {
        try database.dropAllTables()
        try database.execute(
            sql: """
                CREATE TABLE progress (topicID TEXT, position INTEGER, isComplete INTEGER);
                CREATE TABLE parts (
                    digest TEXT, number INTEGER, total INTEGER, day INTEGER, value BLOB, PRIMARY KEY (digest, number));
                CREATE INDEX waiting_parts ON parts (digest) WHERE value NOT NULL;
                CREATE TABLE stretches (
                    number INTEGER PRIMARY KEY, digest TEXT UNIQUE, environment TEXT, source TEXT, day INTEGER,
                    first INTEGER, last INTEGER, missingBefore INTEGER, isEstimated INTEGER, partCount INTEGER,
                    firstExpiredDay INTEGER, lastExpiredDay INTEGER);
                \(FlowTable.byStretch.creation)
                \(FlowTable.byStretch.transfersCreation)
                PRAGMA user_version = \(layout);
                """)
        try database.run("INSERT INTO progress VALUES (?, 0, 0)", [topicID])
    }

    package func close() throws { try pool.close() }

    /// Reads a snapshot; nil if the file has never caught up with its topic.
    package func read<Value: Sendable>(
        _ body: @escaping @Sendable (ArchiveRows) throws -> Value
    ) async throws -> Value? {
        try await pool.read { database in
            let isComplete = try Bool.fetchOne(database.cachedStatement(sql: "SELECT isComplete FROM progress"))
            return isComplete == true ? try body(ArchiveRows(database: database)) : nil
        }
    }

    /// Clears the file if it is of another topic or ahead of this one.
    ///
    /// - Returns: The offset from which it needs records.
    package func begin(with topicID: String, holding offsets: Range<Offset>) async throws -> Offset {
        try await pool.write { database in
            let position = try Int64.fetchOne(
                database, sql: "SELECT position FROM progress WHERE topicID = ? AND position <= ?",
                arguments: [topicID, offsets.upperBound.rawValue])
            if position == nil { try Self.clear(database, for: topicID) }
            return max(Offset(position ?? 0), offsets.lowerBound)
        }
    }

    /// Stores records, and the offset after them.
    ///
    /// - Parameter skipped: Receives the key of each record that cannot be decoded, and the reason.
    package func add(
        _ records: [ArchiveRecord], upTo position: Offset, skipped: @escaping @Sendable (String, DecodeError) -> Void
    ) async throws {
        try await pool.write { database in
            for record in records {
                guard let value = record.value else {
                    try database.run("DELETE FROM parts WHERE digest = ?", [record.digest])
                    continue
                }
                switch Result(catching: { () throws(DecodeError) in try StretchPart(decoding: value) }) {
                case .failure(let error): skipped(record.key, error)
                case .success(let part):
                    // The digest names the content, so a part that another portal has written too is the same.
                    try database.run(
                        "INSERT OR IGNORE INTO parts VALUES (?, ?, ?, ?, ?)",
                        [record.digest, part.number, part.count, part.stretch.day.number, Data(value.array)])
                }
            }
            try database.run("UPDATE progress SET position = ?", [position.rawValue])
        }
    }

    /// Adds the stretches whose parts have all arrived. Only then does it remove those that were deleted or are too
    /// old, so that a reader finds a day at every moment.
    package func settle(on today: Day) async throws {
        let arrived = try await pool.read { database in
            try String.fetchAll(
                database,
                sql: "SELECT digest FROM parts WHERE value NOT NULL GROUP BY digest HAVING count(*) = max(total)")
        }
        for digest in arrived { try await pool.write { try Self.unpack(digest, in: $0) } }
        try await pool.write { database in
            try database.run("DELETE FROM parts WHERE day < ?", [today.number - Stretch.keptDayCount])
            let deleted = try String.fetchAll(
                database, sql: "SELECT digest FROM stretches WHERE digest NOT IN (SELECT digest FROM parts)")
            for digest in deleted { try Self.remove(digest, from: database) }
            try database.run("UPDATE progress SET isComplete = 1", [])
        }
    }

    private static func unpack(_ digest: String, in database: Database) throws {
        let parts = try Data.fetchAll(database, sql: "SELECT value FROM parts WHERE digest = ?", arguments: [digest])
            .map { try StretchPart(decoding: SharedBytes($0)) }
        guard let stretch = parts.first?.stretch else { return }
        try remove(digest, from: database)
        try database.run(
            "INSERT INTO stretches VALUES (NULL, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
            [
                digest, stretch.environment, stretch.source, stretch.day.number, stretch.times.lowerBound.rawValue,
                stretch.times.upperBound.rawValue, stretch.missingBefore?.rawValue, stretch.isEstimated, parts.count,
                stretch.expiredTransfers?.lowerBound.number, stretch.expiredTransfers?.upperBound.number,
            ])
        let number = Int(database.lastInsertedRowID)
        for flow in parts.lazy.flatMap(\.flows) { try FlowTable.byStretch.add(flow, under: number, to: database) }
        try database.run("UPDATE parts SET value = NULL WHERE digest = ?", [digest])
    }

    private static func remove(_ digest: String, from database: Database) throws {
        for table in ["flows", "transfers"] {
            try database.run(
                "DELETE FROM \(table) WHERE stretch = (SELECT number FROM stretches WHERE digest = ?)", [digest])
        }
        try database.run("DELETE FROM stretches WHERE digest = ?", [digest])
    }
}

/// The archive at one moment. Valid inside the closure that gets it.
package struct ArchiveRows {
    let database: Database

    /// - Parameter days: Nil for all.
    package func stretches(in days: ClosedRange<Day>? = nil) throws -> [Stretch] {
        let rows = try Row.fetchAll(
            database.cachedStatement(sql: "SELECT * FROM stretches WHERE day BETWEEN ? AND ?"),
            arguments: [days?.lowerBound.number ?? .min, days?.upperBound.number ?? .max])
        return try rows.map { row -> Stretch in
            let hasTransfers = try FlowTable.byStretch.hasTransfers(under: row[0], in: database)
            let expired = (row[10] as Int?).map { Day(number: $0)...Day(number: row[11]) }
            return Stretch(
                environment: row[2], source: row[3], day: Day(number: row[4]),
                times: Timestamp(row[5] as Int64)...Timestamp(row[6] as Int64),
                missingBefore: (row[7] as Int64?).map { Timestamp($0) }, isEstimated: row[8],
                hasTransfers: hasTransfers, expiredTransfers: expired, digest: row[1])
        }
    }

    /// Gives a function that selects among the flows of `stretches`.
    package func flows(of stretches: [Stretch]) throws -> (UsageRows.Selection) throws -> [Flow] {
        var days: [Int: Day] = [:]
        for stretch in stretches {
            if let number = try column("number", of: stretch) { days[number] = stretch.day }
        }
        return { try FlowTable.byStretch.flows(of: $0, on: days, in: database) }
    }

    /// How many records the stretch has in the topic.
    package func partCount(of stretch: Stretch) throws -> Int { try column("partCount", of: stretch) ?? 0 }

    private func column(_ name: String, of stretch: Stretch) throws -> Int? {
        try Int.fetchOne(
            database.cachedStatement(sql: "SELECT \(name) FROM stretches WHERE digest = ?"), arguments: [stretch.digest]
        )
    }
}
