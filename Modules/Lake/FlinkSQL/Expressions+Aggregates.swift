// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Text

// DuckDB's aggregates. `Tests/System/interop/flink dialect` compares each of them with DuckDB's own result.
extension Expressions {
    private static let totals: Set = [
        "count_star", "count", "count_if", "countif", "approx_count_distinct", "sum", "avg", "mean", "min", "max",
        "bool_and", "bool_or",
    ]
    private static let spreads: Set = ["stddev", "stddev_samp", "stddev_pop", "variance", "var_samp", "var_pop"]
    private static let picks: Set = ["arg_min", "argmin", "min_by", "arg_max", "argmax", "max_by"]
    /// The rows of the group up to the present one, in the order of their arrival. Flink keeps only the accumulator.
    private static let soFar = "OVER (PARTITION BY \(Steps.key) ORDER BY PROCTIME() ROWS UNBOUNDED PRECEDING)"

    /// Whether the arguments of an aggregate read the group's key, because they look at the group's earlier rows.
    ///
    /// - Throws: A refusal if it does and `isUpdating`, since Flink cannot take a row back from such a window.
    static func looksBack(_ node: JSONValue, isUpdating: Bool) throws -> Bool {
        let name = node.functionName
        guard spreads.contains(name) || picks.contains(name) else { return false }
        guard isUpdating else { return true }
        throw FlinkRefusal(
            lacking: "\(name) of rows that can change, as those of a current state or an outer join do,",
            picks.contains(name)
                ? "Compute min or max in a subquery, and join the rows with that"
                : "Compute it from count(x), sum(x) and sum(x * x)")
    }

    /// Whether Flink sorts all values of the group each time that it computes the aggregate's result.
    static func sortsGroup(_ node: JSONValue) -> Bool { node.functionName == "approx_quantile" }

    /// - Parameter read: Makes a term a column of the step before the aggregate.
    func aggregate(_ node: JSONValue, reading read: (Term) -> Term) throws -> Term {
        let (name, children) = (node.functionName, node.list("children"))
        let isTotal = Self.totals.contains(name) && children.count <= 1
        let isDistinct = node["aggregate_type"] == "DISTINCT"
        guard isTotal || Self.spreads.contains(name) || Self.picks.contains(name) || Self.sortsGroup(node) else {
            throw FlinkRefusal(lacking: "the aggregate \(name)")
        }
        guard isTotal || !isDistinct && node["order_bys"] == nil else {
            throw FlinkRefusal(lacking: "\(name) with DISTINCT or ORDER BY")
        }
        let type = try TermType(of: node)
        if name == "count_star", node["filter"] == nil { return Term("COUNT(*)", type) }
        var value = try children.first.map(term) ?? Term("1", .long)
        if let filter = node["filter"] { value = Term("CASE WHEN \(try term(filter)) THEN \(value) END", value.type) }
        if isTotal { return try Self.total(name, of: value, isDistinct: isDistinct, as: type, read) }
        if Self.spreads.contains(name) { return Self.spread(name, of: value, read) }
        if Self.sortsGroup(node) { return try Self.quantile(node, of: value, as: type, read) }

        // DuckDB skips a row if either argument is null. The last row that has reached the extreme has the result.
        let rank = "CASE WHEN \(value) IS NOT NULL THEN \(Self.ordered(try term(children[1]))) END"
        let extreme = "\(name.contains("min") ? "MIN" : "MAX")(\(rank)) \(Self.soFar)"
        return Term("LAST_VALUE(\(read(Term("CASE WHEN \(rank) = \(extreme) THEN \(value) END", type))))", type)
    }

    private static func total(
        _ name: String, of value: Term, isDistinct: Bool, as type: TermType, _ read: (Term) -> Term
    )
        throws -> Term
    {
        // Flink has no estimate for streams, so it gives the exact count.
        let distinct = isDistinct || name == "approx_count_distinct" ? "DISTINCT " : ""
        switch name {
        case "count_star", "count", "approx_count_distinct": return Term("COUNT(\(distinct)\(read(value)))", type)
        case "min", "max", "bool_and", "bool_or":
            let function = name == "min" || name == "bool_and" ? "MIN" : "MAX"
            let extreme = "\(function)(\(read(Term(ordered(value), value.type))))"
            guard type.isFloating else { return Term(extreme, type) }
            let restored = "CASE WHEN \(extreme) = \(greatestDouble) THEN CAST('NaN' AS DOUBLE) ELSE \(extreme) END"
            return Term(restored, .double).plainly(type)
        default:
            let value = value.type == .boolean ? value.plainly(.long) : value
            guard value.type.isFloating || value.type.scale != nil else {
                throw FlinkRefusal(lacking: "\(name) of a \(value.type.name)")
            }
            let addend = read(value.plainly(value.type.scale.map { .decimal(precision: 38, scale: $0) } ?? .double))
            let sum = Term("SUM(\(distinct)\(addend))", type)
            guard name == "avg" || name == "mean" else { return sum }
            return Term("(\(sum.plainly(.double)) / COUNT(\(distinct)\(addend)))", type)
        }
    }

    /// Flink's own STDDEV_SAMP subtracts sums of squares, which leaves no correct digit of large values that lie close
    /// together. The distances from the group's first value have the same variance, and are small.
    private static func spread(_ name: String, of value: Term, _ read: (Term) -> Term) -> Term {
        let distance = read(Term("(\(value) - FIRST_VALUE(\(value)) \(soFar))", .double))
        let (count, sum, lost) = ("COUNT(\(distance))", "SUM(\(distance))", name.hasSuffix("_pop") ? 0 : 1)
        let variance = "(SUM(\(distance) * \(distance)) - \(sum) * \(sum) / \(count)) / (\(count) - \(lost))"
        return Term(
            "CASE WHEN \(count) > \(lost) THEN \(name.hasPrefix("stddev") ? "SQRT" : "")(\(variance)) END", .double)
    }

    /// Flink has no estimate, so it gives the exact quantile, and interpolates between two values.
    private static func quantile(_ node: JSONValue, of value: Term, as type: TermType, _ read: (Term) -> Term) throws
        -> Term
    {
        guard let share = node["function_data"]?.list("quantiles").first.flatMap({ Float($0.text) }) else {
            throw FlinkRefusal(lacking: "approx_quantile, as the query calls it,")
        }
        let exact = Term(
            "PERCENTILE(\(read(value.plainly(.double))), \(try constant(.number("\(share)"), .double)))", .double)
        if type.isFloating { return exact.plainly(type) }
        guard type.isTime else { return try exact.cast(to: type) }
        return try Term(exact.cast(to: .long).description, .timestamp).cast(to: type)
    }
}
