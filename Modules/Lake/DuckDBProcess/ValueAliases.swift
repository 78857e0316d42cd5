// SPDX-License-Identifier: Apache-2.0
package import Iceberg
import Text

/// The names that a query gives to parts of `_value` and then uses, as in `_value->>'store' AS store … GROUP BY store`.
///
/// SQL prefers a column to an alias, so an inferred column of such a name would change what the query means.
package struct ValueAliases: Sendable {
    /// In lower case.
    private var names: Set<String> = []

    /// - Parameter syntax: A part of what `json_serialize_sql` returns.
    init(in syntax: JSONValue) {
        for part in SyntaxTree.parts(of: syntax) { names.formUnion(ValueAliases(in: part).names) }
        for item in syntax.list("select_list") where item["alias"] != nil {
            let alias = QuerySyntax.text(item["alias"])
            let inputs = Self.columns(in: item)
            guard inputs.contains(where: { $0.last == "_value" }), !inputs.contains(where: { $0.contains(alias) })
            else { continue }
            if Self.columns(in: syntax).contains([alias]) { names.insert(alias) }
        }
    }

    /// The schema without the inferred columns that have these names.
    package func hidingColumns(of schema: IcebergSchema) -> IcebergSchema {
        // Only a table with inferred columns has a comment on `_rest`.
        guard !names.isEmpty, schema.fields.contains(where: { $0.name == "_rest" && $0.doc != nil }) else {
            return schema
        }
        let inferred = schema.fields.prefix { $0.name != "_partition" }
        let hidden = inferred.filter { names.contains($0.name.lowercased()) }
        return IcebergSchema(id: schema.id, fields: schema.fields.filter { !hidden.contains($0) })
    }

    /// The references to columns, each with its qualifiers.
    private static func columns(in node: JSONValue) -> [[String]] {
        guard node["class"] != "COLUMN_REF" else { return [node.list("column_names").map(QuerySyntax.text)] }
        return SyntaxTree.parts(of: node).flatMap(columns)
    }
}
