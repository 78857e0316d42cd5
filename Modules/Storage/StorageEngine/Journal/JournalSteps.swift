// SPDX-License-Identifier: Apache-2.0

/// Which records of the journal a log's file still needs, as it catches up step by step.
struct JournalSteps: Sendable {
    private struct Step {
        /// The segment's bytes from here on need no record before `journalPosition`.
        let filePosition: Int64
        let journalPosition: Int64
    }

    /// Both positions ascend. The steps have a meaning only while the log relies on the journal.
    private var steps: [Step] = []
    private var isLastClosed = false

    var firstJournalPosition: Int64? { steps.first?.journalPosition }
    var lastJournalPosition: Int64? { steps.last?.journalPosition }

    func prefetch() { Prefetch.elements(of: steps) }

    mutating func removeAll() { steps.removeAll(keepingCapacity: true) }

    /// Notes that the record at `journalPosition` has the segment's bytes from `filePosition` on.
    mutating func note(_ filePosition: Int64, at journalPosition: Int64, stepByteCount: Int64) {
        if !isLastClosed, let last = steps.last, filePosition - last.filePosition < stepByteCount { return }
        steps.append(Step(filePosition: filePosition, journalPosition: journalPosition))
        isLastClosed = false
    }

    /// Lets the next entry begin a step, because a synchronize that covers all earlier ones is under way.
    mutating func closeLast() { isLastClosed = true }

    mutating func drop(durableByteCount: Int64) {
        while steps.count > 1, steps[1].filePosition <= durableByteCount { steps.removeFirst() }
    }

    /// Where the first step ends, if the file has too much to write for one synchronize.
    var endOfFirstOfMany: Int64? { steps.count > 2 ? steps[1].filePosition : nil }
}
