// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import PortalAPI
import PortalService
import Primitives
import Testing
import WireProtocol

extension Admin.BrokerInfo {
    /// A broker that takes 1,000 bytes, serves 3,000 and uses one of its four processors in each second.
    ///
    /// - Parameter bucket: Where its ten Produce requests of each second are counted.
    static func steady(_ id: Int32, atSecond second: Int64, bucket: Int = 5) -> Self {
        var counters = Admin.BrokerCounters()
        counters.uptimeMilliseconds = second * 1_000
        counters.producedByteCount = second * 1_000
        counters.fetchedByteCount = second * 3_000
        counters.produceCounts = (0..<LatencyHistogram.bucketCount).map { $0 == bucket ? second * 10 : 0 }
        counters.cpuMicroseconds = second * 1_000_000
        counters.processorCount = 4
        counters.diskByteCount = 1_000
        return .with { ($0.nodeID, $0.counters, $0.freeByteCount) = (NodeID(id), counters, 1_000 - 100 * Int64(id)) }
    }
}

extension ClusterReading {
    /// The reading after the last of these answers, which arrive ten seconds apart.
    init(after answers: [Admin.BrokerInfo]..., at time: Timestamp = Timestamp(0)) {
        var meter = RateMeter()
        var rates: [NodeID: BrokerRates] = [:]
        for (index, brokers) in answers.enumerated() { rates = meter.rates(of: brokers, at: .seconds(10 * index)) }
        self.init(.with { $0.brokers = answers.last ?? [] }, rates: rates, at: time)
    }
}

@Suite("the rates of a cluster")
struct ClusterRatesTests {
    @Test("are the sums of the brokers' differences, by the brokers' own clocks")
    func sums() throws {
        let reading = ClusterReading(
            after: [.steady(1, atSecond: 5), .steady(2, atSecond: 900)],
            [.steady(1, atSecond: 7), .steady(2, atSecond: 960)])
        #expect(reading.sample.bytesInPerSecond == 2_000 && reading.sample.bytesOutPerSecond == 6_000)
        #expect(reading.brokers[NodeID(1)]?.cpuPercent == 25)
        #expect(try #require(reading.sample.diskUsedPercent).rounded() == 20)
    }

    @Test("take percentiles from all brokers' requests together")
    func percentiles() throws {
        // Bucket 5 is from 1 to 2.5 ms, and bucket 10 from 50 to 100 ms.
        let reading = ClusterReading(
            after: [.steady(1, atSecond: 0), .steady(2, atSecond: 0, bucket: 10)],
            [.steady(1, atSecond: 10), .steady(2, atSecond: 10, bucket: 10)])
        #expect(reading.sample.produceP50Milliseconds == 2.5)
        #expect(abs(try #require(reading.sample.produceP99Milliseconds) - 99) < 0.001)
    }

    @Test("have no latency without requests")
    func noRequests() {
        let reading = ClusterReading(
            after: [.steady(1, atSecond: 0, bucket: -1)], [.steady(1, atSecond: 9, bucket: -1)])
        #expect(reading.sample.bytesInPerSecond == 1_000 && reading.sample.produceP99Milliseconds == nil)
    }

    enum Mishap: CaseIterable { case restarted, restartedLongAgo, silent, ofOlderRelease, counterFell }

    @Test("are unknown if one broker's are", arguments: Mishap.allCases)
    func gaps(mishap: Mishap) {
        var second = Admin.BrokerInfo.steady(2, atSecond: mishap == .restarted ? 3 : 110)
        switch mishap {
        case .restarted, .restartedLongAgo: second.startedAt = Timestamp(1)
        case .silent: second.error = RPCError(.unavailable, "it does not answer")
        case .ofOlderRelease: second.counters = nil
        case .counterFell: second.counters?.fetchedByteCount = 0
        }
        let reading = ClusterReading(
            after: [.steady(1, atSecond: 100), .steady(2, atSecond: 100)], [.steady(1, atSecond: 110), second])
        #expect(Array(reading.brokers.keys) == [NodeID(1)])
        #expect(reading.sample.bytesInPerSecond == nil && reading.sample.produceP50Milliseconds == nil)
    }

    @Test("are complete without a fenced broker, but the stored bytes are not")
    func fenced() {
        let down = Admin.BrokerInfo.with { ($0.nodeID, $0.isFenced, $0.error) = (NodeID(2), true, RPCError()) }
        let reading = ClusterReading(after: [.steady(1, atSecond: 0), down], [.steady(1, atSecond: 10), down])
        #expect(reading.sample.bytesInPerSecond == 1_000 && reading.sample.storedBytes == nil)
    }

    @Test("do not span a time in which the cluster did not answer")
    func outage() {
        #expect(ClusterReading(after: [.steady(1, atSecond: 0)], []).sample.bytesInPerSecond == nil)
        #expect(ClusterReading(after: [.steady(1, atSecond: 0)], [], [.steady(1, atSecond: 20)]).brokers.isEmpty)
    }

    @Test("hold while a large broker repeats its counters, but not for ever")
    func repeated() {
        var meter = RateMeter()
        let rates = [(0, 0), (60, 60), (60, 115), (60, 200)].map { counted, seen in
            meter.rates(of: [.steady(1, atSecond: Int64(counted))], at: .seconds(seen))[NodeID(1)]?.bytesInPerSecond
        }
        #expect(rates == [nil, 1_000, 1_000, nil])
    }

    @Test("a reassignment's progress keeps the moves that have ended, and is unknown while a broker is silent")
    func reassignment() {
        func list(_ left: [Int32: Int64]) -> Admin.PartitionMoveListResponse {
            var list = Admin.PartitionMoveListResponse()
            list.moves = left.map { index, left in
                .with {
                    ($0.partition, $0.replicas, $0.byteCount, $0.bytesLeft) = (
                        PartitionIndex(index), [NodeID(4)], 100, left
                    )
                }
            }
            return list
        }
        let first = Reassignment(list([0: 20, 1: 100]), after: nil, at: .zero)
        let second = Reassignment(list([1: 70]), after: first, at: .seconds(5))
        #expect(first.copiedByteCount == 80 && first.bytesPerSecond == nil)
        #expect(second.copiedByteCount == 130 && second.byteCount == 200 && second.bytesPerSecond == 10)
        var partial = list([1: 0])
        partial.unreachable = [.with { $0.nodeID = NodeID(4) }]
        #expect(Reassignment(partial, after: second, at: .seconds(10)).copiedByteCount == nil)
        let pause = Reassignment(list([:]), after: second, at: .seconds(10))
        #expect(Reassignment(list([2: 100]), after: pause, at: .seconds(15)).byteCount == 100)
    }
}
