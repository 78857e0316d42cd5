// SPDX-License-Identifier: Apache-2.0

import Foundation
import Primitives
import ServiceSettings
import Settings
import Testing

@Suite("the declarations of settings")
struct DeclarationTests {
    private let sources = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../../../Modules/Node").standardized

    @Test("every declared setting is listed in its table", arguments: ["Settings", "ServiceSettings"])
    func listed(module: String) throws {
        let tables: [Substring: SettingsTable] = ["Broker": .node, "Topic": .topic, "Group": .group]
        let constants: [Substring: String] = [
            "Residency.settingName": Residency.settingName, "KeyFormat.settingName": "myelin.key.format",
        ]
        let folder = sources.appending(path: module)
        var count = 0
        for file in try FileManager.default.subpathsOfDirectory(atPath: folder.path) where file.hasSuffix(".swift") {
            let text = try String(contentsOf: folder.appending(path: file), encoding: .utf8)
            for declaration in text.matches(of: /static let \w+ = (\w+)Key<[^(]+\(\s*(?:inheriting: )?([^,)]+)/) {
                let (_, owner, written) = declaration.output
                let name = constants[written] ?? written.filter { $0 != "\"" }
                #expect(tables[owner]?[name] != nil, "add \(name) to a list of settings in \(file)")
                count += 1
            }
        }
        #expect(count > 0)
    }

    @Test("every setting of a node is found by its environment variable")
    func variables() {
        for name in SettingsTable.node.definitions.map(\.name) {
            #expect(BrokerSettings.name(ofVariable: BrokerSettings.variable(of: name), in: .node) == name)
        }
        for variable in ["MYELIN_MYELIN_RPC_PORT", "MYELIN_rpc_port", "MYELIN_RPC.PORT", "MYELIN_"] {
            #expect(BrokerSettings.name(ofVariable: variable, in: .node) == nil)
        }
    }

    @Test("a setting of the portal is checked, read and described like any other")
    func serviceSetting() throws {
        let settings = try BrokerSettings(SettingLayers(file: ["myelin.sql.timeout.ms": "1m"]), table: .node)
        #expect(settings[.sqlTimeoutMilliseconds] == 60_000)
        #expect(settings.definitions == SettingsTable.node.definitions)
        let error = #expect(throws: SettingError.self) {
            try BrokerSettings(SettingLayers(file: ["myelin.sql.timeout.ms": "soon"]), table: .node)
        }
        #expect(error?.description == "myelin.sql.timeout.ms: 'soon' is not an int, nor a time such as 7d or 1h30m")
    }

    @Test("a setting with a form of its own takes what its type can read")
    func form() throws {
        #expect(try BrokerSetting.rackSubnets.checked(" a=10.0.1.0/24 ") == "a=10.0.1.0/24")
        let error = #expect(throws: SettingError.self) { try BrokerSetting.rackSubnets.checked("a=b") }
        #expect(
            error?.description.hasSuffix("allowed: RACK=ADDRESS/BITS, separated by commas, each subnet once") == true)
    }

    @Test("a topic setting converts the unit of the broker settings that it inherits from")
    func units() {
        #expect(TopicSetting.retentionMilliseconds.brokerSettings.map(\.factor) == [1, 60_000, 3_600_000])
    }
}
