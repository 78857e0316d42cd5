// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct PartitionElectLeader: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "elect-leader", abstract: "Runs a preferred or an unclean leader election.",
        discussion: """
            The preferred leader is the first of the replicas. --unclean makes any live replica the leader of a partition that has \
            none: records that it does not have are lost, and the loss is written down ('myelin doctor' shows it). It asks; without \
            a terminal it needs --yes.

            EXAMPLES:
              myelin partition elect-leader --all --dry-run
              myelin partition elect-leader orders
              myelin partition elect-leader orders:3 --unclean --dry-run
            """)

    @Argument(help: ArgumentHelp("Which: orders or orders:0,2-5.", valueName: "topic[:set]"))
    var partitions: [TopicSelection] = []

    @Flag(help: "Every partition of the cluster.")
    var all = false

    @Flag(help: "Take a live replica that may lack records, where there is no leader.")
    var unclean = false

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        if partitions.isEmpty != all { throw ValidationError("Give either partitions or --all") }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try await node.checkNames(of: partitions)
        var outcomes = try await elect(node, validateOnly: true)
        let loss = unclean ? Self.loss(by: outcomes) : nil
        if confirmation.validateOnly {
            if let loss { context.console.note(loss) }
        } else {
            if let loss {
                try context.confirm([loss], "Elect leaders that may lack records?", unless: confirmation.yes)
            }
            outcomes = try await elect(node, validateOnly: false)
        }
        guard !outcomes.isEmpty else {
            let settled = unclean ? "no partition is without a leader" : "every partition has its preferred leader"
            return try context.show(
                Sentence("\(settled): nothing to elect", ["partitions": .array([])]), as: common.output)
        }
        let verb = confirmation.validateOnly ? "would lead" : "leads"
        let report = OutcomeReport(
            outcomes: outcomes, listName: "partitions",
            line: {
                guard $0.changesLeader else {
                    return "\($0.place) is already led by \(unclean ? "" : "its preferred leader, ")\($0.leaderID)"
                }
                let before = $0.previousLeaderID.rawValue < 0 ? "nobody" : "\($0.previousLeaderID)"
                return "\($0.leaderID) \(verb) \($0.place), \(before) did"
            },
            fields: {
                [
                    .init("topic", .string($0.topic)), .init("partition", .integer($0.partition.rawValue)),
                    .init("previousLeaderId", .integer($0.previousLeaderID.rawValue)),
                    .init("leaderId", .integer($0.leaderID.rawValue)),
                    .init("elected", .boolean($0.error == nil && $0.changesLeader && !confirmation.validateOnly)),
                ]
            })
        try await node.show(outcomes, report, as: common.output, in: context) { .other($0.place) }
    }

    /// What these unclean elections give up; nil if they change no leader.
    private static func loss(by outcomes: [Admin.LeaderElectOutcome]) -> String? {
        let places = outcomes.succeeded.filter(\.changesLeader).map(\.place)
        guard !places.isEmpty else { return nil }
        let list = places.prefix(10).joined(separator: ", ") + (places.count > 10 ? " …" : "")
        return "This loses every record of \(list) that the new leader does not have, and aborts the transactions that "
            + "are open in its log. It cannot be undone."
    }

    /// Elects leaders. As in Kafka's own tool, a partition that already has the requested leader is not a failure.
    private func elect(_ node: NodeSession, validateOnly: Bool) async throws -> [Admin.LeaderElectOutcome] {
        let outcomes = try await node.client.electLeaders(
            of: partitions.map(\.message), unclean ? .unclean : .preferred, validateOnly: validateOnly)
        return outcomes.map { outcome in
            guard outcome.error?.reason == "ELECTION_NOT_NEEDED" else { return outcome }
            var settled = outcome
            settled.error = nil
            return settled
        }
    }
}

extension Admin.LeaderElectOutcome {
    fileprivate var place: String { "\(topic)-\(partition)" }
    fileprivate var changesLeader: Bool { leaderID != previousLeaderID }
}
