// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Synchronization
internal import Tenancy

/// The tails of all topics that one process reads. Callers for the same topic share its rows and its reading.
///
/// It asks the brokers only when it is asked. The least recently used tails make room for others, and a caller keeps
/// the rows that it has got.
/// - SeeAlso: docs/contributing/decisions/0095-tail.md
package final class Tails: Sendable {
    private struct Size {
        var (lineByteCount, fileByteCount, fileCount) = (0, 0, 0)

        static func + (a: Size, b: Size) -> Size {
            var sum = a
            sum.lineByteCount += b.lineByteCount
            sum.fileByteCount += b.fileByteCount
            sum.fileCount += b.fileCount
            return sum
        }
    }

    private struct Slot {
        let tail = TopicTail()
        var usedAt: Duration
        var size = Size()
        /// Nil while it has no rows.
        var edition: TailEdition?
    }

    private static let countMax = 128
    /// Of the open lines of all tails, which are in memory twice.
    private static let lineByteCountMax = 32 << 20
    private static let idleLife = Duration.seconds(300)

    private let recordCountMax, fileByteCountMax: Int
    /// By the id of the `OwnedTopic`.
    private let slots = Mutex<[String: Slot]>([:])

    /// - Parameters:
    ///   - recordCountMax: Of one tail.
    ///   - fileByteCountMax: Of the files of all tails that it keeps.
    package init(recordCountMax: Int, fileByteCountMax: Int) {
        self.recordCountMax = recordCountMax
        self.fileByteCountMax = fileByteCountMax
    }

    package static var byteCountMax: Int { TailReader.byteCountMax }

    /// Whether `review` has nothing to look at.
    package var isEmpty: Bool { slots.withLock { $0.isEmpty } }
    package var fileByteCount: Int { slots.withLock { $0.values.reduce(0) { $0 + $1.size.fileByteCount } } }

    /// The rows of all records in the range that were committed before the call.
    ///
    /// A call that is cancelled keeps what it has read for the next one.
    /// - Parameter now: Any monotonic time.
    /// - Throws: `TailRefusal`, or what the brokers and DuckDB throw.
    package func rows(_ range: TailRange, of source: TailSource, at now: Duration) async throws -> TailRows {
        let id = source.topic.id + (source.keySecret != nil && source.table?.secret == nil ? " by key" : "")
        let tail = slots.withLock { slots in
            var slot = slots[id] ?? Slot(usedAt: now)
            slot.usedAt = now
            slots[id] = slot
            return slot.tail
        }
        return try await tail.turn.run {
            defer { note(tail, of: id) }
            return try await tail.rows(range, of: source, recordCountMax: recordCountMax)
        }
    }

    /// Drops the tails that are idle, and those whose edition is over.
    ///
    /// - Parameter current: Returns those of the editions that still hold.
    package func review(at now: Duration, current: (Set<TailEdition>) async -> Set<TailEdition>) async {
        let editions = slots.withLock { Set($0.values.compactMap(\.edition)) }
        let over = editions.isEmpty ? [] : editions.subtracting(await current(editions))
        drop { slots in
            slots.filter { $1.usedAt + Self.idleLife <= now || $1.edition.map(over.contains) == true }.map(\.key)
        }
    }

    private func note(_ tail: TopicTail, of id: String) {
        var size = Size()
        if let buffer = tail.reader?.buffer {
            (size.lineByteCount, size.fileByteCount) = (buffer.lines.count, buffer.fileByteCount)
            size.fileCount = buffer.files.count
        }
        let edition = tail.reader?.edition
        slots.withLock { slots in
            guard slots[id]?.tail === tail else { return }
            slots[id]?.size = size
            slots[id]?.edition = edition
        }
        drop { slots in
            var (total, count) = (Size(), 0)
            return slots.sorted { $0.value.usedAt > $1.value.usedAt }.compactMap { id, slot in
                let sum = total + slot.size
                guard count < Self.countMax, sum.lineByteCount <= Self.lineByteCountMax,
                    sum.fileByteCount <= fileByteCountMax, sum.fileCount <= UnnamedFile.countMax / 2
                else { return id }
                (total, count) = (sum, count + 1)
                return nil
            }
        }
    }

    /// Freeing a file takes time, so that happens outside the lock.
    private func drop(_ choose: ([String: Slot]) -> [String]) {
        _ = slots.withLock { slots in choose(slots).map { slots.removeValue(forKey: $0) } }
    }
}
