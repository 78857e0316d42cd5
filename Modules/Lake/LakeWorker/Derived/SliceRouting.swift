// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Derivation
internal import DerivedProtection
internal import LakeTail
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import Settings
internal import Tenancy

/// Puts the results of a slice into batches for the partitions of the output and of the dead letters.
struct SliceRouting {
    private struct Destination {
        let topic: String
        let partitionCount: Int32
        /// Of a batch before compression.
        let byteCountMax: Int

        init(_ topic: Admin.TopicDescription) {
            self.topic = topic.name
            partitionCount = Int32(topic.partitions.count)
            byteCountMax = SliceRouting.byteCountMax(in: topic)
        }

        /// The input may have gained partitions that this topic lacks.
        func partition(_ index: Int32) -> TopicPartition {
            TopicPartition(topic: topic, partition: PartitionIndex(index % partitionCount))
        }
    }

    /// For a batch's header, and what LZ4 adds to data that it cannot compress.
    private static let margin = 2_048
    /// Of one slice. Every row repeats the subjects of its input record, which the engine's limits do not count.
    private static let headerByteCountMax = 64 << 20

    private let ends: DerivedEnds
    private let output, deadLetters: Destination
    private let isKeyed, isOutputCompacted: Bool

    /// - Parameter isKeyed: Whether a column of the query is the key.
    init(_ ends: DerivedEnds, isKeyed: Bool) {
        self.ends = ends
        output = Destination(ends.output)
        deadLetters = Destination(ends.deadLetters)
        self.isKeyed = isKeyed
        isOutputCompacted = ends.output.isCompacted
    }

    /// The size of the largest record that the topic is sure to take.
    static func byteCountMax(in topic: Admin.TopicDescription) -> Int {
        let limit = topic.setting(TopicSetting.batchBytesMax.name).flatMap { Int($0) } ?? 1 << 20
        return max(limit - margin, limit / 2)
    }

    /// Leaves out the partitions in which the query has made no progress.
    func outputs(of result: DerivedSlice, from slices: [PartitionSlice], stampedBy stamper: RecordStamper)
        async throws -> [Int32: PartitionOutput]
    {
        let stamps = try await stamper.makeStamps(
            for: result.records.map { ($0.origin.record, 0, $0.value) }, byteCountMax: Self.headerByteCountMax)
        var result = result
        result.cut(
            toRowCount: stamps.count,
            reason: "The headers of this record's results have more than \(Self.headerByteCountMax >> 20) MiB.")
        var outputs: [Int32: PartitionOutput] = [:]
        for slice in slices {
            let next = slice.position(before: result.nextOffsets[slice.index] ?? slice.start.offset)
            if next != slice.start || slice.batches.isEmpty { outputs[slice.index] = PartitionOutput(next: next) }
        }
        let rows = zip(result.records, stamps).compactMap { row, stamp -> (InputRecord, Record)? in
            let (time, key) = (row.origin.record.timestamp, stamp.dropsKey ? nil : row.key)
            // The query has filtered the record out, and there is no key whose earlier row it could delete.
            if row.isDeletion, key?.isEmpty ?? true, row.origin.record.value != nil { return nil }
            let value = row.isDeletion ? nil : row.value
            return (row.origin, Record(timestamp: time, key: key, value: value, headers: stamp.headers))
        }
        let unfit = failures(among: rows, passingDeletions: result.passesDeletions)
        var partitioner = Partitioner()
        for (origin, record) in rows where unfit[origin.partition]?[origin.record.offset] == nil {
            var index = origin.partition
            if isKeyed, let key = record.key {
                index = partitioner.partition(forKey: key, of: output.topic, count: Int(output.partitionCount)).rawValue
            }
            outputs[origin.partition]?.append(
                record, to: output.partition(index), batchByteCountMax: output.byteCountMax)
        }
        let failures = (result.failures + unfit.values.flatMap(\.values))
            .sorted { $0.origin.record.offset < $1.origin.record.offset }
        let letterStamps = try await stamper.makeStamps(
            for: failures.map { ($0.origin.record, InputPartition(index: $0.origin.index).input, nil) })
        for (failure, stamp) in zip(failures, letterStamps) {
            let index = failure.origin.index
            outputs[index]?.append(
                letter(for: failure, adding: stamp.headers), to: deadLetters.partition(index),
                batchByteCountMax: deadLetters.byteCountMax)
        }
        return outputs
    }

    /// The input records whose results the output cannot take, by partition and offset.
    private func failures(among rows: [(InputRecord, Record)], passingDeletions: Bool) -> [Int32: [Offset:
        FailedRecord]]
    {
        var failures: [Int32: [Offset: FailedRecord]] = [:]
        var last: (partition: Int32, offset: Offset)?
        for (origin, record) in rows {
            func fail(_ error: String, _ reason: String) {
                failures[origin.partition, default: [:]][origin.record.offset] = FailedRecord(
                    origin: origin, error: error, reason: reason)
            }
            let isFurtherRow = last?.partition == origin.partition && last?.offset == origin.record.offset
            last = (origin.partition, origin.record.offset)
            // The engine's limit does not count the headers, which may repeat a long key.
            if record.byteCountMax > output.byteCountMax {
                fail(
                    "RecordTooLarge",
                    "With its headers, a result of this record has more than \(output.byteCountMax) bytes.")
            } else if passingDeletions, record.key?.isEmpty ?? true, record.value == nil || isOutputCompacted {
                fail(
                    "NoKey",
                    "The output cannot follow this change without the record's key. A key column has replaced that key, "
                        + "or a mask or the erasure subject hides it.")
            } else if passingDeletions, isOutputCompacted, !isKeyed, isFurtherRow {
                fail(
                    "SeveralRows",
                    "The record gives several rows with one key, of which compaction would keep one. Change the query, "
                        + "or set the output's cleanup.policy to delete.")
            }
        }
        return failures
    }

    /// A record that is too large for the dead letters would stop its partition, so its letter only says where it is.
    private func letter(for failure: FailedRecord, adding headers: [RecordHeader]) -> Record {
        let input = ends.input(ofPartition: failure.origin.index).name
        var whole = failure.letter(from: input)
        whole.headers += headers
        guard whole.byteCountMax > deadLetters.byteCountMax else { return whole }
        let bare = Record(offset: whole.offset, timestamp: whole.timestamp, value: nil)
        return FailedRecord(
            origin: InputRecord(partition: failure.origin.partition, record: bare), error: failure.error,
            reason: "The record is too large for a dead letter. Read it in its topic."
        ).letter(from: input)
    }
}
