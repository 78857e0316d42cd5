// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
public import Primitives
import Synchronization

#if canImport(Glibc)
    import Glibc
#endif

/// The thread of one shard: a pinned event loop, and the only place where the shard's state is touched.
///
/// Work arrives in rounds: frames from a socket, items from the mailbox, a timer, a descriptor that became readable.
/// When all ready work is done, or after enough bytes or time, the round ends: the `onRoundEnd` hooks run (the disk
/// hands over what was submitted), then every connection that was written to is flushed once.
public final class ShardLoop: @unchecked Sendable {
    // Proof of @unchecked: `mailbox` is a mutex, the `let`s are immutable; every other stored property is touched
    // on the loop only, which each method that is not documented as callable from anywhere checks.

    /// Position in its group, from 0.
    public let index: Int
    let eventLoop: any EventLoop
    /// Nil outside the simulator.
    let host: (any LoopHost)?
    /// The credentials for RPC connections opened from this loop.
    package let credentials: RPCCredentials
    private let mailbox = Mutex(Mailbox())
    /// Tasks that answer calls of this loop's connections and have not ended.
    let handlerTaskCount = Atomic(0)
    /// The array that the last drain emptied, kept for reuse so that bursts do not allocate.
    private var drained: [MailboxItem] = []
    private var roundEndHooks: [() -> Void] = []
    private var isRoundEndScheduled = false
    /// The bytes of the complete frames that this round has received.
    var roundByteCount = 0
    /// When the first read of this round ended.
    private var roundStart: Instant?
    private var unflushed: [FrameConnection] = []
    /// A spare array that is swapped with `unflushed`, so that a round does not allocate.
    private var flushing: [FrameConnection] = []
    var receiveBuffers = BufferPool(byteCount: FrameReceiver.readByteCountMax, countMax: 8)
    var outputBuffers = BufferPool(byteCount: 64 << 10, countMax: 32)
    var connections = ConnectionTable()
    var frameMemory = FrameMemory()
    /// `now` as of the last sweep: good enough for idleness and free of cost.
    var coarseNow: Instant
    /// What the connections of this loop have done so far. Read on the loop.
    public internal(set) var counters = TransportCounters()

    init(index: Int, eventLoop: any EventLoop, credentials: RPCCredentials, host: (any LoopHost)? = nil) {
        self.index = index
        self.eventLoop = eventLoop
        self.credentials = credentials
        self.host = host
        coarseNow = Instant(nanoseconds: Int64(NIODeadline.now().uptimeNanoseconds))
    }

    /// Most items that may wait in a mailbox. Each sender bounds what it has in flight, so more means a bound is
    /// missing.
    public static let mailboxCountMax = 1 << 20

    // MARK: Time

    /// The monotonic clock, the same for all loops of the process. Callable from anywhere.
    public var now: Instant { host?.now ?? Instant(nanoseconds: Int64(NIODeadline.now().uptimeNanoseconds)) }

    /// The system's wall clock, which may jump. Callable from anywhere.
    public var wallClock: Timestamp { host?.wallClock ?? SteadyClock.systemTime }

    /// Both clocks, for a `SteadyClock`, which gives the time to store and to measure age by. Callable from anywhere.
    package var machineTime: SteadyClock.Reading { SteadyClock.Reading(system: wallClock, now: now) }

    /// Runs `work` on the loop at `deadline` or as soon after as it gets there. Call it on the loop.
    @discardableResult
    public func schedule(at deadline: Instant, _ work: @escaping () -> Void) -> ShardTimer {
        preconditionCurrent()
        let timer = ShardTimer(loop: self, work: work)
        timer.arm(at: deadline)
        return timer
    }

    /// Runs `work` once, `milliseconds` from now. Call it on the loop.
    @discardableResult
    public func schedule(afterMilliseconds milliseconds: Int64, _ work: @escaping () -> Void) -> ShardTimer {
        schedule(at: now.advanced(byMilliseconds: milliseconds), work)
    }

    // MARK: Mailbox

    /// Appends `work` to the mailbox: run on the loop, in order of the calls. Callable from anywhere, the loop
    /// included.
    ///
    /// A burst wakes the loop once, not per item.
    public func execute(_ work: @escaping @Sendable () -> Void) {
        let isFirst = mailbox.withLock { $0.append(work) }
        if isFirst { eventLoop.execute { self.drainMailbox() } }
    }

    /// Drops all work submitted from now on, because the thread is ending. Callable from anywhere.
    func closeMailbox() { mailbox.withLock { $0.isClosed = true } }

    /// Items waiting now and the most that ever waited. Callable from anywhere.
    public var mailboxBacklog: (count: Int, peak: Int) { mailbox.withLock { ($0.items.count, $0.countPeak) } }

    /// Runs the queued items. Items that arrive meanwhile schedule another drain, so that sockets get their turn.
    private func drainMailbox() {
        var items = drained
        drained = []
        mailbox.withLock { swap(&$0.items, &items) }
        // The sockets that were ready have had their turn. If they brought nothing, the round can end without a task.
        let endsRound = !exchange(&isRoundEndScheduled, with: true)
        for item in items { item.run() }
        items.removeAll(keepingCapacity: items.capacity <= 4096)
        drained = items
        guard endsRound else { return roundHasWork() }
        if mailbox.withLock({ $0.items.isEmpty }) { endRound() } else { eventLoop.execute { self.endRound() } }
    }

    // MARK: Rounds

    /// Calls `hook` at the end of each round of work, after the work and before connections are flushed.
    ///
    /// Hooks run in the order they were added, for the life of the loop. Call it on the loop.
    public func onRoundEnd(_ hook: @escaping () -> Void) {
        preconditionCurrent()
        roundEndHooks.append(hook)
    }

    /// Makes sure that the current round ends with the hooks and a flush. Call it on the loop.
    ///
    /// NIO runs tasks after the sockets that were ready, so one end serves all of them.
    public func roundHasWork() {
        guard !isRoundEndScheduled else { return }
        isRoundEndScheduled = true
        eventLoop.execute { self.endRound() }
    }

    /// A round ends early once it has received this much, so that the bytes are written while the processor's cache
    /// still has them.
    static let roundByteCountMax = 192 << 10
    /// It also ends after this time, so that small requests that cost much do not hold back the answers before them.
    static let roundMillisecondsMax: Int64 = 5

    /// Called when a socket has delivered all frames of one read.
    func readEnded() {
        guard roundByteCount < Self.roundByteCountMax else { return endRound() }
        let now = now
        let start = roundStart ?? now
        roundStart = start
        if now.milliseconds(since: start) >= Self.roundMillisecondsMax { endRound() } else { roundHasWork() }
    }

    func flushAtRoundEnd(_ connection: FrameConnection) {
        unflushed.append(connection)
        roundHasWork()
    }

    private func endRound() {
        counters.roundCount += 1
        (roundByteCount, roundStart, isRoundEndScheduled) = (0, nil, true)
        for hook in roundEndHooks { hook() }
        // The flush below sends what the hooks wrote, so their writes need no round of their own.
        isRoundEndScheduled = false
        // Flushing can call handlers, which can write again: that belongs to the next round.
        swap(&unflushed, &flushing)
        for connection in flushing { connection.flush() }
        flushing.removeAll(keepingCapacity: true)
        shareOutMemory()
    }

    // MARK: Identity

    /// Whether the caller runs on this loop. Callable from anywhere.
    public var isCurrent: Bool { eventLoop.inEventLoop }

    /// Traps when the caller is not on this loop.
    public func preconditionCurrent() {
        precondition(eventLoop.inEventLoop, "shard loop \(index) called from another thread")
    }
}

/// Wraps a closure, because an array of bare closures would need an extra allocation for each.
private struct MailboxItem: Sendable {
    let run: @Sendable () -> Void
}

/// What waits to be run on a loop.
private struct Mailbox: Sendable {
    var items: [MailboxItem] = []
    var countPeak = 0
    var isClosed = false

    /// Whether the mailbox was empty, so that the loop must be woken.
    mutating func append(_ work: @escaping @Sendable () -> Void) -> Bool {
        guard !isClosed else { return false }
        items.append(MailboxItem(run: work))
        countPeak = max(countPeak, items.count)
        precondition(items.count <= ShardLoop.mailboxCountMax, "\(items.count) items wait in one mailbox")
        return items.count == 1
    }
}
