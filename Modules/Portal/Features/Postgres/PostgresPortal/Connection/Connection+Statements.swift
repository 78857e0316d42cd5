// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol
internal import Primitives

extension Connection {
    /// The protocol counts parameters in 16 bits.
    private static let parameterCountMax = Int(UInt16.max)

    /// The simple protocol.
    func runQuery(_ text: String) async throws {
        objects.close(.statement(""))
        objects.close(.portal(""))
        let statements = try Statement.split(text)
        if statements.isEmpty { stream.send(.emptyQuery) }
        for statement in statements {
            try Task.checkCancellation()
            guard statement.parameterCount == 0 else {
                throw PostgresError(.undefinedParameter, "there is no parameter $\(statement.parameterCount)")
            }
            let cursor = Cursor(PreparedStatement(statement, parameterTypes: [], byteCount: 0))
            if try await run(cursor) != nil { try await describe(cursor) }
            try await execute(cursor, rowCountMax: nil)
            try await stream.flushIfFull()
        }
    }

    func parse(_ text: String, as name: String, parameterOIDs oids: [UInt32]) throws {
        // A failed Parse must not leave the previous unnamed statement to be bound.
        if name.isEmpty { objects.close(.statement(name)) }
        let statements = try Statement.split(text)
        guard statements.count <= 1 else {
            throw PostgresError(.syntaxError, "a prepared statement cannot have several statements")
        }
        let count = max(oids.count, statements.first?.parameterCount ?? 0)
        guard count <= Self.parameterCountMax else {
            throw PostgresError(.programLimitExceeded, "a statement has at most \(Self.parameterCountMax) parameters")
        }
        let types = try oids.map(PostgresType.parameterType) + repeatElement(nil, count: count - oids.count)
        let byteCount = text.utf8.count + types.count * MemoryLayout<PostgresType?>.stride
        try objects.add(PreparedStatement(statements.first, parameterTypes: types, byteCount: byteCount), as: name)
        stream.send(.parseComplete)
    }

    func bind(_ bind: ClientMessage.Bind) async throws {
        let prepared = try objects.statement(bind.statement)
        guard bind.values.count == prepared.parameterTypes.count else {
            throw PostgresError(
                .protocolViolation,
                "a Bind message has \(bind.values.count) values for \(prepared.parameterTypes.count) parameters")
        }
        let formats = try bind.parameterFormats.each(of: bind.values.count)
        // Only its type tells what a binary value means.
        let isUntold = formats.indices.contains {
            formats[$0] == .binary && bind.values[$0] != nil && prepared.parameterTypes[$0] == nil
        }
        if isUntold, prepared.describedParameterTypes == nil { _ = try await description(of: prepared) }
        let parameters = try formats.indices.map { place in
            // Text stays a string in quotes, which is refused if its context would round it.
            let isText = formats[place] == .text && bind.values[place] != nil
            let type = prepared.parameterTypes[place] ?? (isText ? nil : prepared.describedParameterTypes?[place])
            return try Parameter(bind.values[place], in: formats[place], as: type)
        }
        try objects.add(Cursor(prepared, parameters: parameters, formats: bind.resultFormats), as: bind.portal)
        stream.send(.bindComplete)
    }

    func describe(statement name: String) async throws {
        let prepared = try objects.statement(name)
        let description = try await description(of: prepared)
        stream.send(.parameterDescription(description.parameterTypes))
        try send(description.columns, in: .text, of: prepared)
    }

    /// Runs the statement, because its values can decide the types of its columns.
    func describe(_ cursor: Cursor) async throws {
        try send(try await run(cursor), in: cursor.formats, of: cursor.prepared)
        cursor.isDescribed = true
    }

    func execute(_ cursor: Cursor, rowCountMax: Int?) async throws {
        guard cursor.prepared.statement != nil else { return stream.send(.emptyQuery) }
        var (rowCount, tag) = (0, "SELECT")
        if let columns = try await run(cursor) {
            try requireDescribedTypes(columns, of: cursor)
            let formats = try cursor.formats.each(of: columns.count)
            let encoder = RowEncoder(columns: columns, formats: formats)
            var (cursor, rowCountMax, suspends) = (cursor, rowCountMax, true)
            if case .fetch(let name, let count) = cursor.outcome?.cursorCommand {
                guard count <= rowCountMax ?? .max else {
                    throw PostgresError(.featureNotSupported, "an Execute message cannot ask for a part of a FETCH")
                }
                (cursor, rowCountMax, suspends, tag) = (try objects.cursor(name), count, false, "FETCH")
            }
            guard exchange(&cursor.unsentFormats, with: formats) == formats || cursor.unsent.count == 0 else {
                throw PostgresError(.featureNotSupported, "all rows of a cursor have to be fetched in the same format")
            }
            if cursor.unsent.count > 0 { try await cursor.outcome?.rows?.requireUnchanged() }
            while rowCount < rowCountMax ?? .max {
                if cursor.unsent.count == 0 {
                    guard let rows = try await cursor.outcome?.rows?.next(by: encoder) else { break }
                    cursor.unsent = rows
                }
                try await currentAccount()
                try Task.checkCancellation()
                let part = cursor.unsent.take((rowCountMax ?? .max) - rowCount)
                try await stream.send(part)
                rowCount += part.count
            }
            if rowCount == rowCountMax {
                return stream.send(suspends ? .portalSuspended : .commandComplete(tag: "FETCH \(rowCount)"))
            }
            // That frees the result, although the portal may stay open for the rest of a transaction.
            cursor.outcome?.rows = ResultRows(columns: columns, rows: [])
        }
        stream.send(.commandComplete(tag: cursor.outcome?.tag ?? "\(tag) \(rowCount)"))
    }

    private func description(of prepared: PreparedStatement) async throws -> Interpreter.Description {
        guard let statement = prepared.statement else {
            return .init(parameterTypes: prepared.parameterTypes.map { $0 ?? .text }, columns: nil)
        }
        let description = try await asAccount {
            try await interpreter.describe(statement, parameterTypes: prepared.parameterTypes, for: $0)
        }
        prepared.describedParameterTypes = description.parameterTypes
        return description
    }

    /// Runs the statement unless it has run, and returns its columns; nil if it has no rows.
    private func run(_ cursor: Cursor) async throws -> [PostgresColumn]? {
        if cursor.outcome == nil, let statement = cursor.prepared.statement {
            let wasInTransaction = interpreter.transactionStatus != .idle
            var outcome = try await asAccount {
                try await interpreter.execute(statement, parameters: cursor.parameters, for: $0)
            }
            if let deallocation = outcome.deallocation { try objects.deallocate(deallocation) }
            if wasInTransaction, interpreter.transactionStatus == .idle { objects.closeCursors(except: cursor) }
            try perform(&outcome, of: cursor)
            for notice in outcome.notices { stream.send(.notice(notice)) }
            cursor.outcome = outcome
        }
        return cursor.outcome?.rows?.columns
    }

    /// Does what DECLARE, FETCH and CLOSE ask of the portals.
    private func perform(_ outcome: inout Interpreter.Outcome, of cursor: Cursor) throws(PostgresError) {
        switch outcome.cursorCommand {
        case .declare(let name):
            let declared = Cursor(
                PreparedStatement(cursor.prepared.statement, parameterTypes: [], byteCount: cursor.prepared.byteCount))
            declared.outcome = Interpreter.Outcome(rows: outcome.rows.take())
            try objects.add(declared, as: name)
        case .fetch(let name, _):
            guard let columns = try objects.cursor(name).outcome?.rows?.columns else {
                throw PostgresError(.objectNotInPrerequisiteState, "portal \"\(name)\" has no rows to fetch")
            }
            outcome.rows = ResultRows(columns: columns, rows: [])
        case .close(let name?):
            _ = try objects.cursor(name)
            objects.close(.portal(name))
        case .close(nil): objects.closeCursors(except: cursor)
        case nil: break
        }
    }

    private func send(_ columns: [PostgresColumn]?, in formats: ClientMessage.Formats, of prepared: PreparedStatement)
        throws
    {
        guard let columns else { return stream.send(.noData) }
        try requireFew(columns)
        stream.send(.rowDescription(columns, try formats.each(of: columns.count)))
        prepared.describedOIDs = columns.map(\.type.oid)
    }

    private func requireFew(_ columns: [PostgresColumn]) throws(PostgresError) {
        guard columns.count > ServerMessage.columnCountMax else { return }
        throw PostgresError(.programLimitExceeded, "a result has at most \(ServerMessage.columnCountMax) columns")
    }

    /// A column's type can widen between two runs of a statement, and a client would misread its bytes.
    private func requireDescribedTypes(_ columns: [PostgresColumn], of cursor: Cursor) throws(PostgresError) {
        try requireFew(columns)
        guard !cursor.isDescribed, let oids = cursor.prepared.describedOIDs, oids != columns.map(\.type.oid) else {
            return
        }
        // Drivers know this error by these words and this name, and prepare the statement again.
        var error = PostgresError(
            .featureNotSupported, "cached plan must not change result type",
            hint:
                "The columns have other types than they were described with. Prepare the statement again, or cast them."
        )
        error.routine = "RevalidateCachedQuery"
        throw error
    }
}

extension PostgresType {
    /// Nil for 0 and for the type `unknown`, which both leave the type open.
    fileprivate static func parameterType(_ oid: UInt32) throws(PostgresError) -> PostgresType? {
        guard oid != 0, oid != 705 else { return nil }
        guard let type = PostgresType(oid: oid) else {
            throw PostgresError(
                .featureNotSupported, "a parameter has the type with the OID \(oid), which Myelin does not have",
                hint: "Send the value as text.")
        }
        return type
    }
}
