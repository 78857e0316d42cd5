// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch

/// Makes the producers that a log does not know wait, while the broker has no room for their states.
///
/// After evicting an active producer instead, the log could not tell its new batches from its retries.
struct ProducerGate: Sendable {
    /// The batches that a client has sent behind a refused one arrive within this time.
    private static let pipelineMilliseconds: Int64 = 30_000
    private static let waitingCountMax = 1_024

    var isClosed = true
    /// The sequence of each producer's first refused batch, which no later batch may overtake when the gate opens.
    private var waiting: [ProducerID: Int32] = [:]
    private var lastRefusal = Timestamp.none

    /// Whether the gate has no more work to do.
    func hasEnded(at now: Timestamp) -> Bool {
        !isClosed && lastRefusal.advanced(byMilliseconds: Self.pipelineMilliseconds) < now
    }

    /// - Parameter header: Of a producer that the log does not know.
    mutating func admits(_ header: BatchHeader, at now: Timestamp) -> Bool {
        let first = waiting[header.producerID] ?? header.baseSequence
        // A client that has given up on the refused batch begins a new epoch at sequence 0.
        guard isClosed else { return header.baseSequence == first || header.baseSequence == 0 }
        if waiting.count == Self.waitingCountMax { waiting = [:] }
        (waiting[header.producerID], lastRefusal) = (first, now)
        return false
    }
}
