// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import Simulation
import StorageEngine
import Testing

@Suite("a log's direct buffer")
struct DirectBufferTests {
    private static func value(_ step: Int) -> String { "\(step)" + String(repeating: "x", count: step * 331 % 1_900) }

    private func opened(_ configuration: LogConfiguration = .init(), on disk: SimulatedDisk) throws -> JournalFixture {
        var fixture = JournalFixture(logCount: 1, journalByteCount: 128 << 10, configuration, on: disk)
        try fixture.open()
        return fixture
    }

    /// A log that has acknowledged `count` batches, all but the first from a direct buffer with chunks of 4 KiB.
    private func started(
        count: Int, chunkCount: Int = 6, _ configuration: LogConfiguration = .init(),
        on disk: SimulatedDisk = .init(seed: 1)
    ) throws -> JournalFixture {
        var fixture = try opened(configuration, on: disk)
        fixture.chunks = ChunkBudget(byteCount: chunkCount << 12, chunkByteCount: 4_096, blockByteCount: 512)
        for _ in 0..<count { try step(&fixture) }
        return fixture
    }

    private func step(_ fixture: inout JournalFixture) throws {
        try fixture.write(Self.value(fixture.written[0].count), to: 0, mayBuffer: true)
        try fixture.endRound()
    }

    /// Writes until a batch begins a chunk, and submits the write of the full one. The journal lacks that batch.
    private func beginWrite(in fixture: inout JournalFixture) throws -> DiskTicket {
        let ticket = DiskTicket(1 << 40)
        for _ in 0..<20 {
            try fixture.write(Self.value(fixture.written[0].count), to: 0, mayBuffer: true)
            if fixture.logs[0].beginDirectWrite(on: fixture.disk, ticket: ticket) { break }
            try fixture.endRound()
        }
        try #require(fixture.logs[0].hasDirectWriteInFlight)
        return ticket
    }

    @Test("lasts through laps of the journal, and gives the file the bytes of single writes")
    func sameBytes() throws {
        var (direct, plain) = (try started(count: 2), try started(count: 0))
        for _ in 2..<150 {
            try step(&direct)
            try #require(direct.logs[0].writesDirectly)
        }
        #expect(direct.logs[0].flushedOffset > Offset(130))
        for value in direct.written[0] { try plain.write(value, to: 0) }
        try direct.logs[0].flushBuffer(on: direct.disk)
        let (path, range) = (plain.path(of: 0), 0..<plain.logs[0].byteCount)
        #expect(try direct.disk.peek(path, range) == plain.disk.peek(path, range))
    }

    @Test("loses no acknowledged record in a power cut after any round, across rolls and laps of the journal")
    func powerCuts() throws {
        var configuration = LogConfiguration()
        configuration.segmentByteCountMax = 50 << 10
        var fixture = try started(count: 1, configuration)
        for seed in UInt64(1)...70 {
            try step(&fixture)
            let next = try opened(configuration, on: fixture.disk.snapshot(seed: seed))
            let found = try next.values(of: 0)
            #expect(next.logs[0].damages.isEmpty)
            #expect(found.count >= fixture.promisedCounts[0] && fixture.written[0].starts(with: found))
        }
    }

    @Test(
        "loses no acknowledged record with its process, whether or not a write has happened", arguments: [false, true])
    func killed(hasWritten: Bool) throws {
        var fixture = try started(count: 12)
        _ = try beginWrite(in: &fixture)
        if hasWritten { fixture.disk.flushSubmissions() }
        fixture.disk.endProcess()
        #expect(try opened(on: fixture.disk).values(of: 0) == fixture.written[0].dropLast())
    }

    @Test("writes no chunk before the journal has it")
    func journalFirst() throws {
        var fixture = try started(count: 2)
        for step in 2..<12 { try fixture.write(Self.value(step), to: 0, mayBuffer: true) }
        let hasBegun = fixture.logs[0].beginDirectWrite(on: fixture.disk, ticket: DiskTicket(1 << 40))
        #expect(!hasBegun && fixture.logs[0].writesDirectly)
        fixture.logs[0].releaseUnjournaled()
        try fixture.endRound()
        #expect(fixture.logs[0].writesDirectly)
        #expect(try opened(on: fixture.disk.snapshot(seed: 1)).values(of: 0) == fixture.written[0])
    }

    @Test("leaves every batch to either the file or itself, and a reader of the file does not end it")
    func readers() throws {
        let fixture = try started(count: 40)
        var reader = LogFixture(fixture.logs[0], on: fixture.disk)
        let (flushed, end) = (reader.log.flushedOffset, reader.log.writtenOffset)
        let slice = try #require(try reader.locate(from: .zero, byteCountMax: 1 << 20, below: end))
        #expect(slice.nextOffset == flushed && reader.log.writesDirectly)
        let lag = reader.log.takeReadLag()
        #expect(lag == reader.log.byteCount)
        var bytes = try fixture.disk.peek(fixture.path(of: 0), 0..<Int64(slice.byteCount))
        for offset in flushed.rawValue..<end.rawValue {
            let found = reader.log.bufferedBatches(from: Offset(offset), byteCountMax: 1, below: end, minOneBatch: true)
            bytes += try #require(found).bytes.array
        }
        #expect(try bytes == reader.batches().flatMap(\.bytes.array))
    }

    @Test("goes to the page cache after a failed write")
    func failedWrite() throws {
        var fixture = try started(count: 12)
        _ = try beginWrite(in: &fixture)
        fixture.disk.plan(.failure(errno: 5), of: .write)
        fixture.disk.flushSubmissions()
        try fixture.endRound()
        try step(&fixture)
        #expect(fixture.logs[0].state == .open && !fixture.logs[0].writesDirectly)
        #expect(try fixture.values(of: 0) == fixture.written[0])
    }

    @Test("goes to the page cache when the budget is used up, and gives its chunks back")
    func budget() throws {
        var fixture = try started(count: 2, chunkCount: 3)
        #expect(fixture.chunks?.admitsLog == false)
        let chunks = fixture.chunks.take()
        for step in 2..<20 { try fixture.write(Self.value(step), to: 0, mayBuffer: true) }
        #expect(!fixture.logs[0].writesDirectly)
        fixture.logs[0].releaseUnjournaled()
        #expect(chunks?.admitsLog == true)
        #expect(try fixture.values(of: 0) == fixture.written[0])
    }

    @Test("brings no truncated record back with a write that was in flight")
    func truncation() throws {
        var fixture = try started(count: 12)
        let flushed = fixture.logs[0].flushedOffset
        _ = try beginWrite(in: &fixture)
        try fixture.truncate(0, to: Int(flushed.rawValue))
        try fixture.write("other", to: 0)
        try fixture.endRound()
        fixture.disk.endProcess()
        #expect(try opened(on: fixture.disk).values(of: 0) == fixture.written[0])
    }

    @Test("leaves the batches before it durable after a catch-up, and none of its own")
    func catchUp() throws {
        var fixture = try started(count: 1)
        try fixture.write("in the file", to: 0)
        try fixture.write("in the buffer", to: 0, mayBuffer: true)
        let hasBegun = fixture.logs[0].beginCatchUp(on: fixture.disk, ticket: DiskTicket(100))
        fixture.logs[0].synchronizeCompleted(DiskTicket(100), fault: fixture.disk.completions(1)[100]?.fault)
        #expect(hasBegun && fixture.logs[0].writesDirectly && fixture.logs[0].needsSynchronize)
        #expect(fixture.logs[0].durableOffset == Offset(2))
        #expect(try opened(on: fixture.disk.snapshot(seed: 1)).values(of: 0) == fixture.written[0].dropLast())
    }

    @Test("keeps a synchronize from waiting for a write in flight")
    func synchronize() throws {
        var fixture = try started(count: 12)
        let ticket = try beginWrite(in: &fixture)
        let early = fixture.logs[0].beginSynchronize(on: fixture.disk, ticket: DiskTicket(1 << 41))
        let fault = fixture.disk.completions(1)[ticket.rawValue]?.fault
        _ = fixture.logs[0].directWriteCompleted(ticket, fault: fault)
        let late = fixture.logs[0].beginSynchronize(on: fixture.disk, ticket: DiskTicket(1 << 41))
        #expect(!early && late)
    }
}
