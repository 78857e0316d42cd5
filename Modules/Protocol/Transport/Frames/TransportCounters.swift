// SPDX-License-Identifier: Apache-2.0

/// Counters for the connections of one loop since it started. Only `openCount` and `heldByteCount` can decrease.
public struct TransportCounters: Hashable, Sendable {
    public var openCount = 0
    public var acceptedCount: UInt64 = 0
    /// Connections refused because the listener, or the peer's address, had reached its connection limit.
    public var rejectedByTotalCount: UInt64 = 0
    public var rejectedByAddressCount: UInt64 = 0
    /// Refused because the peer's address made too many connections a second.
    public var rejectedByRateCount: UInt64 = 0
    /// Connections that failed the TLS handshake, or that the peer abandoned during it.
    public var rejectedByTLSCount: UInt64 = 0
    /// Connections that were delayed by the listener's rate limit.
    public var delayedCount: UInt64 = 0
    /// Connections that have left this loop for another.
    public var movedCount: UInt64 = 0
    /// Failed `accept` calls, usually because no descriptor was free.
    public var acceptFailureCount: UInt64 = 0
    public var frameCount: UInt64 = 0
    /// Bytes received, size prefixes included.
    public var receivedByteCount: UInt64 = 0
    /// Bytes queued on sockets, files included.
    public var sentByteCount: UInt64 = 0
    /// Connections closed because of a bad size prefix, silence, too much output, a peer that stopped reading.
    public var invalidFrameCount: UInt64 = 0
    public var idleCount: UInt64 = 0
    public var slowCount: UInt64 = 0
    public var overflowCount: UInt64 = 0
    public var stallCount: UInt64 = 0
    /// Bytes currently held in partial or unanswered frames.
    public var heldByteCount = 0
    /// Rounds of work; bytes or frames per round tell how well the load coalesces.
    public var roundCount: UInt64 = 0

    public init() {}

    mutating func count(_ reason: CloseReason) {
        switch reason {
        case .peerClosed, .closedHere, .failed: break
        case .frameSizeInvalid: invalidFrameCount += 1
        case .idle: idleCount += 1
        case .tooSlow: slowCount += 1
        case .outputOverflow: overflowCount += 1
        case .outputStalled: stallCount += 1
        }
    }
}
