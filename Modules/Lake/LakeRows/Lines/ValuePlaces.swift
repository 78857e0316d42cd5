// SPDX-License-Identifier: Apache-2.0

/// The places in a row at which its reader looks for the record's value.
///
/// The reader would take a value at any other place for null, so it never gets such a row: a tombstone is left out,
/// and any other record is an error.
package struct ValuePlaces: OptionSet, Sendable {
    /// The columns of the value's schema.
    package static let columns = ValuePlaces(rawValue: 1)
    /// `_value` or `_value_bytes`.
    package static let raw = ValuePlaces(rawValue: 2)
    /// `_tombstone`, which says that there is no value.
    package static let tombstone = ValuePlaces(rawValue: 4)
    package static let all: ValuePlaces = [.columns, .raw, .tombstone]

    package let rawValue: UInt8

    package init(rawValue: UInt8) { self.rawValue = rawValue }
}
