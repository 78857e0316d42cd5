// SPDX-License-Identifier: Apache-2.0

/// Limits the rate of replica moves on a broker so that client latency stays normal.
///
/// The driver reports measurements window by window, and copies no faster than `bytesPerSecond` in the next window.
/// Latencies are compared with a baseline that is learned while nothing is copied. The minimum rate is kept whatever it
/// costs, so latencies at that rate also become the baseline.
/// - SeeAlso: docs/decisions/0023-moves-give-way.md
public struct MovePace: Sendable {
    /// The measurements of about one second. The rate changes once per window.
    public struct Window: Sendable {
        /// How long producers waited for this broker's responses.
        public var producers: Waits
        /// How long leaders waited for this broker as an in-sync follower.
        public var leaders: Waits
        /// Bytes sent and received for moves.
        public var copiedByteCount: Int64
        /// Whether there was more to copy than the rate allowed.
        public var isHeldBack: Bool

        public init(
            producers: Waits = Waits(), leaders: Waits = Waits(), copiedByteCount: Int64 = 0, isHeldBack: Bool = false
        ) {
            (self.producers, self.leaders) = (producers, leaders)
            (self.copiedByteCount, self.isHeldBack) = (copiedByteCount, isHeldBack)
        }

        /// Also true while held back, because paying for one large batch can take more than a window.
        public var isCopying: Bool { copiedByteCount > 0 || isHeldBack }

        /// Combines the measurements of two shards for the same period.
        public static func + (left: Window, right: Window) -> Window {
            Window(
                producers: left.producers + right.producers, leaders: left.leaders + right.leaders,
                copiedByteCount: left.copiedByteCount + right.copiedByteCount,
                isHeldBack: left.isHeldBack || right.isHeldBack)
        }
    }

    /// With fewer samples a window is not judged, and its samples carry over to the next.
    static let sampleCountMin: Int64 = 16
    /// After this many windows with too few samples, the broker counts as idle and the rate may rise.
    static let quietCountMax = 3
    /// After this many windows at the minimum rate, high latency is no longer attributed to the copying.
    static let flooredCountMax = 3

    /// The current rate, between `least` and `greatest`.
    public private(set) var bytesPerSecond: Int64
    /// How often the rate was lowered because latency rose above the baseline.
    public private(set) var slowdownCount: UInt64 = 0
    private var least: Int64
    private var greatest: Int64
    private var producers = UsualWait()
    private var leaders = UsualWait()
    /// Slow start: the rate doubles until latency rises.
    private var isStarting = true
    /// Set for the window after a slowdown, which is ignored because its waits began before the slowdown.
    private var isSettling = false
    private var quietCount = 0
    private var flooredCount = 0

    /// - Precondition: `least` is positive.
    public init(least: Int64, greatest: Int64) {
        precondition(least > 0 && greatest > 0, "copying at \(least) to \(greatest) bytes a second")
        self.least = min(least, greatest)
        self.greatest = greatest
        bytesPerSecond = self.least
    }

    /// Changes the bounds. If `least` exceeds `greatest`, `greatest` wins.
    public mutating func change(least: Int64, greatest: Int64) {
        precondition(least > 0 && greatest > 0, "copying at \(least) to \(greatest) bytes a second")
        self.least = min(least, greatest)
        self.greatest = greatest
        bytesPerSecond = min(max(bytesPerSecond, self.least), greatest)
    }

    /// Sets the rate of the next window from the one that has just ended.
    public mutating func ended(_ window: Window) {
        let latencyChange = max(producers.judge(window.producers), leaders.judge(window.leaders))
        guard window.isCopying else { return rest() }
        guard !isSettling else { return isSettling = false }
        quietCount = latencyChange == .nothing ? quietCount + 1 : 0
        switch latencyChange {
        case .nothing:
            if quietCount >= Self.quietCountMax, window.isHeldBack { raise(by: bytesPerSecond) }
        case .usual:
            learn(isLonger: bytesPerSecond == least)
            guard window.isHeldBack else { return }
            raise(by: isStarting ? bytesPerSecond : max(1, greatest / 64))
        case .longer: lower(to: bytesPerSecond / 2)
        case .muchLonger: lower(to: least)
        }
    }

    /// Called while nothing is copied: learns the current latency as the baseline, and makes the next
    /// move start slowly.
    private mutating func rest() {
        learn(isLonger: true)
        bytesPerSecond = least
        (isStarting, isSettling) = (true, false)
        (quietCount, flooredCount) = (0, 0)
    }

    private mutating func raise(by difference: Int64) {
        bytesPerSecond += min(difference, greatest - bytesPerSecond)
        flooredCount = 0
    }

    private mutating func lower(to rate: Int64) {
        isStarting = false
        guard bytesPerSecond > least else {
            flooredCount += 1
            if flooredCount > Self.flooredCountMax { learn(isLonger: true) }
            return
        }
        bytesPerSecond = max(rate, least)
        slowdownCount += 1
        isSettling = true
        flooredCount = 0
    }

    private mutating func learn(isLonger: Bool) {
        producers.learn(isLonger: isLonger)
        leaders.learn(isLonger: isLonger)
    }
}

/// How the latency of a window compares with the baseline.
private enum LatencyChange: Int, Comparable {
    /// There were too few samples to tell.
    case nothing
    case usual
    case longer
    case muchLonger

    static func < (left: LatencyChange, right: LatencyChange) -> Bool { left.rawValue < right.rawValue }
}

/// The baseline for one kind of wait: its mean, smoothed over about eight windows.
private struct UsualWait: Sendable {
    private var nanoseconds: Int64?
    /// Samples collected until there are enough to judge.
    private var gathered = Waits()
    private var latest: Int64?

    /// More than an eighth above the baseline is `.longer`; more than twice the baseline is `.muchLonger`.
    mutating func judge(_ waits: Waits) -> LatencyChange {
        gathered = gathered + waits
        latest = nil
        guard gathered.count >= MovePace.sampleCountMin, let mean = gathered.mean else { return .nothing }
        gathered = Waits()
        latest = mean
        guard let usual = nanoseconds else { return .usual }
        if mean > 2 * usual { return .muchLonger }
        return mean > usual + usual / 8 ? .longer : .usual
    }

    /// Adds the last window's mean to the baseline with a weight of one eighth, capped at twice the baseline. The
    /// baseline rises only if `isLonger` is true.
    mutating func learn(isLonger: Bool) {
        guard let latest else { return }
        guard let usual = nanoseconds else { return nanoseconds = latest }
        guard isLonger || latest < usual else { return }
        nanoseconds = usual + (min(latest, 2 * usual + 8) - usual) / 8
    }
}
