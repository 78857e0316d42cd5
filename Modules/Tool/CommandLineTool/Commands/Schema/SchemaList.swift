// SPDX-License-Identifier: Apache-2.0

import AdminClient
import ArgumentParser
import Primitives
import RegistryClient
import SchemaRegistry
import Text

struct SchemaList: ParsableCommand, RegistryCommand, TeamRegistryCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists subjects with their latest version.",
        discussion: """
            EXAMPLES:
              myelin schema list
              myelin schema list 'payments.*'
              myelin schema list orders-value --versions --deleted
            """)

    @Argument(help: "Only subjects whose names fit; * and ? as in a shell.", completion: .subjects)
    var pattern = "*"

    @Flag(help: "Every version, not the latest one alone.")
    var versions = false

    @Flag(help: "Also what is soft-deleted.")
    var deleted = false

    @OptionGroup var registryOptions: RegistryOptions
    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    var nodeOptions: KeyValuePairs<String, Bool> { ["--deleted": deleted] }

    func run(_ registry: RegistrySession, in context: CommandEnvironment) async throws {
        let (client, pattern) = (registry.client, NamePattern(pattern))
        // A name that begins with a colon is of another context, which a prefix can name only as a whole.
        let prefix = pattern.prefix.isEmpty || pattern.prefix.hasPrefix(":") ? nil : pattern.prefix
        let subjects = try await client.subjects(prefix: prefix, includingDeleted: deleted)
        let found = try await client.versions(
            of: subjects.filter { pattern.matches($0.rawValue) }, withPrefix: prefix, includingDeleted: deleted,
            isLatestOnly: !versions)
        try context.show(VersionsReport(versions: found), as: common.output)
    }
}

private struct VersionsReport: Report {
    let versions: [SchemaVersion]

    var document: JSONValue {
        let items = versions.map { version -> JSONValue in
            [
                "subject": .string(version.subject.rawValue), "version": .integer(version.number),
                "id": .integer(version.id.rawValue), "type": .string(version.definition.format.rawValue),
                "references": .array(version.definition.references.map { $0.json }),
                "isDeleted": .boolean(version.isDeleted), "registeredAt": .time(version.timestamp),
            ]
        }
        return ["schemas": .array(items)]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !versions.isEmpty else { return ["no subjects"] }
        var table = Table([.text("SUBJECT"), .number("VERSION"), .number("ID"), .text("TYPE"), .text("NOTES")])
        for version in versions {
            let references = version.referencedKeys.map { "uses \($0.subject):\($0.number)" }
            table.add([
                "\(version.subject)", "\(version.number)", "\(version.id)", "\(version.definition.format.title)",
                Cell(((version.isDeleted ? ["deleted"] : []) + references).joined(separator: ", "), .dim),
            ])
        }
        return table.lines(on: terminal)
    }
}
