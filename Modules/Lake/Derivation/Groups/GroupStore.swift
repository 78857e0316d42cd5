// SPDX-License-Identifier: Apache-2.0

internal import GRDBSQLite
internal import Primitives

/// What a worker knows of one group.
struct Group {
    let key: SharedBytes
    /// Nil once the group has expired, or if only the output has it.
    var state: SharedBytes?
    /// The hash of the output's latest value for the key; nil if it has none.
    var rowHash: Int64?
    /// Whether the state has changed since its row was made.
    var isStale = false
}

/// The local disk cannot take or give the groups.
package struct GroupStoreFault: Error, CustomStringConvertible {
    package let description: String
}

/// The groups of an aggregate by their keys, in a SQLite file that only this object reads.
///
/// It calls SQLite directly, because a slice makes a hundred thousand calls. It is not thread-safe.
@safe final class GroupStore {
    private enum Statement: Int, CaseIterable {
        case find, page, stalePage, put, delete

        var text: String {
            switch self {
            case .find: "SELECT * FROM groups WHERE key = ?1"
            case .page: "SELECT * FROM groups WHERE key > ?1 ORDER BY key"
            case .stalePage: "SELECT * FROM groups INDEXED BY stale WHERE stale AND key > ?1 ORDER BY key"
            case .put: "REPLACE INTO groups VALUES (?1, ?2, ?3, ?4)"
            case .delete: "DELETE FROM groups WHERE key = ?1"
            }
        }
    }

    /// Nothing is ever rolled back: after a failure, the groups are loaded again from their topic. Keys are text
    /// because SQLite compares that faster, byte by byte like a blob.
    private static let setUp = """
        PRAGMA journal_mode = OFF;
        PRAGMA synchronous = OFF;
        CREATE TABLE groups (key TEXT PRIMARY KEY, state BLOB, hash INTEGER, stale INTEGER) WITHOUT ROWID;
        CREATE INDEX stale ON groups (key) WHERE stale;
        BEGIN EXCLUSIVE
        """

    private static let empty: StaticString = ""

    private var database: OpaquePointer?
    /// In the order of `Statement`.
    private var statements: [OpaquePointer?] = unsafe []

    init(at path: String) throws(GroupStoreFault) {
        let flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX
        try check(unsafe sqlite3_open_v2(path, &database, flags, nil))
        try check(unsafe sqlite3_exec(database, Self.setUp, nil, nil, nil))
        for statement in Statement.allCases {
            var prepared: OpaquePointer?
            try check(unsafe sqlite3_prepare_v2(database, statement.text, -1, &prepared, nil))
            unsafe statements.append(prepared)
        }
    }

    deinit {
        for statement in Statement.allCases.prefix(unsafe statements.count) {
            unsafe sqlite3_finalize(statements[statement.rawValue])
        }
        unsafe sqlite3_close(database)
    }

    /// A new one if the key is unknown.
    func group(_ key: SharedBytes) throws(GroupStoreFault) -> Group {
        var found = Group(key: key)
        try run(.find, for: found) {
            found = $0
            return false
        }
        return found
    }

    /// Visits the groups after a key in their order, for as long as `visit` returns true.
    func visit(after key: SharedBytes, onlyStale: Bool, _ visit: (Group) -> Bool) throws(GroupStoreFault) {
        try run(onlyStale ? .stalePage : .page, for: Group(key: key), visit)
    }

    func put(_ group: Group) throws(GroupStoreFault) {
        try run(group.state == nil && group.rowHash == nil ? .delete : .put, for: group) { _ in true }
    }

    // Proof of the unsafe calls: SQLite reads the bound bytes only until the statement is reset, and `group` owns them
    // until then. The bytes of a column are copied before the next step.
    private func run(_ name: Statement, for group: Group, _ visit: (Group) -> Bool) throws(GroupStoreFault) {
        let statement = unsafe statements[name.rawValue]
        defer { withExtendedLifetime(group) { _ = unsafe sqlite3_reset(statement) } }
        /// SQLite would take a null pointer for NULL.
        func address(of bytes: SharedBytes) -> UnsafePointer<CChar> {
            unsafe (bytes.withUnsafeBytes { $0.baseAddress } ?? UnsafeRawPointer(Self.empty.utf8Start))
                .assumingMemoryBound(to: CChar.self)
        }
        func isNull(_ place: Int32) -> Bool { unsafe sqlite3_column_type(statement, place) == SQLITE_NULL }
        func bytes(at place: Int32) -> SharedBytes {
            let base = unsafe sqlite3_column_blob(statement, place)
            return unsafe SharedBytes(base: base, count: Int(sqlite3_column_bytes(statement, place)), owner: nil).copied
        }
        unsafe sqlite3_bind_text(statement, 1, address(of: group.key), Int32(group.key.count), nil)
        if name == .put {
            unsafe sqlite3_bind_blob(statement, 2, group.state.map(address), Int32(group.state?.count ?? 0), nil)
            _ =
                unsafe group.rowHash.map { unsafe sqlite3_bind_int64(statement, 3, $0) }
                ?? sqlite3_bind_null(statement, 3)
            unsafe sqlite3_bind_int(statement, 4, group.isStale ? 1 : 0)
        }
        while true {
            let status = unsafe sqlite3_step(statement)
            guard status == SQLITE_ROW else { return try check(status) }
            let found = unsafe Group(
                key: name == .find ? group.key : bytes(at: 0), state: isNull(1) ? nil : bytes(at: 1),
                rowHash: isNull(2) ? nil : sqlite3_column_int64(statement, 2),
                isStale: sqlite3_column_int(statement, 3) != 0)
            guard visit(found) else { return }
        }
    }

    private func check(_ status: Int32) throws(GroupStoreFault) {
        guard status != SQLITE_OK, status != SQLITE_DONE else { return }
        throw GroupStoreFault(description: unsafe String(cString: sqlite3_errstr(status)))
    }
}
