// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Consensus
import ControllerNode
import Metadata
import Primitives
import Settings
import Testing

@Suite("a quorum on the metadata of an older release")
struct OldLevelTests {
    private let broker = NodeID(1)
    private let epoch = BrokerEpoch(1)

    /// Three controllers have just started on folders of level 12, where broker 1 is registered.
    private func startedWorld(brokerLevelMax: Int16, isFenced: Bool) throws -> QuorumWorld {
        let world = try QuorumWorld(count: 3)
        let record = BrokerRecord(
            id: broker, epoch: epoch, incarnation: IncarnationID(high: 9, low: 9),
            listeners: [BrokerListener(name: "PLAINTEXT", host: "h", port: 9092, securityProtocol: .plaintext)],
            rack: nil, features: [FeatureRange(name: Features.metadata.name, levelMin: 1, levelMax: brokerLevelMax)],
            isFenced: isFenced)
        _ = world.run(Write([.featureLevelSet(name: Features.metadata.name, level: 12), .brokerRegistered(record)]))
        #expect(world.converge())
        for id: Int32 in 1...3 { world.crash(id) }
        for id: Int32 in 1...3 { try world.start(id) }
        #expect(world.run { world.active != nil })
        return world
    }

    @Test(
        "raises the level before its first command, if no older broker can be running",
        arguments: [(12, true), (14, false)] as [(Int16, Bool)])
    func raise(brokerLevelMax: Int16, isFenced: Bool) throws {
        let world = try startedWorld(brokerLevelMax: brokerLevelMax, isFenced: isFenced)
        #expect(try world.run(ReadLevel())?.get() == 14)
        #expect(world.converge())
        let active = try #require(world.active?.controller)
        #expect(active.image.metadataLevel == 14)
        #expect(active.takeRaiseNotice()?.contains("from level 12 to 14") == true)
        #expect(active.takeRaiseNotice() == nil)
    }

    @Test("decides nothing until the session of a killed older broker has ended, and then ignores its registration")
    func deadBroker() throws {
        let world = try startedWorld(brokerLevelMax: 12, isFenced: false)
        #expect(world.run(ReadLevel()) == .failure(.notController(leader: nil)))
        #expect(world.run { world.active?.controller?.image.broker(broker)?.isFenced == true })
        #expect(world.active?.controller?.image.metadataLevel == 14)
        #expect(world.register() != nil)
    }

    @Test("leaves the level as it is, and says why, if an older broker is running")
    func runningBroker() throws {
        let world = try startedWorld(brokerLevelMax: 12, isFenced: false)
        let active = try #require(world.active?.controller)
        _ = world.run(BrokerHeartbeat(broker: broker, epoch: epoch, metadataOffset: .zero))
        #expect(active.failure == .oldBroker(broker, level: 12))
        #expect(active.failure?.description.contains("upgrade it to 0.6.0") == true)
        #expect(active.image.metadataLevel == 12 && active.logEndOffset == active.nextOffset)
    }
}

private struct Write: ControllerCommand {
    static var name: String { "Write" }

    var records: [MetadataRecord] = []

    /// The command never travels, so its records need no encoding.
    private enum CodingKeys: CodingKey {}

    init(_ records: [MetadataRecord]) { self.records = records }

    func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Done> {
        Decision(Done(), records: records)
    }
}

private struct ReadLevel: ControllerCommand {
    static var name: String { "ReadLevel" }

    func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Int16> {
        Decision(state.image.metadataLevel)
    }
}
