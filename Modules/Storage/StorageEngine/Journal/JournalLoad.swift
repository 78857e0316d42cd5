// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Tells from a journal's writes whether the disk has time for the segments.
package struct JournalLoad: Sendable {
    package enum Level: Sendable {
        case calm
        /// The journal keeps the disk busy, so files catch up only when the ring needs room.
        case burst
        /// The burst has not ended. Waiting gains nothing any more, and would make truncations and stops slow.
        case sustained
    }

    package static let windowMilliseconds: Int64 = 250
    /// Half of the time after which Linux writes dirty pages back by itself.
    private static let burstMillisecondsMax: Int64 = 15_000
    /// A shorter pause begins no new burst. Producers also pause because they wait for another shard's files.
    private static let pauseMillisecondsMin: Int64 = 2_000

    package private(set) var level = Level.calm
    private let busyByteCount: Int64
    private let busyWriteByteCount: Int64
    /// After this much, the ring needs room in any case.
    private let burstByteCountMax: Int64
    private var burstByteCount: Int64 = 0
    private var burstStart: Instant
    /// Until then, a busy journal continues the previous burst.
    private var pauseEnd: Instant
    private var windowStart: Instant
    /// What was written in this window, and how long that took.
    private var byteCount: Int64 = 0
    private var nanoseconds: Int64 = 0
    private var writeCount: Int64 = 0
    private var lastEnd: Instant

    package init(_ limits: JournalLimits, at now: Instant) {
        busyByteCount = limits.busyByteCount
        busyWriteByteCount = limits.busyWriteByteCount
        lastEnd = now
        burstByteCountMax = max(limits.byteCount, limits.burstByteCount) / 4 * 3
        burstStart = now
        pauseEnd = now
        windowStart = now
    }

    /// - Returns: Whether a burst has begun. The caller must then call `endWindow` until the level is calm again.
    package mutating func noteWrite(of count: Int64, from start: Instant, to now: Instant) -> Bool {
        if level == .calm, start > windowStart.advanced(byMilliseconds: Self.windowMilliseconds) {
            beginWindow(at: start)
        }
        byteCount += count
        burstByteCount += count
        writeCount += 1
        // The time in which two writes overlap counts once.
        nanoseconds += now.nanoseconds - max(start, exchange(&lastEnd, with: now)).nanoseconds
        guard level == .calm, isBusy(at: now) else { return false }
        if now >= pauseEnd {
            burstStart = now
            burstByteCount = 0
        }
        level = busyLevel(at: now)
        beginWindow(at: now)
        return true
    }

    /// - Parameter isHeldBack: Whether the journal had to wait for the files in this window, and wrote less for that.
    package mutating func endWindow(at now: Instant, isHeldBack: Bool) {
        if !isHeldBack, !isBusy(at: now) {
            level = .calm
            pauseEnd = now.advanced(byMilliseconds: Self.pauseMillisecondsMin)
        } else {
            level = busyLevel(at: now)
        }
        beginWindow(at: now)
    }

    private func busyLevel(at now: Instant) -> Level {
        let hasLasted = now > burstStart.advanced(byMilliseconds: Self.burstMillisecondsMax)
        return hasLasted || burstByteCount > burstByteCountMax ? .sustained : .burst
    }

    /// Small writes can fill the time of an idle disk, and many bytes may be little for a fast one, so both count. So
    /// does the size of the writes.
    private func isBusy(at now: Instant) -> Bool {
        byteCount >= max(busyByteCount, writeCount * busyWriteByteCount)
            && 4 * nanoseconds >= now.nanoseconds - windowStart.nanoseconds
    }

    private mutating func beginWindow(at now: Instant) {
        windowStart = now
        byteCount = 0
        nanoseconds = 0
        writeCount = 0
    }
}
