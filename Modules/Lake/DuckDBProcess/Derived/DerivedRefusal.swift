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
            "a derived topic processes each record by itself, but the query has \(feature.rawValue), so its result "
                + "would depend on how the records are sliced. Run it in Flink: `myelin flink script` writes the script"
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
    case aggregate = "an aggregate or GROUP BY"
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
}
