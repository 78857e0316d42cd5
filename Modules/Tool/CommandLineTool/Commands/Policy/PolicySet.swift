// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text
import WireProtocol

/// A policy on the command line, or several in a file.
struct PolicyOptions: ParsableArguments {
    @Argument(help: "Name of the policy, which appears in refusals.", completion: .policies)
    var name: String?

    @Argument(help: ArgumentHelp("The rules that topics must meet.", valueName: "thing=what"))
    var rules: [Assignment] = []

    @Option(help: ArgumentHelp("Which topics: a name, or a prefix such as 'payments.*'.", valueName: "name"))
    var topics: String?

    @Option(name: [.customShort("f"), .long], help: "YAML file with policies.", completion: .file())
    var file: String?

    func validate() throws {
        guard file == nil else {
            if name != nil || topics != nil { throw ValidationError("The file names its policies: leave out the rest") }
            return
        }
        if name == nil { throw ValidationError("Name a policy, or a --file of them") }
        if rules.isEmpty { throw ValidationError("Give at least one rule: partitions=1..12") }
    }

    func policies(in context: CommandEnvironment) throws -> [Admin.TopicPolicy] {
        if let file { return try PolicyFile.load(from: file, in: context) }
        return [
            .with {
                ($0.name, $0.topics) = (name ?? "", topics ?? "")
                $0.rules = rules.map { rule in .with { ($0.subject, $0.constraint) = (rule.key, rule.value) } }
            }
        ]
    }
}

struct PolicySet: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "set", abstract: "Sets a policy, in place of the one of its name.",
        discussion: """
            All policies of a file are set, or none; others stay. Topics that break a new policy stay as they are: it counts when \
            something about them changes.

            EXAMPLES:
              myelin policy set sizes partitions=1..12 retention.ms=..7d
              myelin policy set names 'name={tenant}.{word}' --dry-run
              myelin policy set --file policies.yaml
            """)

    @OptionGroup var options: PolicyOptions

    @Flag(name: .customLong("dry-run"), help: "Check everything, change nothing.")
    var validateOnly = false

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let policies = try options.policies(in: context)
        try await node.client.alterPolicies(setting: policies, validateOnly: validateOnly)
        try context.show(PolicyChangeReport(set: policies, validateOnly: validateOnly), as: common.output)
        let brokenCount = try await node.client.testPolicies(policies).violationCount
        guard brokenCount > 0 else { return }
        context.console.tell(
            "topics that exist break \(Wording.count(Int64(brokenCount), "rule"))",
            advice: ["See which: myelin policy test" + (validateOnly ? " with the same policies" : "")])
    }
}
