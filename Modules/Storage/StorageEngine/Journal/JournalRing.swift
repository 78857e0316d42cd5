// SPDX-License-Identifier: Apache-2.0

/// Where a journal's records go, how large its ring is, and how urgently the oldest part must become free.
///
/// A position counts all bytes ever written, so it keeps growing when the ring wraps. The ring can grow only at the end
/// of a lap, by going on instead of wrapping.
package struct JournalRing: Sendable {
    private static let capacityMin = 4 * Int64(DiskBlock.byteCount)

    let limits: JournalLimits
    package var load = JournalLoad.Level.calm
    package private(set) var capacity: Int64
    /// How large the free space lets the ring become for its number of logs, and for files that lag.
    private var crowdedCapacityMax: Int64 = 0
    private var burstCapacityMax: Int64 = 0
    /// The position that lies at the start of the file.
    private var lapStart: Int64 = 0
    /// How often in this lap a log has begun to rely on the journal. Each time costs a synchronize of its file later.
    var joinCount: Int64 = 0
    /// Where the next record goes.
    package private(set) var position: Int64 = 0
    /// No log relies on anything before this position.
    private(set) var tail: Int64 = 0
    /// How far the finished catch-ups allow the journal to write while room is short.
    private var grantedPosition: Int64 = 0

    package init(_ limits: JournalLimits) {
        self.limits = limits
        capacity = max(Self.capacityMin, Self.wholeBlocks(min(limits.byteCount, limits.firstByteCount)))
    }

    private static func wholeBlocks(_ count: Int64) -> Int64 { count - count % Int64(DiskBlock.byteCount) }

    private static func recordLimit(in capacity: Int64) -> Int64 {
        min(Int64(Journal.recordByteCountMax), wholeBlocks(capacity / 4))
    }

    /// The size limit of one record, and the room that must be free before one is begun.
    var recordLimit: Int64 { Self.recordLimit(in: capacity) }
    var isFull: Bool { position + recordLimit - tail > capacity }
    var filePosition: Int64 { position - lapStart }
    /// A record never wraps, so the lap ends as soon as the largest one would not fit.
    var isAtEndOfLap: Bool { filePosition + recordLimit > capacity }

    mutating func advance(by byteCount: Int64) {
        precondition(filePosition + byteCount <= capacity, "the record at \(position) leaves a ring of \(capacity)")
        precondition(position + byteCount - tail <= capacity, "the record at \(position) overwrites \(tail)")
        position += byteCount
    }

    /// Allows everything before `start` to be overwritten.
    package mutating func release(before start: Int64) {
        precondition(start >= tail, "\(start) is needed again after everything before \(tail) was released")
        precondition(start <= position, "everything before \(start) is released, and \(position) bytes are written")
        tail = start
    }

    // MARK: Size

    var mayGrow: Bool { capacity < max(limits.byteCount, limits.burstByteCount) }

    /// - Parameter byteCount: The journal's own file and its share of the free space.
    mutating func noteSpace(_ byteCount: Int64, isSharedWithLogs: Bool) {
        let most = byteCount / 4 * 3
        crowdedCapacityMax = Self.wholeBlocks(min(limits.byteCount, most))
        burstCapacityMax = Self.wholeBlocks(min(limits.burstByteCount, isSharedWithLogs ? byteCount / 8 : most))
    }

    /// Doubles the ring if the files lag or had to be synchronized for every few entries, and wraps otherwise.
    mutating func endLap() {
        let lags = load == .burst || position - tail > capacity / 4 * 3
        let isTooShort = joinCount * Journal.crowdedEntryByteCountMax > capacity || capacity < limits.firstByteCount
        let longer = min(capacity * 2, max(lags ? burstCapacityMax : 0, isTooShort ? crowdedCapacityMax : 0))
        if tail >= lapStart, longer >= capacity + Self.recordLimit(in: longer) { capacity = longer } else { wrap() }
    }

    /// Ends the ring before the record at `start`, for which the file could not grow.
    mutating func maybeWrap(before start: Int64) -> Bool {
        guard start - lapStart >= Self.capacityMin, (lapStart...start).contains(tail) else { return false }
        capacity = start - lapStart
        burstCapacityMax = 0
        wrap()
        return true
    }

    private mutating func wrap() {
        lapStart += capacity
        position = lapStart
        joinCount = 0
    }

    // MARK: Urgency

    /// How far beyond `start` the journal can write, if the ring grows as far as it may.
    private func reach(from start: Int64) -> Int64 {
        let size = start >= lapStart ? max(capacity, burstCapacityMax) : capacity
        return size - Self.recordLimit(in: size)
    }

    /// Whether a log that relies on the record at `start` should catch up now.
    package func isBehind(_ start: Int64) -> Bool {
        switch load {
        case .calm: position - start > min(capacity, limits.byteCount) / 2
        case .burst: position - start > reach(from: start) / 4 * 3
        case .sustained: position - start > capacity / 2
        }
    }

    /// Whether the next write should wait for a catch-up. Otherwise the ring would fill up, and then stop all at once.
    package var isHeldBack: Bool { position > allowedPosition }

    private var allowedPosition: Int64 { max(grantedPosition, tail + reach(from: tail) / 16 * 13) }

    /// Gives the journal one catch-up's share of the remaining room, so that the room lasts until all are done.
    package mutating func noteCatchUp(remainingCount: Int) {
        // Shares are not saved up, or the journal could later use all the room at once.
        let start = min(position + limits.stepByteCount, allowedPosition)
        let room = max(0, tail + reach(from: tail) - start)
        grantedPosition = start + room / Int64(remainingCount + 2)
    }

    func checkInvariants() {
        precondition(tail <= position, "the tail \(tail) is ahead of \(position)")
        precondition(position - tail <= capacity, "\(tail)..<\(position) is in use of \(capacity) bytes")
        precondition(position.isMultiple(of: Int64(DiskBlock.byteCount)), "\(position) begins no block")
        precondition(!isAtEndOfLap, "a record at \(position) could wrap")
    }
}
