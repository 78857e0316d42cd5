// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import Simulation
import StorageEngine
import Testing

@Suite("erasure from a log")
struct ErasureTests {
    @Test("no file has the subject afterwards, all else stays, and a second pass only reads", arguments: 1...5)
    func wholeLog(seed: UInt64) throws {
        var fixture = try ErasureFixture(seed: seed)
        let (before, count) = (try fixture.others(), try fixture.inner.records().count)
        #expect(before.stableOffset < before.endOffset && before.committed != before.uncommitted)
        #expect(try fixture.erase().erasedCount == Int64(count - before.uncommitted.count))
        #expect(try fixture.holders() == [] && fixture.inner.log.leftovers(on: fixture.disk) == [])
        #expect(try fixture.others() == before)
        #expect(try fixture.erase() == (0, 0))
        fixture.disk.crash()
        try fixture.inner.base.reopen()
        #expect(try fixture.others() == before && fixture.holders() == [])
    }

    @Test("a transaction whose records are all erased stays open, also when recovery has only the batches")
    func openTransaction() throws {
        var fixture = try ErasureFixture(batchCount: 0)
        let producer = BatchProducer(id: ProducerID(5), epoch: ProducerEpoch(0), baseSequence: 0)
        try fixture.inner.put([(ErasureFixture.canary, "x")], producer: producer, isTransactional: true)
        try fixture.inner.put([("other", "y")])
        fixture.rule.end = Offset(2)
        #expect(try fixture.erase() == (1, 1))
        for name in try fixture.disk.list(LogFixture.folder) where name == "checkpoint" || name.hasSuffix(".snapshot") {
            try fixture.disk.remove("\(LogFixture.folder)/\(name)")
        }
        try fixture.inner.base.reopen()
        #expect(fixture.inner.log.openTransactions.map(\.firstOffset) == [.zero])
    }

    @Test("records before the log start go too, wherever it lies", arguments: [3, 20, 1_000] as [Int64])
    func beforeLogStart(start: Int64) throws {
        var fixture = try ErasureFixture()
        try fixture.inner.base.log.advanceLogStart(to: Offset(start), at: fixture.inner.base.now, on: fixture.disk)
        let before = try fixture.others()
        #expect(try fixture.holders() != [])
        try fixture.erase()
        #expect(try fixture.holders() == [] && fixture.others() == before)
    }

    @Test("a record at the order's end stays, even in the same batch as one before it")
    func end() throws {
        var fixture = try ErasureFixture(batchCount: 0)
        try fixture.inner.put([(ErasureFixture.canary, "old"), (ErasureFixture.canary, "new")])
        fixture.rule.end = Offset(1)
        try fixture.erase()
        #expect(try fixture.inner.records().map(\.value) == ["new"])
    }

    @Test("beyond the offsets that are known to be earlier, a record with a later timestamp stays and is counted")
    func cutoff() throws {
        var builder = BatchBuilder()
        for (key, time) in [("ann", 9), ("ann", 5), ("ann", 6), ("bob", 6)] as [(String, Int64)] {
            builder.append(timestamp: Timestamp(time), key: SharedBytes(key), value: SharedBytes("at \(time)"))
        }
        var (rule, counts) = (ErasureRule.of("ann"), CompactionCounts())
        rule.cutoff = (Offset(1), Timestamp(5))
        var fixture = try ErasureFixture(batchCount: 0)
        try fixture.inner.base.write(builder.build(using: Compressor()))
        let batch = try #require(try fixture.inner.base.batches(from: .zero).first)
        let rest = try #require(try rule.erase(from: batch, with: CompactionCodecs(), counting: &counts))
        #expect(try Seen.all(in: rest).map(\.value) == ["at 6", "at 6"] && counts.unreadRecordCount == 1)
    }

    @Test("with a decoder, a pass notes whom it finds, counts what it cannot read, and waits for the registry")
    func decoded() throws {
        /// The value names the subject.
        final class ByValue: SubjectDecoder {
            func subjects(of record: StoredRecord) throws(RecordsError) -> DecodedSubjects? {
                let value = try record.contents().value ?? .empty
                return value == SharedBytes("late")
                    ? nil : DecodedSubjects([value], isComplete: value != SharedBytes("?"))
            }
        }
        func erase(_ values: String..., lettersOf origins: [String] = []) throws -> CompactionCounts {
            let hashes = ["cy", "bob", "ann", "cy"].map { SubjectHash.hash(of: SharedBytes($0), under: 7) }
            var rule = ErasureRule(header: nil, subjects: SubjectIndex(key: 7, hashes: hashes), lettersOf: origins)
            var (builder, counts) = (BatchBuilder(), CompactionCounts())
            rule.decoder = ByValue()
            for value in values { builder.append(timestamp: Timestamp(1), key: nil, value: SharedBytes(value)) }
            _ = try rule.erase(from: builder.build(using: Compressor()), with: CompactionCodecs(), counting: &counts)
            return counts
        }
        let counts = try erase("ann", "?", "eve", "cy")
        #expect(counts.found.positionsText() == "1, 3-4" && counts.hasDecodedMatch)
        #expect(counts.removedRecordCount == 2 && counts.unreadRecordCount == 1)
        #expect(throws: CompactionFault.schemasUnavailable) { try erase("ann", "late") }
        let capitals = try erase("Ann", "ANNE")
        #expect(capitals.removedRecordCount == 0 && capitals.unreadRecordCount == 1)
        let unlabeled = try erase("ann", "eve", lettersOf: ["orders"])
        #expect(unlabeled.removedRecordCount == 0 && unlabeled.unreadRecordCount == 1)
    }

    @Test("a power cut after any operation loses no other record, and the next attempt finishes", arguments: 1...2)
    func powerCuts(seed: UInt64) throws {
        var whole = try ErasureFixture(seed: seed, batchCount: 12)
        let (before, begin) = (try whole.others(), whole.disk.operationCount)
        try whole.erase()
        #expect(whole.disk.operationCount - begin > 50)
        for ordinal in 1...whole.disk.operationCount - begin {
            var fixture = try ErasureFixture(seed: seed, batchCount: 12)
            _ = try fixture.others()
            fixture.disk.plan(.powerCut, at: ordinal)
            _ = try? fixture.erase()
            fixture.disk.forgetPlans()
            fixture.disk.crash()
            try fixture.inner.base.reopen()
            #expect(try fixture.others() == before, "operation \(ordinal)")
            try fixture.erase()
            fixture.disk.crash()
            try fixture.inner.base.reopen()
            #expect(try fixture.holders() == [] && fixture.others() == before, "operation \(ordinal)")
        }
    }

    @Test("a segment that was truncated during its pass does not come back")
    func truncated() throws {
        var fixture = try ErasureFixture()
        let (disk, now) = (fixture.disk, fixture.inner.base.now)
        let erasure = try fixture.inner.base.log.beginErasure(fixture.rule, at: now, on: disk)
        let planned = try fixture.inner.base.log.nextPass(of: erasure, on: disk)
        var pass = try #require(planned)
        let rewritten = try ErasureFixture.finish(&pass, on: disk)
        try fixture.inner.base.log.truncateDiscarding(from: Offset(3), on: disk)
        let isReplaced = try fixture.inner.base.log.replace(with: try #require(rewritten), at: now, on: disk)
        #expect(!isReplaced && !fixture.inner.log.stillHolds(erasure))
        #expect(try fixture.inner.log.leftovers(on: disk) == [])
    }

    @Test("a stray loses the subject at every offset, and keeps the rest")
    func stray() throws {
        var fixture = try ErasureFixture()
        let (before, disk, now) = (try fixture.others(), fixture.disk, fixture.inner.base.now)
        let folder = LogDirectory.setAside(
            LogFixture.folder, of: LogFixture.partition.topic, as: LogDirectory.straySuffix)
        try fixture.inner.base.log.close(on: disk)
        try disk.rename(LogFixture.folder, to: folder)
        fixture.rule.end = .zero
        #expect(StrayErasure(folder, ofTopic: "pay", fixture.rule, at: now) == nil)
        var erasure = try #require(StrayErasure(folder, ofTopic: "payments", fixture.rule, at: now))
        while try !erasure.step(on: disk) {}
        #expect(try erasure.erasedCount > 0 && fixture.holders(in: folder) == [])
        try disk.rename(folder, to: LogFixture.folder)
        try fixture.inner.base.reopen()
        #expect(try fixture.others() == before)
    }

    @Test("a renewed journal has no old record, and protects new ones")
    func journal() throws {
        var fixture = JournalFixture(logCount: 1, journalByteCount: 256 << 10, on: SimulatedDisk(seed: 1))
        try fixture.open()
        for value in ["key", ErasureFixture.canary] {
            try fixture.write(value, to: 0)
            try fixture.endRound()
        }
        func isInJournal() throws -> Bool {
            Array(try fixture.disk.durableBytes(of: "shard-0.v1.journal")).contains(Array(ErasureFixture.canary.utf8))
        }
        #expect(try isInJournal())
        _ = try fixture.logs[0].beginErasure(.of("nobody"), at: JournalFixture.now, on: fixture.disk)
        #expect(fixture.logs[0].journalPosition == nil)
        try fixture.journal.renew(on: fixture.disk)
        try fixture.write("later", to: 0)
        try fixture.endRound()
        #expect(try fixture.journaledCount == 2 && !isInJournal())
        fixture.disk.crash()
        try fixture.open()
        #expect(try fixture.values(of: 0) == ["key", ErasureFixture.canary, "later"])
    }
}

@Suite("the rule of an erasure")
struct ErasureRuleTests {
    /// The offsets that remain of records with these keys and headers.
    private func remaining(_ rule: ErasureRule, _ records: [(String?, [(String, String?)])]) throws -> [Int64] {
        var builder = BatchBuilder(codec: .zstd)
        for (key, headers) in records {
            builder.append(
                timestamp: Timestamp(1), key: key.map { SharedBytes($0) }, value: nil,
                headers: headers.map { RecordHeader(key: SharedBytes($0), value: $1.map { SharedBytes($0) }) })
        }
        let bytes = try rule.erase(from: builder.build(using: Compressor()).bytes, with: CompactionCodecs())
        let batch = try Batch(parsing: bytes)
        try batch.verifyChecksum()
        return try Seen.all(in: batch).map(\.offset)
    }

    @Test("a key is compared byte for byte, and a tombstone goes like any record")
    func keys() throws {
        let keys: [String?] = ["ann", "Ann", "anne", nil, "", "bob"]
        #expect(try remaining(.of("ann", "bob"), keys.map { ($0, []) }) == [1, 2, 3, 4])
    }

    @Test("any header of the name counts, and neither the key nor another header")
    func headers() throws {
        let records: [(String?, [(String, String?)])] = [
            ("ann", []), (nil, [("other", "ann")]), (nil, [("person", nil), ("person", "bob"), ("person", "ann")]),
            (nil, [("person", "bob")]),
        ]
        #expect(try remaining(.of("ann", header: "person"), records) == [0, 1, 3])
    }

    @Test("of dead letters only those from the order's topics go, also letters of letters")
    func letters() throws {
        let (schema, queue) = ("myelin.dead.letter.topic", "__dlq.errors.topic")
        let headers: [[(String, String?)]] = [
            [(schema, "orders")], [(queue, "orders")], [(queue, "other")], [], [(schema, "orders"), (queue, "dead")],
        ]
        #expect(try remaining(.of("ann", lettersOf: ["orders"]), headers.map { ("ann", $0) }) == [2, 3])
    }

    // The first vector of the reference implementation's `vectors_sip128`: key 00 to 0f, and no input.
    @Test("the hash is SipHash-2-4 with 128 bits, so that old orders keep their meaning")
    func hash() {
        let hash = SubjectHash.hash(of: .empty, under: 0x0706_0504_0302_0100_0f0e_0d0c_0b0a_0908)
        #expect(hash == 0x9302_55c7_1472_f66d_e6a8_25ba_047f_81a3)
    }
}
