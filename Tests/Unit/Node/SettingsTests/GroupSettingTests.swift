// SPDX-License-Identifier: Apache-2.0

import Settings
import Testing

@Suite("settings of the consumer protocol and of share groups")
struct GroupSettingTests {
    @Test(
        "a share group starts at either end, or at an age",
        arguments: [
            ("earliest", .earliest), ("Latest", .latest), ("by_duration:PT2H", .byDuration(milliseconds: 7_200_000)),
            ("by_duration:P1DT1M0.5S", .byDuration(milliseconds: 86_460_500)),
            ("by_duration:90s", .byDuration(milliseconds: 90_000)),
        ] as [(String, ShareOffsetReset)])
    func offsetReset(text: String, expected: ShareOffsetReset) {
        #expect(ShareOffsetReset.read(text) == expected)
    }

    @Test(
        "an age that is negative, incomplete, out of order or too large is refused",
        arguments: ["", "P", "PT", "P1DT", "-PT1H", "PT-1H", "PT1S1H", "P99999999999999999999D"])
    func badAge(text: String) {
        #expect(ShareOffsetReset.read("by_duration:\(text)") == nil)
    }

    @Test("an age is stored as it was typed, and a stored 6M keeps its meaning")
    func storedAge() throws {
        let setting = try #require(SettingsTable.group["share.auto.offset.reset"])
        #expect(try setting.checked("by_duration:PT6M") == "by_duration:PT6M")
        #expect(try setting.checked("by_duration:1.5 hours") == "by_duration:1.5 hours")
        let refusal = #expect(throws: SettingError.self) { try setting.checked("by_duration:6M") }
        #expect(refusal?.description.contains("'6 months' or '6 minutes'") == true)
        #expect(ShareOffsetReset.read("by_duration:6M") == .byDuration(milliseconds: 360_000))
    }

    @Test("a broker does not start with heartbeats that are rarer than its sessions are long")
    func heartbeats() throws {
        #expect(throws: SettingError.self) {
            try BrokerSettings(SettingLayers(flags: ["group.share.session.timeout.ms": "5s"]))
        }
        _ = try BrokerSettings(SettingLayers(flags: ["group.share.session.timeout.ms": "6s"]))
    }

    @Test("the migration policy is read in any case, as Kafka's manual spells it in capitals")
    func policy() throws {
        let settings = try BrokerSettings(SettingLayers(file: ["group.consumer.migration.policy": "UPGRADE"]))
        #expect(settings[.consumerGroupMigrationPolicy] == .upgrade)
    }
}
