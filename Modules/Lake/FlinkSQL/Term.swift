// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Tenancy
internal import Text

/// Why a query has no script for Flink. The text is for its author.
package struct FlinkRefusal: Error, Equatable, CustomStringConvertible {
    package let description: String

    package init(_ description: String) { self.description = description }

    init(lacking feature: String, _ remedy: String = "Leave it out, or write the query in Flink's own SQL, for --query")
    {
        description = "\(feature) has no translation with the same result in Flink. \(remedy)"
    }
}

/// A type of DuckDB that a script can compute with.
///
/// All four kinds of time are microseconds in a BIGINT, because Flink's own functions of time drop digits in several
/// places. They become text only in the output.
enum TermType: Hashable {
    case boolean, float, double, text
    /// With DuckDB's name. Flink computes in BIGINT whatever the width.
    case integer(String)
    case decimal(precision: Int, scale: Int)
    case date, timestamp, instant, interval

    static let long = integer("BIGINT")

    /// The type of an expression in a plan.
    init(of expression: JSONValue) throws {
        let type = expression["return_type"] ?? expression["value"]?["type"] ?? ["id": "BOOLEAN"]
        let details = type["type_info"] ?? .null
        switch details["alias"]?.stringValue ?? type.string("id") {
        case "BOOLEAN": self = .boolean
        case "FLOAT": self = .float
        case "DOUBLE": self = .double
        case "VARCHAR": self = .text
        case "TINYINT", "SMALLINT", "INTEGER", "BIGINT": self = .integer(type.string("id"))
        case "NULL": self = .long
        case "HUGEINT": self = .decimal(precision: 38, scale: 0)
        case "DECIMAL": self = .decimal(precision: details.integer("width") ?? 38, scale: details.integer("scale") ?? 0)
        case "DATE": self = .date
        case "TIMESTAMP": self = .timestamp
        case "TIMESTAMP WITH TIME ZONE": self = .instant
        case "INTERVAL": self = .interval
        case let name: throw FlinkRefusal(lacking: "a value of the type \(name)")
        }
    }

    var sql: String {
        switch self {
        case .boolean: "BOOLEAN"
        case .float: "FLOAT"
        case .double: "DOUBLE"
        case .text: "STRING"
        case .decimal(let precision, let scale): "DECIMAL(\(precision), \(scale))"
        case .integer, .date, .timestamp, .instant, .interval: "BIGINT"
        }
    }

    /// As a user of DuckDB knows it.
    var name: String {
        switch self {
        case .text: "VARCHAR"
        case .integer(let name): name
        case .date: "DATE"
        case .timestamp: "TIMESTAMP"
        case .instant: "TIMESTAMPTZ"
        case .interval: "INTERVAL"
        default: sql
        }
    }

    var isTime: Bool { [.date, .timestamp, .instant].contains(self) }
    var isFloating: Bool { self == .float || self == .double }

    /// The decimal places of an exact number; nil for any other type.
    var scale: Int? {
        switch self {
        case .integer: 0
        case .decimal(_, let scale): scale
        default: nil
        }
    }
}

/// An expression in Flink's SQL that can be an operand without further parentheses.
struct Term: CustomStringConvertible {
    let description: String
    let type: TermType

    init(_ sql: String, _ type: TermType) { (description, self.type) = (sql, type) }

    /// `value` if the condition holds. Otherwise the job stops, and its error shows this term's value.
    ///
    /// SQL cannot raise an error, but it can cast a sentence to a number.
    /// - Parameter isLenient: Gives null in place of the error.
    func giving(_ value: Term, if condition: String, else complaint: String, isLenient: Bool = false) -> Term {
        let failure =
            "CAST(CAST(\(Self.literal(complaint + ": ")) || CAST(\(self) AS STRING) AS INT) AS \(value.type.sql))"
        return Term("CASE WHEN \(condition) THEN \(value) \(isLenient ? "" : "ELSE \(failure) ")END", value.type)
    }

    /// Line breaks are escaped, since programs that run scripts split them by lines.
    static func literal(_ text: String) -> String {
        guard text.unicodeScalars.contains(where: { $0.value < 0x20 }) else { return FlinkSettings.literal(text) }
        let escaped = text.unicodeScalars.map {
            $0.value < 0x20 || $0 == "\\" ? "\\" + String(0x10000 + $0.value, radix: 16).dropFirst() : String($0)
        }
        return "U&" + FlinkSettings.literal(escaped.joined())
    }
}

/// A column of a step of the query. One that Flink cannot read is refused only where the query needs its value.
indirect enum Column {
    case term(Term)
    /// The members that the query names anywhere.
    case structure([(name: String, column: Column)])
    case unusable(FlinkRefusal)

    func term() throws -> Term {
        switch self {
        case .term(let term): return term
        case .structure: throw FlinkRefusal(lacking: "a whole object as a value", "Select its fields")
        case .unusable(let refusal): throw refusal
        }
    }

    func mapping(_ change: (Term) -> Term) -> Column {
        switch self {
        case .term(let term): .term(change(term))
        case .structure(let members):
            .structure(members.map { ($0.name, $0.column.mapping(change)) })
        case .unusable: self
        }
    }
}
