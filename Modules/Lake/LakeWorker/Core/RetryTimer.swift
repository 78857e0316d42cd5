// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The pauses of a table that makes no progress. They double until the timer is replaced.
struct RetryTimer {
    var failingSince: Instant?
    private var backoff = Backoff(firstMilliseconds: 500, atMost: Milliseconds.minute)

    /// The time of the next attempt.
    mutating func backOff(at now: Instant, atMost longest: Duration) -> Instant {
        now + min(.milliseconds(backoff.nextMilliseconds()), longest)
    }
}
