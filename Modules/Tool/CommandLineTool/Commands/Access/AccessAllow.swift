// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import ClusterSecurity
import Text

struct AccessAllow: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "allow", abstract: "Adds ACLs that allow operations to users or roles.",
        discussion: """
            All ACLs of one call are added, or none. A producer can auto-create a topic only with the operation \
            create.

            EXAMPLES:
              myelin acl allow --user orders --produce --topic 'orders.*'
              myelin acl allow --user billing --consume --topic 'orders.*' --group billing
              myelin acl allow --user crm --consume --masked --topic sales --group crm
              myelin acl allow --user pay --produce --topic pay --transactional-id 'pay*'
              myelin acl allow --role auditors --operation read --topic '*' --dry-run
              myelin acl allow --user ann --operation create,delete --topic 'test.*'
            """)

    @OptionGroup var rules: RuleOptions

    @Flag(name: .customLong("dry-run"), help: "Check everything, change nothing.")
    var validateOnly = false

    @OptionGroup var common: CommonOptions

    func validate() throws { try rules.checkWhole() }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try await node.add(rules.entries(.allow), validateOnly, common.output, in: context)
    }
}

struct AccessDeny: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "deny", abstract: "Adds ACLs that deny operations to users or roles. They override every allow.",
        discussion: """
            To revoke what acl allow granted, use acl remove. A deny ACL is for exceptions.

            EXAMPLES:
              myelin acl deny --role interns --operation read --topic salaries
              myelin acl deny --user '*' --operation delete --topic 'orders.*'
            """)

    @OptionGroup var rules: RuleOptions

    @Flag(name: .customLong("dry-run"), help: "Check everything, change nothing.")
    var validateOnly = false

    @OptionGroup var common: CommonOptions

    func validate() throws { try rules.checkWhole() }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try await node.add(rules.entries(.deny), validateOnly, common.output, in: context)
    }
}

extension NodeSession {
    fileprivate func add(
        _ entries: [AccessControlEntry], _ validateOnly: Bool, _ format: OutputFormat, in context: CommandEnvironment
    ) async throws {
        let isDeny = entries.contains { $0.permission == .deny }
        try await checkIssuers(of: entries.map(\.principal), isDeny: isDeny, in: context)
        try await client.alterAccess(adding: entries.map { Admin.AccessRule($0) }, validateOnly: validateOnly)
        try context.show(
            AccessChangeReport(entries: entries, verb: "added", validateOnly: validateOnly), as: format)
    }
}

/// Rules that were added or removed, in sentences.
struct AccessChangeReport: Report {
    let entries: [AccessControlEntry]
    /// `added` or `removed`.
    let verb: String
    let validateOnly: Bool

    var document: JSONValue {
        .object([
            .init("rules", .array(entries.map { Admin.AccessRule($0).document })), .init(verb, .boolean(!validateOnly)),
        ])
    }

    func lines(on terminal: Terminal) -> [String] {
        AccessRuleGroup.groups(of: entries).map { group in
            "\(validateOnly ? "would be " : "")\(verb): \(group.sentence)".printable
        }
    }
}
