// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The automatic restarts of a connector since it last ran steadily. They are stored, so all portals share them.
struct RestartBackoff: Codable, Hashable, Sendable {
    /// A connector that has run this long begins with the shortest delay again.
    static let steadySeconds: Int64 = 600
    private static let firstDelayMilliseconds: Int64 = 5_000
    private static let delays = Backoff(firstMilliseconds: firstDelayMilliseconds, atMost: 1_800_000)
    /// The team is told when this many have not helped.
    private static let silentCount = 3

    private(set) var count = 0
    private var lastAt = Timestamp(0)

    /// Counts a restart if one is due.
    mutating func maybeRestart(failedSince failure: Timestamp, at now: Timestamp) -> Bool {
        let delay = Self.delays.milliseconds(afterPauses: count)
        guard max(failure, lastAt).advanced(byMilliseconds: delay) <= now else { return false }
        count += 1
        lastAt = now
        return true
    }

    /// For a failed connector. Just after a restart, its worker may still report the failure before it.
    func hasNotHelped(at now: Timestamp) -> Bool {
        count >= Self.silentCount && lastAt.advanced(byMilliseconds: Self.firstDelayMilliseconds) <= now
    }
}
