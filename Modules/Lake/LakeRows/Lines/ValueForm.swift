// SPDX-License-Identifier: Apache-2.0

/// Where the reader of a row looks for the record's value.
///
/// A value that would be elsewhere is an error, because the reader would take it for null.
package enum ValueForm: Sendable {
    /// In `_value` or `_value_bytes`.
    case raw
    /// In the columns of its schema.
    case columns
    case either
}
