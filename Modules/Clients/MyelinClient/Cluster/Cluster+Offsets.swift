// SPDX-License-Identifier: Apache-2.0

internal import KafkaRouting
public import Primitives

/// A position in a partition's log that the leader can resolve to an offset.
public enum OffsetPlace: Equatable, Sendable {
    /// The first record that is still stored.
    case earliest
    /// The offset after the last record: the high watermark or, under read_committed, the last stable offset.
    case latest
    /// The first record with this timestamp or a later one.
    case at(Timestamp)

    /// The timestamp that stands for this position in ListOffsets (KIP-79).
    package var timestamp: Int64 {
        switch self {
        case .earliest: -2
        case .latest: -1
        case .at(let timestamp): timestamp.rawValue
        }
    }
}

extension MyelinClient {
    /// Resolves a position to an offset in each partition, by asking the leaders.
    ///
    /// - Parameters:
    ///   - partitions: The partitions, which may belong to different topics.
    ///   - place: The position to look up.
    ///   - isolationLevel: Decides whether `latest` is the high watermark or the last stable offset.
    ///   - milliseconds: How long to keep retrying while leaders change or are unreachable.
    /// - Returns: An offset for each partition. For a timestamp, partitions without such a record are omitted.
    public func offsets(
        of partitions: [TopicPartition], at place: OffsetPlace, isolationLevel: IsolationLevel = .readUncommitted,
        withinMilliseconds milliseconds: Int64 = 30_000
    ) async throws(ClientError) -> [TopicPartition: Offset] {
        try await cluster.offsets(
            of: partitions, at: place.timestamp, readsCommitted: isolationLevel == .readCommitted,
            withinMilliseconds: milliseconds)
    }
}
