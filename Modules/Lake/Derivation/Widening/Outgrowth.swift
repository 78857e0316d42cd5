// SPDX-License-Identifier: Apache-2.0

package import Iceberg
package import LakeRows
package import Primitives

/// A valid record that the columns of a query's input cannot hold.
package struct Outgrowth: Equatable, Sendable {
    package enum Need: Equatable, Sendable {
        /// The query can go on once it is bound to these.
        case columns(IcebergSchema)
        /// The record's schema gives the field at this path a type that its column cannot widen to.
        case secondColumn(String)
        /// The column of this field holds the value only roughly. The remedy is the edit that accepts that.
        case consent(InexactValue.Kind, field: String, remedy: String)
    }

    package let partition: Int32
    package let offset: Offset
    package let need: Need

    /// The subject of a sentence.
    package var record: String { "The record at offset \(offset.rawValue) of input partition \(partition)" }
}
