// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import RecordBatch

/// What a query has made of the first records of some partitions. The caller commits all of it or nothing.
package struct DerivedSlice: Sendable {
    /// In the order of each input partition.
    package var records: [DerivedRecord] = []
    /// In the same order. A record that has failed has no row.
    package var failures: [FailedRecord] = []
    /// An aggregate has no `records`. It has the lines of its partial query, for each run of that query.
    package var partialGroups: [[UInt8]] = []
    /// The input of those runs.
    package var groupedRecords: [InputRecord] = []
    /// By `InputBatches.index`, the first offset that is not dealt with. It may not have moved.
    package var nextOffsets: [Int32: Offset] = [:]
    /// Whether a limit has ended the work. The caller passes the rest again.
    package var isCut = false
    /// The partitions whose next record names a schema that a cluster link has not copied yet.
    package var awaitingSchemas: Set<Int32> = []
    package var inputCount = 0
    /// Whether the input's records replace each other by key, so that one without a row has given a deletion.
    package var passesDeletions = false

    package init() {}

    /// Adds what an aggregate has made of another input.
    package mutating func add(_ other: DerivedSlice) {
        failures += other.failures
        partialGroups += other.partialGroups
        groupedRecords += other.groupedRecords
        nextOffsets.merge(other.nextOffsets) { $1 }
        isCut = isCut || other.isCut
        awaitingSchemas.formUnion(other.awaitingSchemas)
        inputCount += other.inputCount
    }

    /// Keeps the input records whose rows are all among the first `count`, and leaves the others for the next slice.
    /// If not even the first one fits, it fails for `reason`, so the query always makes progress.
    package mutating func cut(toRowCount count: Int, reason: String) {
        guard count < records.count else { return }
        let origin = records[count].origin
        func isOfOrigin(_ row: DerivedRecord) -> Bool {
            row.origin.partition == origin.partition && row.origin.record.offset == origin.record.offset
        }
        let kept = records.prefix { !isOfOrigin($0) }
        let postponed = kept.isEmpty ? records.drop(while: isOfOrigin) : records.dropFirst(kept.count)
        for row in postponed.reversed() { nextOffsets[row.origin.partition] = row.origin.record.offset }
        if kept.isEmpty { failures.append(FailedRecord(origin: origin, error: "TooMuchOutput", reason: reason)) }
        failures = failures.filter { $0.origin.record.offset < nextOffsets[$0.origin.partition, default: .zero] }
            .sorted { $0.origin.record.offset < $1.origin.record.offset }
        records = Array(kept)
        isCut = true
    }
}

package struct DerivedRecord: Sendable {
    package let origin: InputRecord
    /// The key column as text or bytes. Without a key column, it is the key of the input record.
    package let key: SharedBytes?
    /// In the format of the output, after the id of its schema if it has one.
    package let value: SharedBytes

    /// Whether it stands for a tombstone. The value of a row is never empty.
    package var isDeletion: Bool { value.isEmpty }

    package init(origin: InputRecord, key: SharedBytes?, value: SharedBytes) {
        self.origin = origin
        self.key = key
        self.value = value
    }
}
