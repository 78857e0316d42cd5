// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch

/// Bounds on the producers that a log has evicted, by which it refuses every batch that one of them may have written.
///
/// Sequences cannot tell a retry from a new batch, and clients answer an error of the sequence by sending the batch
/// again under a new epoch. But a retry always keeps its producer id and its timestamps.
/// - SeeAlso: docs/contributing/internals/recovery.md
struct EvictedProducers: Sendable {
    var producerIDMax: ProducerID
    var timestampMax: Timestamp
    /// The bounds expire with the last of these producers.
    var lastWrite: Timestamp

    /// A transactional batch is no such retry, because a producer with an open transaction is never evicted.
    func mayHaveWritten(_ header: BatchHeader) -> Bool {
        !header.isTransactional && header.producerID <= producerIDMax && header.baseTimestamp <= timestampMax
    }
}

extension EvictedProducers {
    init(_ state: ProducerState, after earlier: EvictedProducers?) {
        producerIDMax = max(state.producerID, earlier?.producerIDMax ?? state.producerID)
        timestampMax = max(state.timestampMax, earlier?.timestampMax ?? .none)
        lastWrite = max(state.lastWrite, earlier?.lastWrite ?? .none)
    }
}

extension BatchHeader {
    /// At least the `baseTimestamp` that the producer has sent. Log append time replaces only `maxTimestamp`, and
    /// compaction only `baseTimestamp`.
    var producerTimestampMax: Timestamp { deleteHorizon == nil ? max(baseTimestamp, maxTimestamp) : maxTimestamp }
}
