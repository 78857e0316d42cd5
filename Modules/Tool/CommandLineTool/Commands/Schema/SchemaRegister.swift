// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Primitives
import RegistryClient
import SchemaRegistry
import Text

struct SchemaRegister: ParsableCommand, RegistryCommand, TeamRegistryCommand {
    static let configuration = CommandConfiguration(
        commandName: "register", abstract: "Adds a schema as the next version of a subject.",
        discussion: """
            A schema that the subject has already keeps its version and id, so the command can be repeated. Without \
            --metadata and --rules, a new version inherits those of the latest one.

            EXAMPLES:
              myelin schema register orders-value order.avsc
              myelin schema register orders-value order.avsc --rules rules.yaml --dry-run
              myelin schema register bills-value bill.proto --reference money.proto=money:1
            """)

    @Argument(help: "Subject.", completion: .subjects)
    var subject: String

    @Argument(help: "File with the schema; - is standard input.", completion: .file())
    var file: String

    @Flag(name: .customLong("dry-run"), help: "Check everything, change nothing.")
    var validateOnly = false

    @OptionGroup var fileOptions: SchemaFileOptions
    @OptionGroup var contract: ContractOptions
    @OptionGroup var registryOptions: RegistryOptions
    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    var nodeOptions: KeyValuePairs<String, Bool> {
        ["--metadata": contract.metadata != nil, "--normalize": contract.normalize]
    }

    func validate() throws {
        if SubjectName(subject).isContext { throw ValidationError("'\(subject)' is not a valid subject") }
    }

    func run(_ registry: RegistrySession, in context: CommandEnvironment) async throws {
        let (subject, client) = (SubjectName(subject), registry.client)
        let proposal = try await Proposal(file, for: subject, fileOptions, contract, at: registry, in: context)
        func lookUp() async throws -> SchemaVersion? {
            try await client.version(of: proposal.definition, in: subject, normalizing: proposal.normalizes)
        }
        let known = try await lookUp()
        if known == nil { try await proposal.warnOfBreakages(at: registry, on: context.console) }
        var (id, number) = (known?.id, known?.number)
        if !validateOnly {
            id = try await register(proposal, at: registry)
            number = try await lookUp()?.number
        } else if known == nil {
            let mode = try await client.mode(of: subject)
            guard mode == .readWrite else { throw Failure("\(subject.title) is in mode \(mode.rawValue)") }
            try await requireCompatible(proposal, at: registry)
        }
        let isNew = known == nil || known?.id != id
        let name = "\(subject)" + (number.map { ":\($0)" } ?? "") + (id.map { " with id \($0)" } ?? "")
        let text =
            !isNew
            ? "\(proposal.file.name) is registered already, as \(name)"
            : validateOnly
                ? "would register \(proposal.file.name) in \(name)" : "registered \(proposal.file.name) as \(name)"
        let document: JSONValue = [
            "subject": .string(subject.rawValue), "version": number.map { .integer($0) } ?? .null,
            "id": id.map { .integer($0.rawValue) } ?? .null, "type": .string(proposal.file.format.rawValue),
            "isNew": .boolean(isNew), "registered": .boolean(isNew && !validateOnly),
        ]
        try context.show(Sentence(text, document), as: common.output)
    }

    private func register(_ proposal: Proposal, at registry: RegistrySession) async throws -> SchemaID {
        do {
            return try await registry.client.register(
                proposal.definition, in: proposal.subject, normalizing: proposal.normalizes)
        } catch let refusal as RegistryRefusal where refusal.status == 409 {
            try await requireCompatible(proposal, at: registry)
            throw refusal
        }
    }

    private func requireCompatible(_ proposal: Proposal, at registry: RegistrySession) async throws {
        let report = try await proposal.check(at: registry)
        guard report.isCompatible else { throw Failure(report.sentence, advice: report.explanation) }
    }
}
