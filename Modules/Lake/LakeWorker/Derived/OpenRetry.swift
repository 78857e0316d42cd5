// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Derivation
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import Tenancy

/// What is left of the `DerivedRetry` that one input partition works on.
///
/// Its progress is committed with its output, and its row is deleted before the partition's next retry begins. So each
/// record is retried once.
struct OpenRetry: Sendable {
    private static let fetchByteCountMax = 64 << 10
    /// A fetch waits half a second for batches from the object store.
    private static let emptyFetchCountMax = 20

    private let retry: DerivedRetry
    /// That of the partition.
    private let position: ReadPosition
    private let offsets: [Offset]

    private init(_ retry: DerivedRetry, at committed: RunOffset) {
        let first = committed.retried.flatMap { $0.name == retry.name ? $0.next : nil } ?? .zero
        self.retry = retry
        position = committed.position
        // After a replay, the query comes to the later records anyway.
        offsets = retry.offsets.map { Offset($0) }.filter { first <= $0 && $0 < committed.position.offset }
    }

    /// At most one for each claimed partition. It deletes the rows of the finished ones.
    static func next(of derived: DerivedTopic, at committed: [Int32: RunOffset], _ rows: WorkerRows) async throws
        -> [Self]
    {
        let all = try await rows.read { try $0.derived.retries(of: derived) }
        guard !all.isEmpty else { return [] }
        var open: [Self] = []
        for (index, offset) in committed.sorted(by: { $0.key < $1.key }) {
            let own = all.filter { $0.partition == index }.map { Self($0, at: offset) }
            let finished = own.prefix { $0.offsets.isEmpty }.map(\.retry)
            if !finished.isEmpty { try await rows.change { for retry in finished { $0.delete(retry) } } }
            open += own.dropFirst(finished.count).prefix(1)
        }
        return open
    }

    /// The first of its records that the input still has, each in a batch of its own.
    func slice(of input: Admin.TopicDescription, byteCountMax: Int, through calls: ApplicationCalls) async throws
        -> PartitionSlice
    {
        let partition = TopicPartition(topic: input.name, partition: PartitionIndex(retry.partition))
        var rest = offsets[...]
        var batches: [Batch] = []
        var emptyFetchCount = 0
        while let first = rest.first, batches.reduce(0, { $0 + $1.bytes.count }) <= byteCountMax {
            let answers = await calls.brokers.continuations(
                of: [(partition, ReadPosition(offset: first, epoch: .none))], in: input.topicID,
                byteCountMax: Self.fetchByteCountMax)
            switch answers[partition] {
            case .batches(let fetched, let next) where next.offset > first:
                for batch in fetched { batches += try records(at: rest, in: batch) }
                rest = rest.drop { $0 < next.offset }
            case .refused(let error) where error.reason == .refused("OFFSET_OUT_OF_RANGE"): rest = rest.dropFirst()
            case .refused(let error): throw error
            default:
                emptyFetchCount += 1
                guard emptyFetchCount < Self.emptyFetchCountMax else {
                    throw DerivedTrouble(.fault, "The brokers do not deliver offset \(first.rawValue) of \(partition).")
                }
            }
        }
        return PartitionSlice(
            index: retry.partition, start: ReadPosition(offset: offsets[0], epoch: .none), batches: batches,
            end: ReadPosition(offset: rest.first ?? offsets[offsets.count - 1].next, epoch: .none))
    }

    /// Makes the output of its slice commit the retry's progress, with a letter for each record that was not there.
    func conclude(
        _ slice: PartitionSlice, in outputs: inout [Int32: PartitionOutput], _ ends: DerivedEnds, at now: Timestamp
    ) {
        guard var output = outputs[retry.partition] else { return }
        let next = output.next.offset
        let found = Set(slice.batches.map(\.header.baseOffset))
        let index = PartitionIndex(retry.partition % Int32(ends.deadLetters.partitions.count))
        for offset in offsets where offset < next && !found.contains(offset) {
            let failure = FailedRecord(
                origin: InputRecord(
                    partition: retry.partition, record: Record(offset: offset, timestamp: now, value: nil)),
                error: "RecordGone", reason: "The record cannot be retried, because the input no longer delivers it.")
            output.append(
                failure.letter(from: ends.input.name),
                to: TopicPartition(topic: ends.deadLetters.name, partition: index),
                batchByteCountMax: SliceRouting.byteCountMax(in: ends.deadLetters))
        }
        output.retried = RunOffset.Retried(name: retry.name, next: next)
        output.next = position
        outputs[retry.partition] = output
    }

    private func records(at wanted: ArraySlice<Offset>, in batch: Batch) throws -> [Batch] {
        guard batch.computedChecksum == batch.header.checksum else {
            throw DerivationFault.corruptBatch(partition: retry.partition, offset: batch.header.baseOffset)
        }
        var records = batch.header.isEmpty ? nil : try? Records(batch, using: Decompressor())
        var singles: [Batch] = []
        while let record = try? records?.next() {
            guard wanted.contains(record.offset) else { continue }
            var builder = BatchBuilder()
            builder.append(record)
            singles.append(builder.build(using: Compressor(), baseOffset: record.offset))
        }
        return singles
    }
}
