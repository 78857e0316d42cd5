// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import StorageEngine

/// The writes of a shard's journal that are in flight. They end in the order in which they began, whatever the disk
/// does, so no record is acknowledged before the earlier ones of its log are durable.
/// - SeeAlso: docs/contributing/decisions/0077-overlapping-writes.md
struct JournalWrites {
    struct Write {
        let ticket: DiskTicket
        let members: [Partition]
        let start: Instant
        fileprivate(set) var isDone = false
        fileprivate(set) var fault: DiskFault?
        /// Whether `fault` says nothing about the journal. It may be that of the write before.
        fileprivate(set) var isExcused = false
    }

    /// A second write begins only after the first has taken this long. On a faster disk it would cost more processor
    /// time than it saves in waiting.
    private static let overlapNanosecondsMin: Int64 = 100_000

    private var first: Write?
    private var second: Write?

    var isEmpty: Bool { first == nil }

    /// Whether a second write may begin beside the one in flight.
    func allowsOverlap(at now: Instant) -> Bool {
        guard second == nil, first?.fault == nil, let start = first?.start else { return false }
        return now.nanoseconds - start.nanoseconds >= Self.overlapNanosecondsMin
    }

    mutating func began(_ ticket: DiskTicket, for members: [Partition], at now: Instant) {
        precondition(second == nil, "write \(ticket) would be the third in flight")
        let write = Write(ticket: ticket, members: members, start: now)
        if first == nil { first = write } else { second = write }
    }

    mutating func completed(_ ticket: DiskTicket, fault: DiskFault?) {
        func complete(_ write: inout Write?) {
            guard write?.ticket == ticket else { return }
            write?.isDone = true
            if write?.fault == nil { write?.fault = fault }
        }
        complete(&first)
        complete(&second)
        // A journal can go on without a descriptor for overlapping writes.
        if second?.ticket == ticket, fault?.isOutOfDescriptors == true { second?.isExcused = true }
    }

    /// Removes the oldest write, if the disk has completed it.
    mutating func takeEnded() -> Write? {
        guard first?.isDone == true else { return nil }
        // After a failure, the ring may move away from the second write's record.
        if let fault = first?.fault {
            second?.fault = fault
            second?.isExcused = true
        }
        return exchange(&first, with: second.take())
    }
}
