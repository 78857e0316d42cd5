// SPDX-License-Identifier: Apache-2.0
import Text

extension QuerySession {
    /// The tree may be that of an error.
    func parse(_ text: String, limits: QueryLimits) async throws(DuckDBFault) -> QuerySource {
        guard text.utf8.count <= Query.byteCountMax else {
            throw .refused("a query has at most \(Query.byteCountMax) bytes")
        }
        guard !text.utf8.contains(0) else { throw .refused("the query has a zero byte; save it as UTF-8") }
        let parsing = "SELECT json_serialize_sql(\(SQL.encoded(text)),skip_null:=true,skip_empty:=true)"
        let trees = try await values(of: [parsing], about: QuerySource(text: text, tree: .null), limits: limits)
        return QuerySource(text: text, tree: trees.first ?? .null)
    }

    /// The trees or plans that statements about a query print.
    func values(
        of statements: [String], restoring restoration: [String] = [], about source: QuerySource, limits: QueryLimits
    )
        async throws(DuckDBFault) -> [JSONValue]
    {
        do {
            return try await LineReader.values(byteCountMax: 16 << 20) {
                try await run(statements, restoring: restoration, limits: limits, into: $0)
            }
        } catch is ParseError {
            throw .refused("the query is nested too deeply")
        } catch {
            throw Query.fault(error, in: source, files: [])
        }
    }

    /// For statements that read no file.
    func result(of statements: [String], readBy printer: ResultPrinter, about source: QuerySource, limits: QueryLimits)
        async throws(DuckDBFault) -> QueryResult
    {
        let reader = LineReader(byteCountMax: limits.byteCountMax) { try printer.add($0) }
        do {
            try await run(statements, limits: limits, into: reader)
            return try printer.finish(isWhole: reader.isWhole)
        } catch {
            throw Query.fault(error, in: source, files: [])
        }
    }
}
