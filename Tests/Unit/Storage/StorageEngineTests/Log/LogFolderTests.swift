// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import Simulation
import StorageEngine
import Testing

@Suite("the folder of a new partition")
struct LogFolderTests {
    @Test("making and closing one waits for no synchronize")
    func costsNothing() throws {
        let disk = SimulatedDisk(seed: 1)
        disk.plan(.failure(errno: 5), of: .synchronize)
        var fixture = try LogFixture(on: disk)
        try fixture.log.close(on: disk)
        try fixture.reopen()
        #expect(disk.faults.plannedFailures == 0)
        #expect(fixture.log.logEndOffset == .zero && fixture.log.damages.isEmpty)
    }

    @Test("a crash before the first synchronize leaves a folder that opens as new", arguments: UInt64(1)...60)
    func crashBefore(seed: UInt64) throws {
        var fixture = try LogFixture(on: SimulatedDisk(seed: seed))
        try fixture.write(clientBatch(count: 3, producer: 1, sequence: 0))
        fixture.disk.crash()
        let contents = try LogDirectory(on: fixture.disk).scan(on: fixture.disk)
        #expect(contents.faults.isEmpty)
        try fixture.reopen()
        #expect(fixture.log.durableOffset == .zero && fixture.log.damages.isEmpty)
        #expect([Offset.zero, Offset(3)].contains(fixture.log.logEndOffset))
    }

    @Test("nor is what it left taken for another topic's", arguments: UInt64(1)...60)
    func crashBeforeAndAnotherTopic(seed: UInt64) throws {
        var fixture = try LogFixture(on: SimulatedDisk(seed: seed))
        try fixture.write(clientBatch(["of the first topic"]))
        fixture.disk.crash()
        let other = PartitionID(topic: TopicID(high: 7, low: 7), index: PartitionIndex(0))
        do throws(OpenFault) {
            let log = try PartitionLog(
                opening: LogFixture.folder, of: other, configuration: LogConfiguration(), at: fixture.now,
                on: fixture.disk)
            #expect(log.logEndOffset == .zero)
        } catch {
            #expect(error == .foreignPartition(expected: other, found: LogFixture.partition.topic))
        }
    }

    @Test("after the first synchronize records and topic stay", arguments: UInt64(1)...20)
    func crashAfter(seed: UInt64) throws {
        var fixture = try LogFixture(on: SimulatedDisk(seed: seed))
        try fixture.write(clientBatch(count: 3, producer: 1, sequence: 0))
        fixture.synchronize()
        fixture.disk.crash()
        let contents = try LogDirectory(on: fixture.disk).scan(on: fixture.disk)
        #expect(contents.partitions.map(\.partition) == [LogFixture.partition])
        try fixture.reopen()
        #expect(fixture.log.logEndOffset == Offset(3))
    }

    @Test("a flipped bit in the file that names the topic costs no records", arguments: [3, 24])
    func garbledOwner(position: Int64) throws {
        var fixture = try LogFixture()
        try fixture.write(clientBatch(["kept"]))
        fixture.synchronize()
        try fixture.log.close(on: fixture.disk)
        let path = "\(LogFixture.folder)/partition.metadata"
        try fixture.disk.damage(path, at: position)
        try fixture.disk.evict(path)
        #expect(LogDirectory.topic(in: LogFixture.folder, on: fixture.disk) == LogFixture.partition.topic)
        try fixture.reopen()
        #expect(fixture.log.logEndOffset == Offset(1))
        let contents = try LogDirectory(on: fixture.disk).scan(on: fixture.disk)
        #expect(contents.partitions.map(\.partition) == [LogFixture.partition])
    }

    @Test("a long name is shortened when the folder gets another one, and stays unlike every other")
    func longNames() {
        let topic = TopicID(high: 1, low: 2)
        let names = ["0", "1", "10"].map {
            LogDirectory.setAside(String(repeating: "a", count: 249) + "-" + $0, of: topic, as: "-delete")
        }
        #expect(Set(names).count == 3 && names.allSatisfy { $0.utf8.count == 255 && $0.hasSuffix(".\(topic)-delete") })
        #expect(LogDirectory.setAside("t-0", of: topic, as: ".stray") == "t-0.\(topic).stray")
    }

    @Test("records in a folder that names no topic are set aside, each time under another name")
    func recordsWithoutOwner() throws {
        var fixture = try LogFixture()
        var strays: [String] = []
        for count in 1...2 {
            for _ in 1...count { try fixture.write(clientBatch(["kept"])) }
            fixture.synchronize()
            try fixture.disk.remove("payments-0/partition.metadata")
            try fixture.reopen()
            #expect(fixture.log.logEndOffset == .zero)
            strays.append(try #require(fixture.log.recovery.strayFolder))
        }
        #expect(try LogDirectory(on: fixture.disk).scan(on: fixture.disk).strays.sorted() == strays.sorted())
        let ends = try strays.map {
            try PartitionLog(
                opening: $0, of: LogFixture.partition, configuration: LogConfiguration(), isKnownOwner: true,
                at: fixture.now, on: fixture.disk
            ).logEndOffset
        }
        #expect(ends == [Offset(1), Offset(2)])
    }

    @Test("a missing first segment is damage if the owner knows where the log began")
    func missingFirstSegment() throws {
        let configuration = LogFixture.small(segmentByteCountMax: 1500)
        var fixture = try LogFixture(configuration)
        for _ in 0..<3 {
            try fixture.write(clientBatch([String(repeating: "x", count: 900)]))
            fixture.synchronize()
        }
        try fixture.disk.remove("payments-0/00000000000000000000.log")
        let log = try PartitionLog(
            opening: LogFixture.folder, of: LogFixture.partition, configuration: configuration, knownStart: .zero,
            at: fixture.now, on: fixture.disk)
        log.checkInvariants()
        #expect(log.damages.map(\.offsets) == [Offset(0)..<Offset(1)] && log.logEndOffset == Offset(3))
    }

    @Test("an unfinished folder keeps what its owner put there")
    func filesOfTheOwner() throws {
        let disk = SimulatedDisk(seed: 1)
        try disk.createDirectory(LogFixture.folder)
        for name in ["quorum-state", "00000000000000000007.log"] {
            disk.close(try disk.open("\(LogFixture.folder)/\(name)", .createNew))
        }
        _ = try LogFixture(on: disk)
        #expect(disk.exists("\(LogFixture.folder)/quorum-state"))
        #expect(!disk.exists("\(LogFixture.folder)/00000000000000000007.log"))
    }

    @Test("metadata that no crash leaves is a fault, and its records stay")
    func foreignBytes() throws {
        var fixture = try LogFixture()
        try fixture.write(clientBatch(["kept"]))
        fixture.synchronize()
        let file = try fixture.disk.open("payments-0/partition.metadata", .readWrite)
        try fixture.disk.write([SharedBytes("no metadata of ours")], to: file, at: 0)
        #expect(throws: OpenFault.self) { try fixture.reopen() }
        #expect(fixture.disk.exists("payments-0/00000000000000000000.log"))
    }
}
