// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text

struct PolicyRemove: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Removes policies.",
        discussion: """
            Prints what they said, so that they can be set again.

            EXAMPLES:
              myelin policy remove sizes --dry-run
              myelin policy remove sizes names
            """, aliases: ["delete"])

    @Argument(help: "Names of the policies.", completion: .policies)
    var names: [String]

    @Flag(name: .customLong("dry-run"), help: "Check everything, change nothing.")
    var validateOnly = false

    @OptionGroup var common: CommonOptions

    func validate() throws {
        if names.isEmpty { throw ValidationError("Name at least one policy") }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let policies = try await node.client.policies()
        for name in names where !policies.contains(where: { $0.name == name }) {
            let nearest = Spelling.nearest(to: name, among: policies.map(\.name))
            throw Failure(
                "there is no policy '\(name)'",
                advice: [nearest.map { "Did you mean '\($0)'?" }, "To list them: myelin policy list"].compactMap(
                    \.self))
        }
        try await node.client.alterPolicies(removing: names, validateOnly: validateOnly)
        let removed = policies.filter { names.contains($0.name) }
        try context.show(PolicyChangeReport(removed: removed, validateOnly: validateOnly), as: common.output)
    }
}

/// Policies that were set or removed.
struct PolicyChangeReport: Report {
    private let policies: [Admin.TopicPolicy]
    /// `set` or `removed`.
    private let verb: String
    private let validateOnly: Bool

    init(set policies: [Admin.TopicPolicy], validateOnly: Bool) {
        (self.policies, verb, self.validateOnly) = (policies, "set", validateOnly)
    }

    init(removed policies: [Admin.TopicPolicy], validateOnly: Bool) {
        (self.policies, verb, self.validateOnly) = (policies, "removed", validateOnly)
    }

    var document: JSONValue {
        .object([.init("policies", .array(policies.map(\.document))), .init(verb, .boolean(!validateOnly))])
    }

    func lines(on terminal: Terminal) -> [String] {
        policies.map { policy in
            let topics = ["", "*"].contains(policy.topics) ? "all topics" : "topics \(policy.topics)"
            let rules = policy.rules.map(\.text).joined(separator: " ")
            return "\(validateOnly ? "would be " : "")\(verb): \(policy.name) for \(topics): \(rules)".printable
        }
    }
}
