// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import Simulation
import StorageEngine
import Testing

/// The answer of a source: each batch at its offset, in an epoch that means nothing here.
private func fetched(_ batches: KeyValuePairs<Int64, Batch>) -> SharedBytes {
    SharedBytes(joining: batches.flatMap { $1.pieces(baseOffset: Offset($0), leaderEpoch: LeaderEpoch(77)) })
}

extension LogFixture {
    @discardableResult
    fileprivate mutating func mirror(_ bytes: SharedBytes, from start: Int64 = 0, epoch: Int32 = 0) throws
        -> MirroredAppend
    {
        let appended = try log.appendMirrored(bytes, from: Offset(start), epoch: LeaderEpoch(epoch), at: now)
        try log.writeStaged(on: disk)
        return appended
    }

    /// Says why the log refuses `bytes`, and expects that it has staged nothing.
    fileprivate mutating func refusal(of bytes: SharedBytes, epoch: Int32 = 0) -> String {
        let end = log.logEndOffset
        do throws(MirrorAppendRefusal) {
            _ = try log.appendMirrored(bytes, from: end, epoch: LeaderEpoch(epoch), at: now)
            return "accepted"
        } catch {
            #expect(log.logEndOffset == end && !log.hasStaged)
            switch error {
            case .oldFormat: return "old format"
            case .malformed: return "malformed"
            case .overlap(let offsets): return "overlap \(offsets.lowerBound)-\(offsets.upperBound)"
            case .tooLarge(let offset, _): return "too large at \(offset)"
            case .refused: return "refused"
            }
        }
    }

    fileprivate mutating func seal() throws {
        try log.sealMirror(epoch: log.latestEpoch, at: now)
        try log.writeStaged(on: disk)
    }

    /// Each batch as its kind and its offsets.
    fileprivate mutating func layout() throws -> [String] {
        try batches().map(\.header).map {
            let kind = $0.isFiller ? "filler" : $0.isProducerReset ? "reset" : $0.isControl ? "marker" : "records"
            return "\(kind) \($0.baseOffset)-\($0.nextOffset)"
        }
    }

    fileprivate var producerIDs: [Int64] { log.describeProducers().map(\.producerID.rawValue) }
}

@Suite("a log that mirrors another cluster")
struct LogMirroringTests {
    @Test("batches keep their offsets, producers and checksums, and get this leader's epoch")
    func copies() throws {
        var fixture = try LogFixture()
        let (first, second) = (try clientBatch(["a", "b"]), try clientBatch(count: 3, producer: 5, sequence: 40))
        let appended = try fixture.mirror(fetched([0: first, 2: second]), epoch: 3)
        #expect(appended.recordCount == 5 && appended.byteCount == first.bytes.count + second.bytes.count)
        #expect(appended.last?.baseOffset == Offset(2))
        let stored = try fixture.batches()
        #expect(stored.map(\.computedChecksum) == [first.header.checksum, second.header.checksum])
        #expect(stored.map(\.header.partitionLeaderEpoch) == [LeaderEpoch(3), LeaderEpoch(3)])
        #expect(fixture.log.describeProducers().map(\.lastSequence) == [42])
        #expect(fixture.refusal(of: fetched([5: first]), epoch: 2) == "refused")
    }

    @Test("gaps become fillers, which count as no records and outlast a restart")
    func gaps() throws {
        var fixture = try LogFixture()
        let batch = try clientBatch(["a", "b"])
        let appended = try fixture.mirror(fetched([10: batch, 15: batch]), from: 10)
        #expect(appended.recordCount == 4 && appended.byteCount == 2 * batch.bytes.count)
        try fixture.mirror(.empty, from: 20)
        fixture.synchronize()
        try fixture.reopen()
        #expect(
            try fixture.layout() == ["filler 0-10", "records 10-12", "filler 12-15", "records 15-17", "filler 17-20"])
    }

    @Test("no writer can add a batch that replication cannot carry, and a mirror gets all before it")
    func tooLarge() throws {
        var fixture = try LogFixture()
        fixture.log.configuration.segmentByteCountMax = 1 << 30
        var builder = BatchBuilder()
        builder.append(
            timestamp: Timestamp(1), value: SharedBytes([UInt8](repeating: 1, count: PartitionLog.batchByteCountMax)))
        let (small, large) = (try clientBatch(["a"]), builder.build(using: Compressor()))
        let answer = fetched([0: small, 1: large, 2: small])
        #expect(try fixture.mirror(answer).recordCount == 1)
        #expect(fixture.refusal(of: answer) == "too large at 1")
        #expect(throws: AppendRefusal.batchTooLarge(byteCount: large.bytes.count, segmentByteCountMax: 14 << 20)) {
            try fixture.log.append(large, epoch: LeaderEpoch(0), at: Timestamp(1))
        }
    }

    @Test("an answer has a hole if offsets or records are missing after the mirror's end")
    func holes() throws {
        let batch = try clientBatch(["a", "b"])
        let thinned = try batch.dropping(below: Offset(1), Decompressor(limits: .stored), Compressor())
        let filler = Batch.filler(Offset(0)..<Offset(2), leaderEpoch: LeaderEpoch(0))
        let answers = [
            fetched([2: thinned, 4: batch, 6: batch]), fetched([5: batch]), fetched([4: batch, 7: batch]),
            fetched([4: thinned]), fetched([4: filler]), fetched([4: .emptied(batch.header)]),
        ]
        #expect(
            answers.map { SourceBatches.haveHole(in: $0, from: Offset(4)) } == [false, true, true, true, true, true])
    }

    @Test("batches that were rewritten are compared by the records that both still have")
    func agreement() throws {
        let decompressor = Decompressor(limits: .stored)
        func thinned(_ values: [String], below start: Int64) throws -> Batch {
            try clientBatch(values).dropping(below: Offset(start), decompressor, Compressor())
        }
        let own = try clientBatch(["a", "b", "c"])
        let cases: [(Batch, BatchAgreement)] = [
            (own, .same), (try clientBatch(["a", "b", "x"]), .different), (try clientBatch(["a", "b"]), .different),
            (try thinned(["a", "b", "c"], below: 2), .same), (try thinned(["a", "x", "c"], below: 1), .different),
            (try thinned(["a", "b", "c"], below: 3), .incomparable),
            (.filler(Offset(0)..<Offset(9), leaderEpoch: LeaderEpoch(0)), .incomparable),
        ]
        for (theirs, expected) in cases { #expect(try own.agreement(with: theirs, using: decompressor) == expected) }
    }

    @Test("an erased batch is compared by its offsets, its producer and its first timestamp")
    func erasedAgreement() throws {
        let decompressor = Decompressor(limits: .stored)
        let own = try clientBatch(["a", "b"])
        var compacted = own.header
        compacted.baseTimestamp = own.header.maxTimestamp.advanced(byMilliseconds: 86_400_000)
        let cases: [(BatchHeader, BatchAgreement)] = [
            (own.header, .same), (try clientBatch(["a"]).header, .different),
            (try clientBatch(["a", "b"], time: 1_800_000_000_000).header, .different), (compacted, .incomparable),
        ]
        for (header, expected) in cases {
            let erased = Batch.withoutRecords(header)
            for (one, other) in [(own, erased), (erased, own), (.withoutRecords(own.header), erased)] {
                #expect(try one.agreement(with: other, using: decompressor) == expected)
            }
        }
    }

    @Test("a gap may be wider than one batch can span, but not absurd")
    func wideGap() throws {
        var fixture = try LogFixture()
        let (batch, far) = (try clientBatch(["a"]), 3 * Int64(Int32.max) + 5)
        try fixture.mirror(fetched([far: batch]), from: far)
        fixture.synchronize()
        try fixture.reopen()
        #expect(try fixture.layout().count == 5 && fixture.log.logEndOffset == Offset(far + 1))
        #expect(fixture.refusal(of: fetched([1 << 60: batch])) == "malformed")
    }

    @Test("what the log has is skipped, and only a filler may reach across its end")
    func overlap() throws {
        var fixture = try LogFixture()
        let batch = try clientBatch(["a", "b"])
        try fixture.mirror(fetched([0: batch]))
        #expect(try fixture.mirror(fetched([0: batch]), from: 1).last == nil)
        #expect(try fixture.mirror(fetched([0: batch, 2: batch]), from: 1).recordCount == 2)
        #expect(fixture.refusal(of: fetched([3: batch])) == "overlap 3-5")
        #expect(fixture.refusal(of: fetched([4: batch, 5: batch])) == "overlap 5-7")
        try fixture.mirror(fetched([1: .filler(Offset(1)..<Offset(9), leaderEpoch: .zero)]), from: 3)
        #expect(try fixture.layout() == ["records 0-2", "records 2-4", "filler 4-9"])
    }

    @Test("a batch that the source has cut off at any byte is left for the next fetch")
    func cutOff() throws {
        let batch = try clientBatch(["a", "b"])
        let bytes = fetched([4: batch, 6: batch])
        for count in 1..<bytes.count {
            var fixture = try LogFixture()
            try fixture.mirror(bytes.slice(from: 0, count: count), from: 5)
            #expect(fixture.log.logEndOffset == (count < batch.bytes.count ? .zero : Offset(6)), "\(count) bytes")
        }
    }

    @Test("an old format or a wrong checksum stops the batches before it too")
    func unreadable() throws {
        var fixture = try LogFixture()
        let batch = try clientBatch(["a"])
        func changed(at position: Int, to byte: UInt8) -> SharedBytes {
            var bytes = fetched([0: batch, 1: batch]).array
            bytes[batch.bytes.count + position] = byte
            return SharedBytes(bytes)
        }
        #expect(fixture.refusal(of: changed(at: 16, to: 0)) == "old format")
        #expect(fixture.refusal(of: changed(at: 16, to: 1)) == "old format")
        #expect(fixture.refusal(of: changed(at: 16, to: 3)) == "malformed")
        #expect(fixture.refusal(of: changed(at: batch.bytes.count - 2, to: 0x7a)) == "malformed")
    }

    /// Producer 1 is idempotent, 2 has committed, and 3 has an open transaction from offset 5 on. The log ends at 7.
    private static func mirrored(_ configuration: LogConfiguration = LogConfiguration()) throws -> LogFixture {
        var fixture = try LogFixture(configuration)
        let commit = BatchBuilder.endTransaction(
            .committed, producerID: ProducerID(2), producerEpoch: ProducerEpoch(4), coordinatorEpoch: 9,
            timestamp: fixture.now)
        try fixture.mirror(
            fetched([
                0: clientBatch(count: 2, producer: 1, sequence: 0),
                2: transactionalBatch(count: 2, producer: 2, epoch: 4, sequence: 0), 4: commit,
                5: transactionalBatch(count: 2, producer: 3, epoch: 6, sequence: 0),
            ]))
        return fixture
    }

    @Test("a transaction whose marker the source may have deleted does not share the outcome of the next")
    func skipped() throws {
        var fixture = try Self.mirrored()
        try fixture.mirror(fetched([20: transactionalBatch(count: 2, producer: 3, epoch: 7, sequence: 0)]), from: 21)
        #expect(try fixture.layout().suffix(3) == ["marker 7-8", "filler 8-20", "records 20-22"])
        #expect(try fixture.aborted(from: .zero, to: Offset(22)).map(\.firstOffset) == [Offset(5)])
        // A gap that compaction has left says nothing about transactions.
        try fixture.mirror(fetched([30: clientBatch(["a"])]), from: 22)
        #expect(fixture.log.openTransactions.map(\.firstOffset) == [Offset(20)])
    }

    @Test("a seal aborts the open transactions, and the producer ids are free again")
    func seal() throws {
        var fixture = try Self.mirrored()
        let again = try clientBatch(count: 2, producer: 1, sequence: 0)
        #expect(try fixture.stage(again).isDuplicate)
        #expect(fixture.log.lastStableOffset(below: Offset(7)) == Offset(5))
        try fixture.seal()
        #expect(try fixture.layout().suffix(2) == ["marker 7-8", "reset 8-9"])
        #expect(fixture.log.lastStableOffset(below: Offset(9)) == Offset(9) && fixture.producerIDs.isEmpty)
        #expect(try fixture.write(again).baseOffset == Offset(9))
        // The source's producer and its coordinator had higher epochs.
        try fixture.write(transactionalBatch(count: 1, producer: 2, sequence: 0))
        try fixture.end(.commit(2))
        let aborted = try fixture.aborted(from: .zero, to: fixture.log.writtenOffset)
        #expect(
            aborted.map { [$0.producerID.rawValue, $0.firstOffset.rawValue, $0.lastOffset.rawValue] } == [[3, 5, 7]])
    }

    @Test("the reset of a restored source commits what is still open, also after a restart")
    func committingReset() throws {
        var fixture = try Self.mirrored()
        let reset = BatchBuilder.producerReset(timestamp: fixture.now, commitsOpenTransactions: true)
        try fixture.mirror(fetched([7: reset]), from: 7)
        fixture.synchronize()
        for _ in 0..<2 {
            #expect(fixture.log.lastStableOffset(below: Offset(8)) == Offset(8) && fixture.producerIDs.isEmpty)
            #expect(try fixture.aborted(from: .zero, to: Offset(8)).isEmpty)
            try fixture.reopen()
        }
    }

    @Test("seals that are not written leave the producers and their transactions as they were")
    func undo() throws {
        var fixture = try Self.mirrored()
        let before = fixture.log.describeProducers()
        try fixture.log.sealMirror(epoch: .zero, at: fixture.now)
        try fixture.stage(clientBatch(count: 1, producer: 1, sequence: 0))
        try fixture.log.sealMirror(epoch: .zero, at: fixture.now)
        fixture.disk.plan(.failure(errno: 28), of: .write)
        #expect(throws: LogFault.self) { try fixture.log.writeStaged(on: fixture.disk) }
        #expect(fixture.log.describeProducers() == before && fixture.log.logEndOffset == Offset(7))
        #expect(fixture.log.openTransactions.map(\.firstOffset) == [Offset(5)])
        #expect(try fixture.aborted(from: .zero, to: Offset(7)).isEmpty)
    }

    @Test("a restart and a follower forget the same producers", arguments: [100, 250, 1 << 20] as [Int64])
    func recovery(segmentByteCountMax: Int64) throws {
        var fixture = try Self.mirrored(LogFixture.small(segmentByteCountMax: segmentByteCountMax))
        try fixture.seal()
        try fixture.write(clientBatch(count: 1, producer: 3, sequence: 0))
        fixture.synchronize()
        var follower = try LogFixture()
        try follower.log.appendReplicated(SharedBytes(joining: fixture.batches().map(\.bytes)), at: follower.now)
        for hasCheckpoint in [false, true] {
            if hasCheckpoint { _ = try fixture.log.writeCheckpoint(on: fixture.disk) }
            try fixture.reopen()
            for log in [fixture.log, follower.log] {
                #expect(log.describeProducers().map { "\($0.producerID) \($0.producerEpoch)" } == ["3 0"])
                #expect(log.openTransactions.isEmpty)
            }
        }
    }

    @Test("a truncation that drops the seal brings the source's producers back", arguments: [100, 1 << 20] as [Int64])
    func truncation(segmentByteCountMax: Int64) throws {
        var fixture = try Self.mirrored(LogFixture.small(segmentByteCountMax: segmentByteCountMax))
        try fixture.seal()
        try fixture.write(clientBatch(count: 1, producer: 8, sequence: 0))
        try fixture.log.truncateDiscarding(from: Offset(9), on: fixture.disk)
        #expect(fixture.producerIDs.isEmpty)
        try fixture.log.truncateDiscarding(from: Offset(7), on: fixture.disk)
        #expect(fixture.producerIDs == [1, 2, 3])
        #expect(fixture.log.openTransactions.map(\.firstOffset) == [Offset(5)])
    }

    @Test("compaction keeps the reset, so a replica that copies the log later forgets the producers too")
    func compaction() throws {
        var fixture = try CompactionFixture { $0.deleteRetentionMilliseconds = 0 }
        try fixture.put(
            [("a", "1")], producer: BatchProducer(id: ProducerID(1), epoch: ProducerEpoch(0), baseSequence: 0))
        try fixture.base.seal()
        for round in 0..<3 {
            try fixture.put([("b", "\(round)")])
            try fixture.roll()
            try fixture.compactFully()
        }
        #expect(try fixture.records().filter { $0.key == "b" }.count == 1)
        #expect(try fixture.base.layout().prefix(2) == ["records 0-1", "reset 1-2"])
        var follower = try LogFixture()
        try follower.log.appendReplicated(SharedBytes(joining: fixture.base.batches().map(\.bytes)), at: follower.now)
        #expect(follower.producerIDs.isEmpty)
    }
}
