// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text

struct GroupDelete: ParsableCommand, TeamCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Deletes groups that have no members, with their committed offsets.",
        discussion: """
            A consumer that comes back under the id begins where its auto.offset.reset says. Asks for confirmation; \
            without a terminal it needs --yes.

            EXAMPLES:
              myelin group delete billing --dry-run
              myelin group delete billing --yes
            """, aliases: ["remove"])

    @Argument(help: "Groups. No patterns: every one has to be named.", completion: .groups)
    var ids: [String]

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        if ids.isEmpty { throw ValidationError("Name at least one group") }
    }

    func run(_ cluster: some ClusterSession, in context: CommandEnvironment) async throws {
        let plan = try await cluster.deleteGroups(ids, validateOnly: true)
        if confirmation.validateOnly { return try await show(plan, "would delete", cluster, context) }
        for group in plan { try await cluster.check(group, about: .group(group.groupID)) }
        let names = ids.joined(separator: ", ")
        try context.confirm(
            [
                "This deletes \(Wording.form(for: ids.count, "group", plural: "the groups")) \(names) with the committed offsets from "
                    + "\(cluster.place). It cannot be undone."
            ], "Delete the \(Wording.form(for: ids.count, "group"))?", unless: confirmation.yes)
        try await show(try await cluster.deleteGroups(ids, validateOnly: false), "deleted", cluster, context)
    }

    private func show(
        _ outcomes: [Admin.GroupOutcome], _ verb: String, _ cluster: some ClusterSession, _ context: CommandEnvironment
    ) async throws {
        let report = OutcomeReport(
            outcomes: outcomes, listName: "groups", line: { "\(verb) group \($0.groupID)" },
            fields: {
                [
                    .init("groupId", .string($0.groupID)),
                    .init("deleted", .boolean($0.error == nil && !confirmation.validateOnly)),
                ]
            })
        try await cluster.show(outcomes, report, as: common.output, in: context) { .group($0.groupID) }
    }
}
