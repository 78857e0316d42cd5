// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Primitives
import RegistryClient
import SchemaRegistry
import Text

struct SchemaGet: ParsableCommand, RegistryCommand, TeamRegistryCommand {
    static let configuration = CommandConfiguration(
        commandName: "get", abstract: "Prints a schema.",
        discussion: """
            Prints its text alone, so that it can be saved as a file. --output json and yaml add its id, references, \
            metadata and rules.

            EXAMPLES:
              myelin schema get orders-value
              myelin schema get orders-value:1 --output yaml
              myelin schema get --id 1
            """)

    @Argument(help: ArgumentHelp("Default: the subject's latest version.", valueName: "subject[:version]"))
    var name: VersionName?

    @Option(help: "The id of the schema, in place of a subject.")
    var id: Int32?

    @Option(name: .customLong("context"), help: ArgumentHelp("The context in which the id counts.", valueName: "name"))
    var schemaContext: String?

    @Flag(help: "Also a version that is soft-deleted.")
    var deleted = false

    @OptionGroup var registryOptions: RegistryOptions
    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    var nodeOptions: KeyValuePairs<String, Bool> { ["--id": id != nil] }

    func validate() throws {
        if (name == nil) == (id == nil) { throw ValidationError("Name either a subject or an --id") }
        if schemaContext != nil, id == nil {
            throw ValidationError("--context is for --id; write a subject as :.CONTEXT:NAME")
        }
    }

    func run(_ registry: RegistrySession, in context: CommandEnvironment) async throws {
        let report: SchemaReport
        if let name {
            let version = try await registry.version(name, includingDeleted: deleted)
            report = SchemaReport(key: version.key, id: version.id, definition: version.definition)
        } else {
            let (id, scope) = (SchemaID(id ?? 0), ContextName(schemaContext ?? ".").scope)
            guard let definition = try await registry.client.definition(.id(id), for: scope) else {
                throw Failure("\(scope.title) has no schema with id \(id)")
            }
            report = SchemaReport(key: nil, id: id, definition: definition)
        }
        try context.show(report, as: common.output)
    }
}

private struct SchemaReport: Report {
    /// nil for a schema that was asked for by its id.
    let key: VersionKey?
    let id: SchemaID
    let definition: SchemaDefinition

    var document: JSONValue {
        [
            "subject": .optional(key?.subject.rawValue), "version": key.map { .integer($0.number) } ?? .null,
            "id": .integer(id.rawValue), "guid": .string("\(definition.guid)"),
            "type": .string(definition.format.rawValue),
            "references": .array(definition.references.map { $0.json }),
            "metadata": definition.metadata.json, "ruleSet": definition.ruleSet.json,
            "schema": .string(definition.text),
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        var bytes = Array(definition.readableText.utf8)
        if bytes.last == UInt8(ascii: "\n") { bytes.removeLast() }
        return [terminal.isOutputTerminal ? SafeText.text(of: bytes) : String(decoding: bytes, as: UTF8.self)]
    }
}
