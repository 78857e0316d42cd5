// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser
import Foundation
import TextFiles

/// The flags by which every server process is given its settings.
package struct SettingOptions: ParsableArguments {
    @Option(help: ArgumentHelp("YAML or properties file with settings.", valueName: "file"))
    package var config: String?

    @Option(
        name: .customLong("set"), parsing: .singleValue,
        help: ArgumentHelp("A setting; may be repeated.", valueName: "key=value"))
    package var assignments: [String] = []

    package init() {}

    /// The settings of the file, the environment and the command line.
    ///
    /// - Parameter shortcuts: The values of flags such as `--data`, by the settings that they stand for. They win over
    ///   `--set`.
    package func configuration(
        with shortcuts: [String: String?], for role: SettingsInput.Role = .standalone
    ) throws -> Configuration {
        try ImageVolumes.configuration(
            of: SettingsInput(
                role: role, flags: flags().merging(shortcuts.compactMapValues(\.self)) { $1 },
                environment: ProcessInfo.processInfo.environment, path: config, read: Self.read))
    }

    private static func read(_ path: String) throws -> String {
        do { return try TextFile(path: path).text } catch {
            // Java reads properties as Latin-1, so a file that Kafka takes need not be valid UTF-8.
            guard error.line != nil, path.hasSuffix(".properties") else { throw error }
            return try String(contentsOfFile: path, encoding: .isoLatin1)
        }
    }

    /// The settings given with `--set`. If one is given twice, the last value wins.
    package func flags() throws -> [String: String] {
        var flags: [String: String] = [:]
        for assignment in assignments {
            guard let separator = assignment.firstIndex(of: "="), separator != assignment.startIndex else {
                throw UsageError("--set \(assignment): write key=value")
            }
            flags[String(assignment[..<separator])] = String(assignment[assignment.index(after: separator)...])
        }
        return flags
    }
}

/// The flag `--check` of every server process.
package struct CheckOption: ParsableArguments {
    @Flag(
        name: .customLong("check"), help: "Check the settings and TLS files, and exit. The data folder is not opened.")
    package var isGiven = false

    package init() {}
}
