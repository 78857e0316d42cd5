// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
package import Primitives

/// How far a mirror has followed its source.
package struct LinkProgress: Sendable {
    /// The mirror has got all records that its source had at this time; nil if the link knows no such time.
    package let completeTime: Timestamp?
    /// By partition, the offset below which the mirror has those records.
    private let ends: [Offset]

    /// - Parameter partitions: Empty if the link has not answered, or no longer fills the topic.
    init(_ partitions: [Admin.MirrorPartition]) {
        let time = partitions.map { $0.skippedOffsetCount > 0 ? .none : $0.completeTime }.min()
        completeTime = time == Timestamp.none ? nil : time
        ends = partitions.compactMap(\.endOffset)
    }

    /// Whether a reading up to these offsets has all that the mirror had got.
    package func isReached(by offsets: [Offset]) -> Bool {
        offsets.count == ends.count && zip(offsets, ends).allSatisfy(>=)
    }
}
