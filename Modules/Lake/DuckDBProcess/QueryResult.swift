// SPDX-License-Identifier: Apache-2.0
public import Text

public struct QueryResult: Sendable {
    public var columns: [String] = []
    /// DuckDB's names, one for each column.
    public var types: [String] = []
    /// Numbers have all their digits. `NaN`, the infinities and times are strings.
    public var rows: [[JSONValue]] = []
    /// Whether the query has more rows than the limits allow.
    public var isCutOff = false
}
