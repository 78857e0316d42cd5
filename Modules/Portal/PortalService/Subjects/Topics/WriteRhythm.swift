// SPDX-License-Identifier: Apache-2.0

/// How regularly a topic got records before its last write, which tells a source that has stopped from a rare one.
package struct WriteRhythm: Equatable, Sendable {
    private static let (minute, hour): (Int64, Int64) = (60_000, 3_600_000)

    /// The longest usual time from one record to the next.
    package let gapMilliseconds: Int64
    /// The time over which the records came like that.
    private let spanMilliseconds: Int64

    /// Nil if the topic had no rhythm.
    ///
    /// - Parameters:
    ///   - minutes: The starts of the minutes with records in the last hours, in milliseconds and ascending.
    ///   - hours: The same for the hours of the last week.
    package init?(minutes: [Int64], hours: [Int64]) {
        // A topic that often rests for hours, such as every night, is judged by those rests.
        let restsOften = zip(hours, hours.dropFirst()).count { $1 - $0 > Self.hour } >= 2
        let (starts, step) = restsOften || minutes.count < 3 ? (hours, Self.hour) : (minutes, Self.minute)
        let gaps = zip(starts, starts.dropFirst()).map { $1 - $0 }
        guard let gap = (step == Self.minute ? gaps.suffix(10) : gaps).max(),
            gaps.count >= (gap == step ? 2 : 5)
        else { return nil }
        gapMilliseconds = gap
        // Two hours with records may be one short burst across the full hour.
        let longest = hours.count >= 3 ? hours : starts
        spanMilliseconds = longest[longest.count - 1] - longest[0] + step
    }

    /// Whether a silence is well beyond the usual gap. After a short burst, such as a load, it soon counts as normal.
    package func isBroken(bySilenceOf milliseconds: Int64) -> Bool {
        milliseconds >= 2 * gapMilliseconds && milliseconds <= 10 * spanMilliseconds
    }
}
