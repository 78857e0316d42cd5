// SPDX-License-Identifier: Apache-2.0
import Primitives
import ResultRows
import Synchronization
import Text

/// The statements that make DuckDB print the result of one query, and the reader of their lines.
final class ResultPrinter: Sendable {
    private struct State {
        /// Has no rows.
        var header = QueryResult()
        /// Nil until the header has arrived.
        var scanner: RowScanner?
    }

    /// Prints one line, and only binds the query.
    let header: String
    /// Prints a line for each row.
    let rows: String
    private let rowCountMax: Int
    private let spool: ResultSpool?
    private let state = Mutex(State())

    /// - Parameter spool: Gets the rows in place of the result. `rowCountMax` then acts as a `LIMIT`, and cuts nothing
    ///   off.
    init(of text: String, rowCountMax: Int, into spool: ResultSpool? = nil) {
        let query = "query(\(SQL.encoded(text)))"
        let limit = rowCountMax == .max ? "" : " LIMIT \(rowCountMax + (spool == nil ? 1 : 0))"
        header = "SELECT json_array(list(column_name),list(column_type)) FROM (DESCRIBE FROM \(query))"
        rows = "SELECT json_array(*COLUMNS(*)) FROM (FROM \(query)\(limit))"
        (self.rowCountMax, self.spool) = (rowCountMax, spool)
    }

    /// - Parameter lines: At first the line of `header` alone, and then any number of whole lines of `rows`.
    /// - Returns: False if the result has no room for them, so that the run has to end.
    func add(_ lines: [UInt8]) throws(DuckDBFault) -> Bool {
        try withState { state in
            guard let hasRoom = try state.scanner?.scan(SharedBytes(lines), rowCountMax: rowCountMax) else {
                let texts = try JSONFields.elements(of: JSONValue(parsing: lines))
                    .map { try JSONFields.elements(of: $0).compactMap(\.stringValue) }
                (state.header.columns, state.header.types) = (texts.first ?? [], texts.last ?? [])
                state.scanner = RowScanner(types: state.header.types)
                return true
            }
            guard let spool, state.scanner?.byteCount ?? 0 >= ResultSpool.batchByteCount,
                let batch = state.scanner?.take()
            else { return hasRoom }
            return try spool.add(batch)
        }
    }

    /// - Parameter isWhole: Whether all lines were read.
    func finish(isWhole: Bool) throws(DuckDBFault) -> QueryResult {
        try withState { state in
            var result = state.header
            result.isCutOff = !isWhole
            guard let batch = state.scanner?.take() else { return result }
            if let spool { spool.finish(with: batch) } else { result.rows = try batch.values() }
            return result
        }
    }

    private func withState<Value: Sendable>(_ body: (inout State) throws -> Value) throws(DuckDBFault) -> Value {
        do {
            return try state.withLock { try body(&$0) }
        } catch {
            throw error as? DuckDBFault
                ?? .refused("a JSON value of the result is nested too deeply or repeats a name; cast it to VARCHAR")
        }
    }
}
