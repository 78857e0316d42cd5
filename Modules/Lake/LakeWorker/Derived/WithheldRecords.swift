// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Derivation
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import Tenancy

/// Makes dead letters, without any content, for the records that brokers leave out because they cannot mask them.
///
/// To a masked reader, they look like the gaps of compaction and erasure. So the worker fetches batches with gaps again
/// under its own identity, and compares the offsets.
struct WithheldRecords {
    /// Records with no delivered one between them. They share a letter, so the limits of a slice bound the letters.
    private struct Run {
        let first: Offset
        /// That of the batch, which a masked reader sees too.
        let timestamp: Timestamp
        var last: Offset
        var count = 0

        func letter(from input: TopicPartition) -> Record {
            let records =
                count == 1 ? "this record" : "\(count) records, from offset \(first.rawValue) to \(last.rawValue)"
            let bare = Record(offset: first, timestamp: timestamp, value: nil)
            return FailedRecord(
                origin: InputRecord(partition: input.partition.rawValue, record: bare), error: "WithheldRecords",
                reason: "The broker cannot mask \(records). Ask the owner of the input."
            ).letter(from: input.topic)
        }
    }

    private static let fetchByteCountMax = 4 << 20
    /// A fetch waits half a second for batches from the object store.
    private static let fetchCountMax = 20

    let ends: DerivedEnds
    let source: SourceCluster

    func addDeadLetters(for slices: [PartitionSlice], to outputs: inout [Int32: PartitionOutput]) async throws {
        let byteCountMax = SliceRouting.byteCountMax(in: ends.deadLetters)
        for slice in slices {
            guard let end = outputs[slice.index]?.next.offset else { continue }
            let input = TopicPartition(
                topic: ends.input(ofPartition: slice.index).name,
                partition: PartitionIndex(InputPartition(index: slice.index).partition))
            let index = PartitionIndex(slice.index % Int32(ends.deadLetters.partitions.count))
            let deadLetters = TopicPartition(topic: ends.deadLetters.name, partition: index)
            for run in try await runs(in: slice, of: input, before: end) {
                outputs[slice.index]?.append(run.letter(from: input), to: deadLetters, batchByteCountMax: byteCountMax)
            }
        }
    }

    private func runs(in slice: PartitionSlice, of input: TopicPartition, before end: Offset) async throws -> [Run] {
        let batches = slice.batches.filter { $0.header.baseOffset < end }
        guard let first = batches.firstIndex(where: \.hasGaps), let last = batches.lastIndex(where: \.hasGaps) else {
            return []
        }
        let decompressor = Decompressor()
        let delivered = Set(batches[first...last].flatMap { $0.recordOffsets(using: decompressor) })
        let end = min(end, batches[last].header.nextOffset)
        var start = max(slice.start.offset, batches[first].header.baseOffset)
        var runs: [Run] = []
        var isInRun = false
        while start < end {
            let (stored, next) = try await fetch(input, of: ends.input(ofPartition: slice.index).topicID, from: start)
            for batch in stored where batch.header.baseOffset < end {
                for offset in batch.recordOffsets(using: decompressor) where (start..<end).contains(offset) {
                    let wasInRun = exchange(&isInRun, with: !delivered.contains(offset))
                    guard isInRun else { continue }
                    if !wasInRun { runs.append(Run(first: offset, timestamp: batch.header.maxTimestamp, last: offset)) }
                    runs[runs.count - 1].last = offset
                    runs[runs.count - 1].count += 1
                }
            }
            start = next
        }
        return runs
    }

    private func fetch(_ input: TopicPartition, of id: TopicID, from start: Offset) async throws -> (
        [Batch], next: Offset
    ) {
        for _ in 0..<Self.fetchCountMax {
            let answers = await source.brokers.continuations(
                of: [(input, ReadPosition(offset: start, epoch: .none))], in: id,
                byteCountMax: Self.fetchByteCountMax)
            switch answers[input] {
            case .batches(let batches, let next) where next.offset > start: return (batches, next.offset)
            case .refused(let error): throw error
            default: continue
            }
        }
        throw DerivedTrouble(.fault, "The brokers do not deliver offset \(start.rawValue) of \(input).")
    }
}

extension Batch {
    fileprivate var hasGaps: Bool {
        Int64(header.recordCount) < header.nextOffset.rawValue - header.baseOffset.rawValue
    }

    /// A batch that cannot be read is taken to have its records at its first offsets.
    fileprivate func recordOffsets(using decompressor: Decompressor) -> [Offset] {
        if hasGaps, var records = try? Records(self, using: decompressor), let all = try? records.remaining() {
            return all.map(\.offset)
        }
        return (0..<Int64(max(header.recordCount, 0))).map { Offset(header.baseOffset.rawValue + $0) }
    }
}
