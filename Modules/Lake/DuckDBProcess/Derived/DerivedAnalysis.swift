// SPDX-License-Identifier: Apache-2.0
package import Iceberg

/// What is known of a query that gives the same rows however the records of its stream are sliced.
public struct DerivedAnalysis: Sendable {
    /// The column that says which input record a row comes from. No column of a table has a dot in its name.
    public static let recordColumn = "_.record"

    /// The one of the `streams` whose records are to be read. At first, that is the first.
    public var stream: TableName
    /// Only an aggregate has several.
    public let streams: [TableName]
    public let lookups: [TableName]
    /// The query for streams that have `recordColumn` as their last column. It gives `columns` and then that column,
    /// and its rows are in no particular order. For an aggregate, it is the partial query.
    public let tracedText: String
    /// Nil if the query treats each record by itself.
    public let aggregate: AggregateAnalysis?
    public let columns: [DerivedColumn]
    /// All fields that the result depends on.
    public let usedFields: Set<SourceField>
    /// The fields that decide which rows the result has.
    public let conditionFields: Set<SourceField>
    public let equalities: [FieldEquality]
    /// The lookups of which one output row may combine several rows: by a second join, an aggregate or a window. The
    /// `equalities` then do not tell which of their rows a value comes from. For an aggregate, these are the rows that
    /// it groups.
    public let mixedLookups: Set<TableName>
    /// Whether it turns lists or the like into rows, of which one record can then give several.
    public let unnests: Bool
    /// The statement of a `MatchProbe`; nil if the query has no inner join with a lookup.
    package let unmatchedText: String?
    /// Whether that statement misses unmatched records, because a later step drops them for their missing columns.
    package let hidesUnmatched: Bool
    /// Whether a further field of the stream may become a column of the result, as with `*`.
    public let selectsAllFields: Bool
    package let valueAliases: ValueAliases
    package let operations: QueryOperations
    /// The fields whose digits the query reads in some place without one of the `WrittenCasts`.
    package let uncastFields: Set<SourceField>
    /// Those of them in which the first or the last time would not do for an infinity.
    package let fieldsNeedingInfinity: Set<SourceField>

    /// The result stays the same if the table's other columns are null.
    public func usedColumns(of table: TableName) -> Set<String> {
        Set(usedFields.filter { $0.table == table }.compactMap(\.path.first))
    }
}

/// A column of a derived topic, with its lineage.
public struct DerivedColumn: Hashable, Sendable {
    public let name: String
    /// As DuckDB writes it.
    public let typeName: String
    public let type: SQLType
    /// The fields that its value is made from.
    public let sources: Set<SourceField>
    /// The `sources`, and the fields that a condition equates with them. A mask on any of these must cover the column.
    public let revealed: Set<SourceField>
    /// The revealed fields that a function has cut or changed. If one holds a document, any of its members may be in
    /// the column, without its name.
    public let rewritten: Set<SourceField>
    /// The fields that its value is made from without `date_trunc` or `time_bucket`.
    package let untruncated: Set<SourceField>
    /// The fields whose times it has with all their digits in another type, as `epoch_ns` or a cast to text gives them.
    package let spelled: Set<SourceField>
    /// The field whose value it has, unless an outer join leaves it null. An integer may have become text.
    public let copyOf: SourceField?
    /// The same for each branch of a union; nil if any branch computes the value.
    public let branchCopies: [SourceField]?
    /// The mark of each mixed column that it passes on without a cast, by the names of the members that lead to
    /// that text, in lower case. A list or a map adds none.
    package let textMarks: [[String]: ColumnMark]
}
