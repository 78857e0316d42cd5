// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text

struct PolicyList: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Shows the policies.",
        discussion: """
            What --output yaml prints is what policy set --file reads.

            EXAMPLES:
              myelin policy list
              myelin policy list --output yaml > policies.yaml
            """)

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try context.show(PolicyListReport(policies: try await node.client.policies()), as: common.output)
    }
}

struct PolicyListReport: Report {
    let policies: [Admin.TopicPolicy]

    var document: JSONValue { ["policies": .array(policies.map(\.document))] }

    func lines(on terminal: Terminal) -> [String] {
        guard !policies.isEmpty else { return ["no policy; set one: myelin policy set sizes partitions=1..12"] }
        var table = Table([.text("POLICY"), .text("TOPICS"), .text("RULE")])
        for policy in policies {
            for (place, rule) in policy.rules.enumerated() {
                let isFirst = place == 0
                table.add([Cell(isFirst ? policy.name : ""), Cell(isFirst ? policy.topics : ""), Cell(rule.text)])
            }
        }
        return table.lines(on: terminal)
    }
}

extension Admin.PolicyRule {
    var text: String { "\(subject)=\(constraint)" }
}

extension Admin.TopicPolicy {
    var document: JSONValue {
        [
            "name": .string(name), "topics": .string(topics.isEmpty ? "*" : topics),
            "rules": .object(rules.map { .init($0.subject, .string($0.constraint)) }),
        ]
    }
}
