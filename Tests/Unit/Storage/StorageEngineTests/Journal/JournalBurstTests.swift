// SPDX-License-Identifier: Apache-2.0

import Primitives
import Simulation
import StorageEngine
import Testing

@Suite("a journal under load")
struct JournalBurstTests {
    /// One log in a burst, with a ring that may grow from 64 to 512 KiB. Each step has two of the usual records.
    private func bursting(_ configuration: LogConfiguration = .init(), space: Int64 = 1 << 40) throws -> JournalFixture
    {
        var limits = JournalLimits(byteCount: 64 << 10)
        limits.burstByteCount = 512 << 10
        limits.stepByteCount = 1_000
        let disk = SimulatedDisk(seed: 1, capacity: space, records: true)
        var fixture = JournalFixture(logCount: 1, journalByteCount: 0, configuration, on: disk)
        fixture.journal = Journal(shard: 0, limits: limits, entropy: Entropy(seed: 7))
        try fixture.open()
        try fixture.journal.createFile(on: disk)
        fixture.journal.ring.load = .burst
        fixture.journal.measureSpace(on: disk)
        try write(1, in: &fixture)
        return fixture
    }

    private func write(_ count: Int, byteCount: Int = 600, in fixture: inout JournalFixture) throws {
        for _ in 0..<count {
            try fixture.write("\(fixture.written[0].count)" + String(repeating: "x", count: byteCount), to: 0)
            try fixture.endRound()
        }
    }

    private func expectAllAfterPowerCut(_ fixture: JournalFixture) throws {
        #expect(fixture.promisedCounts == [fixture.written[0].count])
        let disk = try fixture.disk.trace.disk(after: fixture.disk.trace.changeCount, keeping: [])
        var next = JournalFixture(logCount: 1, journalByteCount: 0, on: disk)
        try next.open()
        #expect(try next.values(of: 0) == fixture.written[0] && next.logs[0].damages.isEmpty)
    }

    @Test("grows instead of synchronizing the file, and at its limit frees only the oldest steps")
    func grows() throws {
        var fixture = try bursting()
        try write(70, in: &fixture)
        #expect(fixture.logs[0].journalPosition == 0 && fixture.journal.ring.capacity == 512 << 10)
        try expectAllAfterPowerCut(fixture)
        try write(20, in: &fixture)
        #expect(fixture.journaledCount == 90 && fixture.logs[0].journalPosition != 0)
        #expect(fixture.logs[0].unsynchronizedByteCount > 20_000)
        try write(40, in: &fixture)
        try expectAllAfterPowerCut(fixture)
    }

    @Test("takes at most an eighth of the space that the logs could use")
    func smallDisk() throws {
        var fixture = try bursting(space: 2 << 20)
        try write(100, in: &fixture)
        #expect((128 << 10...256 << 10).contains(fixture.journal.ring.capacity))
    }

    @Test("lets the file catch up step by step after the burst", arguments: [JournalLoad.Level.calm, .sustained])
    func steps(load: JournalLoad.Level) throws {
        var fixture = try bursting()
        try write(10, in: &fixture)
        fixture.journal.ring.load = load
        for expected: Int64? in [8 << 10, 16 << 10, 24 << 10, nil] {
            try fixture.endRound()
            #expect(fixture.logs[0].journalPosition == expected)
            try expectAllAfterPowerCut(fixture)
        }
    }

    @Test("makes a large append durable without the backlog before it", arguments: [false, true])
    func largeAppend(fails: Bool) throws {
        var fixture = try bursting()
        try write(10, in: &fixture)
        if fails { fixture.disk.plan(.failure(errno: 5), of: .synchronize) }
        try write(1, byteCount: 100 << 10, in: &fixture)
        #expect(fixture.journaledCount == 10 && fixture.logs[0].journalPosition == 0)
        #expect((fixture.logs[0].state == .open) == !fails && fixture.promisedCounts == [fails ? 11 : 12])
        if !fails { try expectAllAfterPowerCut(fixture) }
    }

    @Test("leaves no backlog for the roll of a segment")
    func roll() throws {
        var configuration = LogConfiguration()
        configuration.segmentByteCountMax = 28_000
        var fixture = try bursting(configuration)
        try write(40, in: &fixture)
        #expect(fixture.logs[0].segmentByteCounts.count == 1 && fixture.logs[0].unsynchronizedByteCount < 3_000)
    }

    @Test("wraps where its file cannot grow, and grows again when there is space")
    func noSpace() throws {
        var fixture = try bursting()
        try write(16, byteCount: 1, in: &fixture)
        fixture.disk.capacity -= try fixture.disk.freeByteCount()
        try write(60, byteCount: 1, in: &fixture)
        #expect(fixture.journal.ring.capacity == 64 << 10 && fixture.journaledCount > 70)
        fixture.disk.capacity = 1 << 40
        try expectAllAfterPowerCut(fixture)
        try write(20, in: &fixture)
        #expect(fixture.journal.ring.capacity > 64 << 10)
    }

    @Test("holds writes back before the ring is full, and shares the room among the catch-ups")
    func heldBack() throws {
        var fixture = try bursting()
        try write(1, in: &fixture)
        // The log never hears the end of this catch-up, so the ring fills.
        _ = fixture.logs[0].beginCatchUp(on: fixture.disk, ticket: DiskTicket(1_000))
        _ = fixture.disk.completions(1)
        var counts: [Int] = []
        for remainingCount in [2, 1, 0, 0] {
            let before = fixture.journaledCount
            for _ in 0..<128 where !fixture.journal.ring.isHeldBack { try write(1, in: &fixture) }
            counts.append(fixture.journaledCount - before)
            fixture.journal.ring.noteCatchUp(remainingCount: remainingCount)
        }
        #expect(counts[0] > 70 && counts.dropFirst().allSatisfy { (4...5).contains($0) }, "\(counts)")
        try expectAllAfterPowerCut(fixture)
    }

    @Test("is in a burst only with many bytes on a busy disk, and not for ever")
    func load() {
        func time(_ milliseconds: Int64) -> Instant { Instant(nanoseconds: milliseconds * 1_000_000) }
        var load = JournalLoad(JournalLimits(byteCount: 1 << 20), at: time(0))
        let writes: [(count: Int64, start: Int64, end: Int64)] = [
            (4 << 20, 200, 201), (4_096, 1_000, 1_200), (2 << 20, 2_000, 2_010),
        ]
        let beginnings = writes.map { load.noteWrite(of: $0.count, from: time($0.start), to: time($0.end)) }
        #expect(beginnings == [false, false, true])
        load.endWindow(at: time(2_260), isHeldBack: true)
        #expect(load.level == .burst)
        load.endWindow(at: time(18_000), isHeldBack: true)
        #expect(load.level == .sustained)
        load.endWindow(at: time(18_250), isHeldBack: false)
        #expect(load.level == .calm)
    }

    @Test(
        "is in no burst while its writes are small, however busy they keep the disk", arguments: [20, 100] as [Int64])
    func smallWrites(kibibytes: Int64) {
        func time(_ milliseconds: Int64) -> Instant { Instant(nanoseconds: milliseconds * 1_000_000) }
        var load = JournalLoad(JournalLimits(byteCount: 1 << 30), at: time(0))
        for start in Int64(0)..<200 { _ = load.noteWrite(of: kibibytes << 10, from: time(start), to: time(start + 1)) }
        #expect(load.level == (kibibytes == 20 ? .calm : .burst))
    }

    @Test("ends a burst that has filled the ring, and begins the next one only after a real pause")
    func pauses() {
        func time(_ milliseconds: Int64) -> Instant { Instant(nanoseconds: milliseconds * 1_000_000) }
        var load = JournalLoad(JournalLimits(byteCount: 4 << 20), at: time(0))
        let starts: [Int64] = [0, 1_000, 2_000, 5_000]
        let levels = starts.map { start in
            _ = load.noteWrite(of: 2 << 20, from: time(start), to: time(start + 100))
            defer { load.endWindow(at: time(start + 350), isHeldBack: false) }
            return load.level
        }
        #expect(levels == [.burst, .burst, .sustained, .burst])
    }
}
