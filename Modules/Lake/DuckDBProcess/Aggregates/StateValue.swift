// SPDX-License-Identifier: Apache-2.0

import Text

/// One member of the JSON object that is a group's state: a plain column, or the state of an aggregate.
///
/// A number is stored with its own value, although DuckDB sums decimals as scaled integers. So a state still holds when
/// its input widens from integers to decimals or doubles.
struct StateValue: Sendable {
    /// The empty table whose columns have the types of the states.
    static let prototypes = #"memory.main."state types""#
    /// Each can hold all values of those before it.
    private static let numbers = ["TINYINT", "SMALLINT", "INTEGER", "BIGINT", "HUGEINT", "DECIMAL", "DOUBLE"]
    private static let otherScalars: Set = [
        "BOOLEAN", "FLOAT", "VARCHAR", "BLOB", "UUID", "DATE", "TIME", "TIMESTAMP", "TIMESTAMP WITH TIME ZONE",
    ]

    let name: String
    /// Nil for a plain column.
    private let function: String?
    private let arguments: [SQLType]
    /// As DuckDB keeps it.
    private let type: SQLType

    /// - Parameters:
    ///   - call: The aggregate in the plan.
    ///   - column: The author's name of a plain column.
    init(_ name: String, type: SQLType, call: JSONValue?, column: String?) throws(DerivedRefusal) {
        self.name = name
        self.type = type
        function = call.map(SyntaxTree.function)
        arguments = call?.list("children").map(SQLType.init(of:)) ?? []
        if let column, !Self.isStorable(type) {
            throw .invalid(
                "an aggregate cannot keep '\(column.prefix(200))' as \(type.sql.prefix(200)); select a text, a number "
                    + "or a time, for example with ->> or a cast to VARCHAR")
        }
        guard let function, AggregateSplit.pickingFunctions.contains(function) else { return }
        if let other = arguments.first(where: { !Self.isStorable($0) && $0 != .scalar("INTERVAL") }) {
            throw .invalid("\(function) cannot keep a \(other.sql.prefix(200)); give it a text, a number or a time")
        }
    }

    var isSketch: Bool { function?.hasPrefix("approx_") == true }

    // MARK: Storing and loading

    /// The JSON of a state, from an expression for each of its values.
    static func json(_ values: [(StateValue, String)]) -> String {
        values.isEmpty ? "'{}'" : "to_json({\(values.map { "\($0.name):\($0.stored($1))" }.joined(separator: ","))})"
    }

    /// The type as which JSON gives the stored value.
    var storedType: String {
        guard let scale else { return type.sql }
        let number = "DECIMAL(38,\(scale))"
        return function == "sum" ? number : #"STRUCT("count" UBIGINT,"value" \#(number))"#
    }

    /// - Parameter state: An expression for the struct that was read from JSON.
    func merged(_ state: String, _ other: String) -> String {
        let (first, second) = (loaded(from: state), loaded(from: other))
        return switch function {
        case nil: first
        case "min": "least(\(first),\(second))"
        case "max": "greatest(\(first),\(second))"
        default: "combine(\(first),\(second))"
        }
    }

    func finalized(_ state: String) -> String { isValue ? loaded(from: state) : "finalize(\(loaded(from: state)))" }

    /// The state of min and max is their value, and DuckDB 2.0.1 cannot cast a TIMESTAMPTZ to such a state.
    private var isValue: Bool { [nil, "min", "max"].contains(function) }

    /// The number of decimal places that the integer in DuckDB's state stands for.
    private var scale: Int? {
        guard ["sum", "avg", "mean"].contains(function), case .decimal(_, let scale)? = arguments.first else {
            return nil
        }
        return scale
    }

    private func stored(_ value: String) -> String {
        guard let scale else { return value }
        return changingSum(in: "(\(value)::\(type.sql))") { "\($0)::DECIMAL(38,0)*'1e-\(scale)'::DECIMAL(38,\(scale))" }
    }

    private func loaded(from state: String) -> String {
        let stored = "\(state)['\(name)']"
        guard !isValue else { return stored }
        let value = scale == nil ? stored : changingSum(in: stored) { "replace(\($0)::VARCHAR,'.','')::HUGEINT" }
        return "cast_to_type(\(value),(SELECT \(name) FROM \(Self.prototypes)))"
    }

    private func changingSum(in state: String, by change: (String) -> String) -> String {
        guard function != "sum" else { return change(state) }
        return
            "CASE WHEN \(state) IS NOT NULL THEN {'count':\(state)['count'],'value':\(change("\(state)['value']"))} END"
    }

    // MARK: Keys

    /// An expression for its part of a key. Equal values have one text, also after their column has widened.
    var keyText: String {
        func trimmed(_ text: String) -> String { "rtrim(rtrim(\(text),'0'),'.')" }
        func finite(_ text: String) -> String {
            "if(isinf(\(name)),error('the time of the group is infinite'),\(text))"
        }
        let time = trimmed("strftime(\(name)::TIMESTAMP,'%Y-%m-%dT%H:%M:%S.%f')")
        let text =
            switch type {
            case .decimal(_, scale: 1...): trimmed("\(name)::VARCHAR")
            // The addition makes zero of a negative zero.
            case .scalar("DOUBLE"), .scalar("FLOAT"): #"regexp_replace((\#(name)+0)::VARCHAR,'\.0$|^-(nan)','\1')"#
            case .scalar("TIMESTAMP WITH TIME ZONE"): finite("\(time)||'Z'")
            case .scalar("TIMESTAMP"): finite(time)
            case .scalar("DATE"): finite("\(name)::VARCHAR")
            case .scalar("BLOB"): "to_base64(\(name))"
            default: "\(name)::VARCHAR"
            }
        // A zero byte of a text gets a spelling that UTF-8 never uses, so that it differs from NULL.
        return "coalesce(replace(replace(url_encode(\(text)),'%3A',':'),'%00','%C0%80'),'%00')"
    }

    // MARK: Widening

    /// The function with the layout of its state, and then the types that the state's values have.
    var signature: String {
        let layout: [String] = if case .structure(let members) = type { members.map(\.name) } else { [] }
        let types = function == nil ? [type] : function == "count" ? [] : arguments
        return (["\(function ?? "column")(\(layout.joined(separator: ",")))"] + types.map(\.sql)).joined(separator: "|")
    }

    static func canRead(_ stored: String, as signature: String) -> Bool {
        guard stored != signature else { return true }
        let (former, wider) = (stored.split(separator: "|"), signature.split(separator: "|"))
        // A sketch depends on the bits of its values.
        guard former.count == wider.count, former[0] == wider[0], !stored.hasPrefix("approx_") else { return false }
        return zip(former, wider).enumerated().dropFirst().allSatisfy { place, types in
            guard let own = width(of: types.0) else { return types.0 == types.1 }
            let isCompared = place > 1 || !(former[0].hasPrefix("column") || former[0].contains("arg"))
            if types.1 == "VARCHAR" { return !isCompared && types.0.hasSuffix("INT") }
            return width(of: types.1).map { own <= $0 } ?? false
        }
    }

    /// The rank and the scale of a type of numbers.
    private static func width(of type: Substring) -> (Int, Int)? {
        numbers.firstIndex(where: type.hasPrefix).map {
            ($0, Int(type.split(separator: ",").last?.dropLast() ?? "") ?? 0)
        }
    }

    private static func isStorable(_ type: SQLType) -> Bool {
        type.isInteger || width(of: type.sql[...]) != nil && !type.sql.hasSuffix("]") || otherScalars.contains(type.sql)
    }
}
