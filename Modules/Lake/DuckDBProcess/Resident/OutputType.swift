// SPDX-License-Identifier: Apache-2.0

/// The type of a derived topic's field. Each has a type in Avro, and one spelling in what `ResidentQuery` prints.
package indirect enum OutputType: Sendable {
    package struct Field: Sendable {
        package let name: String
        package let type: OutputType

        package init(name: String, type: SQLType) {
            self.name = name
            self.type = OutputType(type)
        }
    }

    case boolean, int, long, string, uuid
    /// Printed as a string, which has the document.
    case json
    /// Printed as numbers, or as a bare `NaN`, `Infinity` or `-Infinity`.
    case float, double
    /// Printed as a string with exactly `scale` decimal places.
    case decimal(precision: Int, scale: Int)
    /// Printed as days or microseconds.
    case date, time, localTimestamp, timestamp
    /// Printed in Base64.
    case bytes
    case list(OutputType)
    /// Its keys are strings. Printed as an array of pairs.
    case map(OutputType)
    /// Printed as an array of its fields' values.
    case record([Field])

    package init(_ type: SQLType) {
        self =
            switch type {
            case .scalar(let name): Self.scalar(named: name)
            case .decimal(let precision, let scale): .decimal(precision: precision, scale: scale)
            case .list(let element): .list(OutputType(element))
            case .map(_, let value): .map(OutputType(value))
            case .structure(let members): .record(members.map { Field(name: $0.name, type: $0.type) })
            }
    }

    /// A type that Avro lacks becomes its text.
    private static func scalar(named name: String) -> OutputType {
        switch name {
        case "BOOLEAN": .boolean
        case "TINYINT", "SMALLINT", "INTEGER", "UTINYINT", "USMALLINT": .int
        case "BIGINT", "UINTEGER": .long
        case "UBIGINT": .decimal(precision: 20, scale: 0)
        case "HUGEINT", "UHUGEINT": .decimal(precision: 38, scale: 0)
        case "FLOAT": .float
        case "DOUBLE": .double
        case "DATE": .date
        case "TIME": .time
        case "TIMESTAMP", "TIMESTAMP_S", "TIMESTAMP_MS", "TIMESTAMP_NS": .localTimestamp
        case "TIMESTAMP WITH TIME ZONE": .timestamp
        case "UUID": .uuid
        case "BLOB": .bytes
        case "JSON": .json
        default: .string
        }
    }

    /// The type of a single value in Protobuf, and the file that declares it if it is a message.
    package var protobufType: (name: String, file: String?)? {
        switch self {
        case .boolean: ("bool", nil)
        case .int: ("int32", nil)
        case .long: ("int64", nil)
        case .float: ("float", nil)
        case .double: ("double", nil)
        case .string, .uuid, .json: ("string", nil)
        case .bytes: ("bytes", nil)
        // A query reads a `uint64` as such a decimal.
        case .decimal(precision: 20, scale: 0): ("uint64", nil)
        case .decimal: (".confluent.type.Decimal", "confluent/type/decimal.proto")
        case .date: (".google.type.Date", "google/type/date.proto")
        case .time: (".google.type.TimeOfDay", "google/type/timeofday.proto")
        case .localTimestamp, .timestamp: (".google.protobuf.Timestamp", "google/protobuf/timestamp.proto")
        case .list, .map, .record: nil
        }
    }

    /// An expression whose JSON is the spelling of `value`.
    func printed(_ value: String, depth: Int = 0) -> String {
        let item = "item\(depth)"
        // DuckDB would make a null of an infinite time.
        func finite(_ count: String) -> String {
            "CASE WHEN isinf(\(value)) THEN error('the date or timestamp is infinite') ELSE \(count) END"
        }
        switch self {
        case .boolean, .int, .long, .float, .double: return value
        case .string, .uuid, .json: return "\(value)::VARCHAR"
        case .decimal(let precision, let scale): return "\(value)::DECIMAL(\(precision),\(scale))::VARCHAR"
        case .date: return finite("\(value)-DATE '1970-01-01'")
        case .time: return "epoch_us(\(value))"
        case .localTimestamp, .timestamp: return finite("epoch_us(\(value))")
        case .bytes: return "to_base64(\(value))"
        case .list(let element):
            return "list_transform(\(value),lambda \(item):\(element.printed(item, depth: depth + 1)))"
        case .map(let element):
            let pair = "row(\(item)['key']::VARCHAR,\(element.printed(item + "['value']", depth: depth + 1)))"
            return "list_transform(map_entries(\(value)),lambda \(item):\(pair))"
        case .record(let fields):
            let members = fields.map { $0.type.printed("\(value)[\(SQL.literal($0.name))]", depth: depth) }
            return "CASE WHEN \(value) IS NOT NULL THEN row(\(members.joined(separator: ","))) END"
        }
    }

    /// An expression for `value` as a record's key: text, or Base64 for bytes.
    func printed(asKey value: String) -> String {
        if case .bytes = self { printed(value) } else { "\(value)::VARCHAR" }
    }
}
