// SPDX-License-Identifier: Apache-2.0

/// Converts the rows of one kind from a form that earlier releases stored.
///
/// The previous release may run beside this one, so it must read the new form, and must not write the old one.
/// - SeeAlso: docs/contributing/formats/tables.md
public struct RowMigration: Sendable {
    public typealias Filter = (member: String, value: String)

    /// Its place in the one list of the core and all features, from 1. A released number never changes.
    package let number: Int
    /// What it does, for the log.
    package let summary: String
    let kind: String
    let filter: Filter?
    /// A step ends with the row that brings its changes to this count.
    let changeCountMax: Int
    /// Takes the id of a row.
    let convert: @Sendable (String, inout Draft) throws -> Void

    /// - Parameters:
    ///   - filter: Limits it to the rows that have this value in an indexed member.
    ///   - oneAtATime: Stores each row's changes before it takes the next row. That is needed if `convert` changes rows
    ///     that it finds with `all`, which does not see the pending changes.
    ///   - convert: Must leave a row of the present form as it is.
    public init<R: Row>(
        _ number: Int, _ summary: String, of type: R.Type, where filter: Filter? = nil, oneAtATime: Bool = false,
        convert: @escaping @Sendable (R, inout Draft) throws -> Void
    ) {
        self.number = number
        self.summary = summary
        kind = R.kind
        self.filter = filter
        changeCountMax = oneAtATime ? 1 : 100
        self.convert = { id, draft in
            let row: R?
            // A row that no release can read has no old form, and must not keep the portal from all other rows.
            do { row = try draft.find(R.self, id) } catch is DecodingError { return }
            if let row { try convert(row, &draft) }
        }
    }
}
