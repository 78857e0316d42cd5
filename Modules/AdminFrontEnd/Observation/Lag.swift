// SPDX-License-Identifier: Apache-2.0

internal import Groups
internal import Metadata
internal import Primitives

/// How far a group is behind in one partition. The command line tool, the metrics and the doctor all use this.
/// - SeeAlso: docs/operations/metrics.md, "Lag"
struct Lag: Sendable, Equatable {
    enum Time: Sendable, Equatable {
        case upToDate
        /// Since the time of the first unread record.
        case since(Timestamp)
        case unknown

        /// The lag in time, or nil if it is unknown or the record has no timestamp. It is never negative, even if the
        /// producer's clock is ahead of the broker's.
        func milliseconds(at wall: Timestamp) -> Int64? {
            switch self {
            case .upToDate: 0
            case .since(let time) where time >= Timestamp(0): max(0, wall.rawValue - time.rawValue)
            case .since, .unknown: nil
            }
        }
    }

    /// The number of offsets from the first unread record to the high watermark.
    let recordCount: Int64
    let time: Time
}

/// The result of searching the log for the first record at or after a committed offset.
enum UnreadRecord: Sendable, Equatable {
    case first(Offset, Timestamp)
    /// Up to this high watermark there are only markers, aborted records and offsets that compaction has emptied.
    case nothing(below: Offset)
}

extension PartitionAnswer {
    /// The number of offsets in the log, which is the lag of a group that starts at the beginning.
    var recordCount: Int64 { highWatermark.distance(from: logStartOffset) }

    /// The first unread record, given that this answers a lookup of `committed`.
    func unread(after committed: Offset) -> UnreadRecord {
        // A leader running an older version reports only the timestamp.
        timestamp.map { .first(offset ?? committed, $0) } ?? .nothing(below: highWatermark)
    }

    /// - Parameter unread: Nil if the log was not read. Every offset then counts as a record.
    func lag(after committed: Offset, _ unread: UnreadRecord?) -> Lag {
        func count(from offset: Offset) -> Int64 { max(0, highWatermark.distance(from: max(offset, logStartOffset))) }
        switch unread {
        case .first(let offset, let time): return Lag(recordCount: count(from: offset), time: .since(time))
        case .nothing: return Lag(recordCount: 0, time: .upToDate)
        case nil:
            let count = count(from: committed)
            return Lag(recordCount: count, time: count == 0 ? .upToDate : .unknown)
        }
    }
}

/// A partition that a group reads.
struct GroupPartition: Sendable {
    let partition: TopicPartition
    let committed: CommittedOffset?
    let member: MemberMetadata?
}

extension GroupFacts {
    /// All partitions of the topics that the group has committed offsets for or that its members are assigned, sorted.
    func partitions(committed: [TopicPartition: CommittedOffset], in image: MetadataImage) -> [GroupPartition] {
        let committed = committed.filter { partition, offset in
            // Ignore offsets committed for an earlier topic of the same name.
            offset.topicID == .zero || image.topic(named: partition.topic).map { $0.id == offset.topicID } ?? true
        }
        var owners: [TopicPartition: MemberMetadata] = [:]
        for member in members {
            for (topic, partitions) in member.partitions(protocolType: protocolType) {
                for index in partitions { owners[TopicPartition(topic: topic, partition: index)] = member }
            }
        }
        let known = Set(owners.keys).union(committed.keys)
        let topics = Set(known.map(\.topic)).compactMap { image.topic(named: $0) }
        return known.union(topics.flatMap(\.places)).sorted().map {
            GroupPartition(partition: $0, committed: committed[$0], member: owners[$0])
        }
    }
}

extension TopicImage {
    /// Every partition, by name and index.
    var places: [TopicPartition] {
        partitions.indices.map { TopicPartition(topic: name, partition: PartitionIndex(Int32($0))) }
    }
}
