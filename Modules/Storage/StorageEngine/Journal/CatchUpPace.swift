// SPDX-License-Identifier: Apache-2.0

/// Lets the files catch up as fast as the journal writes, once a load has lasted.
///
/// Logs that began to rely on the journal together would otherwise all fall behind together. The disk would then
/// alternate between having too little to do and holding up the producers.
package struct CatchUpPace: Sendable {
    /// Bounds `owedByteCount` in both directions, so that the past causes neither a wave nor a long pause.
    private let byteCountMax: Int64
    private var owedByteCount: Int64 = 0

    package init(_ limits: JournalLimits) { byteCountMax = 2 * limits.stepByteCount }

    /// The files owe slightly more than the journal has written, so that the backlog of a burst shrinks.
    package mutating func noteJournalWrite(of byteCount: Int64) {
        owedByteCount = min(byteCountMax, owedByteCount + byteCount + byteCount / 8)
    }

    package mutating func noteCatchUp(of byteCount: Int64) {
        owedByteCount = max(-byteCountMax, owedByteCount - byteCount)
    }

    /// Whether a log that relies on the record at `start` should catch up before it is behind.
    ///
    /// If all logs start at a fifth of the ring, the last one has its turn just before half of the ring.
    package func isDue(_ start: Int64, in ring: JournalRing) -> Bool {
        ring.load == .sustained && owedByteCount > 0 && ring.position - start > ring.capacity / 5
    }
}
