// SPDX-License-Identifier: Apache-2.0
package import Text

/// For callers that have tables of their own in the session, and check their queries themselves.
extension QuerySession {
    /// Runs trusted statements, which print nothing and have no line break. Their effect lasts as long as `note`.
    package func setUp(_ statements: [String], limits: QueryLimits) async throws(DuckDBFault) {
        do {
            let reader = LineReader(byteCountMax: .max) { _ in true }
            try await send(ShellInput.line(statements), limits: limits, into: reader)
        } catch {
            // Some of them may have run.
            endProcess()
            throw error as? DuckDBFault ?? .failed((error as? Script.Failure)?.text ?? "\(error)")
        }
    }

    /// What `json_serialize_sql` returns for a text, which has to be one SELECT. Nothing else about it is checked.
    package func syntaxTree(of text: String, limits: QueryLimits) async throws(DuckDBFault) -> JSONValue {
        let source = try await parse(text, limits: limits)
        _ = try source.statement()
        return source.tree
    }

    /// Runs a SELECT whose `syntaxTree` the caller has checked.
    package func select(_ text: String, limits: QueryLimits) async throws(DuckDBFault) -> QueryResult {
        let printer = ResultPrinter(of: text, rowCountMax: limits.rowCountMax)
        let source = QuerySource(text: text, tree: .null)
        return try await result(of: [printer.header, printer.rows], readBy: printer, about: source, limits: limits)
    }
}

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
    func values(of statements: [String], about source: QuerySource, limits: QueryLimits)
        async throws(DuckDBFault) -> [JSONValue]
    {
        do {
            return try await LineReader.values(byteCountMax: 16 << 20) {
                try await run(statements, limits: limits, into: $0)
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
