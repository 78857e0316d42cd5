// SPDX-License-Identifier: Apache-2.0

import Foundation
import Primitives
import RecordBatch
import Simulation
import StorageEngine
import Testing

@Suite("files that a partition log has open")
struct LogDescriptorTests {
    /// What this process has open in a directory with a name of its own.
    private static func openFileCount(in directory: String) throws -> Int {
        try FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd").count { descriptor in
            let target = try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/fd/" + descriptor)
            return target?.contains(directory) ?? false
        }
    }

    /// The first pass makes every file idle, and the second one parks them.
    private static func parkAll(on disk: FileDisk) {
        for _ in 0..<2 { while !disk.parkIdleFiles() {} }
    }

    /// Lends a disk with four descriptors for active segments, and a way to count its open files.
    private static func withSmallBudget(_ body: (FileDisk, _ openCount: () throws -> Int) throws -> Void) throws {
        try withDirectory { root in
            let disk = try FileDisk.open(at: root, preferring: .threads)
            disk.limitDescriptors(active: 4, closed: 1)
            try body(disk) { try openFileCount(in: URL(filePath: root).lastPathComponent + "/") }
        }
    }

    private static func activeFile(_ name: String, on disk: FileDisk) throws -> FileID {
        let file = try disk.open(name, .createNew)
        disk.allowParking(file, at: name, as: .active)
        return file
    }

    @Test("a log that cannot be opened leaves none open")
    func failedOpening() throws {
        try withDirectory { root in
            let directory = URL(filePath: root).lastPathComponent
            let disk = try FileDisk.open(at: root, preferring: .threads)
            func openLog() throws -> PartitionLog {
                try PartitionLog(
                    opening: LogFixture.folder, of: LogFixture.partition, configuration: LogFixture.small(),
                    at: Timestamp(0), on: disk)
            }
            var log = try openLog()
            for number in 0..<60 {
                _ = try log.append(clientBatch(["value \(number)"]), epoch: .zero, at: Timestamp(0))
                try log.writeStaged(on: disk)
            }
            try log.close(on: disk)
            try disk.remove(LogFixture.folder + "/checkpoint")
            // Where a directory lies, the scan of the second segment cannot store the index of the first.
            let index = LogFixture.folder + "/00000000000000000000.index"
            try disk.remove(index)
            try disk.createDirectory(index)
            let before = try Self.openFileCount(in: directory)
            #expect(before > 0)
            #expect(throws: OpenFault.self) { try openLog() }
            #expect(try Self.openFileCount(in: directory) == before)
        }
    }

    @Test("a file is parked only when it is durable, and stays readable through renames and its replacement")
    func parking() throws {
        try withDirectory { root in
            let watched = URL(filePath: root).lastPathComponent + "/"
            let disk = try FileDisk.open(at: root, preferring: .threads)
            try disk.createDirectory("a")
            let file = try disk.open("a/one", .createNew)
            let bytes = SharedBytes("records")
            func check(openCount: Int) throws {
                Self.parkAll(on: disk)
                #expect(try Self.openFileCount(in: watched) == openCount)
                #expect(try disk.read(file, at: 0, count: 100) == bytes)
                Self.parkAll(on: disk)
            }
            try disk.write([bytes], to: file, at: 0)
            disk.allowParking(file, at: "a/one", as: .closed)
            try check(openCount: 1)
            try disk.synchronize(file)
            try check(openCount: 0)
            try disk.rename("a/one", to: "a/two")
            try disk.rename("a", to: "b")
            try check(openCount: 0)
            disk.close(try disk.open("b/other", .createNew))
            try disk.rename("b/other", to: "b/two")
            try check(openCount: 1)
        }
    }

    @Test("a written file keeps its descriptor beyond the budget, until a whole synchronize has ended")
    func pins() throws {
        try Self.withSmallBudget { disk, openCount in
            let files = try (0..<6).map { try Self.activeFile("\($0)", on: disk) }
            #expect(try openCount() == 0 && disk.descriptorPressure == .low)
            for file in files { try disk.writeText("records", to: file) }
            Self.parkAll(on: disk)
            #expect(try openCount() == 6 && disk.descriptorPressure == .exhausted)

            disk.submitSynchronize(files[0], range: 0..<3, ticket: DiskTicket(0))
            disk.submitSynchronize(paths: ["absent"], then: files[1], ticket: DiskTicket(1))
            for number in 2..<6 { disk.submitSynchronize(files[number], ticket: DiskTicket(UInt64(number))) }
            try disk.writeText("later", to: files[2])
            Self.parkAll(on: disk)
            #expect(try openCount() == 6)
            #expect(disk.completions(6).values.count(where: \.isSynchronized) == 5)
            // A worker may still hold the descriptor of what it has finished.
            for _ in 0..<300_000 {
                guard try openCount() > 3 else { break }
                usleep(1_000)
            }
            #expect(try openCount() == 3 && disk.descriptorPressure == .low)
        }
    }

    @Test("a file that is in use keeps its descriptor, while the others take turns")
    func turns() throws {
        try Self.withSmallBudget { disk, openCount in
            let files = try (0..<20).map { try Self.activeFile("\($0)", on: disk) }
            let busy = try #require(disk.descriptor(of: files[0]))
            // Opening the file again would lose this position.
            lseek(busy, 7, SEEK_SET)
            for file in files {
                _ = try [files[0], file].map(disk.size)
                #expect(try openCount() <= 4)
            }
            #expect(disk.parkIdleFiles())
            _ = try disk.size(of: files[0])
            #expect(disk.parkIdleFiles())
            #expect(try openCount() == 1 && lseek(busy, 0, SEEK_CUR) == 7)
        }
    }

    @Test("reads in flight are refused before they use up the descriptors")
    func reads() throws {
        try Self.withSmallBudget { disk, openCount in
            for number in 0..<20 {
                let file = try Self.activeFile("\(number)", on: disk)
                try disk.writeText("\(number)", to: file)
                try disk.synchronize(file)
                disk.submitRead(file, at: 0, count: 2, ticket: DiskTicket(UInt64(number)))
            }
            #expect(try openCount() == 9)
            let outcomes = disk.completions(20)
            #expect((0..<8).allSatisfy { outcomes[$0]?.bytes == Array("\($0)".utf8) })
            #expect((8..<20).allSatisfy { outcomes[$0]?.fault?.isTemporary == true })
            #expect(disk.descriptorPressure == .low)
        }
    }

    @Test("a parked file that another program has replaced is not written")
    func replaced() throws {
        try withDirectory { root in
            let disk = try FileDisk.open(at: root, preferring: .threads)
            disk.limitDescriptors(active: 4, closed: 1)
            let file = try Self.activeFile("one", on: disk)
            disk.close(try disk.open("other", .createNew))
            try FileDisk.open(at: root, preferring: .threads).rename("other", to: "one")
            #expect(throws: DiskFault(.open, target: "one", errno: ESTALE)) { try disk.writeText("x", to: file) }
        }
    }

    @Test("after a crash, more logs than descriptors recover, and none is parked before it is durable")
    func recovery() throws {
        try withDirectory { root in
            func openLogs(on disk: FileDisk) throws -> [PartitionLog] {
                try (0..<10).map {
                    try PartitionLog(
                        opening: "payments-\($0)", of: LogFixture.partition, configuration: LogConfiguration(),
                        at: Timestamp(0), on: disk)
                }
            }
            do {
                let killed = try FileDisk.open(at: root, preferring: .threads)
                for var log in try openLogs(on: killed) {
                    _ = try log.append(clientBatch(["kept"]), epoch: .zero, at: Timestamp(0))
                    try log.writeStaged(on: killed)
                }
            }
            let disk = try FileDisk.open(at: root, preferring: .threads)
            disk.limitDescriptors(active: 4, closed: 1)
            let logs = try openLogs(on: disk)
            Self.parkAll(on: disk)
            #expect(logs.allSatisfy { $0.logEndOffset == Offset(1) })
            #expect(logs.map(\.needsSynchronize) == (0..<10).map { $0 < 4 })
            #expect(try Self.openFileCount(in: URL(filePath: root).lastPathComponent + "/") == 4)
        }
    }

    /// Bytes left on a disk after a cut: a file that is still open keeps its own.
    private static func freeByteCount(afterReading isRead: Bool) throws -> Int64 {
        var fixture = try LogFixture(LogFixture.small())
        for number in 0..<60 { try fixture.write(clientBatch(["value \(100 + number)"])) }
        try fixture.log.close(on: fixture.disk)
        let segment = fixture.log.segmentByteCounts[1].baseOffset
        let digits = String(segment.rawValue)
        let index = "payments-0/" + String(repeating: "0", count: 20 - digits.count) + digits + ".index"
        let file = try fixture.disk.open(index, .readWrite)
        try fixture.disk.synchronize(file)
        fixture.disk.close(file)
        try fixture.disk.evict(index)
        try fixture.reopen()
        if isRead {
            do throws(ReadRefusal) {
                _ = try fixture.log.locate(
                    from: segment + 1, byteCountMax: 1, below: Offset(60), minOneBatch: true, on: fixture.disk)
                Issue.record("the index was in memory")
            } catch { guard case .cold = error else { throw error } }
        }
        try fixture.log.truncateDiscarding(from: .zero, on: fixture.disk)
        return try fixture.disk.freeByteCount()
    }

    @Test("a cut closes the index files that a reader waits for")
    func cutWhileCold() throws {
        let expected = try Self.freeByteCount(afterReading: false)
        #expect(try Self.freeByteCount(afterReading: true) == expected)
    }
}
