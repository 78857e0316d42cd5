// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Primitives
import RegistryClient
import SchemaRegistry
import Text

struct SchemaConfig: ParsableCommand, RegistryCommand, TeamRegistryCommand {
    static let configuration = CommandConfiguration(
        commandName: "config", abstract: "Shows or sets a subject's compatibility level.",
        discussion: """
            backward: the next schema reads what the latest one wrote. forward: the other way round. full: both. The \
            transitive levels compare with all versions. A subject without a level has that of its context.

            EXAMPLES:
              myelin schema config orders-value
              myelin schema config orders-value --level full_transitive
              myelin schema config orders-value --reset
              myelin schema config :.staging: --level none --dry-run
            """)

    @Argument(help: "A subject, or a context as :.NAME: Default: the default context.", completion: .subjects)
    var subject = ""

    @Option(name: .shortAndLong, help: "Set the compatibility level.")
    var level: RegistryWord<CompatibilityLevel>?

    @Option(help: ArgumentHelp("Set whether every schema is normalized.", valueName: "true|false"))
    var normalize: Bool?

    @Flag(help: "Remove all that is set for the subject itself.")
    var reset = false

    @Flag(name: .customLong("dry-run"), help: "Say what would happen, change nothing.")
    var validateOnly = false

    @OptionGroup var registryOptions: RegistryOptions
    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    var nodeOptions: KeyValuePairs<String, Bool> { ["--normalize": normalize != nil, "--reset": reset] }

    func validate() throws {
        if reset, level != nil || normalize != nil { throw ValidationError("Give --reset or what to set, not both") }
    }

    func run(_ registry: RegistrySession, in context: CommandEnvironment) async throws {
        let (client, subject) = (registry.client, SubjectName(subject))
        var changes = SubjectConfig(level: level?.value)
        changes.normalizes = normalize
        let isChange = reset || changes != SubjectConfig()
        if isChange, !validateOnly { try await client.setConfig(of: subject, to: reset ? nil : changes) }
        let (config, own) = (try await client.config(of: subject), try await client.ownConfig(of: subject))
        let level = (config.level ?? .backward).rawValue
        var text = "\(subject.title) has level \(level)\(own == nil ? ", inherited" : "")"
        var others = config
        others.level = nil
        if others != SubjectConfig() { text += ", and \(others.json.text)" }
        if isChange, validateOnly { text += reset ? "; would reset it" : "; would set \(changes.json.text)" }
        let document: JSONValue = [
            "subject": .string(subject.rawValue), "level": .string(level), "isInherited": .boolean(own == nil),
            "config": config.json, "changed": .boolean(isChange && !validateOnly),
        ]
        try context.show(Sentence(text, document), as: common.output)
    }
}
