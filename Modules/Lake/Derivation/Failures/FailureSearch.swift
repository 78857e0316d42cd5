// SPDX-License-Identifier: Apache-2.0

/// Chooses how many records the next run of a query gets. DuckDB does not say which record has made a run fail.
///
/// A rare failure among n records takes O(log n) runs to find. If all records fail, each takes one run.
package struct FailureSearch {
    /// A run that fails can cost seconds and a new process. Quarters need half as many of those as halves do.
    private static let partCount = 4
    /// More than any slice has.
    private static let runLengthMax = 1 << 20

    package private(set) var runLength = runLengthMax
    /// How many of the next records were in the last run that failed.
    private var suspectCount = 0
    /// Since the last record that failed.
    private var passedCount = 0

    package init() {}

    var isUnderWay: Bool { suspectCount > 0 }

    package mutating func notePassed(_ count: Int) {
        passedCount = min(passedCount + count, Self.runLengthMax)
        if !isUnderWay { runLength = min(runLength + count, Self.runLengthMax) }
        suspectCount = max(suspectCount - count, 0)
    }

    /// The caller runs the same records again, unless it was only one.
    package mutating func noteFailed(_ count: Int) {
        if count > 1 {
            suspectCount = count
            runLength = (count + Self.partCount - 1) / Self.partCount
        } else {
            // The next failure is probably about as far away as the last one was.
            runLength = max(passedCount, 1)
            suspectCount = 0
            passedCount = 0
        }
    }
}
