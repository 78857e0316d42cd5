// SPDX-License-Identifier: Apache-2.0

import Composition
import Settings

/// What a process makes of variables and files that exist only in memory.
struct SettingsReading {
    private(set) var settings = BrokerSettings()
    private(set) var faults: [String] = []

    /// - Parameter config: The text of the file `node.conf`, which `--config` names.
    init(
        _ environment: [String: String] = [:], config: String? = nil, files: [String: String] = [:],
        flags: [String: String] = [:], role: SettingsInput.Role = .standalone
    ) {
        let path = config.map { _ in "node.conf" }
        let input = SettingsInput(role: role, flags: flags, environment: environment, path: path) { name in
            guard let text = name == path ? config : files[name] else { throw UsageError("\(name) is missing") }
            return text
        }
        do { settings = try Configuration(input).settings() } catch {
            faults = "\(error)".split(separator: "\n").map(String.init)
        }
    }

    subscript(name: String) -> String? { faults.isEmpty ? settings.text(of: name) : "refused: \(faults)" }

    var passwords: [String: String] { settings.startNotes.passwords }
    var warnings: [String] { settings.startNotes.remarks.filter(\.isWarning).map(\.text) }
    /// All that the process prints.
    var output: String { (faults + settings.startNotes.remarks.map(\.text)).joined(separator: "\n") }
}
