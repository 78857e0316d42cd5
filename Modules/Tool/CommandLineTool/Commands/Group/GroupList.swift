// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct GroupList: ParsableCommand, TeamCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists groups with state and members.",
        discussion: """
            EXAMPLES:
              myelin group list
              myelin group list 'billing*'
              myelin group list --state Empty
              myelin group list --type share
              myelin group list --output json | jq -r '.groups[].groupId'
            """)

    @Argument(help: "Ids, or patterns with * and ?.", completion: .groups)
    var patterns: [String] = []

    @Option(help: ArgumentHelp("Only in this state: Stable, Empty, PreparingRebalance …", valueName: "state"))
    var state: [String] = []

    @Option(help: ArgumentHelp("Only of this type: classic, consumer or share.", valueName: "type"))
    var type: [String] = []

    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    func run(_ cluster: some ClusterSession, in context: CommandEnvironment) async throws {
        let wanted = patterns.map { NamePattern($0) }
        let answer = try await cluster.listGroups(states: state, types: type)
        let groups = answer.groups.filter { group in
            wanted.isEmpty || wanted.contains { $0.matches(group.groupID) }
        }
        try cluster.show(GroupListReport(groups: groups), as: common.output, in: context)
        for broker in answer.unreachable { context.console.tell(broker.error.message) }
    }
}

struct GroupListReport: Report {
    let groups: [Admin.GroupSummary]

    var document: JSONValue { ["groups": .fields(of: groups)] }

    func lines(on terminal: Terminal) -> [String] {
        guard !groups.isEmpty else { return ["no groups"] }
        var table = Table([
            .text("GROUP"), .text("STATE"), .text("TYPE"), .number("MEMBERS"), .number("COORDINATOR"),
        ])
        for group in groups {
            table.add([
                Cell(group.groupID), Cell(group.state), Cell(group.groupType), "\(group.memberCount)",
                Cell(group.coordinatorID.shown),
            ])
        }
        return table.lines(on: terminal)
    }
}
