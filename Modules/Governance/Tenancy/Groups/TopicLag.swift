// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// How far a group is behind in one topic.
package struct TopicLag: Sendable {
    package var name: String
    /// Sorted by index.
    package var partitions: [PartitionLag]
    /// Records a second in about the last minute; nil if that is not known.
    package var presentRates: (read: Double, written: Double)?
    /// The last three hours in steps of a minute, and the last day in steps of a quarter of an hour.
    package private(set) var hours = LagHistory(stepMilliseconds: 60_000, stepCount: 180)
    package private(set) var day = LagHistory(stepMilliseconds: 900_000, stepCount: 96)

    package init(_ name: String, _ partitions: [PartitionLag]) { (self.name, self.partitions) = (name, partitions) }

    package var hour: LagHistory { hours.suffix(60) }
    package var lag: Int64 { partitions.clampedSum { $0.lag ?? 0 } }
    package var lagMilliseconds: Int64 { partitions.compactMap(\.lagMilliseconds).max() ?? 0 }

    mutating func begin(at now: Timestamp) {
        for index in partitions.indices { partitions[index].begin(at: now) }
        record(at: now)
    }

    /// - Returns: Whether the group has committed a higher offset than before.
    mutating func follow(_ earlier: TopicLag, from start: Timestamp, to now: Timestamp) -> Bool {
        let known = Dictionary(earlier.partitions.map { ($0.index, $0) }) { $1 }
        var hasAdvanced = false
        for place in partitions.indices {
            guard let partition = known[partitions[place].index] else { continue }
            if partitions[place].follow(partition, from: start, to: now) { hasAdvanced = true }
        }
        hours = earlier.hours
        day = earlier.day
        record(at: now)
        return hasAdvanced
    }

    /// A sum that lacks a partition would look like progress, so it leaves a gap instead.
    private mutating func record(at now: Timestamp) {
        guard partitions.allSatisfy({ $0.end != nil }) else { return }
        hours.record(lag, at: now)
        day.record(lag, at: now)
    }
}

/// How far a group is behind in one partition.
package struct PartitionLag: Sendable {
    /// Rates are averages over about this time.
    private static let memorySeconds: Float = 300

    package var index: Int32
    /// Nil while the group has committed nothing here. For a share group, its start offset.
    package var committed: Int64?
    /// The first offset that can be read.
    package var start: Int64 = 0
    /// The high watermark; nil if the leader did not answer.
    package var end: Int64?
    /// The unread records, and the age of the oldest; nil without a commit or an answer.
    package var lag, lagMilliseconds: Int64?
    /// For a share group, the records that were delivered and are not finished.
    package var inFlightCount: Int64?

    /// When the group last committed here or had nothing to read. Unless `hasMoved`, when the portal first saw it.
    private var movedAt = Timestamp(0)
    private(set) var hasMoved = false
    /// Sums in which older readings count less and less.
    private var (readCount, writtenCount, seconds): (Float, Float, Float) = (0, 0, 0)

    package init(_ index: Int32, committed: Int64?, end: Int64?, lag: Int64?, lagMilliseconds: Int64?) {
        (self.index, self.committed, self.end) = (index, committed, end)
        (self.lag, self.lagMilliseconds) = (lag, lagMilliseconds)
    }

    /// Records a second; nil until the portal has watched for half a minute, since consumers commit only now and then.
    package var rates: (read: Double, written: Double)? {
        seconds < 30 ? nil : (Double(readCount / seconds), Double(writtenCount / seconds))
    }

    /// The records of a partition without a commit, which `lag` leaves out; 0 for any other partition.
    package var uncommittedCount: Int64 { committed == nil ? max(0, (end ?? start) - start) : 0 }

    /// For how long records have waited without a commit; 0 if none wait.
    package func waitMilliseconds(at now: Timestamp) -> Int64 { lag ?? 0 > 0 ? now.rawValue - movedAt.rawValue : 0 }

    fileprivate mutating func begin(at now: Timestamp) {
        // The age of the records does not tell: the group may have committed a moment ago.
        movedAt = now
        hasMoved = end != nil && lag ?? 0 == 0
    }

    fileprivate mutating func follow(_ earlier: PartitionLag, from start: Timestamp, to now: Timestamp) -> Bool {
        let isWaiting = committed == earlier.committed && lag != 0 && earlier.lag != 0 && committed != nil
        (movedAt, hasMoved) = isWaiting ? (earlier.movedAt, earlier.hasMoved) : (now, true)
        // A replay moves an offset back, and so does a topic that is made again. A client can commit any number.
        func advance(_ old: Int64?, _ new: Int64?) -> Float {
            old.flatMap { old in new.map { $0 > old ? Float(UInt64(bitPattern: $0 &- old)) : 0 } } ?? 0
        }
        // The clock can be set back.
        let (read, elapsed) = (advance(earlier.committed, committed), advance(start.rawValue, now.rawValue) / 1_000)
        let weight = max(0, 1 - elapsed / Self.memorySeconds)
        readCount = earlier.readCount * weight + read
        writtenCount = earlier.writtenCount * weight + advance(earlier.end, end)
        seconds = earlier.seconds * weight + elapsed
        return read > 0
    }
}
