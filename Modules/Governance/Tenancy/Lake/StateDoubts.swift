// SPDX-License-Identifier: Apache-2.0

/// What a change stream has shown that contradicts its current state. Each doubt ends with the rows that it concerns.
///
/// - SeeAlso: docs/reference/tables.md
public struct StateDoubts: Codable, Hashable, Sendable {
    /// Whether the state has rows from before the last change of the key's fields, and of the row's.
    public var hasFormerKeys = false, hasFormerColumns = false
    /// The columns that have been added or dropped; nil if that is not known.
    public var formerColumns: [String]?
    /// The rows that an insert has replaced, and that no delete has named.
    public var displacedCount: Int64 = 0
    /// The rows whose large value an update without a former row has set to null.
    public var nulledCount: Int64 = 0

    public init() {}

    var flaws: [TableFlaw] {
        let keys = TableFlaw(
            "former-keys",
            "the fields of the key have changed, so it can have outdated and deleted rows under their former keys",
            remedy: "Take a new snapshot that is not incremental, and into a new topic if events are flattened.")
        let columns = TableFlaw(
            "former-columns", in: formerColumns.map { Set($0) },
            "the source's columns have changed, so older rows lack the values of added columns, and keep those of "
                + "dropped ones", remedy: "Take a new snapshot.")
        let displaced = TableFlaw(
            "replaced-rows",
            "rows were inserted under keys that had not been deleted (\(displacedCount)). Either the topic lacks deletes, "
                + "as after a skipped truncate or a cascade in MySQL, or its key is not unique",
            remedy: "Take a new snapshot that is not incremental.")
        let nulled = TableFlaw(
            "nulled-values",
            "rows have null where an update may only have left out a large array or struct (\(nulledCount))",
            remedy: "Set REPLICA IDENTITY FULL, and take a new snapshot.")
        return [
            hasFormerKeys ? keys : nil, hasFormerColumns ? columns : nil, displacedCount > 0 ? displaced : nil,
            nulledCount > 0 ? nulled : nil,
        ].compactMap(\.self)
    }
}
