// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The connections of one loop that have one share of its memory for frames in common, such as those of a user.
final class FrameSender {
    /// Nil for the connections that no handler has attributed.
    let name: String?
    /// The bytes of its partial and unanswered frames.
    var heldByteCount = 0
    fileprivate var connectionCount = 0
    /// Its connections whose `isWaitingForMemory` is true, longest waiting first.
    fileprivate var waiting: [FrameConnection] = []

    fileprivate init(name: String?) { self.name = name }
}

/// Who holds a loop's memory for frames, who waits for it, and the one frame that may exceed the budget.
/// - SeeAlso: docs/contributing/decisions/0021-limits.md
struct FrameMemory {
    /// A sender may hold this many times the memory that is free. One alone thus leaves a fifth to the others.
    fileprivate static let shareFactor = 4

    let unnamed = FrameSender(name: nil)
    private var senders: [String: FrameSender] = [:]
    /// The senders that have a waiting connection, longest waiting first.
    fileprivate var waiting: [FrameSender] = []
    var overdraft: Overdraft?

    mutating func join(_ name: String) -> FrameSender {
        let sender = senders[name] ?? FrameSender(name: name)
        senders[name] = sender
        sender.connectionCount += 1
        return sender
    }

    mutating func part(from sender: FrameSender) {
        guard let name = sender.name else { return }
        sender.connectionCount -= 1
        if sender.connectionCount == 0 { senders[name] = nil }
    }

    mutating func enter(_ connection: FrameConnection) {
        if connection.sender.waiting.isEmpty { waiting.append(connection.sender) }
        connection.sender.waiting.append(connection)
    }

    mutating func leave(_ connection: FrameConnection) {
        let sender = connection.sender
        guard let index = sender.waiting.firstIndex(where: { $0 === connection }) else {
            preconditionFailure("connection \(connection.id) does not wait for memory")
        }
        sender.waiting.remove(at: index)
        if sender.waiting.isEmpty { waiting.removeAll { $0 === sender } }
    }

    /// The bytes that `sender` holds, not counting the overdraft.
    fileprivate func byteCount(of sender: FrameSender) -> Int {
        guard let overdraft, overdraft.connection.sender === sender else { return sender.heldByteCount }
        return sender.heldByteCount - overdraft.byteCount
    }

    /// The connection that gets the overdraft next: one of the sender that holds least.
    fileprivate var nextToOverdraw: FrameConnection? {
        waiting.compactMap { $0.waiting.first(where: \.mayOverdraw) }
            .min { $0.sender.heldByteCount < $1.sender.heldByteCount }
    }
}

/// The one frame of a loop that may exceed the loop's memory budget.
///
/// Without it, partial frames would wait for each other's memory forever, and a frame larger than the budget could
/// never complete. Until this frame is answered it does not count against the budget, so other frames continue as if it
/// were not there. A loop therefore holds at most its budget plus one frame.
struct Overdraft {
    let connection: FrameConnection
    /// The bytes of the frame received so far.
    private(set) var byteCount: Int
    /// Whether the whole frame has arrived and is being handled.
    private(set) var isComplete = false
    /// The frame's size and the time when it last made progress.
    private var mark: (byteCount: Int, at: Instant)

    init(of connection: FrameConnection, at now: Instant) {
        self.connection = connection
        byteCount = connection.begunByteCount
        mark = (connection.begunByteCount, now)
    }

    mutating func grow(to byteCount: Int, at now: Instant) {
        self.byteCount = byteCount
        // A trickle of bytes does not count as progress.
        if byteCount - mark.byteCount >= connection.limits.smallFrameByteCount { mark = (byteCount, now) }
    }

    mutating func complete(keeping byteCount: Int, at now: Instant) {
        self.byteCount = byteCount
        isComplete = true
        mark = (byteCount, now)
    }

    /// Whether the frame has made no progress for so long that another frame may take the overdraft.
    func isStalled(at now: Instant) -> Bool {
        now.milliseconds(since: mark.at) >= connection.limits.frameGraceMilliseconds
    }
}

extension ShardLoop {
    /// Whether `connection` may continue to read a large frame.
    func hasMemory(for connection: FrameConnection) -> Bool {
        isOverdrawing(connection)
            || frameMemory.byteCount(of: connection.sender) / FrameMemory.shareFactor
                <= freeByteCount(of: connection.limits.heldByteCountMax)
    }

    /// What is left of `budget`, not counting the overdraft.
    ///
    /// Each connection reads the beginning of a frame before it waits, so one sender with many connections can exceed
    /// the largest share. That excess is not taken from the others.
    private func freeByteCount(of budget: Int) -> Int {
        let shareMax = budget - budget / (FrameMemory.shareFactor + 1)
        let excess = frameMemory.waiting.reduce(0) { $0 + max(0, frameMemory.byteCount(of: $1) - shareMax) }
        return budget - max(0, counters.heldByteCount - (frameMemory.overdraft?.byteCount ?? 0) - excess)
    }

    /// Whether the frame that `connection` is receiving holds the overdraft.
    private func isOverdrawing(_ connection: FrameConnection) -> Bool {
        guard let overdraft = frameMemory.overdraft else { return false }
        return overdraft.connection === connection && !overdraft.isComplete
    }

    /// Resumes as many waiting connections as there is memory for, or lets one overdraw if there is none.
    ///
    /// Called at the end of a round, because the frames answered in that round have freed their memory.
    func shareOutMemory() {
        guard !frameMemory.waiting.isEmpty, let first = frameMemory.waiting[0].waiting.first else { return }
        if !hasMemory(for: first) { letOneOverdraw() }
        var free = freeByteCount(of: first.limits.heldByteCountMax)
        for sender in frameMemory.waiting {
            var held = frameMemory.byteCount(of: sender)
            while let next = sender.waiting.first, held / FrameMemory.shareFactor <= free {
                // Assume that its next read brings as many bytes again.
                (held, free) = (held + next.begunByteCount, free - next.begunByteCount)
                next.stopWaitingForMemory()
            }
        }
    }

    private func letOneOverdraw() {
        guard frameMemory.overdraft == nil, let next = frameMemory.nextToOverdraw else { return }
        frameMemory.overdraft = Overdraft(of: next, at: coarseNow)
        next.stopWaitingForMemory()
    }

    /// Updates the overdraft after a read, if the frame of `connection` holds it.
    func updateOverdraft(of connection: FrameConnection, isComplete: Bool) {
        guard isOverdrawing(connection) else { return }
        if !isComplete {
            frameMemory.overdraft?.grow(to: connection.begunByteCount, at: coarseNow)
        } else if connection.keptByteCount > 0 {
            frameMemory.overdraft?.complete(keeping: connection.keptByteCount, at: coarseNow)
        } else {
            frameMemory.overdraft = nil
        }
    }

    /// Ends the overdraft if `connection` holds it.
    func endOverdraft(of connection: FrameConnection) {
        if frameMemory.overdraft?.connection === connection { frameMemory.overdraft = nil }
    }

    /// Takes the overdraft away from a stalled frame if other frames are waiting for it.
    ///
    /// A peer that stopped sending is disconnected, because its partial frame would stay in memory. A peer that is
    /// waiting for a slow response (because of a slow replica, say) stays connected.
    func reviewOverdraft() {
        guard let overdraft = frameMemory.overdraft, overdraft.isStalled(at: coarseNow),
            frameMemory.nextToOverdraw != nil
        else { return }
        frameMemory.overdraft = nil
        if !overdraft.isComplete, overdraft.connection.isReading { overdraft.connection.cut(.tooSlow) }
    }
}
