// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
package import Primitives

/// A record that a reader with a masked grant does not get past until somebody changes the topic's settings.
package struct MaskedStop: Hashable, Sendable {
    package enum Cause: Sendable {
        /// A tombstone or a deleted row, whose key may be a masked value.
        case deletion
        /// A change event in which a masked column may have another name.
        case unknownColumn
    }

    package let reader: Principal
    package let partition: PartitionID
    package let offset: Offset
    package let cause: Cause
}

/// The stops that a shard's readers have met lately, for the doctor. Many clients retry there without a word.
struct MaskedStops {
    /// A reader that has given up stays visible for this long.
    private static let memoryMilliseconds: Int64 = 300_000
    /// Beyond this, the stop that was met longest ago is forgotten.
    private static let countMax = 100

    private var stops: [MaskedStop: (entry: TopicMasks.Entry, until: Instant)] = [:]

    /// - Parameter entry: The topic's masks, under which the reader has stopped.
    mutating func note(_ stop: MaskedStop, under entry: TopicMasks.Entry, at now: Instant) {
        if stops[stop] == nil, stops.count == Self.countMax {
            if let oldest = stops.min(by: { $0.value.until < $1.value.until }) { stops[oldest.key] = nil }
        }
        stops[stop] = (entry, now.advanced(byMilliseconds: Self.memoryMilliseconds))
    }

    /// Leaves out the stops under masks that have changed since.
    func current(at now: Instant, entry: (TopicID) -> TopicMasks.Entry) -> [MaskedStop] {
        stops.filter { now < $0.value.until && $0.value.entry == entry($0.key.partition.topic) }.map(\.key)
    }
}
