// SPDX-License-Identifier: Apache-2.0

package import DataContracts
package import DuckDBProcess
internal import Iceberg
internal import Tenancy
internal import Text

/// A query in Myelin's SQL, as a job for Flink that keeps the same result in a topic.
///
/// It is translated from DuckDB's plan and not from the text. So DuckDB has resolved the names, `*`, `GROUP BY ALL` and
/// the aliases, and has written out each type and cast.
/// - SeeAlso: docs/guides/stream-processing.md
package struct FlinkQuery {
    /// Whether rows change or go. They then have keys, and their topic has to be compacted.
    package let isUpdating: Bool
    package private(set) var script: FlinkScript

    /// - Parameter empty: A script without tables.
    /// - Throws: `FlinkRefusal`.
    package init(_ plan: BoundPlan, reading inputs: [TableName: FlinkInput], into output: String, in empty: FlinkScript)
        throws
    {
        let members = Set(Self.members(in: plan.root))
        // Flink cannot plan an EXISTS that has an UNNEST on either side.
        let mayUnnest = !Steps.hasExists(plan.root)
        var script = empty
        var scanCount = 0
        let blank = Steps { node in
            let stored = node["function_data"] ?? .null
            let name = TableName(namespace: stored.string("schema"), name: stored.string("table"))
            guard let input = inputs[name] else {
                throw FlinkRefusal(lacking: "the table function \(node.functionName)")
            }
            let fields = node.list("column_indexes").map { column in
                column.integer("index").flatMap { input.columns.fields.dropFirst($0).first }
            }
            // Each use of a topic has a table with the fields that it needs.
            scanCount += 1
            let table = FlinkScript.Table(
                topic: input.topic, database: name.namespace, name: "\(name.name)_\(scanCount)")
            return try input.scan(fields, members: members, mayUnnest: mayUnnest, as: table, in: &script)
        }
        // Only a translation tells whether the rows need keys.
        var steps = blank
        isUpdating = try steps.relation(plan.root, hasKey: false).isUpdating
        (steps, script, scanCount) = (blank, empty, 0)
        let result = try steps.relation(plan.root, hasKey: isUpdating)
        guard result.columns.count == plan.names.count else { throw Steps.ordering }
        if steps.needsMiniBatches { script.enableMiniBatches() }

        let values = try result.columns.map { try $0.term().outputValue() }
        let items = values.map { $0.plainly($0.type).description } + (isUpdating ? [Steps.key] : [])
        script.insert(
            "WITH \(steps.texts.joined(separator: ",\n"))\nSELECT\n  \(items.joined(separator: ",\n  "))\nFROM \(result.name)",
            into: output, columns: zip(plan.names, values).map { "\(FlinkSettings.name($0)) \($1.type.sql)" },
            key: isUpdating ? Steps.key : nil)
        self.script = script
    }

    private static func members(in node: JSONValue) -> [String] {
        switch node {
        case .array(let elements): elements.flatMap(members)
        case .object(let parts):
            [Expressions.member(extractedBy: node)].compactMap(\.self) + parts.flatMap { members(in: $0.value) }
        default: []
        }
    }
}
