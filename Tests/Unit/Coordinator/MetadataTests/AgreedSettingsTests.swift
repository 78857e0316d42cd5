// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Metadata
import Primitives
import Settings
import Testing

private let inSyncMin = "min.insync.replicas"
private let factor = "default.replication.factor"

@Suite("settings that have one value in a cluster")
struct AgreedSettingsTests {
    @Test("the highest value of the brokers is in force until its broker drops it or is unregistered")
    func disagreement() throws {
        var deciding = try Deciding.newCluster(controllers: ["num.partitions": "9"])
        try deciding.start(1, with: ["num.partitions": "4"])
        try deciding.start(2, with: ["num.partitions": "6"])
        #expect(deciding.state.settings[.numPartitions] == 6)
        let end = deciding.nextOffset
        try deciding.start(1, with: ["num.partitions": "4"])
        #expect(deciding.nextOffset == end)
        try deciding.run(UnregisterBroker(NodeID(2)))
        #expect(deciding.state.settings[.numPartitions] == 4)
        try deciding.start(1, with: ["num.partitions": "many", "of.a.later.version": "1"])
        #expect(deciding.state.settings[.numPartitions] == 9)
    }

    @Test("a broker cannot weaken what protects data, and sees the value in force")
    func safeguards() throws {
        var deciding = try Deciding.newCluster(controllers: [factor: "3"])
        let own = [factor: "1", "offsets.topic.replication.factor": "1", "myelin.delete.service.topics.enable": "true"]
        try deciding.start(1, with: own)
        let overruled = try deciding.overruled(own)
        #expect(overruled.map(\.inForce) == ["3", "false", "3"])
        #expect(overruled.map(\.isUnsafe) == [false, false, false])
    }

    @Test("a broker's switch or limit counts only where the controllers have none")
    func switches() throws {
        var deciding = try Deciding.newCluster(controllers: ["myelin.balance.enable": "false"])
        try deciding.start(1, with: ["myelin.balance.enable": "true", "myelin.balance.moves.max": "3"])
        #expect(!deciding.state.settings[.balanceEnabled])
        #expect(deciding.state.settings[.balanceMovesMax] == 3)
    }

    @Test("min.insync.replicas follows the brokers, and a lower one clears the eligible leaders")
    func eligibleLeaders() throws {
        var deciding = try Deciding.newCluster(controllers: [inSyncMin: "2"])
        try deciding.start(1, with: [inSyncMin: "3"])
        let partition = try deciding.partition([1, 2, 3])
        try deciding.fence(3)
        #expect(deciding[partition].eligibleLeaderReplicas == [NodeID(3)])
        try deciding.start(1, with: [inSyncMin: "1"])
        #expect(deciding.image.configValue(inSyncMin, of: .brokerDefaults) == "2")
        #expect(deciding[partition].eligibleLeaderReplicas.isEmpty)
    }

    @Test("a min.insync.replicas that a client has set stays, even if it was in force before")
    func setByClient() throws {
        var deciding = try Deciding.newCluster()
        try deciding.start(1, with: [inSyncMin: "2"])
        try deciding.run(AlterConfigs([(ConfigTarget(.broker, name: ""), [.init(.set, name: inSyncMin, value: "2")])]))
        try deciding.start(1, with: [:])
        #expect(deciding.image.configValue(inSyncMin, of: .brokerDefaults) == "2")
    }

    @Test("an upgrade applies the brokers' values except min.insync.replicas")
    func upgrade() throws {
        var deciding = try Deciding(level: 14)
        try deciding.image.replay(.featureLevelSet(name: Features.metadata.name, level: 12))
        let own = [factor: "2", inSyncMin: "3"]
        try deciding.run(RaiseOldLevel())
        try deciding.start(1, with: own)
        #expect(deciding.state.settings[.defaultReplicationFactor] == 2)
        let overruled = try deciding.overruled(own)
        #expect(overruled.map(\.inForce) == ["1"])
        #expect(overruled.map(\.isUnsafe) == [true])
    }
}

extension Deciding {
    /// A cluster that has begun as its first controller begins it.
    static func newCluster(brokerCount: Int32 = 3, controllers: [String: String] = [:]) throws -> Deciding {
        var deciding = try Deciding(brokers: [], settings: BrokerSettings(SettingLayers(file: controllers)))
        deciding.image = MetadataImage()
        try deciding.run(BeginCluster(on: IncarnationID(high: 1, low: 1)))
        for id in 1...brokerCount { try deciding.join(id) }
        return deciding
    }

    /// Sends the heartbeat of a broker that was started with these settings.
    mutating func start(_ id: Int32, with proposals: [String: String]) throws {
        var heartbeat = BrokerHeartbeat(broker: NodeID(id), epoch: epoch(of: id), metadataOffset: nextOffset)
        heartbeat.proposals = proposals
        _ = try run(heartbeat).get()
    }

    fileprivate func overruled(_ own: [String: String]) throws -> [OverruledSetting] {
        OverruledSetting.all(of: NodeID(1), try BrokerSettings(SettingLayers(file: own)), in: image)
    }
}
