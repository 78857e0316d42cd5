// SPDX-License-Identifier: Apache-2.0
import Iceberg
package import Text

/// What a query means as a derived topic, in DuckDB's operators. Their constants are computed, and nothing is moved.
package struct BoundPlan: Sendable {
    /// Those of the result's columns, all different.
    package let names: [String]
    /// An expression refers to a column by its position in the operator's input.
    package let root: JSONValue

    init(of source: QuerySource, on schemas: [TableName: IcebergSchema], in session: QuerySession, limits: QueryLimits)
        async throws(DuckDBFault)
    {
        let syntax = try source.statement()["node"] ?? .null
        do {
            try Repeatability.check(syntax)
        } catch {
            // The plan would have the present time as a constant.
            if case .invalid(let cause) = error { throw .refused(cause) }
        }
        var stars = StarRewriter(for: syntax, streams: [], schemas: schemas)
        let meant = stars.rewrite(syntax).node
        let text = meant == syntax ? SQL.encoded(source.text) : SyntaxTree.writing(meant)
        let plan = "json_serialize_plan(\(text),optimize:=true,skip_null:=true,skip_empty:=true)"
        let statements =
            schemas.flatMap { $0.creation(of: "TABLE", from: SQL.rows(of: [], as: $1.fields)) }
            + ["SELECT to_json(list(column_name)) FROM (DESCRIBE FROM query(\(text)))"]
            + QueryPlan.statements(enablingOnly: "'expression_rewriter'")
            // DuckDB writes NaN and the infinities bare, which JSON does not allow.
            + [#"SELECT regexp_replace(\#(plan),'"value":-?(nan|infinity)','"value":[]','gi')"#]
        let answers = try await session.values(
            of: statements, restoring: [QueryPlan.restoration], about: source, limits: limits)
        guard answers.count == 2, case .array(let names) = answers[0], let root = answers[1].list("plans").first else {
            throw .refused("DuckDB cannot describe the query's plan")
        }
        self.names = names.compactMap(\.stringValue)
        self.root = root
    }
}
