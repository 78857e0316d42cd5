// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Decides when and where a call makes its next attempt, and remembers what each host has asked for.
///
/// It is a pure value: `Retrier` supplies the time and does the waiting.
/// - SeeAlso: docs/contributing/internals/remote-calls.md
package struct RetryPolicy: Sendable {
    package enum Step: Equatable, Sendable {
        /// `host` is an index into the call's hosts.
        case attempt(host: Int, withinMilliseconds: Int64)
        /// Ask again afterwards, because another call may be told to pause meanwhile.
        case wait(milliseconds: Int64)
        /// The next attempt could begin only after this time; nil if there must be none.
        case giveUp(pauseMilliseconds: Int64?)
    }

    /// The progress of one call.
    package struct Call: Sendable {
        fileprivate struct Target {
            let name: String
            var faultCount = 0, outageCount = 0
            var readyAt: Instant
        }

        fileprivate let terms: CallTerms
        fileprivate let deadline: Instant
        fileprivate var targets: [Target]
        /// How much longer the call may wait.
        fileprivate var patienceMilliseconds: Int64
        /// Whether it has a turn at a host that gets requests at intervals.
        fileprivate var hasTurn = false

        package init(to hosts: [String], _ terms: CallTerms, at now: Instant) {
            self.terms = terms
            deadline = now.advanced(byMilliseconds: max(terms.milliseconds, 1))
            targets = hosts.map { Target(name: $0, readyAt: now) }
            // The other half is for the attempts, so that the last one does not fail for lack of time.
            patienceMilliseconds = terms.retries ? terms.milliseconds / 2 : 0
        }
    }

    private struct Host {
        var failedAt = Instant(nanoseconds: .min)
        var pausedUntil = Instant(nanoseconds: .min)
        var pacedUntil = Instant(nanoseconds: .min)
        var nextTurn = Instant(nanoseconds: .min)
    }

    /// Enough for a lost connection or a single failed request. A server that is down is reported within a second.
    private static let outageCountMax = 4
    private static let backoff = Backoff(firstMilliseconds: 100, atMost: 2_000)
    /// 25 requests a second, a third of the reads that Confluent Cloud's registry allows all its clients together.
    private static let paceMilliseconds: Int64 = 40
    private static let pacedMilliseconds: Int64 = 600_000
    private static let hostCountMax = 256

    /// The hosts that have had a transient fault.
    private var hosts: [String: Host] = [:]
    private var entropy: Entropy

    package init(entropy: Entropy) { self.entropy = entropy }

    package mutating func nextStep(of call: inout Call, at now: Instant) -> Step {
        // Of the hosts that are ready, the one whose last fault is the oldest: calls stay with a host that works.
        let candidates = call.targets.enumerated().map { index, target in
            let host = hosts[target.name] ?? Host()
            return (readyAt: max(now, target.readyAt, host.pausedUntil), failedAt: host.failedAt, index: index)
        }
        guard let (readyAt, _, index) = candidates.min(by: <), readyAt != .distantFuture else {
            return .giveUp(pauseMilliseconds: nil)
        }
        let left = call.deadline.milliseconds(since: now)
        if readyAt > now || left <= 0 {
            let pause = (readyAt.nanoseconds - now.nanoseconds + 999_999) / 1_000_000
            guard pause <= call.patienceMilliseconds, pause < left else { return .giveUp(pauseMilliseconds: pause) }
            call.patienceMilliseconds -= pause
            return .wait(milliseconds: pause)
        }
        let name = call.targets[index].name
        if call.terms.retries, !call.hasTurn, let host = hosts[name], now < host.pacedUntil {
            let turn = max(now, host.nextTurn)
            (call.hasTurn, call.targets[index].readyAt) = (true, turn)
            let step = nextStep(of: &call, at: now)
            // A call that gives up takes no turn, or a burst would push the next one out of every caller's reach.
            if case .giveUp = step { return step }
            hosts[name]?.nextTurn = turn.advanced(byMilliseconds: Self.paceMilliseconds)
            return step
        }
        call.hasTurn = false
        // A silent host must leave time for those that have not been tried, if the request may go to them then.
        let shareCount = call.terms.isIdempotent ? call.targets.count { $0.faultCount == 0 } : 1
        return .attempt(host: index, withinMilliseconds: left / Int64(max(shareCount, 1)))
    }

    package mutating func note(_ fault: TransientFault, ofHost index: Int, in call: inout Call, at now: Instant) {
        remember(fault, of: call.targets[index].name, at: now)
        var target = call.targets[index]
        let ceiling = Self.backoff.milliseconds(afterPauses: target.faultCount)
        // The jitter comes on top of `Retry-After`, so that the clients that were told to pause do not return together.
        let backoff = ceiling / 2 + Int64(entropy.index(below: Int(ceiling / 2) + 1))
        target.faultCount += 1
        if fault.cause == .outage { target.outageCount += 1 }
        target.readyAt =
            target.outageCount < Self.outageCountMax
            ? now.advanced(byMilliseconds: (fault.retryAfterMilliseconds ?? 0) + backoff) : .distantFuture
        call.targets[index] = target
        if fault.mayHaveArrived, !call.terms.isIdempotent { call.targets = [] }
    }

    private mutating func remember(_ fault: TransientFault, of name: String, at now: Instant) {
        var host = hosts[name] ?? Host()
        host.failedAt = now
        host.pausedUntil = max(host.pausedUntil, now.advanced(byMilliseconds: fault.retryAfterMilliseconds ?? 0))
        if fault.cause == .rateLimit { host.pacedUntil = now.advanced(byMilliseconds: Self.pacedMilliseconds) }
        hosts[name] = host
        if hosts.count > Self.hostCountMax, let oldest = hosts.min(by: { $0.value.failedAt < $1.value.failedAt }) {
            hosts[oldest.key] = nil
        }
    }
}

/// All that a caller decides about the attempts of a call.
public struct CallTerms: Sendable {
    /// The deadline of the whole call, with all its attempts and pauses.
    public var milliseconds: Int64
    /// Whether the request may be repeated although it may have arrived.
    public var isIdempotent: Bool
    /// False for a caller that schedules its own repeats. The call then never waits, and tries each host once.
    public var retries: Bool

    public init(milliseconds: Int64, isIdempotent: Bool, retries: Bool = true) {
        (self.milliseconds, self.isIdempotent, self.retries) = (milliseconds, isIdempotent, retries)
    }
}
