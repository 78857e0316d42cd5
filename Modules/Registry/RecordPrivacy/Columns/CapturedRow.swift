// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import RecordBatch
package import SchemaRegistry
internal import Text

/// The names in a database's row that Debezium has written as JSON, where no registry keeps their history.
package struct CapturedRow: Hashable, Sendable {
    private static let schemaSuffix = ".Value"

    let table: String
    let columns: [String]
    /// The row of a deletion may have only some of the table's columns.
    let isDeleted: Bool
    /// Empty unless it was read from a whole record.
    private(set) var keyColumns: [String] = []

    init?(_ event: ChangeEvent) {
        guard case .object(let members)? = event.row else { return nil }
        table = event.source["table"]?.stringValue ?? ""
        columns = members.map(\.name)
        isDeleted = event.after == nil
    }

    /// A row that `ExtractNewRecordState` has taken out of its envelope. Only the name of its schema tells that.
    init?(flattened payload: JSONValue, _ schema: ConnectSchema?) {
        guard let name = schema?.name, name.hasSuffix(Self.schemaSuffix), case .object(let members) = payload else {
            return nil
        }
        table = String(name.dropLast(Self.schemaSuffix.count).split(separator: ".").last ?? "")
        columns = members.map(\.name)
        isDeleted = false
    }

    package init?(_ record: Record, _ cache: inout ConnectSchemaCache) {
        guard Inspection.schemaHeader(for: .value, of: record) == nil,
            let (value, schema) = Self.payload(of: record.value, &cache),
            let row = ChangeEvent(value).flatMap({ Self($0) }) ?? Self(flattened: value, schema)
        else { return nil }
        self = row
        keyColumns = Self.columns(inKeyOf: record, &cache)
    }

    package var byteCount: Int { (columns + keyColumns).reduce(table.utf8.count + 64) { $0 + $1.utf8.count + 16 } }

    static func columns(inKeyOf record: Record, _ cache: inout ConnectSchemaCache) -> [String] {
        if case .object(let members)? = payload(of: record.key, &cache)?.0 { members.map(\.name) } else { [] }
    }

    private static func payload(of content: SharedBytes?, _ cache: inout ConnectSchemaCache)
        -> (JSONValue, ConnectSchema?)?
    {
        guard let content, JSONWalk.isLikeDocument(content) else { return nil }
        let parts = cache.split(content)
        let text = parts.map { content[$0.payload] } ?? content
        return (try? JSONValue(record: text, budget: WorkBudget(.record))).map { ($0, parts?.schema) }
    }
}
