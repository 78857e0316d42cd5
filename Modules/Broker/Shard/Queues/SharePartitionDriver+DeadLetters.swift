// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import RecordBatch
internal import Settings
internal import ShareGroups
internal import StorageEngine

extension SharePartitionDriver {
    private typealias Found = (records: [Record], end: Offset)

    /// The most letters in one step for records that the log no longer has.
    private static let bareLetterCountMax: Int64 = 10_000
    /// Small, because the shard decompresses what it reads. A larger batch is read alone.
    private static let letterReadByteCountMax = 64 << 10

    /// Writes the dead letters of the first of `runs`, as far as one read reaches (KIP-1191).
    ///
    /// - Parameter done: Gets the offsets that need no letter any more; none if the attempt has failed.
    func writeDeadLetters(of runs: [ShareState.Run], then done: @escaping ([Range<Offset>]) -> Void) {
        // The group has stopped asking for letters since it gave these records up.
        guard core.rules.writesDeadLetters else { return done(runs.map(\.offsets)) }
        let topic = settings.deadLetterTopic
        let fail = { [self] (reason: String) in
            shard.queues.totals.deadLetterFailureCount += 1
            shard.logger.warning(
                "share group '\(key.group)' keeps records of \(partition.folder) until their dead letters can be written: \(reason)",
                limitedBy: "share dead letters")
            done([])
        }
        if let defect = shard.configs.defect(ofQueuesDeadLetterTopic: topic, in: shard.image) {
            return fail("topic '\(topic)' \(defect)")
        }
        readRecords(of: runs) { [self] found in
            let (records, end): Found
            do throws(DeadLetterFailure) { (records, end) = try found.get() } catch { return fail(error.reason) }
            let (batches, count) = letters(for: records, of: runs, in: topic)
            shard.deadLetters.store(
                batches, in: topic, from: key.partition, for: client, as: client.principal.name
            ) { [self] failure in
                if let failure { return fail("topic '\(topic)' \(failure.reason)") }
                shard.queues.totals.deadLetterCount += count
                done(runs.map { $0.offsets.clamped(to: .zero..<end) }.filter { !$0.isEmpty })
            }
        }
    }

    /// The records from the first of `runs` to the offset `end`, as their letters may hold them. Those that retention
    /// has removed or masking has withheld come without content.
    private func readRecords(of runs: [ShareState.Run], reply: @escaping (Result<Found, DeadLetterFailure>) -> Void) {
        let (first, start) = (runs[0].offsets.lowerBound, partition.startOffset)
        guard first >= start else {
            let end = min(start, first + Self.bareLetterCountMax)
            return reply(.success(((first.rawValue..<end.rawValue).map { Record(bareAt: Offset($0)) }, end)))
        }
        readBatches(from: first, byteCountMax: Self.letterReadByteCountMax, committed: false) { [self] result in
            guard case .success(let read) = result, let end = read.spans.last?.offsets.upperBound,
                let records = try? read.batches(holding: runs.map(\.offsets)).flatMap(shard.codecs.records)
            else { return reply(.failure(DeadLetterFailure(reason: "the log cannot be read"))) }
            guard settings.copiesRecords else {
                return reply(.success((records.map { Record(bareAt: $0.offset) }, end)))
            }
            // The member's team may read the dead-letter topic in full.
            guard !records.isEmpty, first < maskedEnd || isMasked(for: client) else {
                return reply(.success((records, end)))
            }
            mask(read.bytes(holding: runs.map(\.offsets)), holding: records.map(\.offset), until: end, reply: reply)
        }
    }

    private func mask(
        _ batches: SharedBytes, holding offsets: [Offset], until end: Offset,
        reply: @escaping (Result<Found, DeadLetterFailure>) -> Void
    ) {
        var run = MaskingRun(.bytes(batches), of: key.partition, until: end)
        run.isForShareGroup = true
        shard.masking.mask([run], byteCountMax: .max, for: client, charging: nil) { [self] results in
            var masked: [Offset: Record] = [:]
            guard case .bytes(let bytes) = results[0].records else {
                return reply(.failure(DeadLetterFailure(reason: "the records cannot be masked at the moment")))
            }
            var batches = Batches(bytes)
            while let batch = try? batches.next() {
                for record in (try? shard.codecs.records(of: batch)) ?? [] { masked[record.offset] = record }
            }
            let end = results[0].nextOffset
            reply(.success((offsets.prefix { $0 < end }.map { masked[$0] ?? Record(bareAt: $0) }, end)))
        }
    }

    private func letters(
        for records: [Record], of runs: [ShareState.Run], in topic: String
    ) -> (batches: [SharedBytes], count: Int64) {
        let byteCountMax = PartitionSettings(shard.configs, topic: topic).batchBytesMax
        var letters = DeadLetterBatches(at: shard.wallClock, byteCountMax: byteCountMax)
        var (rest, count) = (runs[...], Int64(0))
        for record in records {
            rest = rest.drop { $0.offsets.upperBound <= record.offset }
            guard let run = rest.first, run.offsets.contains(record.offset) else { continue }
            let bare = Record(timestamp: .none, value: nil, headers: headers(at: record.offset, of: run))
            var copy = record
            copy.headers += bare.headers
            // A record that the topic would refuse must not hold up all later letters.
            letters.add(letters.canHold(copy) ? copy : bare, using: shard.codecs.compressor)
            count += 1
        }
        return (letters.finish(using: shard.codecs.compressor), count)
    }

    private func headers(at offset: Offset, of run: ShareState.Run) -> [RecordHeader] {
        let reason = run.cause == .rejected ? "a member rejected the record" : "the last delivery attempt failed"
        let fields = [
            ("topic", partition.topic), ("partition", "\(key.partition.index)"), ("offset", "\(offset)"),
            ("group", key.group.rawValue), ("delivery.count", "\(run.failureCount)"), ("message", reason),
        ]
        return fields.map { RecordHeader(key: SharedBytes("__dlq.errors.\($0)"), value: SharedBytes($1)) }
    }
}

extension Record {
    fileprivate init(bareAt offset: Offset) { self.init(offset: offset, timestamp: .none, value: nil) }
}
