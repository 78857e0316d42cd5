// SPDX-License-Identifier: Apache-2.0

/// Which budget of descriptors a parkable file counts against.
public enum SegmentRole: Sendable {
    case active, closed
}

/// How much of a disk's budget of descriptors is *pinned*, by writes that are not durable or by operations in flight.
public enum DescriptorPressure: Sendable {
    case low
    /// The owner should synchronize files, so that the disk can park them.
    case high
    /// The owner should pin no further file. The disk does not refuse a write, but exceeds its budget.
    case exhausted
}

/// The files that have a descriptor and could be parked now. Every operation is O(1).
struct ParkingPool {
    /// Comparing a few files comes close to a least-recently-used list, which each use would have to reorder.
    private static let sampleCount = 4

    private(set) var entries: [FileTable.Entry] = []
    private var cursor = 0

    var count: Int { entries.count }

    mutating func insert(_ entry: FileTable.Entry) {
        entry.place = entries.count
        entries.append(entry)
    }

    mutating func remove(_ entry: FileTable.Entry) {
        precondition(entries[entry.place] === entry, "another file is at place \(entry.place) of the pool")
        let last = entries.removeLast()
        guard last !== entry else { return }
        last.place = entry.place
        entries[entry.place] = last
    }

    /// A file that has not been used lately; nil if the pool is empty.
    mutating func nextToPark() -> FileTable.Entry? {
        var oldest: FileTable.Entry?
        for _ in 0..<min(count, Self.sampleCount) {
            cursor = (cursor + 1) % count
            if entries[cursor].lastUse < oldest?.lastUse ?? .max { oldest = entries[cursor] }
        }
        return oldest
    }
}
