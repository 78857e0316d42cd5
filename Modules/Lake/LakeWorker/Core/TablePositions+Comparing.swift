// SPDX-License-Identifier: Apache-2.0

package import LakeRows
package import LakeTail
internal import MyelinClient
internal import Primitives
package import Tenancy

// Where leader epochs do not tell how a log relates to the table, their records do.
extension TablePositions {
    /// Nil if the topic has not lost the row's record.
    package func loss(of row: StoredRow) -> LostRows.Range? {
        lost.range(ofGeneration: row.generation, partition: row.partition, offset: row.offset)
    }

    /// Goes back to the last record that the log and the table share. If the window has none, it goes to the window's
    /// beginning without an epoch, so that the caller compares the offsets before it next.
    ///
    /// - Parameter window: It ends at the position or at the log's end, and has the rows that are not lost.
    package mutating func rewind(within window: LogWindow) {
        let index = window.partition
        let last = window.lastShared(erased: erasedSpan(of: index))
        // Compaction and erasures take records without a trace. Only another record or a shorter log shows a loss.
        guard last == window.records.last else {
            return last.map { resume(index, after: $0) } ?? move(index, to: window.offsets.lowerBound)
        }
        if let last, last.offset.next == window.offsets.upperBound { return resume(index, after: last) }
        move(index, to: window.offsets.upperBound)
    }

    /// Passes over the records that the table has as lost rows, which are then lost no more.
    ///
    /// - Parameter window: It begins with the next record, and has the rows of `ranges`.
    package mutating func regain(_ ranges: [LostRows.Range], within window: LogWindow) {
        let index = window.partition
        let (last, shared) = window.returned(from: ranges, of: lost, erased: erasedSpan(of: index))
        // The markers of transactions tell nothing, and must not end the comparison.
        guard last != nil || window.records.isEmpty && window.offsets.lowerBound == self[index].offset else { return }
        let end = last?.offset.next ?? window.offsets.upperBound
        let before = lost
        for range in ranges {
            func offsets(of rows: [RecordMark]) -> [Offset] {
                rows.filter { before.range(ofGeneration: $0.generation, partition: index, offset: $0.offset) == range }
                    .map(\.offset)
            }
            let first = offsets(of: shared).last?.next ?? Offset(range.from)
            guard first >= window.offsets.lowerBound else { continue }
            lost.regain(range, upTo: offsets(of: window.rows).filter { $0 >= first }.reduce(end, min))
        }
        if let last { resume(index, after: last) } else { move(index, to: end) }
    }

    private mutating func resume(_ index: Int, after record: RecordMark) {
        move(index, to: record.offset)
        advance(index, to: ReadPosition(offset: record.offset.next, epoch: record.epoch))
    }
}
