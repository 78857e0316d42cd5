// SPDX-License-Identifier: Apache-2.0

/// Why a query cannot be a derived topic. No text has a value of a record.
public enum DerivedRefusal: Error, Equatable, CustomStringConvertible {
    /// The result would depend on how the records are sliced.
    case needsState(StatefulFeature)
    /// The query is wrong or not allowed. The text is for its author.
    case invalid(String)
    /// DuckDB gave no answer, so the query may well be valid.
    case unavailable(DuckDBFault)

    public var description: String {
        switch self {
        case .needsState(let feature):
            "a derived topic cannot keep the result current, because the query has \(feature.rawValue). "
                + feature.remedy
        case .invalid(let cause): cause
        case .unavailable(let fault): fault.description
        }
    }

    init(_ error: any Error) {
        switch error {
        case DuckDBFault.refused(let cause): self = .invalid(cause)
        case let fault as DuckDBFault: self = .unavailable(fault)
        case let failure as Script.Failure: self = .invalid(failure.text)
        default: self = .unavailable(.failed("\(error)"))
        }
    }
}

/// A part of SQL that looks at several records of a stream at once. The raw value names it in a sentence.
public enum StatefulFeature: String, Sendable {
    case aggregate = "an aggregate that is not in its outermost SELECT, or that needs more than a running total"
    case window = "a window function"
    case distinct = "DISTINCT"
    case limit = "LIMIT or OFFSET"
    case order = "ORDER BY"
    case sample = "a sample"
    case setOperation = "UNION, EXCEPT or INTERSECT"
    case twoStreams = "two streams (only a current-state table, such as shop.customers_current, can be joined)"
    case selfJoin = "a join of the stream with itself"
    case outerJoin = "a join that keeps or drops a table's rows by whether any record matches them"
    case positionalJoin = "a join by position or by the nearest record"
    case subquery = "a subquery over the stream's other records"
    case distinctAggregate = "an aggregate with DISTINCT, which has to keep every value"
    case groupingSets = "ROLLUP, CUBE or GROUPING SETS"

    /// How the author gets the result without a stream processor. The portal adds a Flink script if the query has one.
    var remedy: String {
        switch self {
        case .aggregate:
            "Use \(AggregateSplit.mainFunctions.joined(separator: ", ")) in the outermost SELECT, and filter by HAVING"
        case .window: "Put that into the query that reads the output"
        case .limit, .order:
            "Remove ORDER BY, LIMIT and OFFSET here, and put them into the query that reads the output"
        case .distinct: "Use GROUP BY"
        case .distinctAggregate: "Use approx_count_distinct"
        case .setOperation: "Only UNION ALL of topics can stand below a GROUP BY. Rewrite it so"
        case .groupingSets: "Group by all the columns, and add them up in the query that reads the output"
        case .sample, .twoStreams, .selfJoin, .outerJoin, .positionalJoin, .subquery:
            "Run the query with `myelin sql` whenever you need its result"
        }
    }
}
