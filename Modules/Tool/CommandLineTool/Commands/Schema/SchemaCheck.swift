// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Primitives
import SchemaRegistry

struct SchemaCheck: ParsableCommand, TeamRegistryCommand {
    static let configuration = CommandConfiguration(
        commandName: "check", abstract: "Checks a schema's compatibility with earlier versions.",
        discussion: """
            With a subject, compares the file with the subject's versions at the subject's level. Without one it needs \
            neither a cluster nor a registry: it compares the file with those of --against, and finds what they import \
            beside them. Changes nothing.

            EXIT STATUS: 0 compatible, 1 not compatible or the registry failed, 2 a file is not a valid schema.

            EXAMPLES:
              myelin schema check orders-value order.avsc
              myelin schema check order.avsc --against released/order.avsc
              myelin schema check v3.proto --against v1.proto v2.proto -l full_transitive
              git show main:order.avsc | myelin schema check order.avsc --against -
            """)

    @Argument(
        help: ArgumentHelp("The new schema's file, after a subject or alone.", valueName: "[subject[:version]] file"),
        completion: .file())
    var operands: [String]

    @Option(
        parsing: .upToNextOption,
        help: ArgumentHelp("Earlier schemas, from the oldest to the latest.", valueName: "file"), completion: .file())
    var against: [String] = []

    @Option(name: .shortAndLong, help: "What is demanded. Default: the subject's level; for files, backward.")
    var level: RegistryWord<CompatibilityLevel>?

    @OptionGroup var fileOptions: SchemaFileOptions
    @OptionGroup var contract: ContractOptions
    @OptionGroup var registryOptions: RegistryOptions
    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    var nodeOptions: KeyValuePairs<String, Bool> {
        ["--metadata": contract.metadata != nil, "--normalize": contract.normalize]
    }

    func validate() throws {
        guard (1...2).contains(operands.count) else { throw ValidationError("Name a file, or a subject and a file") }
        if operands.count == 2 {
            if !against.isEmpty { throw ValidationError("Name a subject or files --against, not both") }
        } else if (contract.metadata ?? contract.rules ?? registryOptions.registry) != nil {
            throw ValidationError("--metadata, --rules and --registry need a subject before the file")
        }
    }

    func run(in context: CommandEnvironment) async throws {
        guard operands.count == 2 else { return try show(checkFiles(in: context), in: context) }
        guard let name = VersionName(argument: operands[0]) else {
            throw Failure.usage("'\(operands[0])' is not a valid subject or version")
        }
        try await askRegistry(in: context) { registry in
            let proposal = try await Proposal(
                operands[1], for: name.subject, fileOptions, contract, at: registry, in: context)
            try await proposal.warnOfBreakages(at: registry, on: context.console)
            try show(await proposal.check(against: name.number, level: level?.value, at: registry), in: context)
        }
    }

    private func checkFiles(in context: CommandEnvironment) throws -> CompatibilityReport {
        func read(_ path: String, isNew: Bool) throws -> NamedSchema {
            let file = try SchemaFile(path, format: fileOptions.type?.value, in: context)
            return NamedSchema(
                name: file.name, schema: try file.parse(with: fileOptions, isNew: isNew, in: context))
        }
        let level = level?.value ?? .backward
        let report = CompatibilityReport(
            try read(operands[0], isNew: true), after: try against.map { try read($0, isNew: false) }, level: level)
        if against.count > 1, !level.isTransitive, level != .none {
            context.console.tell(
                "level \(level.rawValue) compares with the last file only",
                advice: ["To compare with all: --level \(level.rawValue.lowercased())_transitive"])
        }
        return report
    }

    private func show(_ report: CompatibilityReport, in context: CommandEnvironment) throws {
        try context.show(report, as: common.output)
        guard report.isCompatible else { throw UnhealthyResult() }
    }
}
