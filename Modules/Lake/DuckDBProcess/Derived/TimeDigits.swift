// SPDX-License-Identifier: Apache-2.0
import Text

/// Tells which calls of a plan put the last digits of a timestamp into a value of another type.
///
/// An unknown function counts as one that does.
enum TimeDigits {
    /// These functions drop the last digits of a time, because the author has asked for that.
    static let truncating: Set = ["date_trunc", "datetrunc", "time_bucket"]
    /// The result of each has only what its lambda returns.
    static let transforming: Set = ["list_transform", "array_transform", "list_apply", "array_apply", "apply"]
    /// The result of each is the same whatever follows a time's microseconds.
    private static let coarse: Set = [
        "millennium", "century", "decade", "era", "year", "isoyear", "quarter", "month", "monthname", "week",
        "weekofyear", "yearweek", "day", "dayname", "dayofmonth", "dayofweek", "dayofyear", "weekday", "isodow", "hour",
        "minute", "second", "millisecond", "microsecond", "epoch_ms", "epoch_us", "timezone", "timezone_hour",
        "timezone_minute", "count", "len", "length", "array_length", "cardinality", "typeof", "struct_extract",
        "struct_extract_at", "list_extract", "array_extract", "map_keys",
    ]
    /// A constant argument names the parts that these give.
    private static let choosing: Set = [
        "strftime", "date_part", "datepart", "date_diff", "datediff", "date_sub", "datesub",
    ]

    /// Whether the call truncates a time, or each time of a list.
    static func areDropped(by call: JSONValue) -> Bool {
        let function = SyntaxTree.function(of: call)
        guard transforming.contains(function), let body = call["function_data"]?["lambda_expr"] else {
            return truncating.contains(function)
        }
        return SQLType(of: call).holdsTime && !arePassed(within: body)
    }

    /// False if the node is an expression whose result has no time with the last digits of an operand.
    static func mayBePassed(by node: JSONValue) -> Bool {
        node["return_type"] == nil || SQLType(of: node).holdsTime && !areDropped(by: node)
    }

    private static func arePassed(within node: JSONValue) -> Bool {
        guard mayBePassed(by: node) else { return false }
        return node["expression_class"]?.stringValue?.hasSuffix("_REF") == true
            || SyntaxTree.parts(of: node, except: ExpressionLineage.withoutColumns).contains(where: arePassed(within:))
    }

    static func areSpelled(by call: JSONValue) -> Bool {
        if let body = call["function_data"]?["lambda_expr"] { return areSpelled(within: body) }
        let (arguments, result) = (call.list("children"), SQLType(of: call))
        guard arguments.contains(where: { SQLType(of: $0).holdsTime }), !result.holdsTime,
            result != .scalar("BOOLEAN"), result != .scalar("DATE")
        else { return false }
        let function = SyntaxTree.function(of: call)
        guard choosing.contains(function) else { return !coarse.contains(function) }
        guard let parts = arguments.lazy.compactMap({ $0["value"]?["value"]?.stringValue }).first else { return true }
        return ["%n", "nano", "epoch", "julian"].contains { parts.lowercased().contains($0) }
    }

    private static func areSpelled(within node: JSONValue) -> Bool {
        node["expression_class"] != nil && areSpelled(by: node)
            || SyntaxTree.parts(of: node, except: ["function_data", "return_type"]).contains(where: areSpelled(within:))
    }
}

extension SQLType {
    /// Whether it is a timestamp, or has one within it.
    package var holdsTime: Bool {
        switch self {
        case .scalar(let name): name.hasPrefix("TIMESTAMP")
        case .decimal: false
        case .list(let inner), .map(_, let inner): inner.holdsTime
        case .structure(let members): members.contains(where: \.type.holdsTime)
        }
    }
}
