// SPDX-License-Identifier: Apache-2.0

import ServiceSettings
import Settings

/// Reads the settings in a list of hosts, and collects all their faults.
struct ListedSettings {
    /// With other values of these settings, the nodes would not find each other, or the cluster would not be secure.
    private static let fixed: Set = [
        "node.id", "broker.id", "log.dir", "log.dirs", "controller.quorum.voters",
        "controller.quorum.bootstrap.servers", "myelin.rpc.advertised.host", "myelin.rpc.tls", "myelin.admin.tls",
        "authorizer.class.name", "myelin.bootstrap.name",
    ]

    private var faults: [String] = []
    /// A line for each setting that was left out or changed.
    private(set) var remarks: [String] = []

    /// Reads settings as a node reads its file: nested keys are joined with dots, and empty values are left out.
    mutating func read(_ mapping: FileValue?, prefix: String = "") throws -> [String: String] {
        var found: [String: String] = [:]
        for (key, value) in try mapping?.pairs("settings") ?? [] where !value.isNull {
            let name = prefix + key
            guard !value.isMapping else {
                found.merge(try read(value, prefix: name + ".")) { $1 }
                continue
            }
            let text = try value.list(name).map { try $0.text(name) }
                .joined(separator: name == "super.users" ? ";" : ",")
            found[name] = accepted(text, of: name, at: value.place)
        }
        return found
    }

    /// - Throws: `Failure.usage` with the file and line of every fault so far.
    func check() throws {
        guard let first = faults.first else { return }
        throw faults.count == 1 ? Failure.usage(first) : .usage("\(faults.count) settings are wrong", advice: faults)
    }

    /// The value for the nodes' files; nil if the setting is wrong or has no effect.
    private mutating func accepted(_ given: String, of name: String, at place: String) -> String? {
        guard !Self.fixed.contains(name) else {
            faults.append("\(place): \(name) cannot be changed in a cluster of deploy init")
            return nil
        }
        let (text, warning) = KafkaSettings.fitted(name: name, value: given)
        if let warning { remarks.append("\(place): \(warning)") }
        let hasRow = SettingsTable.node[name] != nil
        switch KafkaSettings.verdict(name: name, value: text) {
        case .refused(let advice)?: faults.append("\(place): \(name) is refused: \(advice)")
        case .harmless(let reason)? where !hasRow: remarks.append("\(place): \(name) has no effect: \(reason)")
        case .applied? where !hasRow:
            faults.append("\(place): \(name) is not needed: deploy init sets up addresses, certificates and logins")
        default:
            do throws(SettingError) {
                _ = try SettingsTable.node.definition(of: name).checked(text)
                return text
            } catch { faults.append("\(place): \(error)") }
        }
        return nil
    }
}
