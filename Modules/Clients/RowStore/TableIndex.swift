// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import GRDB
package import Primitives
internal import Synchronization

/// The SQLite file that holds the rows read from a table's topic, and the offset reached.
package final class TableIndex: Sendable {
    /// The topic keeps tombstones for a day (`delete.retention.ms`). An index that was offline for nearly that long may
    /// have missed some, and is rebuilt.
    private static let absenceMillisecondsMax: Int64 = 20 * 3_600 * 1_000
    /// How often the `seen` time is refreshed while the index is up to date.
    private static let noteMillisecondsMax: Int64 = 600 * 1_000
    /// Change ids are remembered for this many offsets, so that a writer can look up a write whose response was lost.
    /// The keys of changed rows are remembered as long.
    static let rememberedOffsetCount: Int64 = 10_000

    private let settings: TableSettings
    private let current: Mutex<SnapshotPool>
    private var pool: SnapshotPool { current.withLock { $0 } }

    /// Opens the file. If it is corrupt or has a different layout, it is replaced by an empty index.
    package init(_ settings: TableSettings) throws {
        self.settings = settings
        let pool: SnapshotPool
        do {
            pool = try Self.open(settings)
        } catch {
            guard Self.isDamage(error) else { throw error }
            try Self.remove(settings.indexPath)
            pool = try Self.open(settings)
        }
        current = Mutex(pool)
    }

    private static func open(_ settings: TableSettings) throws -> SnapshotPool {
        var configuration = Configuration()
        configuration.maximumReaderCount = 4
        configuration.busyMode = .timeout(5)
        // Anything lost in a crash is read again from the topic.
        // Each connection has a cache of its own, of 2 MiB by default, although the kernel caches the file for all.
        configuration.prepareDatabase { try $0.execute(sql: "PRAGMA synchronous = NORMAL; PRAGMA cache_size = -256") }
        return try SnapshotPool(DatabasePool(path: settings.indexPath, configuration: configuration)) { database in
            let hasState = try database.tableExists("state")
            guard try !hasState || state("layout", as: String.self, in: database) != settings.layout else { return }
            try clear(database, settings)
        }
    }

    package static func remove(_ path: String) throws {
        for suffix in ["", "-wal", "-shm"] where FileManager.default.fileExists(atPath: path + suffix) {
            try FileManager.default.removeItem(atPath: path + suffix)
        }
    }

    private static func clear(_ database: Database, _ settings: TableSettings) throws {
        for table in try String.fetchAll(database, sql: "SELECT name FROM sqlite_master WHERE sql LIKE '% fts5 %'") {
            try database.drop(table: table)
        }
        try database.execute(
            sql: """
                DROP TABLE IF EXISTS rows; DROP TABLE IF EXISTS changes; DROP TABLE IF EXISTS state;
                DROP TABLE IF EXISTS kinds; DROP TABLE IF EXISTS touched;
                CREATE TABLE rows (
                    number INTEGER PRIMARY KEY, kind TEXT NOT NULL, id TEXT NOT NULL, document TEXT NOT NULL,
                    UNIQUE (kind, id));
                CREATE TABLE changes (id TEXT PRIMARY KEY, position INTEGER NOT NULL) WITHOUT ROWID;
                CREATE INDEX changes_position ON changes (position);
                CREATE TABLE kinds (kind TEXT PRIMARY KEY, position INTEGER NOT NULL) WITHOUT ROWID;
                CREATE TABLE touched (position INTEGER PRIMARY KEY, kind TEXT NOT NULL, id TEXT NOT NULL);
                CREATE TABLE state (name TEXT PRIMARY KEY, value) WITHOUT ROWID;
                INSERT INTO state VALUES ('history', random());
                """)
        for kind in settings.searchedMembers.keys.sorted() {
            try database.execute(
                sql: """
                    CREATE VIRTUAL TABLE \(TableRows.words(of: kind)) USING fts5 (
                        id UNINDEXED, title, text, tokenize = 'unicode61 remove_diacritics 2', prefix = '1 2 3')
                    """)
        }
        for index in settings.indexedMembers {
            let members = index.split(separator: ",").map(String.init)
            let columns = members.map(TableRows.expression).joined(separator: ", ")
            // Most kinds lack most members, so a write touches only a few indexes.
            try database.execute(
                sql: """
                    CREATE INDEX rows_\(members.joined(separator: "_")) ON rows (kind, \(columns), id)
                    WHERE \(TableRows.expression(of: members[0])) IS NOT NULL
                    """)
        }
        try set("layout", settings.layout, in: database)
    }

    // MARK: Damage

    /// Whether the file is gone, or cannot be used any more.
    package static func isDamage(_ error: any Error) -> Bool {
        guard let error = error as? DatabaseError else { return false }
        return [.SQLITE_CORRUPT, .SQLITE_NOTADB, .SQLITE_CANTOPEN].contains(error.resultCode)
    }

    /// A short description of an error, without the SQL that caused it.
    package static func text(of error: any Error) -> String {
        guard let error = error as? DatabaseError else { return "\(error)" }
        return "the SQLite file: \(error.message ?? "\(error.resultCode)")"
    }

    /// Whether the file was deleted while the process was using it.
    package var isMissing: Bool { !FileManager.default.fileExists(atPath: settings.indexPath) }

    /// Switches to a new, empty file. Reads in progress finish on the old one.
    package func replace() throws {
        try current.withLock { pool in
            try Self.remove(settings.indexPath)
            pool = try Self.open(settings)
        }
    }

    package func close() throws { try pool.close() }

    // MARK: State

    /// The keys in `state` are `layout`, `topic` (the topic's id), `position` (the offset reached), `complete` (whether
    /// the index has ever caught up), `seen` (when it was last up to date) and `history` (drawn when it was cleared).
    private static func state<Value: DatabaseValueConvertible>(
        _ name: String, as type: Value.Type, in database: Database
    ) throws -> Value? {
        try Value.fetchOne(
            database.cachedStatement(sql: "SELECT value FROM state WHERE name = ?"), arguments: [name])
    }

    private static func set(_ name: String, _ value: some DatabaseValueConvertible, in database: Database) throws {
        try database.cachedStatement(sql: "INSERT OR REPLACE INTO state VALUES (?, ?)").execute(arguments: [
            name, value,
        ])
    }

    private static func position(in database: Database) throws -> Offset {
        Offset(try state("position", as: Int64.self, in: database) ?? 0)
    }

    private static func isComplete(_ database: Database) throws -> Bool {
        try state("complete", as: Bool.self, in: database) ?? false
    }

    // MARK: Reading

    /// Nil while the index is still being built.
    private static func rows(in database: Database) throws -> TableRows? {
        let sql = """
            SELECT (SELECT value FROM state WHERE name = 'history'), (SELECT value FROM state WHERE name = 'position')
            FROM state WHERE name = 'complete' AND value
            """
        return try Row.fetchOne(database.cachedStatement(sql: sql)).map { state in
            let (history, position): (Int64?, Int64?) = (try state.decode(atIndex: 0), try state.decode(atIndex: 1))
            return TableRows(database: database, mark: TableMark(history: history ?? 0, position: position ?? 0))
        }
    }

    /// Runs `body` on a snapshot of the rows. Returns nil while the index is still being built.
    package func read<Value: Sendable>(_ body: @escaping @Sendable (TableRows) throws -> Value) async throws -> Value? {
        try await pool.read { try Self.rows(in: $0).map(body) }
    }

    /// A decision's result and the state of the index, all from one snapshot.
    package struct Snapshot<Value: Sendable>: Sendable {
        package let value: Value
        /// How far the topic had been read.
        package let position: Offset
        /// The requested change ids that have been applied.
        package let known: Set<String>
    }

    /// Like `read`, and also returns what a writer needs: the position, and which of `changes` were applied.
    package func snapshot<Value: Sendable>(
        for changes: [String], _ body: @escaping @Sendable (TableRows) throws -> Value
    ) async throws -> Snapshot<Value>? {
        try await pool.read { database in
            guard let rows = try Self.rows(in: database) else { return nil }
            let known = try changes.filter { change in
                try Int.fetchOne(database, sql: "SELECT 1 FROM changes WHERE id = ?", arguments: [change]) != nil
            }
            return Snapshot(value: try body(rows), position: Offset(rows.mark.position), known: Set(known))
        }
    }

    // MARK: Following

    /// Clears the index if it belongs to another topic, is ahead of the topic, or was offline for too long.
    ///
    /// - Parameters:
    ///   - topicID: Empty if the topic does not exist.
    ///   - end: The topic's end offset. An index that has reached it is complete.
    /// - Returns: The offset at which to continue reading.
    package func begin(with topicID: String, endingAt end: Offset, at now: Timestamp) async throws -> Offset {
        try await pool.write { [settings] database in
            let known = try Self.state("topic", as: String.self, in: database)
            let seen = try Self.state("seen", as: Int64.self, in: database) ?? 0
            if try known != topicID || now.rawValue - seen > Self.absenceMillisecondsMax
                || Self.position(in: database) > end
            {
                try Self.clear(database, settings)
                try Self.set("topic", topicID, in: database)
                try Self.set("seen", now.rawValue, in: database)
            }
            let position = try Self.position(in: database)
            if position == end { try Self.noteUpToDate(at: now, in: database) }
            return position
        }
    }

    /// Records that the index is still up to date.
    package func markUpToDate(at now: Timestamp) async throws {
        try await pool.write { try Self.noteUpToDate(at: now, in: $0) }
    }

    private static func noteUpToDate(at now: Timestamp, in database: Database) throws {
        let seen = try state("seen", as: Int64.self, in: database) ?? 0
        guard try !isComplete(database) || abs(now.rawValue - seen) > noteMillisecondsMax else { return }
        try set("seen", now.rawValue, in: database)
        try set("complete", true, in: database)
    }

    /// Clears the index, for when its position is outside the topic's range of offsets.
    package func clear() async throws { try await pool.write { [settings] in try Self.clear($0, settings) } }

    /// Applies rows in topic order and stores the new position in the same transaction.
    ///
    /// - Parameter isComplete: Whether `position` has reached the end that the topic had when reading began.
    package func apply(_ rows: [FollowedRow], upTo position: Offset, isComplete: Bool, at now: Timestamp) async throws {
        try await pool.write { [settings] database in
            for row in rows { try Self.apply(row, settings, in: database) }
            for kind in Set(rows.map(\.kind)) {
                try database.cachedStatement(sql: "INSERT OR REPLACE INTO kinds VALUES (?, ?)")
                    .execute(arguments: [kind, position.rawValue])
            }
            try Self.set("position", position.rawValue, in: database)
            if isComplete { try Self.noteUpToDate(at: now, in: database) }
            for table in ["changes", "touched"] {
                try database.cachedStatement(sql: "DELETE FROM \(table) WHERE position < ?")
                    .execute(arguments: [position.rawValue - Self.rememberedOffsetCount])
            }
        }
    }

    private static func apply(_ row: FollowedRow, _ settings: TableSettings, in database: Database) throws {
        if let change = row.change {
            try database.cachedStatement(sql: "INSERT OR REPLACE INTO changes VALUES (?, ?)")
                .execute(arguments: [change, row.offset.rawValue])
        }
        // Any client with the right to write the topic may have put something else there.
        guard try isDocument(row.document, in: database) else { return }
        try database.cachedStatement(sql: "INSERT OR REPLACE INTO touched VALUES (?, ?, ?)")
            .execute(arguments: [row.offset.rawValue, row.kind, row.id])
        let number = try Int64.fetchOne(
            database.cachedStatement(sql: "SELECT number FROM rows WHERE kind = ? AND id = ?"),
            arguments: [row.kind, row.id])
        if let number, settings.searchedMembers[row.kind] != nil {
            try database.cachedStatement(sql: "DELETE FROM \(TableRows.words(of: row.kind)) WHERE rowid = ?")
                .execute(arguments: [number])
        }
        guard let document = row.document else {
            return try database.cachedStatement(sql: "DELETE FROM rows WHERE number = ?").execute(arguments: [number])
        }
        try database.cachedStatement(
            sql: """
                INSERT INTO rows (kind, id, document) VALUES (?, ?, ?)
                ON CONFLICT (kind, id) DO UPDATE SET document = excluded.document
                """
        ).execute(arguments: [row.kind, row.id, document])
        guard let searched = settings.searchedMembers[row.kind] else { return }
        let texts = searched.map { "coalesce(\(TableRows.expression(of: $0)), '')" }
        let rest = texts.dropFirst().joined(separator: " || ' ' || ")
        try database.cachedStatement(
            sql: """
                INSERT INTO \(TableRows.words(of: row.kind)) (rowid, id, title, text)
                SELECT number, id, \(texts.first ?? "''"), \(rest.isEmpty ? "''" : rest)
                FROM rows WHERE kind = ? AND id = ?
                """
        ).execute(arguments: [row.kind, row.id])
    }

    /// Whether the value is a JSON object or a tombstone.
    private static func isDocument(_ text: String?, in database: Database) throws -> Bool {
        guard let text else { return true }
        let type = try String.fetchOne(
            database.cachedStatement(sql: "SELECT iif(json_valid(?1), json_type(?1), '')"), arguments: [text])
        return type == "object"
    }
}

/// A record of a table's topic.
package struct FollowedRow: Sendable {
    let kind: String
    let id: String
    let document: String?
    /// The change that it belongs to.
    let change: String?
    let offset: Offset

    package init(kind: String, id: String, document: String?, change: String?, offset: Offset) {
        self.kind = kind
        self.id = id
        self.document = document
        self.change = change
        self.offset = offset
    }
}
