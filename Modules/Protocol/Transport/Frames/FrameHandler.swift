// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Serves one connection. Every method is called on the connection's loop.
///
/// `opened` is called first and `closed` last, with any number of other calls in between.
public protocol FrameHandler: AnyObject {
    /// The connection is established and can be written to.
    func opened(_ connection: FrameConnection)

    /// One complete frame, without its size prefix.
    ///
    /// It shares the memory of the whole read (up to 256 KiB, or the frame alone when it is larger): copy what outlives
    /// the request, else a small frame keeps much memory.
    func received(_ frame: SharedBytes)

    /// The beginning of the first large frame, if the connection is not attributed to a sender yet. Optional.
    func receiving(_ beginning: SharedBytes)

    /// All frames that one read completed have been delivered. Optional; the broker flushes at the end of the round.
    func receivedAll()

    /// The peer reads slower than we write (false), or has caught up (true): a good time to pause and resume reading.
    func writabilityChanged(_ isWritable: Bool)

    /// The listener is closing: take no new work, finish what is in progress, then `close` the connection.
    func draining()

    /// The connection is gone; writes go nowhere from here on.
    func closed(_ reason: CloseReason)
}

extension FrameHandler {
    public func receiving(_ beginning: SharedBytes) {}
    public func receivedAll() {}
}

/// Why a connection ended.
public enum CloseReason: Hashable, Sendable {
    /// The peer closed it normally.
    case peerClosed
    /// `close`, `abort` or `move` was called.
    case closedHere
    /// The size prefix was negative, or outside the limits for a frame.
    case frameSizeInvalid(Int32)
    /// Nothing was received for the idle time and nothing waited to be sent.
    case idle
    /// The first complete frame did not arrive in time, or a partial frame arrived too slowly.
    case tooSlow
    /// The pending output exceeded its limit.
    case outputOverflow
    /// The peer read none of the pending output within the time allowed.
    case outputStalled
    /// The system reported an error such as reset, unreachable or timed out. `errno` is 0 if there is none.
    case failed(errno: Int32)
}

/// Bounds of one connection and of all of them together.
public struct ConnectionLimits: Hashable, Sendable {
    /// Largest payload a size prefix may announce.
    public var frameByteCountMax = 100 << 20
    /// Smallest payload a size prefix may announce: a Kafka request header has 8 bytes before its client id.
    public var frameByteCountMin = 8
    /// Bytes that may wait to be sent before the connection is cut. Files count with their length.
    public var outputByteCountMax = 256 << 20
    /// `writabilityChanged(false)` above the first, `(true)` below the second.
    public var outputHighWatermark = 1 << 20
    public var outputLowWatermark = 256 << 10
    /// Time without a received byte after which a connection is closed, unless something waits to be sent
    /// (Kafka's `connections.max.idle.ms`).
    public var idleMilliseconds: Int64 = 600_000
    /// The time in which a peer must read some of its pending output. The kernel asks for more only when about a third
    /// of its send buffer (up to 4 MiB) is free, so a peer must read about that much in this time.
    public var stallMilliseconds: Int64 = 30_000
    /// Time from the start of a connection in which its first whole frame must come.
    public var firstFrameMilliseconds: Int64 = 30_000
    /// Time from its first byte in which a frame must be complete.
    public var frameMilliseconds: Int64 = 60_000
    /// The minimum rate of a partial frame in bytes per second, checked once it is `frameGraceMilliseconds` old.
    public var frameRateMin = 1_024
    public var frameGraceMilliseconds: Int64 = 10_000
    /// One loop's memory budget for partial and unanswered frames. Above a sender's share of it, its frames larger than
    /// `smallFrameByteCount` are read one at a time, whatever their size, and the deadlines of the waiting ones keep
    /// running. A peer that holds them up by sending less than `smallFrameByteCount` in `frameGraceMilliseconds` is
    /// disconnected.
    public var heldByteCountMax = 64 << 20
    public var smallFrameByteCount = 64 << 10
    /// Open connections of one listener, and of one address on it. More are closed at once and counted.
    public var connectionCountMax = 10_000
    public var connectionCountPerAddressMax = 1_000
    /// Overrides of `connectionCountPerAddressMax` for single addresses.
    public var connectionCountMaxByAddress: [String: Int] = [:]
    /// The new connections per second that a listener serves at once. Further ones wait their turn, unread.
    public var connectionRateMax = Int(Int32.max)

    /// The defaults, each of which can be changed.
    public init() {}
}
