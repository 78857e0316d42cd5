// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Foundation
import PortalAPI
import PortalService
import Primitives
import TestNode
import Testing

@Suite("the history of a cluster", .timeLimit(.minutes(5)))
struct ClusterHistoryTests {
    /// The start of an hour.
    private static let start = Timestamp(1_800_000_000_000)

    private func time(_ second: Int64) -> Timestamp { Self.start.advanced(byMilliseconds: second * 1_000) }

    private func reading(_ bytesIn: Double?, atSecond second: Int64, bucket: Int = 5, broker: Int32 = 1)
        -> ClusterReading
    {
        var reading = ClusterReading(
            after: [.steady(broker, atSecond: 0, bucket: bucket)], [.steady(broker, atSecond: 10, bucket: bucket)],
            at: time(second))
        reading.sample.bytesInPerSecond = bytesIn
        return reading
    }

    private func bytesIn(_ history: ClusterHistory, _ period: HistoryPeriod, until second: Int64) -> [Double?] {
        history.samples(over: period, until: time(second)).map(\.bytesInPerSecond)
    }

    @Test("a step has the mean of the time that was measured, and a step without a reading is a gap")
    func means() {
        var history = ClusterHistory()
        history.add(reading(100, atSecond: 0), lasting: 15)
        history.add(reading(nil, atSecond: 5), lasting: 5)
        history.add(reading(500, atSecond: 10), lasting: 5)
        history.add(reading(0, atSecond: 45), lasting: 5)
        #expect(Array(bytesIn(history, .hour, until: 60).suffix(5)) == [nil, 200, nil, 0, nil])
        #expect(Array(bytesIn(history, .day, until: 60).suffix(2)) == [160, nil])
        #expect(HistoryPeriod.allCases.map { bytesIn(history, $0, until: 60).count } == [180, 1_440, 168, 720])
    }

    @Test("a coarse step has the percentile of all its requests, and not the mean of percentiles")
    func percentiles() throws {
        var history = ClusterHistory()
        history.add(reading(0, atSecond: 0), lasting: 15)
        history.add(reading(0, atSecond: 600, bucket: 10), lasting: 5)
        let hour = try #require(history.samples(over: .week, until: time(600)).last)
        #expect(try #require(hour.produceP50Milliseconds) < 2.5)
        #expect(try #require(hour.produceP99Milliseconds) > 95)
    }

    @Test("stays within 700 kB, whatever the time, the brokers and the events")
    func bound() throws {
        var history = ClusterHistory()
        for hour in Int64(0)..<1_500 {
            history.add(reading(1, atSecond: hour * 3_600), lasting: 5)
            history.add(ClusterEvent("Broker 1 down", isWarning: true, at: time(hour * 3_600)))
        }
        let ids = Int32(1)...120
        let many = ClusterReading(
            after: ids.map { .steady($0, atSecond: 0) }, ids.map { .steady($0, atSecond: 10) })
        let end: Int64 = (1_500 + 6 * 130) * 3_600
        for second in stride(from: 1_500 * 3_600, through: end, by: 6 * 3_600) {
            var reading = many
            reading.sample.time = Moment(time(second))
            history.add(reading, lasting: 5)
        }
        #expect(history.traffic(over: .month, until: time(end)).count == ClusterHistory.brokerCountMax)
        #expect(history.encoded.count < 700_000)
        #expect(try ClusterHistory(decoding: history.encoded).encoded == history.encoded)
        history.forgetBrokers(except: [NodeID(2)])
        #expect(Array(history.traffic(over: .hour, until: time(end)).keys) == [NodeID(2)])
    }

    @Test("a clock that jumps ahead and back erases nothing of the past")
    func jumps() {
        var history = ClusterHistory()
        for (second, bytes) in [(Int64(0), 1.0), (400 * 86_400, 2), (20, 3)] {
            history.add(reading(bytes, atSecond: second), lasting: 5)
        }
        #expect(Array(bytesIn(history, .hour, until: 20).suffix(2)) == [1, 3])
        #expect(bytesIn(history, .hour, until: 400 * 86_400).allSatisfy { $0 == nil })
    }

    @Test("a long period is shown with finer steps only while those have all of it")
    func young() {
        var history = ClusterHistory()
        history.add(reading(1, atSecond: 0), lasting: 5)
        let periods = [Int64(600), 7_200, 2 * 86_400].map {
            history.finestPeriod(showingAllOf: .month, until: time($0))
        }
        #expect(periods == [.hour, .day, .month])
        #expect(history.finestPeriod(showingAllOf: .hour, until: time(7_200)) == .hour)
    }

    @Test("an event lasts while it is seen")
    func events() {
        var history = ClusterHistory()
        for second: Int64 in [0, 15, 30, 600] {
            history.add(ClusterEvent("Broker 3 down", isWarning: true, at: time(second)))
        }
        let spans = history.events(over: .hour, until: time(600)).map { [$0.since, $0.until] }
        #expect(spans == [[time(0), time(30)], [time(600), time(600)]])
        #expect(history.events(over: .hour, until: time(4_000)).count == 1)
    }

    @Test("the file of version 1 is read, and written the same; any damage and a later version are refused")
    func format() throws {
        let vector = URL(filePath: #filePath).appending(path: "../../../../../Vectors/portal/cluster-history-1.hex")
        let digits = Array(try String(contentsOf: vector.standardized, encoding: .utf8).dropLast())
        let bytes = stride(from: 0, to: digits.count, by: 2).compactMap {
            UInt8(String(digits[$0...$0 + 1]), radix: 16)
        }
        let history = try ClusterHistory(decoding: bytes)
        let sample = try #require(history.samples(over: .hour, until: Self.start).last)
        #expect([sample.bytesInPerSecond, sample.bytesOutPerSecond, sample.storedBytes] == [1_000, 3_000, 5e6])
        #expect([sample.partitionCount, sample.inSyncPartitionCount, sample.diskUsedPercent] == [12, 11, 40])
        #expect([sample.worstLagMilliseconds, sample.produceP50Milliseconds] == [250, 1.75])
        #expect(history.traffic(over: .hour, until: Self.start)[NodeID(2)]?.last == 4_000)
        #expect(history.events(over: .hour, until: Self.start).map(\.label) == ["Broker 3 down"])
        #expect(history.encoded == bytes)
        for place in bytes.indices {
            var damaged = bytes
            damaged[place] ^= 1
            #expect(throws: (any Error).self) { try ClusterHistory(decoding: damaged) }
            #expect(throws: (any Error).self) { try ClusterHistory(decoding: Array(bytes[..<place])) }
        }
        var later = ByteWriter()
        later.writeInteger(CRC32C.checksum(of: [0, 2] as [UInt8]))
        later.writeInt16(2)
        #expect(throws: ClusterHistory.Unreadable.unknownVersion(2)) { try ClusterHistory(decoding: later.bytes) }
    }

    @Test("a portal finds its history again after a restart, and replaces a file that it cannot read")
    func restart() async throws {
        try await TestPortal.with { first, root in
            func knownSteps(_ portal: TestPortal) throws -> Int {
                try portal.service.clusters.figures(in: nil, over: .hour, for: root).samples.count {
                    $0.storedBytes != nil
                }
            }
            let folder = "\(first.node.folder)/second"
            try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
            try Data("no history".utf8).write(to: URL(filePath: "\(folder)/history-production.bin"))
            try await TestPortal(on: first.node, in: "second").closing { portal in
                try await portal.run(.health, .clusterHistory)
                #expect(try knownSteps(portal) == 1)
            }
            try await TestPortal(on: first.node, in: "second").closing { portal in
                portal.pass(seconds: 600)
                try await portal.run(.health, .clusterHistory)
                #expect(try knownSteps(portal) == 2)
            }
        }
    }
}
