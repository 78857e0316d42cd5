// SPDX-License-Identifier: Apache-2.0

internal import LakeTail
package import Primitives
internal import Tenancy

/// What tells a record from another one at the same offset, and can be read from its row too.
package struct RecordMark: Equatable, Sendable {
    package let offset: Offset
    /// Each of these is nil if the row does not tell.
    package var time: Timestamp?
    package var keyDigest, valueDigest: Int?
    /// Of a row.
    package var generation = 0
    /// Of a record.
    package var epoch = LeaderEpoch.none

    package init(offset: Offset, time: Timestamp?) {
        self.offset = offset
        self.time = time
    }

    func isRow(of record: RecordMark) -> Bool {
        time ?? record.time == record.time && keyDigest ?? record.keyDigest == record.keyDigest
            && valueDigest ?? record.valueDigest == record.valueDigest
    }
}

/// Some offsets of one partition, as the topic and as the table have them.
package struct LogWindow: Sendable {
    package let partition: Int
    package let offsets: Range<Offset>
    /// Ascending.
    package var records: [RecordMark] = []
    package var rows: [RecordMark] = []
    /// A record of these days need not have a row any more.
    package var expiredDays = 0..<0

    package init(of partition: Int, _ offsets: Range<Offset>) {
        self.partition = partition
        self.offsets = offsets
    }

    /// The last record that the table has or had, before the first one in whose place it has another.
    func lastShared(erased: ErasedSpan?) -> RecordMark? {
        let byOffset = Dictionary(grouping: rows, by: \.offset)
        var last: RecordMark?
        for record in records {
            guard let rivals = byOffset[record.offset] else {
                if isExpired(record) || erased?.covers(record.offset, at: record.time) == true { last = record }
                continue
            }
            guard rivals.contains(where: { $0.isRow(of: record) }) else { break }
            last = record
        }
        return last
    }

    /// The last record that has come back from one of the ranges, and the rows of the records up to there.
    ///
    /// Each range is another history of the same offsets, so a row that differs rules out only its own range. A record
    /// of an expired day counts only if a later record does, because it may be a new one with an old timestamp.
    func returned(from ranges: [LostRows.Range], of lost: LostRows, erased: ErasedSpan?)
        -> (last: RecordMark?, rows: [RecordMark])
    {
        let byOffset = Dictionary(grouping: rows, by: \.offset)
        var candidates = ranges
        var last: RecordMark?
        var shared: [RecordMark] = []
        for record in records {
            let rivals = byOffset[record.offset] ?? []
            let refuted = rivals.filter { !$0.isRow(of: record) }.map {
                lost.range(ofGeneration: $0.generation, partition: partition, offset: $0.offset)
            }
            candidates.removeAll { $0.to <= record.offset.rawValue || refuted.contains($0) }
            if let row = rivals.first(where: { $0.isRow(of: record) }) {
                last = record
                shared.append(row)
                continue
            }
            let isErased = erased?.covers(record.offset, at: record.time) == true
            guard !candidates.isEmpty, rivals.isEmpty || isErased || isExpired(record) else { break }
            if isErased, rivals.isEmpty { last = record }
        }
        return (last, shared)
    }

    private func isExpired(_ record: RecordMark) -> Bool {
        record.time.map { expiredDays.contains(Int($0.rawValue / DurationText.Unit.day.rawValue)) } == true
    }
}
