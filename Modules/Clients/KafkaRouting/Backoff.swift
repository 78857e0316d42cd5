// SPDX-License-Identifier: Apache-2.0

/// Exponential backoff with an upper bound. A jitter of up to 20% keeps clients that failed together from retrying
/// together.
package struct Backoff {
    package static let firstMilliseconds: Int64 = 20
    package static let mostMilliseconds: Int64 = 1_000
    private var attempts = 0

    package init() {}

    package mutating func nextMilliseconds(chance: Double) -> Int64 {
        let doubled = Self.firstMilliseconds << min(attempts, 10)
        attempts += 1
        let bounded = min(doubled, Self.mostMilliseconds)
        return Int64(Double(bounded) * (0.8 + 0.4 * chance))
    }
}
