// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import KafkaProtocol
import Primitives
import Settings
import Shard
import Testing

@Suite("the budget for unsent responses")
struct ResponseBudgetTests {
    private static let budget = 8 << 20
    private static let recordByteCount = 200_000

    private let cluster: HandDrivenCluster
    private var heldByteCount: Int { cluster.brokers[0].shard.node.responses.heldByteCount }

    init() throws {
        let layers = SettingLayers(flags: ["myelin.response.buffer.bytes": "\(Self.budget)"])
        cluster = HandDrivenCluster(settings: try BrokerSettings(layers))
        cluster.create("history")
        cluster.create("news")
        let record = cluster.record(String(repeating: "h", count: Self.recordByteCount), for: "history")
        for _ in 0..<5 { _ = try cluster.ask(record, version: 11) }
        try cluster.produce(1, to: "news")
    }

    /// Begins a fetch whose response the client does not read.
    private func fetch(_ topic: String = "history", by user: String, within milliseconds: Int32 = 10_000)
        -> HandDrivenClient
    {
        var partition = FetchRequest.FetchPartition()
        partition.partitionMaxBytes = 1 << 20
        var wanted = FetchRequest.FetchTopic()
        (wanted.topic, wanted.partitions) = (topic, [partition])
        var request = FetchRequest()
        (request.maxWaitMs, request.minBytes, request.topics) = (milliseconds, 1, [wanted])
        let identity = ClientIdentity(.user(user), by: .certificate, host: "127.0.0.1", listener: "")
        let client = cluster.send(request, version: 4, to: 1, by: identity, reads: false)
        cluster.run(milliseconds: 10)
        return client
    }

    private func batchCount(_ client: HandDrivenClient) -> Int { client.output.count / Self.recordByteCount }

    @Test("a team's fetches shrink to one batch and then wait, while another team's go on")
    func shares() {
        let slow = (0..<40).map { fetch(by: "slow.app-\($0)") }
        #expect(batchCount(slow[0]) == 5)
        #expect(slow.last(where: { !$0.output.isEmpty }).map(batchCount) == 1)
        #expect(slow[39].output.isEmpty)
        #expect(heldByteCount <= Self.budget / 2 + 2 * Self.recordByteCount)
        #expect(batchCount(fetch(by: "other.app")) == 1)
        #expect(!fetch("news", by: "slow.app-0").output.isEmpty, "a small response does not wait")
        withExtendedLifetime(slow) {}
    }

    @Test("waiting fetches get the room that a client frees in their order, and all of it comes back")
    func turns() throws {
        let slow = (0..<40).map { _ in fetch(by: "slow.app") }
        let first = try #require(slow.firstIndex { $0.output.isEmpty })
        slow[first - 1].reads = true
        let late = fetch(by: "slow.app")
        #expect([slow[first], slow[first + 1], late].map(batchCount) == [1, 0, 0])
        for client in slow + [late] { client.reads = true }
        cluster.run(milliseconds: 20)
        #expect((slow + [late]).allSatisfy { batchCount($0) > 0 })
        #expect(heldByteCount == 0)
    }

    @Test("many users together stay within the budget, and a fetch without room ends at its deadline")
    func total() throws {
        let slow = (0..<60).map { fetch(by: "user-\($0)") }
        #expect(heldByteCount <= Self.budget + 2 * Self.recordByteCount)
        let response: FetchResponse = try cluster.response(of: fetch(by: "last", within: 5), version: 4)
        #expect(response.responses.flatMap(\.partitions).map(\.highWatermark) == [5])
        #expect(response.firstErrorCode == 0)
        withExtendedLifetime(slow) {}
    }

    @Test("reads from the device count before they have ended")
    func cold() throws {
        try cluster.brokers[0].evict("history-0/00000000000000000000.log")
        cluster.brokers[0].isPaused = true
        let slow = (0..<40).map { _ in fetch(by: "slow.app") }
        cluster.brokers[0].isPaused = false
        cluster.run(milliseconds: 100)
        #expect(batchCount(slow[0]) > 0)
        #expect(heldByteCount <= Self.budget / 2 + (1 << 20))
        withExtendedLifetime(slow) {}
    }

    @Test("a user gets half of the descriptors, and the next one half of the rest")
    func descriptors() {
        let budget = ResponseBudget(byteCountMax: 1 << 20, descriptorCountMax: 100)
        var charges: [ResponseCharge] = []
        for (user, share) in [("first", 50), ("second", 25)] {
            let (account, before) = (budget.account(of: user), budget.heldDescriptorCount)
            while account.hasDescriptor {
                charges.append(ResponseCharge(to: account))
                charges.last?.set(byteCount: 0, descriptorCount: 1)
            }
            #expect(budget.heldDescriptorCount - before == share)
        }
        charges = []
        #expect(budget.heldDescriptorCount == 0)
    }
}
