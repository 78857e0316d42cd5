// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch

/// A consumer with a masked grant gets a *stand-in* at the offset of a record that cannot be masked, because it could
/// not tell a gap from one of compaction.
///
/// - SeeAlso: docs/reference/masking.md
extension Record {
    /// Null would delete a key, and empty bytes are a valid Protobuf message. No format begins with this letter.
    static let standInValue = SharedBytes("withheld: the broker cannot mask this record")
    private static let standInHeaders = [RecordHeader(key: SharedBytes("myelin.withheld"), value: SharedBytes("true"))]

    package static func standIn(at offset: Offset, _ timestamp: Timestamp) -> Record {
        Record(offset: offset, timestamp: timestamp, value: standInValue, headers: standInHeaders)
    }

    package var isStandIn: Bool { value == Self.standInValue }
}
