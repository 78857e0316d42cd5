// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Metadata
import Primitives
import Settings
import Testing

@Suite("settings of single groups")
struct GroupConfigTests {
    private static let lock = "share.record.lock.duration.ms"

    private func alter(
        _ deciding: inout Deciding, _ group: String, _ name: String, _ value: String?, bounds: GroupBounds? = nil
    ) throws -> AlterConfigRefusal? {
        let change = AlterConfigs.Change(value == nil ? .delete : .set, name: name, value: value)
        return try deciding.run(AlterConfigs([(ConfigTarget(.group, name: group), [change])], groupBounds: bounds))[0]
            .refusal
    }

    private func configs(_ deciding: Deciding, _ flags: [String: String] = [:]) throws -> EffectiveConfigs {
        EffectiveConfigs(
            settings: try BrokerSettings(SettingLayers(flags: flags)), image: deciding.image, node: NodeID(1))
    }

    @Test("a group's own value comes before the broker's, survives a snapshot, and goes when it is deleted")
    func lifeCycle() throws {
        var deciding = try Deciding()
        #expect(try alter(&deciding, "jobs", Self.lock, "20s") == nil)
        let seen = try configs(deciding, ["group.share.record.lock.duration.ms": "40000"])
        #expect(seen[.shareLockDurationMilliseconds, ofGroup: "jobs"] == 20_000)
        #expect(seen[.shareLockDurationMilliseconds, ofGroup: "other"] == 40_000)
        let entry = try #require(seen.groupEntries(of: "jobs").first { $0.name == Self.lock })
        #expect(entry.synonyms.map(\.origin) == [.group, .flag, .builtIn])
        #expect(deciding.image.records().contains(.configSet(.group("jobs"), name: Self.lock, value: "20000")))
        #expect(try alter(&deciding, "jobs", Self.lock, nil) == nil)
        #expect(deciding.image.configuredGroups() == [])
    }

    @Test("the bounds are those of the broker that took the request, and later bounds move the value")
    func bounds() throws {
        var deciding = try Deciding()
        #expect(
            try alter(&deciding, "jobs", Self.lock, "2000")
                == .setting(.outOfBounds(name: Self.lock, value: 2_000, min: 15_000, max: 60_000)))
        let wide = ["group.share.min.record.lock.duration.ms": "1000"]
        let bounds = GroupBounds(try BrokerSettings(SettingLayers(flags: wide)))
        #expect(try alter(&deciding, "jobs", Self.lock, "2000", bounds: bounds) == nil)
        #expect(try configs(deciding, wide)[.shareLockDurationMilliseconds, ofGroup: "jobs"] == 2_000)
        #expect(try configs(deciding)[.shareLockDurationMilliseconds, ofGroup: "jobs"] == 15_000)
        #expect(try alter(&deciding, "jobs", "share.isolation.level", "READ_COMMITTED") == nil)
        #expect(try configs(deciding)[.shareIsolation, ofGroup: "jobs"] == .readCommitted)
    }

    @Test("a session must outlast a heartbeat interval")
    func session() throws {
        var deciding = try Deciding()
        let flags = ["group.consumer.min.session.timeout.ms": "1000"]
        let bounds = GroupBounds(try BrokerSettings(SettingLayers(flags: flags)))
        #expect(try alter(&deciding, "g", "consumer.session.timeout.ms", "5000", bounds: bounds) != nil)
        #expect(try alter(&deciding, "g", "consumer.session.timeout.ms", "5001", bounds: bounds) == nil)
    }

    @Test("one namespace cannot take all the room, and its groups can still change")
    func room() throws {
        var deciding = try Deciding()
        let countMax = ConfiguredGroups.countPerNamespaceMax
        let change = AlterConfigs.Change(.set, name: Self.lock, value: "20000")
        let outcomes = try deciding.run(
            AlterConfigs((0...countMax).map { (ConfigTarget(.group, name: "shop.g\($0)"), [change]) }))
        #expect(outcomes.compactMap(\.refusal) == [.tooManyGroups(countMax: countMax, namespace: "shop")])
        #expect(try alter(&deciding, "shop.g7", Self.lock, "21000") == nil)
        #expect(try alter(&deciding, "pay.g", Self.lock, "21000") == nil)
        #expect(try alter(&deciding, "", Self.lock, "21000") == .invalidGroupID(byteCountMax: 1_024))
    }

    @Test("Kafka's features for groups are always on, and are not stored")
    func impliedFeatures() throws {
        var deciding = try Deciding()
        func update(_ name: String, _ level: Int16) throws -> UpdateFeatureRefusal? {
            try deciding.run(UpdateFeatures([.init(name: name, level: level, direction: .safeDowngrade)]))[0].refusal
        }
        #expect(try update("share.version", 1) == nil)
        #expect(deciding.image.announcedFeatures().map(\.name).contains("share.version"))
        #expect(deciding.image.featureLevel("share.version") == 0)
        #expect(try update("share.version", 0) == .implied(byMetadataLevel: 14))
    }
}
