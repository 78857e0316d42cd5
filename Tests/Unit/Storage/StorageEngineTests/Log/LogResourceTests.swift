// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import Simulation
import StorageEngine
import Testing

@Suite("what a log gives back in a shortage")
struct LogResourceTests {
    @Test("preallocated space is freed and not taken again, and no record is lost")
    func space() throws {
        var fixture = try LogFixture()
        let batch = try clientBatch([String(repeating: "x", count: 50_000)])
        try fixture.write(batch)
        let before = try fixture.disk.freeByteCount()
        fixture.log.savesSpace = true
        let freed = try fixture.log.releaseSpace(on: fixture.disk)
        #expect(freed > 100_000)
        #expect(try fixture.disk.freeByteCount() > before + 100_000)
        try fixture.write(batch)
        #expect(fixture.log.spareByteCount == 0)
        fixture.synchronize()
        try fixture.reopen()
        let batches = try fixture.batches()
        #expect(batches.count == 2)
    }

    @Test("only idle producers are evicted, so the retries of active ones are recognized")
    func producers() throws {
        var fixture = try LogFixture()
        for producer in Int64(1)...9 {
            if producer == 7 { fixture.now = fixture.now.advanced(byMilliseconds: 3_600_000) }
            try fixture.write(clientBatch(count: 1, producer: producer, sequence: 0))
        }
        fixture.log.evictIdleProducers(downTo: 2, at: fixture.now)
        let pressure = fixture.log.takePressure()
        #expect(fixture.log.producerCount == 3 && pressure.evictedCount == 6)
        let retry = try fixture.write(clientBatch(count: 1, producer: 7, sequence: 0))
        #expect(retry.isDuplicate)
    }

    @Test("a crowded log serves the producers that it knows, and a waiting one continues in order")
    func gate() throws {
        var fixture = try LogFixture()
        func isRefused(_ producer: Int64, sequence: Int32) throws -> Bool {
            let batch = try clientBatch(count: 1, producer: producer, sequence: sequence)
            do { try fixture.write(batch) } catch AppendRefusal.tooManyProducers { return true }
            return false
        }
        try fixture.write(clientBatch(count: 1, producer: 1, sequence: 0))
        fixture.log.admitUnknownProducers()
        fixture.log.admitNewProducers(false)
        #expect(
            try [isRefused(1, sequence: 1), isRefused(2, sequence: 0), isRefused(3, sequence: 7)] == [
                false, true, true,
            ])
        try fixture.write(clientBatch(["without a producer"]))
        fixture.log.admitNewProducers(true)
        // The client has sent sequence 8 before it learned that 7 was refused.
        #expect(try [8, 7, 8].map { try isRefused(3, sequence: $0) } == [true, false, false])
        // A producer whose state has expired continues at any sequence, as with Kafka.
        #expect(try [isRefused(2, sequence: 0), isRefused(4, sequence: 90)] == [false, false])
        let pressure = fixture.log.takePressure()
        #expect(pressure.refusedCount == 3)
    }

    @Test("a replica that catches up does not take the producers of old batches for active")
    func catchingUp() throws {
        var (leader, follower) = (try LogFixture(), try LogFixture())
        for producer in Int64(1)...3 { try leader.write(clientBatch(count: 1, producer: producer, sequence: 0)) }
        let batches = try leader.batches()
        let now = batches[0].header.maxTimestamp.advanced(byMilliseconds: 7 * 86_400_000)
        for batch in batches { try follower.log.appendReplicated(batch.bytes, at: now, committedEnd: Offset(2)) }
        follower.log.expireProducers(at: now)
        #expect(follower.log.producerCount == 3)
        follower.log.evictIdleProducers(downTo: 0, at: now)
        #expect(follower.log.describeProducers().map(\.producerID.rawValue) == [3])
    }

    @Test("only the most crowded logs exceed their share of producers")
    func fairShare() {
        #expect(ProducerPressure.fairShare(of: 100, among: [500, 0, 10, 80]) == 45)
        #expect(ProducerPressure.fairShare(of: 100, among: [90, 10]) >= 90)
    }
}
