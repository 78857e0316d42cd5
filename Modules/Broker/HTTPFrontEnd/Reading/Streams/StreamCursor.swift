// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// The id of a server-sent event: where its reader goes on in each partition of one topic.
///
/// ```
/// TOPIC-ID:17.3,0,25~4     for each partition, the offset, and the leader epoch if it is known
/// ```
///
/// A tilde marks `PartitionCursor.isStart`. The id ends with `!` after a gap that has ended its stream.
package struct StreamCursor: Equatable, Sendable, LosslessStringConvertible {
    /// The id then fits into the 80 KiB that the headers of a request may have.
    package static let partitionCountMax = 2_048

    package let topic: TopicID
    /// By partition. Any further partition is read from offset 0.
    package private(set) var partitions: [PartitionCursor]
    package var isStopped = false

    package init(of topic: TopicID, _ partitions: [PartitionCursor]) {
        (self.topic, self.partitions) = (topic, partitions)
    }

    package init?(_ text: String) {
        isStopped = text.hasSuffix("!")
        let halves = text.dropLast(isStopped ? 1 : 0).split(separator: ":", omittingEmptySubsequences: false)
        guard halves.count == 2, let topic = TopicID(String(halves[0])) else { return nil }
        let entries = halves[1].isEmpty ? [] : halves[1].split(separator: ",", omittingEmptySubsequences: false)
        self.topic = topic
        partitions = entries.compactMap(Self.cursor)
        guard partitions.count == entries.count, entries.count <= Self.partitionCountMax else { return nil }
    }

    private static func cursor(_ entry: Substring) -> PartitionCursor? {
        let numbers = entry.split(omittingEmptySubsequences: false) { $0 == "." || $0 == "~" }
        guard let offset = Int64(numbers[0]), offset >= 0 else { return nil }
        guard numbers.count > 1 else { return PartitionCursor(Offset(offset)) }
        guard numbers.count == 2, let epoch = Int32(numbers[1]), epoch >= 0 else { return nil }
        return PartitionCursor(Offset(offset), epoch: LeaderEpoch(epoch), isStart: entry.contains("~"))
    }

    package mutating func move(_ partition: Int, to cursor: PartitionCursor) {
        while partitions.count <= partition { partitions.append(.zero) }
        partitions[partition] = cursor
    }

    package var description: String {
        let entries = partitions.map { cursor in
            let epoch = cursor.epoch < .zero ? "" : (cursor.isStart ? "~" : ".") + String(cursor.epoch.rawValue)
            return String(cursor.offset.rawValue) + epoch
        }
        return "\(topic):\(entries.joined(separator: ","))\(isStopped ? "!" : "")"
    }
}
