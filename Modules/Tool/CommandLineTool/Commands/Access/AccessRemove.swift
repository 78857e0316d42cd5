// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import ClusterSecurity
import Text

struct AccessRemove: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Removes ACLs, both allow and deny.",
        discussion: """
            An omitted filter matches everything: --user alone removes every ACL of the user. Names match exactly: \
            'orders.*' is the prefixed ACL, not those of single topics. Lists the ACLs and asks for confirmation.

            EXAMPLES:
              myelin acl remove --user orders --produce --topic 'orders.*'
              myelin acl remove --user billing
              myelin acl remove --topic orders --dry-run
            """, aliases: ["delete"])

    @OptionGroup var rules: RuleOptions
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        if rules.subjects.principals.isEmpty, rules.resources.patterns.isEmpty {
            throw ValidationError("Name a principal or a resource: --user, --role, --user-group, --topic, --group, …")
        }
        // Operations given without resources match any resource, but --produce and --consume need named resources.
        let isWhole = !rules.resources.patterns.isEmpty || rules.deeds.produce || rules.deeds.consume
        if isWhole, !rules.deeds.isEmpty { try rules.deeds.check(rules.resources) }
    }

    /// One filter for each combination of the options given.
    private var filters: [Admin.AccessRule] {
        func orAll<Value>(_ values: [Value]) -> [Value?] { values.isEmpty ? [nil] : values }
        var filters: [Admin.AccessRule] = []
        for principal in orAll(rules.subjects.principals) {
            for pattern in orAll(rules.resources.patterns) {
                let operations =
                    pattern.map { rules.deeds.operations(on: $0.kind) } ?? rules.deeds.operation.flatMap(\.operations)
                for operation in orAll(operations) {
                    filters += orAll(rules.deeds.host).map { .filter(pattern, principal, operation, from: $0) }
                }
            }
        }
        return filters
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let picked = try await node.client.alterAccess(removing: filters, validateOnly: true)
            .compactMap { AccessControlEntry($0) }
        guard !picked.isEmpty else {
            throw Failure("there is no such ACL", advice: ["To list them: myelin acl list"])
        }
        if !confirmation.validateOnly {
            let table = AccessRuleGroup.table(of: AccessRuleGroup.groups(of: picked)).lines(on: context.terminal)
            try context.confirm(
                (context.terminal.isInteractive ? table : [])
                    + ["This removes \(Wording.count(picked.count, "ACL"))."],
                "Remove \(Wording.form(for: picked.count, "it", plural: "them"))?", unless: confirmation.yes)
            try await node.client.alterAccess(removing: picked.map { Admin.AccessRule($0) })
        }
        try context.show(
            AccessChangeReport(entries: picked, verb: "removed", validateOnly: confirmation.validateOnly),
            as: common.output)
    }
}
