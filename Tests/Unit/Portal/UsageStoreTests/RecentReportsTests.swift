// SPDX-License-Identifier: Apache-2.0

import Metering
import Primitives
import Testing
import UsageStore

@Suite("the present rates")
struct RecentReportsTests {
    private static func time(_ second: Double) -> Timestamp { Timestamp(1_000_000_000 + Int64(second * 1_000)) }

    private struct Reports {
        var recent = RecentReports(startedAt: time(0))
        var sequence: Int64 = 0

        mutating func add(_ count: Int64, at second: Double, run: UInt64 = 1, isRepeated: Bool = false) {
            if !isRepeated { sequence += 1 }
            var read = ReadFact(partition: PartitionIndex(0), principal: "web.shop")
            read.traffic.recordCount = count
            let facts = TopicFacts(MeteredTopic(name: "pay.orders", generation: 1), reads: [read])
            let report = UsageReport(
                broker: NodeID(1), run: run, sequence: sequence, time: time(second), topics: [facts])
            recent.add(report, storedAt: time(second))
        }

        func rate(at second: Double) -> Double? {
            recent.rates(at: time(second)).map { $0.read["pay.orders"]?["web.shop"] ?? 0 }
        }
    }

    @Test("a steady rate is the same at every interval of the reports", arguments: [2, 10, 60])
    func steady(interval: Int) {
        var reports = Reports()
        reports.add(Int64(5 * interval), at: 1)
        #expect(reports.rate(at: 4) == nil)
        for second in stride(from: 1 + interval, to: 300, by: interval) {
            reports.add(Int64(5 * interval), at: Double(second))
            #expect(abs((reports.rate(at: Double(second) + 2) ?? 0) - 5) < 1e-9)
        }
    }

    @Test("a silent topic has no writes, and a topic does not get those of an earlier one of its name")
    func writes() {
        let topic = MeteredTopic(name: "pay.orders", generation: 1)
        var traffic = Traffic()
        traffic.recordCount = 600
        let writes = [WriteFact.Kind.counted, .recounted].map {
            WriteFact(
                $0, partition: PartitionIndex(0), leaderEpoch: LeaderEpoch(0), offsets: Offset(0)..<Offset(600),
                shares: [.init("pay.till", traffic)])
        }
        var reports = Reports()
        reports.add(0, at: 1)
        let report = UsageReport(
            broker: NodeID(1), run: 1, sequence: 2, time: Self.time(61), topics: [TopicFacts(topic, writes: writes)])
        reports.recent.add(report, storedAt: Self.time(61))
        #expect(reports.recent.writeRates(at: Self.time(70)) == [topic: 10])
        #expect(reports.recent.writeRates(at: Self.time(160)) == [:])
    }

    @Test("brokers add up, and a report that was stored twice counts once")
    func brokers() {
        var reports = Reports()
        for second in [1.0, 61] {
            reports.add(60, at: second)
            reports.add(60, at: second, isRepeated: true)
            reports.add(120, at: second + 5, run: 2)
        }
        #expect(reports.rate(at: 70) == 3)
    }

    @Test("the first part of a large report does not lower the rate")
    func parts() {
        var reports = Reports()
        for second in [1, 1.01, 61, 61.01, 121] { reports.add(60, at: second) }
        #expect(reports.rate(at: 121) == 2)
    }

    @Test("a silent broker has no traffic, and its next report covers one minute")
    func silence() {
        var reports = Reports()
        for second in [1.0, 61] { reports.add(60, at: second) }
        #expect(reports.rate(at: 200) == 0)
        reports.add(600, at: 3_000)
        #expect(reports.rate(at: 3_010) == 10)
    }
}
