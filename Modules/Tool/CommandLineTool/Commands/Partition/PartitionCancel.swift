// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct PartitionCancel: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "cancel", abstract: "Cancels partition reassignments that are in progress.",
        discussion: """
            The replicas are what they were before the move; what was copied is removed, and so is the throttle of the move.

            EXAMPLES:
              myelin partition cancel --all --dry-run
              myelin partition cancel orders:0,1 --yes
            """)

    @Argument(help: ArgumentHelp("Which: orders or orders:0,2-5.", valueName: "topic[:set]"))
    var partitions: [TopicSelection] = []

    @Flag(help: "Every move of the cluster.")
    var all = false

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        if partitions.isEmpty != all { throw ValidationError("Give either partitions or --all") }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try await node.checkNames(of: partitions)
        let moves = try await node.client.call(
            Admin.partitionMoveList, .with { $0.topics = partitions.map(\.message.topic) }
        ).moves.filter { move in
            all || partitions.contains { $0.includes(move.topic, move.partition) }
        }
        let cancellations = moves.map { move in
            Admin.PartitionMove.with { ($0.topic, $0.partition) = (move.topic, move.partition) }
        }
        guard !cancellations.isEmpty else { throw Failure("nothing of it moves") }
        if !confirmation.validateOnly {
            try context.confirm(
                ["This cancels the moves of \(Wording.count(cancellations.count, "partition"))."],
                "Cancel the moves?", unless: confirmation.yes)
        }
        let outcomes = try await node.client.movePartitions(cancellations, validateOnly: confirmation.validateOnly)
        if !confirmation.validateOnly {
            try await MoveThrottle(node: node).remove(from: Set(outcomes.succeeded.map(\.place)))
        }
        let verb = confirmation.validateOnly ? "would leave" : "left"
        let report = OutcomeReport(
            outcomes: outcomes, listName: "partitions", line: { "\(verb) \($0.place) on \($0.replicas.listed)" },
            fields: { $0.fields + [.init("cancelled", .boolean($0.error == nil && !confirmation.validateOnly))] })
        try await node.show(outcomes, report, as: common.output, in: context) { .other($0.place) }
    }
}

extension TopicSelection {
    func includes(_ topic: String, _ partition: PartitionIndex) -> Bool {
        message.topic == topic && (message.partitions.isEmpty || message.partitions.contains(partition))
    }
}
