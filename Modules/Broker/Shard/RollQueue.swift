// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import Primitives

/// The partitions whose staged appends begin a segment. A shard writes a few of them and then pauses for a millisecond,
/// so that the rounds of other clients are free of them. Topics take turns, so that a large one delays no other.
///
/// Each new segment brings up to four syncs. So the shard begins only one segment between two pauses while other
/// clients need the disk. A write that needs one of the last descriptors costs a sync too, and waits in the same queue.
struct RollQueue {
    /// How long an ordinary append counts as a sign of other clients.
    private static let courtesyMilliseconds: Int64 = 100

    private var courtesyEnd = Instant(nanoseconds: 0)
    private var waiting: [TopicID: Deque<Partition>] = [:]
    /// The keys of `waiting`, in the order of their turns.
    private var topics = Deque<TopicID>()
    /// How many have been taken since the last pause.
    private var takenCount = 0
    private(set) var pauseEnd = Instant(nanoseconds: 0)

    var isEmpty: Bool { topics.isEmpty }

    func contains(_ partition: Partition) -> Bool { waiting[partition.id.topic]?.contains { $0 === partition } == true }

    mutating func append(_ partition: Partition) {
        let topic = partition.id.topic
        if waiting[topic] == nil { topics.append(topic) }
        waiting[topic, default: []].append(partition)
    }

    /// The next partition to write, or nil once `countMax` have been taken without a pause.
    mutating func next(among countMax: Int, at now: Instant) -> Partition? {
        if now >= pauseEnd { takenCount = 0 }
        guard takenCount < (now < courtesyEnd ? 1 : countMax), let topic = topics.popFirst() else { return nil }
        takenCount += 1
        let partition = waiting[topic]?.popFirst()
        if waiting[topic]?.isEmpty == true { waiting[topic] = nil } else { topics.append(topic) }
        return partition
    }

    /// Notes an append that begins no segment, while partitions are waiting.
    mutating func passed(by partition: Partition, at now: Instant) {
        guard waiting[partition.id.topic] == nil else { return }
        courtesyEnd = now.advanced(byMilliseconds: Self.courtesyMilliseconds)
    }

    mutating func written(at now: Instant) { pauseEnd = now.advanced(byMilliseconds: 1) }
}
