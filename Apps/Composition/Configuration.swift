// SPDX-License-Identifier: Apache-2.0

import Foundation
package import Settings
import Yams

/// Gathers settings from a file, environment variables and the command line.
package struct Configuration {
    private var layers: SettingLayers

    /// Variables for the myelin tool and for infra/local/cluster. A shell may have them set, but they are not settings.
    private static let toolVariables: Set = [
        "MYELIN_CLUSTER", "MYELIN_BINARIES", "MYELIN_USER", "MYELIN_PASSWORD", "MYELIN_PASSWORD_FILE",
        "MYELIN_MECHANISM", "MYELIN_CA", "MYELIN_CERTIFICATE", "MYELIN_PORTAL", "MYELIN_TOKEN",
    ]

    /// - Parameters:
    ///   - flags: Settings by name, as given on the command line.
    ///   - file: Path of a YAML file, if any.
    init(flags: [String: String], file: String?) throws {
        layers = SettingLayers()
        layers.flags = flags
        layers.environment = ProcessInfo.processInfo.environment.filter { !Self.toolVariables.contains($0.key) }
        layers.file = try file.map(Self.read) ?? [:]
    }

    /// Whether a flag, the file or the environment gives the setting a value.
    package func isGiven(_ name: String) -> Bool {
        layers.flags[name] != nil || layers.file[name] != nil
            || layers.environment[BrokerSettings.variable(of: name)] != nil
    }

    /// Gives a setting a value unless it has been given one.
    package mutating func setDefault(_ name: String, _ value: String) {
        if !isGiven(name) { layers.flags[name] = value }
    }

    /// Adds an element to the list that a file, the environment or a flag gives.
    package mutating func append(_ element: String, to name: String) throws {
        layers.flags[name] = [try settings().text(of: name), element].compactMap { $0 }.joined(separator: ",")
    }

    /// - Throws: `SettingError` for the first invalid value.
    package func settings() throws -> BrokerSettings { try BrokerSettings(layers) }

    // MARK: File

    /// Reads a YAML file; nested keys are joined with dots, so `log: {retention: {ms: 1}}` is `log.retention.ms: 1`.
    private static func read(_ path: String) throws -> [String: String] {
        let text: String
        do {
            text = try String(contentsOfFile: path, encoding: .utf8)
        } catch {
            throw UsageError("--config \(path): the file cannot be read")
        }
        let root: Yams.Node?
        do {
            root = try Yams.compose(yaml: text)
        } catch {
            // The parser's error spans several lines and marks the position with `^`. Ours must be one line.
            let lines = "\(error)".split(whereSeparator: \.isNewline).filter { !$0.hasSuffix("^") }
            throw UsageError("--config \(path): \(lines.joined(separator: " "))")
        }
        guard let root else { return [:] }
        guard case .mapping(let mapping) = root else { throw UsageError("--config \(path): a mapping is expected") }
        var entries: [String: String] = [:]
        try flatten(mapping, prefix: "", into: &entries, path: path)
        return entries
    }

    private static func flatten(
        _ mapping: Yams.Node.Mapping, prefix: String, into entries: inout [String: String], path: String
    ) throws {
        for (key, value) in mapping {
            guard let name = key.scalar?.string else { throw UsageError("--config \(path): a key is not a string") }
            switch value {
            case .mapping(let inner): try flatten(inner, prefix: prefix + name + ".", into: &entries, path: path)
            case .sequence(let items):
                entries[prefix + name] = items.compactMap { $0.scalar?.string }.joined(separator: ",")
            case .scalar(let scalar): entries[prefix + name] = scalar.string
            case .alias: throw UsageError("--config \(path): \(prefix + name) is an alias, write its value")
            }
        }
    }
}

extension BrokerSettings {
    /// The folder of all data, for processes that do not work without one.
    package func requiredDataDirectory() throws -> String {
        guard let named = dataDirectory else {
            throw UsageError("log.dirs must be set: it names the folder for all data")
        }
        return URL(fileURLWithPath: named).standardizedFileURL.path
    }
}
