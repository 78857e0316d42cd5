// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch
internal import RecordPrivacy
internal import SchemaRegistry

package struct InputRecord: Sendable {
    package let partition: Int32
    /// See `InputBatches.index`.
    package let index: Int32
    package let record: Record

    package init(partition: Int32, index: Int32? = nil, record: Record) {
        self.partition = partition
        self.index = index ?? partition
        self.record = record
    }
}

/// The next committed batches of one partition, masked as the query's team may see them.
package struct InputBatches: Sendable {
    /// The first records of the batches.
    struct Unpacked {
        var records: [Record] = []
        var byteCount = 0
        /// Stands for the rest of a batch that cannot be read, from its offset to `end`. It follows the records.
        var unreadable: Record?
        var end: Offset
        var isCut = false
    }

    package let partition: Int32
    /// The caller's number for the partition, which tells it from those of the query's other inputs.
    package let index: Int32
    package let batches: [Batch]
    package let start: Offset
    /// Whether a schema that is still missing makes a dead letter, although a cluster link might yet copy it.
    package var hasWaitedForSchemas = false
    /// The engine leaves further records for the next call.
    package var recordCountMax = Int.max

    package init(partition: Int32, index: Int32? = nil, batches: [Batch], from start: Offset) {
        self.partition = partition
        self.index = index ?? partition
        self.batches = batches
        self.start = start
    }

    /// As many as a slice has at most.
    package func firstRecords() throws(DerivationFault) -> [Record] {
        let limits = DerivationLimits()
        return try unpack(countMax: limits.inputCountMax, byteCountMax: limits.inputByteCountMax, using: Decompressor())
            .records
    }

    /// The schemas that the first values name.
    func schemaTags() throws(DerivationFault) -> [SchemaTag] {
        try firstRecords().compactMap { record in
            record.value.flatMap { MaskedTopic.tag(of: .value, $0, in: record)?.tag }
        }
    }

    func unpack(countMax: Int, byteCountMax: Int, using decompressor: Decompressor) throws(DerivationFault) -> Unpacked
    {
        let countMax = min(countMax, recordCountMax)
        var result = Unpacked(end: start)
        var hasRoom: Bool {
            result.unreadable == nil && result.records.count < countMax && result.byteCount < byteCountMax
        }
        for batch in batches where batch.header.nextOffset > result.end {
            let header = batch.header
            result.isCut = !hasRoom
            if result.isCut { return result }
            guard batch.computedChecksum == header.checksum else {
                throw .corruptBatch(partition: partition, offset: header.baseOffset)
            }
            do throws(RecordsError) {
                var records = header.isControl || header.isEmpty ? nil : try Records(batch, using: decompressor)
                records?.headerCountMax = 65_536
                while let record = try records?.next() {
                    guard record.offset >= result.end else { continue }
                    result.isCut = !hasRoom
                    if result.isCut { return result }
                    result.records.append(record)
                    result.byteCount += Self.byteCount(of: record)
                    result.end = record.offset.next
                }
            } catch {
                if case let offset = max(header.baseOffset, result.end), offset < header.nextOffset {
                    result.unreadable = Record(offset: offset, timestamp: header.maxTimestamp, value: nil)
                }
            }
            result.end = header.nextOffset
        }
        return result
    }

    /// In memory.
    private static func byteCount(of record: Record) -> Int {
        record.headers.reduce((record.key?.count ?? 0) + (record.value?.count ?? 0)) {
            $0 + MemoryLayout<RecordHeader>.stride + $1.key.count + ($1.value?.count ?? 0)
        }
    }
}
