// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
public import Primitives

/// The objects of one partition that wait to be deleted, and the time of the next sweep for those that are not known.
///
/// Nothing here is durable. A sweep finds again whatever the queue forgets.
public struct GarbageQueue: Sendable {
    public static let pathCountMax = 10_000
    private static let sweepPauseMillisecondsMin: Int64 = 100
    private static let sweepPauseMillisecondsMax: Int64 = 86_400_000

    /// How long garbage stays in the store, for readers on replicas that have an earlier pointer.
    public var graceMilliseconds: Int64
    private var waiting = Deque<(path: String, since: Instant)>()
    private var paths: Set<String> = []
    /// When the latest round of deletions took all that was due.
    private var lastRound: Instant?
    /// When objects that nobody knows of may last have been made, or when the latest sweep began.
    private var sweepBase: Instant
    /// How many sweeps have begun since such objects may last have been made.
    private var sweepCount = 0

    /// A new leader knows nothing of what its predecessors have left, so it begins with a sweep after one grace.
    public init(graceMilliseconds: Int64, at now: Instant) {
        (self.graceMilliseconds, sweepBase) = (graceMilliseconds, now)
    }

    /// Whether a sweep should wait until some objects are deleted.
    public var isCrowded: Bool { waiting.count > Self.pathCountMax / 2 }

    public mutating func add(_ garbage: [String], at now: Instant) {
        for path in garbage {
            guard waiting.count < Self.pathCountMax else { return suspectMore(at: now) }
            if paths.insert(path).inserted { waiting.append((path, now)) }
        }
    }

    /// Whether a round of deletions is due. Each costs a listing, so rounds are a grace apart unless objects are left.
    public func hasDue(at now: Instant) -> Bool {
        hasPassed(waiting.first?.since, at: now) && (lastRound == nil || hasPassed(lastRound, at: now))
    }

    private func hasPassed(_ since: Instant?, at now: Instant) -> Bool {
        since.map { $0.advanced(byMilliseconds: graceMilliseconds) <= now } ?? false
    }

    /// Removes and returns the oldest objects whose grace has passed.
    public mutating func takeDue(countMax: Int, at now: Instant) -> [String] {
        var due: [String] = []
        while due.count < countMax, hasDue(at: now) { due.append(waiting.removeFirst().path) }
        if !due.isEmpty, !hasDue(at: now) { lastRound = now }
        paths.subtract(due)
        return due
    }

    /// Leaves all waiting objects to a sweep, so that a store which deletes nothing does not fill the memory.
    public mutating func forget(at now: Instant) {
        (waiting, paths) = ([], [])
        suspectMore(at: now)
    }

    /// Notes that the folder may have garbage which is not in the queue. A sweep that is already near is not put off.
    public mutating func suspectMore(at now: Instant) {
        if sweepCount > 0 { (sweepBase, sweepCount) = (now, 0) }
    }

    /// A PUT that has failed may land at any later time. So sweeps go on, at pauses that grow fourfold up to a day.
    public func isSweepDue(at now: Instant) -> Bool {
        let backoff = Backoff(
            firstMilliseconds: max(graceMilliseconds, Self.sweepPauseMillisecondsMin),
            atMost: Self.sweepPauseMillisecondsMax)
        return sweepBase.advanced(byMilliseconds: backoff.milliseconds(afterPauses: 2 * sweepCount)) <= now
    }

    public mutating func beginSweep(at now: Instant) { (sweepBase, sweepCount) = (now, sweepCount + 1) }
}
