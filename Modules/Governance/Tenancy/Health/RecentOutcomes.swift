// SPDX-License-Identifier: Apache-2.0

/// Which of the last 32 records have failed. It is empty while none has, so sound work changes no row.
public struct RecentOutcomes: Codable, Hashable, Sendable {
    private static let capacity = UInt32.bitWidth
    /// Fewer failures say nothing about the next records.
    private static let failureCountMin = 5
    /// This many successes in a row end a failure, so that a repair shows soon.
    private static let recoveryCount = 8

    /// A bit is set for each failure. The lowest is the latest record.
    private var failures: UInt32 = 0
    /// How many of the bits stand for a record.
    private var count = 0
    /// Begins above a half and ends below a quarter, so that a share near one limit does not send many notices.
    public private(set) var isFailing = false

    /// Nil if the result has no failure. A batch does not tell its order, so its failures are spread evenly.
    public static func adding(_ total: Int64, failed: Int64, to earlier: Self?) -> Self? {
        guard total > 0 else { return earlier }
        var outcomes = earlier ?? Self()
        let share = Double(min(max(failed, 0), total)) / Double(total)
        func failedCount(among count: Int) -> Int { Int((Double(count) * share).rounded()) }
        for index in 0..<Int(min(total, Int64(capacity))) {
            outcomes.failures =
                outcomes.failures << 1 | (failedCount(among: index + 1) > failedCount(among: index) ? 1 : 0)
            outcomes.count = min(outcomes.count + 1, capacity)
        }
        guard outcomes.failures.trailingZeroBitCount < (outcomes.isFailing ? recoveryCount : capacity) else {
            return nil
        }
        let failureCount = outcomes.failures.nonzeroBitCount
        outcomes.isFailing =
            outcomes.isFailing
            ? 4 * failureCount >= outcomes.count : failureCount >= failureCountMin && 2 * failureCount > outcomes.count
        return outcomes
    }
}
