// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol

final class PreparedStatement {
    /// Nil for an empty text.
    let statement: Statement?
    let byteCount: Int
    /// Nil where the type is open.
    let parameterTypes: [PostgresType?]
    /// As the client was last told them. It encodes binary values by them.
    var describedParameterTypes: [PostgresType]?
    /// The types of the columns as the client was last told them. It decodes later results by them.
    var describedOIDs: [UInt32]?

    init(_ statement: Statement?, parameterTypes: [PostgresType?], byteCount: Int) {
        (self.statement, self.parameterTypes, self.byteCount) = (statement, parameterTypes, byteCount)
    }
}

/// A statement with its values, and how far its rows have been sent. PostgreSQL calls it a portal.
final class Cursor {
    let prepared: PreparedStatement
    let parameters: [Parameter]
    let formats: ClientMessage.Formats
    let byteCount: Int
    /// Nil until the statement has run.
    var outcome: Interpreter.Outcome?
    /// Rows that an Execute with a limit has left.
    var unsent = DataRows()
    /// Those of `unsent`. Each FETCH names its own.
    var unsentFormats: [ValueFormat] = []
    var isDescribed = false

    init(_ prepared: PreparedStatement, parameters: [Parameter] = [], formats: ClientMessage.Formats = .text) {
        (self.prepared, self.parameters, self.formats) = (prepared, parameters, formats)
        byteCount = parameters.reduce(prepared.byteCount) { $0 + $1.literal.utf8.count + 16 }
    }
}

/// The prepared statements and the portals of one connection, by name. The empty name is that of the unnamed ones.
struct PreparedObjects {
    private let limits: PostgresLimits
    private var statements: [String: PreparedStatement] = [:]
    private var cursors: [String: Cursor] = [:]

    init(limits: PostgresLimits) { self.limits = limits }

    func statement(_ name: String) throws(PostgresError) -> PreparedStatement {
        guard let statement = statements[name] else {
            throw PostgresError(.invalidSQLStatementName, "prepared statement \"\(name)\" does not exist")
        }
        return statement
    }

    func cursor(_ name: String) throws(PostgresError) -> Cursor {
        guard let cursor = cursors[name] else {
            throw PostgresError(.invalidCursorName, "portal \"\(name)\" does not exist")
        }
        return cursor
    }

    mutating func add(_ statement: PreparedStatement, as name: String) throws(PostgresError) {
        if name.isEmpty { statements[name] = nil }
        guard statements[name] == nil else {
            throw PostgresError(.duplicatePreparedStatement, "prepared statement \"\(name)\" already exists")
        }
        guard name.isEmpty || statements.count < limits.statementCountMax else {
            throw Self.excess("\(limits.statementCountMax) prepared statements")
        }
        try requireRoom(for: name.utf8.count + statement.byteCount)
        statements[name] = statement
    }

    mutating func add(_ cursor: Cursor, as name: String) throws(PostgresError) {
        if name.isEmpty { cursors[name] = nil }
        guard cursors[name] == nil else { throw PostgresError(.duplicateCursor, "portal \"\(name)\" already exists") }
        guard name.isEmpty || cursors.count < limits.portalCountMax else {
            throw Self.excess("\(limits.portalCountMax) open portals")
        }
        try requireRoom(for: name.utf8.count + cursor.byteCount)
        cursors[name] = cursor
    }

    /// A name that does not exist is no error. A statement's portals stay open, as they do in PostgreSQL.
    mutating func close(_ target: ClientMessage.Target) {
        switch target {
        case .statement(let name): statements[name] = nil
        case .portal(let name): cursors[name] = nil
        }
    }

    mutating func closeCursors(except kept: Cursor? = nil) { cursors = cursors.filter { $0.value === kept } }

    mutating func deallocate(_ deallocation: Interpreter.Outcome.Deallocation) throws(PostgresError) {
        switch deallocation {
        case .all: statements = statements.filter { $0.key.isEmpty }
        case .named(let name):
            _ = try statement(name)
            statements[name] = nil
        }
    }

    private func requireRoom(for byteCount: Int) throws(PostgresError) {
        let held =
            statements.reduce(0) { $0 + $1.key.utf8.count + $1.value.byteCount }
            + cursors.reduce(0) { $0 + $1.key.utf8.count + $1.value.byteCount }
        guard held + byteCount <= limits.heldByteCountMax else {
            throw Self.excess("\(limits.heldByteCountMax >> 20) MiB of prepared statements and parameters")
        }
    }

    private static func excess(_ limit: String) -> PostgresError {
        PostgresError(.programLimitExceeded, "a connection can have at most \(limit)", hint: "Close some of them.")
    }
}
