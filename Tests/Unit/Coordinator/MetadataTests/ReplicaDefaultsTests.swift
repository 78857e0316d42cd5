// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Governance
import Metadata
import Primitives
import Settings
import Testing

private let inSyncMin = "min.insync.replicas"
private let factor = "default.replication.factor"

@Suite("the replicas of topics in a cluster whose settings say nothing about them")
struct ReplicaDefaultsTests {
    @Test("a topic gets up to three replicas, and two of three must be in sync", arguments: [1, 2, 3, 5] as [Int32])
    func byBrokers(brokerCount: Int32) throws {
        var deciding = try Deciding.newCluster(brokerCount: brokerCount)
        let created = try deciding.createTopic(NewTopic(name: "orders"))
        let expected = brokerCount < 3 ? "1" : "2"
        #expect(created.replicationFactor == Int16(min(brokerCount, 3)))
        #expect(created.configs.first { $0.name == inSyncMin }?.value == expected)
        #expect(deciding.described(of: "orders") == expected)
        let settings = try deciding.run(DescribeSettings())
        #expect(settings[factor]?.map(\.value) == ["\(min(brokerCount, 3))"])
        #expect(settings[inSyncMin]?.map(\.origin) == [.builtIn])
    }

    @Test("a broker that is down or stopping gets its replica of a new topic", arguments: [true, false])
    func stoppedBroker(isOrderly: Bool) throws {
        var deciding = try Deciding.newCluster()
        if isOrderly { try deciding.beat(3, wantsShutdown: true) } else { try deciding.fence(3) }
        try deciding.createTopic(NewTopic(name: "orders", partitionCount: 4))
        for partition in try #require(deciding.image.topic(named: "orders")).partitions {
            #expect(partition.replicas.map(\.rawValue).sorted() == [1, 2, 3])
            #expect(partition.inSyncReplicas.map(\.rawValue).sorted() == [1, 2])
            #expect(partition.leader == partition.replicas[0])
        }
    }

    @Test("a stopped broker gets no replica while enough others run")
    func spareBroker() throws {
        var deciding = try Deciding.newCluster(brokerCount: 4)
        try deciding.fence(2)
        try deciding.createTopic(NewTopic(name: "orders", partitionCount: 8))
        #expect(deciding.image.partitions(on: NodeID(2)).isEmpty)
    }

    @Test("a topic with two replicas takes writes with one, so only a topic with three has eligible leaders")
    func byReplicas() throws {
        var deciding = try Deciding.newCluster()
        let (pair, triple) = (try deciding.partition([1, 2], topic: "pair"), try deciding.partition([1, 2, 3]))
        try deciding.fence(3)
        try deciding.fence(2)
        #expect(deciding.described(of: "pair") == "1")
        #expect(deciding[pair].eligibleLeaderReplicas.isEmpty)
        #expect(deciding[triple].eligibleLeaderReplicas == [NodeID(2)])
    }

    @Test("a policy judges the minimum that the topic would have")
    func policies() throws {
        var deciding = try Deciding.newCluster()
        _ = try deciding.run(AlterPolicies(setting: [policy("durable", [inSyncMin: "2.."])])).get()
        let topics = [NewTopic(name: "triple"), NewTopic(name: "pair", replicationFactor: 2)]
        #expect(try deciding.run(CreateTopics(topics)).map { $0.refusal == nil } == [true, false])
    }

    @Test("a broker's lower values count until it drops them")
    func explicitValues() throws {
        var deciding = try Deciding.newCluster()
        let partition = try deciding.partition([1, 2, 3], topic: "orders")
        try deciding.fence(3)
        try deciding.fence(2)
        try deciding.start(1, with: [factor: "1", inSyncMin: "1"])
        #expect(try deciding.createTopic(NewTopic(name: "single")).replicationFactor == 1)
        #expect(deciding.described(of: "orders") == "1")
        #expect(deciding[partition].eligibleLeaderReplicas.isEmpty)
        try deciding.start(1, with: [:])
        #expect(deciding.described(of: "orders") == "2")
    }

    @Test("a rollback ends eligibility, and the next upgrade raises the minimum of existing topics again")
    func rollbackAndUpgrade() throws {
        var deciding = try Deciding.newCluster()
        let partition = try deciding.partition([1, 2, 3], topic: "orders")
        try deciding.fence(3)
        try deciding.fence(2)
        try deciding.move(toLevel: 14)
        try deciding.start(1, with: [:])
        #expect(deciding.image.configValue(inSyncMin, of: .brokerDefaults) == "1")
        #expect(deciding.image.configValue(inSyncMin, of: .controllerProposals) == "1")
        #expect(deciding[partition].eligibleLeaderReplicas.isEmpty)
        try deciding.move(toLevel: 15)
        try deciding.start(1, with: [:])
        #expect(deciding.described(of: "orders") == "2")
    }

    enum Chooser: CaseIterable { case controller, broker, client }

    @Test("an upgrade keeps a minimum of 1 that somebody has chosen", arguments: Chooser.allCases)
    func chosenBeforeUpgrade(by chooser: Chooser) throws {
        var deciding = try Deciding.newCluster(controllers: chooser == .controller ? [inSyncMin: "1"] : [:])
        let own = chooser == .broker ? [inSyncMin: "1"] : [:]
        try deciding.move(toLevel: 14)
        try deciding.start(1, with: own)
        if chooser == .client {
            let change = AlterConfigs.Change(.set, name: inSyncMin, value: "1")
            try deciding.run(AlterConfigs([(ConfigTarget(.broker, name: ""), [change])]))
        }
        try deciding.move(toLevel: 15)
        try deciding.start(2, with: [:])
        try deciding.createTopic(NewTopic(name: "orders"))
        #expect(deciding.described(of: "orders") == "1")
    }
}

extension Deciding {
    /// `min.insync.replicas` as a broker describes it.
    fileprivate func described(of topic: String) -> String? {
        EffectiveConfigs(settings: BrokerSettings(), image: image, node: NodeID(1))
            .topicEntry(inSyncMin, of: topic)?.value
    }

    fileprivate mutating func move(toLevel level: Int16) throws {
        let update = FeatureUpdate(name: Features.metadata.name, level: level, direction: .safeDowngrade)
        _ = try run(UpdateFeatures([update]))[0].get()
    }
}
