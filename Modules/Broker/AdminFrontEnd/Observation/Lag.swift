// SPDX-License-Identifier: Apache-2.0

internal import Groups
internal import Metadata
internal import Primitives
internal import ShareGroups

/// How far a group is behind in one partition. The command line tool, the metrics and the doctor all use this.
/// - SeeAlso: docs/reference/generated/metrics.md, "Lag"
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

    /// The lag of a share group, given that of a consumer at its start offset. Finished records do not count.
    func withoutFinished(in share: ShareState?, below highWatermark: Offset) -> Lag {
        guard let share else { return self }
        return Lag(recordCount: min(recordCount, share.lag(below: highWatermark)), time: time)
    }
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

    /// The first unread record, given that this answers a lookup of the committed offset.
    var unread: UnreadRecord {
        guard let offset, let timestamp else { return .nothing(below: highWatermark) }
        return .first(offset, timestamp)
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

/// How far a group has come in one partition.
struct GroupProgress: Sendable {
    /// The committed offset, or a share group's start offset.
    let offset: Offset
    var share: ShareState?

    /// Leaves out offsets that were committed for an earlier topic of the same name.
    static func all(
        committed: [(TopicPartition, CommittedOffset)], in image: MetadataImage
    ) -> [TopicPartition: GroupProgress] {
        var all: [TopicPartition: GroupProgress] = [:]
        for (partition, commit) in committed {
            let id = image.topic(named: partition.topic)?.id ?? commit.topicID
            if commit.topicID == .zero || commit.topicID == id { all[partition] = GroupProgress(offset: commit.offset) }
        }
        return all
    }

    static func all(shares: [PartitionID: ShareState], in image: MetadataImage) -> [TopicPartition: GroupProgress] {
        var all: [TopicPartition: GroupProgress] = [:]
        for (id, share) in shares {
            guard let topic = image.topic(id.topic)?.name else { continue }
            all[TopicPartition(topic: topic, partition: id.index)] = GroupProgress(
                offset: share.startOffset, share: share)
        }
        return all
    }
}

/// A partition that a group reads.
struct GroupPartition: Sendable {
    let partition: TopicPartition
    let progress: GroupProgress?
    /// In a share group, one of the members that read it.
    let member: MemberMetadata?
}

extension GroupFacts {
    /// All partitions of the topics that the group has made progress in or that its members are assigned, sorted.
    func partitions(progress: [TopicPartition: GroupProgress], in image: MetadataImage) -> [GroupPartition] {
        var owners: [TopicPartition: MemberMetadata] = [:]
        for member in members {
            for (topic, partitions) in member.partitions(protocolType: protocolType) {
                for index in partitions { owners[TopicPartition(topic: topic, partition: index)] = member }
            }
        }
        let known = Set(owners.keys).union(progress.keys)
        let topics = Set(known.map(\.topic)).compactMap { image.topic(named: $0) }
        return known.union(topics.flatMap(\.places)).sorted().map {
            GroupPartition(partition: $0, progress: progress[$0], member: owners[$0])
        }
    }
}

extension TopicImage {
    /// Every partition, by name and index.
    var places: [TopicPartition] {
        partitions.indices.map { TopicPartition(topic: name, partition: PartitionIndex(Int32($0))) }
    }
}
