// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import Simulation
import StorageEngine
import Testing

@Suite("idempotent producers in a partition log")
struct LogProducerTests {
    private func refusal(_ fixture: inout LogFixture, _ batch: Batch) -> AppendRefusal? {
        do throws(AppendRefusal) {
            _ = try fixture.log.append(batch, epoch: .zero, at: fixture.now)
            return nil
        } catch { return error }
    }

    @Test("each of the last five batches is recognized and answered with its first offset")
    func duplicates() throws {
        var fixture = try LogFixture()
        for number in 0..<6 { try fixture.write(clientBatch(count: 2, producer: 1, sequence: Int32(2 * number))) }
        for number in 1..<6 {
            let again = try fixture.stage(clientBatch(count: 2, producer: 1, sequence: Int32(2 * number)))
            let base = Offset(Int64(2 * number))
            #expect(again == Appended(baseOffset: base, lastOffset: base.next, isDuplicate: true))
        }
        #expect(!fixture.log.hasStaged)
        let oldest = try clientBatch(count: 2, producer: 1, sequence: 0)
        #expect(refusal(&fixture, oldest) == .outOfOrderSequence(ProducerID(1), expected: 12, received: 0))
    }

    @Test("a batch that expects another end is refused with the real one, unless the log has it already")
    func expectedEnd() throws {
        var fixture = try LogFixture()
        func append(_ batch: Batch, ifEndsAt end: Int64) throws -> Appended {
            try fixture.log.append(batch, ifEndsAt: Offset(end), epoch: .zero, at: fixture.now)
        }
        let first = try clientBatch(count: 2, producer: 1, sequence: 0)
        #expect(throws: AppendRefusal.endOffsetChanged(.zero)) { try append(first, ifEndsAt: 1) }
        #expect(!fixture.log.hasStaged)
        #expect(try append(first, ifEndsAt: 0).baseOffset == .zero)
        // What is staged counts.
        let other = try clientBatch(count: 1, producer: 2, sequence: 0)
        #expect(throws: AppendRefusal.endOffsetChanged(Offset(2))) { try append(other, ifEndsAt: 0) }
        #expect(try append(other, ifEndsAt: 2).baseOffset == Offset(2))
        let again = try append(first, ifEndsAt: 0)
        #expect(again == Appended(baseOffset: .zero, lastOffset: Offset(1), isDuplicate: true))
    }

    @Test("a batch staged in the same round is recognized too")
    func duplicateInOneRound() throws {
        var fixture = try LogFixture()
        try fixture.stage(clientBatch(count: 1, producer: 1, sequence: 0))
        let again = try fixture.stage(clientBatch(count: 1, producer: 1, sequence: 0))
        #expect(again.isDuplicate)
    }

    @Test("a gap, and a batch that is only partly in the log, are out of order")
    func outOfOrder() throws {
        var fixture = try LogFixture()
        try fixture.write(clientBatch(count: 3, producer: 1, sequence: 0))
        for (count, sequence) in [(1, Int32(4)), (3, 1), (4, 0), (2, 0)] {
            let batch = try clientBatch(count: count, producer: 1, sequence: sequence)
            #expect(refusal(&fixture, batch) == .outOfOrderSequence(ProducerID(1), expected: 3, received: sequence))
        }
    }

    @Test("an older incarnation is fenced, a newer one begins at 0")
    func epochs() throws {
        var fixture = try LogFixture()
        try fixture.write(clientBatch(count: 1, producer: 1, epoch: 4, sequence: 0))
        let older = try clientBatch(count: 1, producer: 1, epoch: 3, sequence: 1)
        #expect(
            refusal(&fixture, older)
                == .invalidProducerEpoch(ProducerID(1), current: ProducerEpoch(4), received: ProducerEpoch(3)))
        let gap = try clientBatch(count: 1, producer: 1, epoch: 5, sequence: 1)
        #expect(refusal(&fixture, gap) == .outOfOrderSequence(ProducerID(1), expected: 0, received: 1))
        try fixture.write(clientBatch(count: 1, producer: 1, epoch: 5, sequence: 0))
        #expect(fixture.log.describeProducers().map(\.producerEpoch) == [ProducerEpoch(5)])
    }

    @Test("an unknown producer begins at 0, unless the log may have forgotten it")
    func unknown() throws {
        var fixture = try LogFixture()
        let later = try clientBatch(count: 1, producer: 8, sequence: 10)
        #expect(refusal(&fixture, later) == .outOfOrderSequence(ProducerID(8), expected: 0, received: 10))
        try fixture.write(clientBatch(count: 1, producer: 1, sequence: 0))
        fixture.now = fixture.now.advanced(byMilliseconds: 86_400_001)
        fixture.log.expireProducers(at: fixture.now)
        #expect(fixture.log.describeProducers().isEmpty)
        #expect(refusal(&fixture, later) == nil)
    }

    @Test("recovery with a clock that is behind does not make a producer look idle")
    func recoveryBehind() throws {
        var fixture = try LogFixture()
        try fixture.write(clientBatch(count: 1, producer: 1, sequence: 0))
        fixture.synchronize()
        let written = try #require(fixture.batches().first).header.maxTimestamp
        fixture.disk.crash()
        fixture.now = written.advanced(byMilliseconds: -2 * 86_400_000)
        try fixture.reopen()
        fixture.log.expireProducers(at: written)
        #expect(fixture.log.describeProducers().count == 1)
    }

    @Test("a recovered producer expires although its batch is dated in the future")
    func futureBatch() throws {
        var fixture = try LogFixture()
        fixture.now = fixture.now.advanced(byMilliseconds: -365 * 86_400_000)
        try fixture.write(clientBatch(count: 1, producer: 1, sequence: 0))
        fixture.synchronize()
        fixture.disk.crash()
        try fixture.reopen()
        fixture.log.expireProducers(at: fixture.now)
        #expect(fixture.log.describeProducers().count == 1)
        fixture.log.expireProducers(at: fixture.now.advanced(byMilliseconds: 86_400_001))
        #expect(fixture.log.describeProducers().isEmpty)
    }

    @Test("sequences go on at 0 after 2^31-1, inside a batch and between batches")
    func wrap() throws {
        var fixture = try LogFixture()
        try fixture.write(clientBatch(count: 1, producer: 1, sequence: 0))
        fixture.now = fixture.now.advanced(byMilliseconds: 86_400_001)
        fixture.log.expireProducers(at: fixture.now)
        try fixture.write(clientBatch(count: 2, producer: 1, sequence: .max - 2))
        try fixture.write(clientBatch(count: 3, producer: 1, sequence: .max))
        let again = try fixture.stage(clientBatch(count: 3, producer: 1, sequence: .max))
        #expect(again.isDuplicate)
        #expect(try !fixture.write(clientBatch(count: 1, producer: 1, sequence: 2)).isDuplicate)
    }

    @Test("beyond the bound the idle producer that wrote longest ago is forgotten first")
    func eviction() throws {
        var configuration = LogConfiguration()
        configuration.producerCountMax = 3
        var fixture = try LogFixture(configuration)
        for producer in [Int64(1), 2, 3] { try fixture.write(clientBatch(count: 1, producer: producer, sequence: 0)) }
        try fixture.write(clientBatch(count: 1, producer: 1, sequence: 1))
        fixture.now = fixture.now.advanced(byMilliseconds: 3_600_000)
        try fixture.write(clientBatch(count: 1, producer: 4, sequence: 0))
        #expect(fixture.log.describeProducers().map(\.producerID.rawValue) == [1, 3, 4])
    }

    @Test("a log remembers active producers beyond its bound, also after a restart")
    func capacity() throws {
        var fixture = try LogFixture()
        for producer in Int64(0)...10_000 {
            let batch = try clientBatch(count: 1, producer: producer, sequence: 0)
            _ = try fixture.log.append(batch, epoch: .zero, at: Timestamp(producer))
        }
        try fixture.log.close(on: fixture.disk)
        try fixture.reopen()
        #expect(fixture.log.producerCount == 10_001)
        #expect(try fixture.write(clientBatch(count: 1, producer: 0, sequence: 0)).isDuplicate)
    }

    @Test("a restart, clean or not, remembers all five batches", arguments: [true, false])
    func restart(isClean: Bool) throws {
        var fixture = try LogFixture(LogFixture.small())
        for number in 0..<40 { try fixture.write(clientBatch(count: 1, producer: 1, sequence: Int32(number))) }
        fixture.synchronize()
        if isClean {
            try fixture.log.close(on: fixture.disk)
        } else {
            try fixture.log.writeCheckpoint(on: fixture.disk)
        }
        try fixture.reopen()
        for number in 35..<40 {
            let again = try fixture.stage(clientBatch(count: 1, producer: 1, sequence: Int32(number)))
            #expect(
                again
                    == Appended(baseOffset: Offset(Int64(number)), lastOffset: Offset(Int64(number)), isDuplicate: true)
            )
        }
    }

    @Test("a failed write forgets the sequences it took")
    func undo() throws {
        var fixture = try LogFixture()
        try fixture.write(clientBatch(count: 1, producer: 1, sequence: 0))
        let batch = try clientBatch(count: 1, producer: 1, sequence: 1)
        fixture.disk.plan(.failure(errno: 28), of: .write)
        try fixture.stage(batch)
        #expect(throws: LogFault.self) { try fixture.log.writeStaged(on: fixture.disk) }
        #expect(try fixture.write(batch) == Appended(baseOffset: Offset(1), lastOffset: Offset(1), isDuplicate: false))
    }
}
