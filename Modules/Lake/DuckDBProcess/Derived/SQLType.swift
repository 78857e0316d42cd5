// SPDX-License-Identifier: Apache-2.0
import Text

/// The type that DuckDB gives a column of a result.
public indirect enum SQLType: Hashable, Sendable {
    public struct Member: Hashable, Sendable {
        public let name: String
        public let type: SQLType

        public init(name: String, type: SQLType) {
            self.name = name
            self.type = type
        }
    }

    /// Any other type by DuckDB's name, such as `INTEGER`, `JSON` or `TIMESTAMP WITH TIME ZONE`.
    case scalar(String)
    case decimal(precision: Int, scale: Int)
    /// Also an array of a fixed size.
    case list(SQLType)
    case map(key: SQLType, value: SQLType)
    case structure([Member])

    /// The type of an expression in a serialized plan.
    init(of expression: JSONValue) { self.init(expression["return_type"] ?? expression["value"]?["type"]) }

    private init(_ type: JSONValue?) {
        let details = type?["type_info"] ?? .null
        switch type?["id"]?.stringValue ?? "UNKNOWN" {
        case "DECIMAL": self = .decimal(precision: details.integer("width") ?? 0, scale: details.integer("scale") ?? 0)
        case "LIST", "ARRAY": self = .list(SQLType(details["child_type"]))
        case "MAP":
            let entry = details["child_type"]?["type_info"]?.list("child_types") ?? []
            self = .map(key: SQLType(entry.first?["second"]), value: SQLType(entry.last?["second"]))
        case "STRUCT":
            let members = details.list("child_types")
            self = .structure(members.map { Member(name: $0["first"]?.stringValue ?? "", type: SQLType($0["second"])) })
        case let name: self = .scalar(details["alias"] == "JSON" ? "JSON" : name)
        }
    }

    /// As a cast names it.
    var sql: String {
        switch self {
        case .scalar(let name): name
        case .decimal(let precision, let scale): "DECIMAL(\(precision),\(scale))"
        case .list(let element): element.sql + "[]"
        case .map(let key, let value): "MAP(\(key.sql),\(value.sql))"
        case .structure(let members):
            "STRUCT(\(members.map { "\(SQL.name($0.name)) \($0.type.sql)" }.joined(separator: ",")))"
        }
    }

    var isInteger: Bool {
        guard case .scalar(let name) = self else { return false }
        return ["TINYINT", "SMALLINT", "INTEGER", "BIGINT", "HUGEINT"].contains(name.trimmingPrefix("U"))
    }

    /// False for numbers, times and the like, which no document can be cast to.
    var mayHoldDocument: Bool {
        switch self {
        case .decimal: false
        case .scalar(let name):
            !isInteger && !["BOOLEAN", "FLOAT", "DOUBLE", "DATE", "TIME", "UUID"].contains { name.hasPrefix($0) }
        case .list, .map, .structure: true
        }
    }

    var isText: Bool { self == .scalar("VARCHAR") || self == .scalar("JSON") }
}
