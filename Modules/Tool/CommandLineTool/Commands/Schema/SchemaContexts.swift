// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Primitives
import RegistryClient
import SchemaRegistry
import Text

struct SchemaContexts: ParsableCommand, RegistryCommand {
    static let configuration = CommandConfiguration(
        commandName: "contexts", abstract: "Lists the contexts of the registry.",
        discussion: """
            A context has its own subjects, ids, level and mode. It begins to exist with its first schema.

            EXAMPLES:
              myelin schema contexts
              myelin schema list ':.staging:*'
            """)

    @OptionGroup var registryOptions: RegistryOptions
    @OptionGroup var common: CommonOptions

    func run(_ registry: RegistrySession, in context: CommandEnvironment) async throws {
        let client = registry.client
        let subjects = Dictionary(grouping: try await client.subjects(), by: \.context)
        let rows = try await client.contexts().mapConcurrently { context in
            ContextsReport.Row(
                name: context, subjectCount: subjects[context]?.count ?? 0,
                level: try await client.config(of: context.scope).level ?? .backward,
                mode: try await client.mode(of: context.scope))
        }
        try context.show(ContextsReport(rows: rows), as: common.output)
    }
}

private struct ContextsReport: Report {
    struct Row {
        let name: ContextName
        let subjectCount: Int
        let level: CompatibilityLevel
        let mode: SubjectMode
    }

    let rows: [Row]

    var document: JSONValue {
        let items = rows.map { row -> JSONValue in
            [
                "name": .string(row.name.rawValue), "subjectCount": .integer(row.subjectCount),
                "level": .string(row.level.rawValue), "mode": .string(row.mode.rawValue),
            ]
        }
        return ["contexts": .array(items)]
    }

    func lines(on terminal: Terminal) -> [String] {
        var table = Table([.text("CONTEXT"), .number("SUBJECTS"), .text("LEVEL"), .text("MODE")])
        for row in rows {
            table.add(["\(row.name)", "\(row.subjectCount)", "\(row.level.rawValue)", "\(row.mode.rawValue)"])
        }
        return table.lines(on: terminal)
    }
}
