// SPDX-License-Identifier: Apache-2.0

internal import LakeRows
internal import MaskedReading
internal import Primitives
internal import RecordBatch

/// The first records of some partitions with their rows. A record's *number* is its index here.
struct SliceInput {
    struct Part {
        let index: Int32
        let numbers: Range<Int>
        /// The partition's next offset after all those records.
        let end: Offset
        let awaitsSchema: Bool
    }

    let lines: StreamLines
    private(set) var records: [InputRecord] = []
    private(set) var parts: [Part] = []
    /// Whether a limit has left records out.
    private(set) var isCut = false

    /// The result is of no use if `masking` has questions afterwards.
    init(_ inputs: [InputBatches], by writer: StreamWriter, _ masking: TopicMasking, _ limits: DerivationLimits)
        throws(DerivationFault)
    {
        // Rows are longer than their records, and a second run for the rest would scan the lookups again.
        lines = StreamLines(capacity: limits.inputByteCountMax / 4 * 5)
        let decompressor = Decompressor()
        let view = masking.view
        var room = limits.inputByteCountMax
        for input in inputs {
            let unpacked = try input.unpack(
                countMax: limits.inputCountMax - records.count, byteCountMax: room, using: decompressor)
            room -= unpacked.byteCount
            let end: StreamWriter.End
            do {
                end = try writer.write(
                    unpacked.records, of: input.partition, to: lines, in: view.scope, view.registry,
                    isLatest: input.hasWaitedForSchemas || !masking.awaitsSchemas)
            } catch { throw .maskedColumns(error.names) }
            add(unpacked, of: input, writtenUntil: end)
        }
    }

    private mutating func add(
        _ unpacked: InputBatches.Unpacked, of input: InputBatches, writtenUntil end: StreamWriter.End
    ) {
        let (partition, index) = (input.partition, input.index)
        let first = records.count
        let writtenCount = lines.recordCount - first
        records += unpacked.records.prefix(writtenCount).lazy.map {
            InputRecord(partition: partition, index: index, record: $0)
        }
        if end == .complete, let record = unpacked.unreadable {
            records.append(InputRecord(partition: partition, index: index, record: record))
            lines.skip(
                error: "The records from here to before offset \(unpacked.end) are in a batch that cannot be read.")
        }
        if end == .limit || end == .complete && unpacked.isCut { isCut = true }
        let next = end == .complete ? unpacked.end : unpacked.records[writtenCount].offset
        parts.append(
            Part(index: index, numbers: first..<records.count, end: next, awaitsSchema: end == .missingSchema))
    }
}
