// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text

struct GroupDescribe: ParsableCommand, TeamCommand {
    static let configuration = CommandConfiguration(
        commandName: "describe", abstract: "Shows the members of groups and what each one reads.",
        discussion: """
            In a group of the type consumer or share, the broker assigns the partitions. A member whose EPOCH is below the \
            assignment epoch has yet to reach its TARGET. A static member that has left keeps its place until its \
            session ends. 'myelin config alter --group' changes the group's settings.

            EXAMPLES:
              myelin group describe billing
              myelin group describe billing --output json | jq '.groups[0].members'
            """, aliases: ["show"])

    @Argument(help: "Groups.", completion: .groups)
    var ids: [String]

    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        if ids.isEmpty { throw ValidationError("Name at least one group") }
    }

    func run(_ cluster: some ClusterSession, in context: CommandEnvironment) async throws {
        let groups = try await cluster.describeGroups(ids)
        try await cluster.show(groups, GroupDescriptionReport(groups: groups), as: common.output, in: context) {
            .group($0.groupID)
        }
    }
}

struct GroupDescriptionReport: Report {
    let groups: [Admin.GroupDescription]

    var document: JSONValue { ["groups": .array(groups.map(\.document))] }

    func lines(on terminal: Terminal) -> [String] {
        groups.succeeded.enumerated().flatMap { index, group in
            (index == 0 ? [] : [""]) + facts(group).lines(on: terminal) + memberLines(group, terminal)
        }
    }

    private func facts(_ group: Admin.GroupDescription) -> Facts {
        var facts = Facts()
        facts.add("group", Cell(group.groupID, .bold))
        facts.add("state", Cell(group.state))
        for member in group.members where member.blocksRebalance {
            let name = "\(member.memberID) (client \(member.clientID) at \(member.clientHost))"
            facts.add("waits for", Cell("\(name) to \(group.awaitedStep)"))
        }
        facts.add("type", Cell(group.groupType))
        // The portal does not tell how the coordinator runs the group.
        if group.coordinatorID.rawValue >= 0 {
            facts.add("assignor", Cell(group.protocolName.isEmpty ? "-" : group.protocolName))
            facts.add(group.assignmentEpoch == nil ? "generation" : "group epoch", "\(group.generation)")
            if let epoch = group.assignmentEpoch { facts.add("assignment epoch", "\(epoch)") }
            facts.add("coordinator", "node \(group.coordinatorID)")
        }
        facts.add("members", "\(group.members.count)")
        for config in group.configs { facts.add(config.name, Cell(config.value ?? "")) }
        return facts
    }

    private func memberLines(_ group: Admin.GroupDescription, _ terminal: Terminal) -> [String] {
        guard !group.members.isEmpty else { return [] }
        let hasEpochs = group.assignmentEpoch != nil
        var table = Table(
            [
                .text("MEMBER"), .text("INSTANCE"), .text("CLIENT"), .text("HOST"), .number("PARTITIONS"),
                .text("ASSIGNMENT"),
            ] + (hasEpochs ? [.number("EPOCH"), .text("PROTOCOL"), .text("TARGET")] : []))
        for member in group.members {
            let count = member.assignment.reduce(0) { $0 + $1.partitions.count }
            var cells: [Cell] = [
                Cell(member.memberID), Cell(member.groupInstanceID), Cell(member.clientID), Cell(member.clientHost),
                "\(count)", Cell(member.assignment.shown),
            ]
            if hasEpochs {
                let target = member.targetAssignment.shown
                cells.append(Cell(member.epoch.map { $0 < 0 ? "left" : "\($0)" } ?? "-"))
                cells.append(Cell(member.isClassic ? "classic" : group.groupType))
                cells.append(Cell(target == member.assignment.shown ? "reached" : target.isEmpty ? "nothing" : target))
            }
            table.add(cells)
        }
        return [""] + table.lines(on: terminal)
    }
}

extension Admin.GroupDescription {
    /// What the members that block the rebalance have yet to do.
    fileprivate var awaitedStep: String {
        switch state {
        case "PreparingRebalance": "rejoin"
        case "CompletingRebalance": "send the assignments"
        default: "give up partitions"
        }
    }

    fileprivate var document: JSONValue {
        [
            "groupId": .string(groupID), "state": .string(state), "groupType": .string(groupType),
            "protocolType": .string(protocolType), "protocolName": .string(protocolName),
            "coordinatorId": .integer(coordinatorID.rawValue), "generation": .integer(generation),
            "assignmentEpoch": .optional(assignmentEpoch.map(Int64.init)), "configs": .array(configs.map(\.document)),
            "members": .array(members.map(\.document)), "error": .error(error),
        ]
    }
}

extension Admin.GroupMember {
    fileprivate var document: JSONValue {
        [
            "memberId": .string(memberID), "groupInstanceId": .string(groupInstanceID), "clientId": .string(clientID),
            "clientHost": .string(clientHost), "assignment": .fields(of: assignment),
            "epoch": .optional(epoch.map(Int64.init)),
            "targetAssignment": epoch == nil ? .null : .fields(of: targetAssignment),
            "isClassic": .boolean(isClassic || epoch == nil), "subscribedTopics": .strings(subscribedTopics),
            "subscribedPattern": .string(subscribedPattern), "blocksRebalance": .boolean(blocksRebalance),
        ]
    }
}

extension [Admin.TopicPartitions] {
    fileprivate var shown: String {
        map { "\($0.topic):\($0.partitions.map { "\($0)" }.joined(separator: ","))" }.joined(separator: " ")
    }
}
