// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import Simulation
import StorageEngine
import Testing

@Suite("the retries of evicted producers")
struct LogEvictionTests {
    private static let hourMilliseconds: Int64 = 3_600_000

    private func batch(of producer: Int64, epoch: Int16 = 0, sequence: Int32, at time: Timestamp) throws -> Batch {
        try clientBatch(
            ["value"],
            producer: BatchProducer(id: ProducerID(producer), epoch: ProducerEpoch(epoch), baseSequence: sequence),
            time: time.rawValue)
    }

    private func evictAfterAnHour(_ fixture: inout LogFixture) {
        fixture.now = fixture.now.advanced(byMilliseconds: Self.hourMilliseconds)
        fixture.log.evictIdleProducers(downTo: 0, at: fixture.now)
    }

    private func isRefused(_ batch: Batch, by fixture: inout LogFixture) throws -> Bool {
        do { try fixture.write(batch) } catch AppendRefusal.mayRepeatEvictedBatch { return true }
        return false
    }

    @Test("a late retry is refused in any epoch, and batches that cannot be retries are stored")
    func retries() throws {
        var fixture = try LogFixture()
        let then = fixture.now
        let written = try [0, 1].map { try batch(of: 5, sequence: $0, at: then) }
        for one in written { try fixture.write(one) }
        evictAfterAnHour(&fixture)
        let retries = try written + [batch(of: 5, epoch: 1, sequence: 0, at: then)]
        #expect(try retries.map { try isRefused($0, by: &fixture) } == [true, true, true])
        #expect(fixture.log.logEndOffset == Offset(2))
        let others = try [
            batch(of: 6, sequence: 0, at: then), transactionalBatch(count: 1, producer: 4, sequence: 0),
            batch(of: 5, sequence: 2, at: fixture.now), batch(of: 5, sequence: 3, at: then),
        ]
        #expect(try others.map { try isRefused($0, by: &fixture) } == [false, false, false, false])
    }

    @Test("a follower that becomes the leader refuses the retry too, whenever it restarts", arguments: [true, false])
    func failover(restartsFirst: Bool) throws {
        var (leader, follower) = (try LogFixture(), try LogFixture())
        // The client's clock is ahead of the brokers'.
        let retry = try batch(of: 5, sequence: 0, at: leader.now.advanced(byMilliseconds: 60_000))
        try leader.write(retry)
        for one in try leader.batches() { try follower.log.appendReplicated(one.bytes, at: follower.now) }
        try follower.log.writeStaged(on: follower.disk)
        if !restartsFirst { evictAfterAnHour(&follower) }
        try follower.log.close(on: follower.disk)
        try follower.reopen()
        if restartsFirst { evictAfterAnHour(&follower) }
        #expect(follower.log.producerCount == 0)
        #expect(try isRefused(retry, by: &follower))
    }

    @Test("a producer stays until its timestamps are old, so that no batch of the present is refused")
    func futureTimestamps() throws {
        var fixture = try LogFixture()
        try fixture.write(batch(of: 5, sequence: 0, at: fixture.now.advanced(byMilliseconds: Self.hourMilliseconds)))
        evictAfterAnHour(&fixture)
        #expect(fixture.log.producerCount == 1)
        evictAfterAnHour(&fixture)
        #expect(fixture.log.producerCount == 0)
    }

    @Test("the refusals end when the evicted producers expire")
    func expiry() throws {
        var fixture = try LogFixture()
        let then = fixture.now
        try fixture.write(batch(of: 5, sequence: 0, at: then))
        evictAfterAnHour(&fixture)
        let old = try batch(of: 4, sequence: 0, at: then)
        fixture.log.expireProducers(at: fixture.now)
        #expect(try isRefused(old, by: &fixture))
        fixture.log.expireProducers(at: then.advanced(byMilliseconds: 25 * Self.hourMilliseconds))
        #expect(try !isRefused(old, by: &fixture))
    }
}
