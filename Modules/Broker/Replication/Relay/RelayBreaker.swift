// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A circuit breaker that decides whether batches for one broker wait for the object store.
///
/// Its trials use real objects, because a store that is short of bandwidth would pass a small probe.
public struct RelayBreaker: Sendable {
    public enum State: Sendable {
        /// Batches go through the store.
        case closed
        /// Batches go over the network.
        case open
        /// Batches go both ways, and nothing waits for the store.
        case halfOpen
    }

    /// The breaker opens when this many of the last `windowCount` objects have failed. Every store fails single ones.
    private static let failureCountMax = 3
    private static let windowCount = 10
    /// It closes after this many good trials in a row.
    private static let trialCount = 3
    /// The longest rest, as a multiple of the first.
    private static let restFactorMax: Int64 = 6
    /// A breaker that opens again within this time of closing rests for longer than before.
    private static let probationMilliseconds: Int64 = 60_000

    /// Whether each of the latest objects since the last change of state has arrived in time.
    private var outcomes: [Bool] = []
    /// Nil while the breaker is closed.
    private var restEnd: Instant?
    private let restMillisecondsMin: Int64
    private var restFactor: Int64 = 1
    private var probationEnd = Instant(nanoseconds: .min)

    public init(restMillisecondsMin: Int64) { self.restMillisecondsMin = restMillisecondsMin }

    public func state(at now: Instant) -> State {
        guard let restEnd else { return .closed }
        return now < restEnd ? .open : .halfOpen
    }

    /// Notes whether an object has reached the broker in time.
    public mutating func note(hasArrived: Bool, at now: Instant) {
        switch state(at: now) {
        // This object was under way when the breaker opened.
        case .open: break
        case .halfOpen:
            guard hasArrived else { return open(isRelapse: true, at: now) }
            outcomes.append(true)
            guard outcomes.count == Self.trialCount else { return }
            outcomes = []
            restEnd = nil
            probationEnd = now.advanced(byMilliseconds: Self.probationMilliseconds)
        case .closed:
            outcomes = outcomes.suffix(Self.windowCount - 1) + [hasArrived]
            if outcomes.count(where: { !$0 }) == Self.failureCountMax { open(isRelapse: now < probationEnd, at: now) }
        }
    }

    private mutating func open(isRelapse: Bool, at now: Instant) {
        restFactor = isRelapse ? min(2 * restFactor, Self.restFactorMax) : 1
        restEnd = now.advanced(byMilliseconds: restFactor * restMillisecondsMin)
        outcomes = []
    }
}
