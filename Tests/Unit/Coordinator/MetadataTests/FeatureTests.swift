// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Consensus
import Metadata
import Primitives
import Settings
import Testing

@Suite("feature levels")
struct FeatureTests {
    private let name = Features.metadata.name

    private func update(
        _ deciding: inout Deciding, to level: Int16, _ direction: FeatureUpdate.Direction = .upgrade,
        of name: String? = nil
    ) throws -> UpdateFeatureRefusal? {
        let update = FeatureUpdate(name: name ?? self.name, level: level, direction: direction)
        switch try deciding.run(UpdateFeatures([update]))[0] {
        case .success: return nil
        case .failure(let refusal): return refusal
        }
    }

    @Test("features move inside what is supported, and never off or out of it")
    func bounds() throws {
        var deciding = try Deciding()
        #expect(deciding.image.features().map(\.name) == [name])
        #expect(try update(&deciding, to: 15) == nil)
        #expect(try update(&deciding, to: 16) == .unsupportedLevel(16, supported: Features.metadata))
        #expect(try update(&deciding, to: 0) == .required)
        #expect(try update(&deciding, to: 1, of: "metadata.version") == .unknownFeature("metadata.version"))
    }

    @Test("transactions go down and up in a cluster of several brokers, and change nothing else")
    func transactions() throws {
        var deciding = try Deciding()
        try deciding.join(2)
        let transactions = Features.transactions.name
        let before = deciding.image.configValue("min.insync.replicas", of: .brokerDefaults)
        #expect(try update(&deciding, to: 2, of: transactions) == nil)
        #expect(try update(&deciding, to: 1, .safeDowngrade, of: transactions) == nil)
        #expect(deciding.image.featureLevel(transactions) == 1)
        #expect(
            try update(&deciding, to: 3, of: transactions) == .unsupportedLevel(3, supported: Features.transactions))
        #expect(try update(&deciding, to: 2, of: transactions) == nil)
        #expect(deciding.image.configValue("min.insync.replicas", of: .brokerDefaults) == before)
    }

    @Test("a level that a registered broker does not understand is refused")
    func blocked() throws {
        var deciding = try Deciding(brokers: [], level: 14)
        _ = try deciding.run(registration(1, upTo: 14)).get()
        #expect(try update(&deciding, to: 15) == .unsupportedByBroker(NodeID(1)))
        #expect(deciding.image.metadataLevel == 14)
    }

    @Test("a level that another controller does not understand, or has not spoken of, is refused")
    func blockedByController() throws {
        var deciding = try Deciding(level: 14)
        let ids: [Int32] = [1, 2, 3]
        let voters = VoterSet(ids.map { Voter(id: NodeID($0), directory: nil, host: "c\($0)", port: 9193) })
        let one = NodeID(1), new = [Features.metadata], old = [FeatureRange(name: name, levelMin: 1, levelMax: 14)]
        deciding.quorum = QuorumFeatures(voters, besides: one, understanding: [NodeID(2): old, NodeID(3): new])
        #expect(try update(&deciding, to: 15) == .unsupportedByController(NodeID(2)))
        deciding.quorum = QuorumFeatures(voters, besides: one, understanding: [NodeID(2): new])
        #expect(try update(&deciding, to: 15) == .unsupportedByController(NodeID(3)))
        deciding.quorum = QuorumFeatures(voters, besides: one, understanding: [NodeID(2): new, NodeID(3): new])
        #expect(try update(&deciding, to: 15) == nil)
    }

    @Test("the level goes back only by order, and only to that of the previous release")
    func rollback() throws {
        var deciding = try Deciding()
        #expect(try update(&deciding, to: 14) == .downgrade(current: 15))
        #expect(try update(&deciding, to: 14, .unsafeDowngrade) == .unsafeDowngrade)
        #expect(try update(&deciding, to: 13, .safeDowngrade) == .unsupportedLevel(13, supported: Features.metadata))
        #expect(try update(&deciding, to: 14, .safeDowngrade) == nil)
        #expect(deciding.image.metadataLevel == 14)
    }

    // MARK: Metadata of older releases

    private func registration(_ id: Int32, upTo level: Int16) -> RegisterBroker {
        var registration = Deciding.registration(id)
        registration.features = [FeatureRange(name: name, levelMin: 1, levelMax: level)]
        return registration
    }

    /// Broker 1 is registered as the release of that level registered it.
    private func oldCluster(at level: Int16) throws -> Deciding {
        var deciding = try Deciding(brokers: [], level: 14)
        try deciding.image.replay(.featureLevelSet(name: name, level: level))
        _ = try deciding.run(registration(1, upTo: level)).get()
        return deciding
    }

    @Test(
        "an old level rises to 14 and no further, whatever is registered", arguments: [1, 3, 7, 11, 12, 13] as [Int16])
    func raise(from level: Int16) throws {
        var deciding = try oldCluster(at: level)
        try deciding.run(RaiseOldLevel())
        #expect(deciding.image.metadataLevel == 14 && !RaiseOldLevel.isDue(on: deciding.image))
        try deciding.join(2)
        #expect(try update(&deciding, to: 15) == .unsupportedByBroker(NodeID(1)))
    }

    @Test("a broker that was cut off during the raise is neither unfenced nor registered again")
    func returningBroker() throws {
        var deciding = try oldCluster(at: 13)
        try deciding.run(RaiseOldLevel())
        #expect(throws: BrokerHeartbeatRefusal.unknownBroker(NodeID(1))) { try deciding.beat(1) }
        let old = registration(1, upTo: 13)
        #expect(try deciding.run(old).refusal == .unsupportedFeature(name: name, level: 14, supported: old.features[0]))
    }

    @Test("a broker of this release tells the remedy when a controller below level 14 refuses it")
    func unfinalizedCluster() throws {
        var deciding = try oldCluster(at: 13)
        let refusal = try #require(try deciding.run(Deciding.registration(2)).refusal)
        #expect(refusal.description.contains("upgrade it to 0.6.0 and run 'myelin cluster upgrade --finalize' first"))
    }

    @Test("the raise from level 1 makes the min.insync.replicas that was in force the cluster's")
    func agreedInSyncMin() throws {
        var deciding = try oldCluster(at: 1)
        try deciding.image.replay(.configSet(.brokerDefaults, name: "min.insync.replicas", value: "2"))
        try deciding.image.replay(.configSet(.broker(1), name: "min.insync.replicas", value: "3"))
        try deciding.run(RaiseOldLevel())
        #expect(deciding.image.configValue("min.insync.replicas", of: .broker(1)) == nil)
        #expect(deciding.image.configValue("min.insync.replicas", of: .brokerDefaults) == "3")
    }
}
