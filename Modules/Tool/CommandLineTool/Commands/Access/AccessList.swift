// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import ClusterSecurity
import Primitives
import Text
import WireProtocol

struct AccessList: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists ACLs.",
        discussion: """
            With a name, it lists all ACLs that match it, including prefixed and wildcard ones.

            EXAMPLES:
              myelin acl list
              myelin acl list --user orders
              myelin acl list --topic orders.eu --output json
            """)

    @OptionGroup var subjects: PrincipalOptions
    @OptionGroup var resources: ResourceOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let answer = try await rules(from: node.client)
        try context.show(AccessListReport(rules: answer.rules, isEnforced: answer.isEnforced), as: common.output)
        if !answer.isEnforced {
            context.console.tell(
                "the cluster does not enforce ACLs: everybody may do everything",
                advice: ["Set authorizer.class.name to StandardAuthorizer on every node."])
        }
    }

    private func rules(from client: AdminClient) async throws -> Admin.AccessListResponse {
        guard !resources.patterns.isEmpty else { return try await client.accessRules(of: subjects.principals) }
        var answer = Admin.AccessListResponse()
        var rules: [AccessControlEntry: Admin.AccessRule] = [:]
        for pattern in resources.patterns {
            answer = try await client.accessRules(of: subjects.principals, .covering(pattern))
            for rule in answer.rules {
                if let entry = AccessControlEntry(rule) { rules[entry] = rule }
            }
        }
        answer.rules = rules.sorted { $0.key < $1.key }.map(\.value)
        return answer
    }
}

extension Admin.AccessRule {
    /// A filter for all rules that apply to the pattern's name, including prefixed and wildcard ones.
    static func covering(_ pattern: ResourcePattern) -> Self {
        .with { ($0.resourceType, $0.resourceName, $0.patternType) = (pattern.kind.word, pattern.name, "match") }
    }
}

struct AccessListReport: Report {
    let rules: [Admin.AccessRule]
    let isEnforced: Bool

    var document: JSONValue { ["isEnforced": .boolean(isEnforced), "rules": .array(rules.map(\.document))] }

    func lines(on terminal: Terminal) -> [String] {
        let entries = rules.compactMap { AccessControlEntry($0) }
        guard !entries.isEmpty else {
            return ["no ACLs; add one: myelin acl allow --user NAME --produce --topic TOPIC"]
        }
        let boundCount = Int64(rules.count { $0.topicID != nil })
        let note =
            "valid only as long as their topics exist: \(Wording.count(boundCount, "ACL")); --output json shows which"
        return AccessRuleGroup.table(of: AccessRuleGroup.groups(of: entries)).lines(on: terminal)
            + (boundCount > 0 ? [note] : [])
    }
}
