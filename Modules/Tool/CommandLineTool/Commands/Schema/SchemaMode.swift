// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Primitives
import RegistryClient
import SchemaRegistry
import Text

struct SchemaMode: ParsableCommand, RegistryCommand {
    static let configuration = CommandConfiguration(
        commandName: "mode", abstract: "Shows or sets a subject's mode.",
        discussion: """
            readonly refuses new schemas, deletes and changes of the config; readonly_override does so whatever the modes \
            of a context's subjects say. import takes only schemas that bring their ids. A subject without a mode has that \
            of its context.

            EXAMPLES:
              myelin schema mode
              myelin schema mode orders-value --set readonly
              myelin schema mode orders-value --reset
            """)

    @Argument(help: "A subject, or a context as :.NAME: Default: the default context.", completion: .subjects)
    var subject = ""

    @Option(name: .customLong("set"), help: "Set the mode.")
    var mode: RegistryWord<SubjectMode>?

    @Flag(help: "Remove the subject's own mode.")
    var reset = false

    @Flag(name: .customLong("dry-run"), help: "Say what would happen, change nothing.")
    var validateOnly = false

    @OptionGroup var registryOptions: RegistryOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        if reset, mode != nil { throw ValidationError("Give --reset or --set, not both") }
    }

    func run(_ registry: RegistrySession, in context: CommandEnvironment) async throws {
        let (client, subject, isChange) = (registry.client, SubjectName(subject), reset || mode != nil)
        // Without force, IMPORT would remove the soft-deleted versions for good.
        if isChange, !validateOnly { try await client.setMode(of: subject, to: mode?.value, force: true) }
        let (current, own) = (try await client.mode(of: subject), try await client.ownMode(of: subject))
        var text = "\(subject.title) is in mode \(current.rawValue)\(own == nil ? ", inherited" : "")"
        if isChange, validateOnly { text += mode.map { "; would set \($0.value.rawValue)" } ?? "; would reset it" }
        let document: JSONValue = [
            "subject": .string(subject.rawValue), "mode": .string(current.rawValue),
            "isInherited": .boolean(own == nil),
            "changed": .boolean(isChange && !validateOnly),
        ]
        try context.show(Sentence(text, document), as: common.output)
    }
}
