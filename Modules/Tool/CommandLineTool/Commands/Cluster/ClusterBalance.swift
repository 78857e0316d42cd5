// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct ClusterBalance: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "balance", abstract: "Plans and applies a rebalance of partitions across the brokers.",
        discussion: """
            The planner spreads replicas over racks, then replicas, leaderships, bytes on disk and bytes a second in \
            and out evenly over brokers, with as few moves as it can. Leadership goes back to the preferred leaders. \
            Without an option it only shows the plan.

            EXAMPLES:
              myelin cluster balance
              myelin cluster balance --apply --yes
              myelin cluster balance --status
            """)

    @Flag(help: "Make the moves.")
    var apply = false

    @Flag(help: "Show the moves that are under way.")
    var status = false

    @Flag(inversion: .prefixedNo, help: "With --apply: wait until the data is there.")
    var wait = true

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        if apply, status { throw ValidationError("Give one of --apply and --status") }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        if status {
            let moves = try await node.client.call(Admin.partitionMoveList, .init())
            return try context.show(MoveStatusReport(moves: moves.moves), as: common.output)
        }
        var plan = try await node.client.call(Admin.balance, .with { $0.validateOnly = true })
        guard apply, !confirmation.validateOnly, !plan.isBalanced else {
            return try context.show(BalanceReport(plan: plan), as: common.output)
        }
        let bytes = plan.moves.reduce(0) { $0 + $1.byteCount }
        try context.confirm(
            [
                "This makes \(Wording.count(plan.moves.count, "move")) on \(node.address.text), copies about "
                    + "\(Wording.bytes(bytes)), and elects \(Wording.count(Int64(plan.electionCount), "preferred leader"))."
            ], "Balance the cluster?", unless: confirmation.yes)
        let total = Int64(plan.moves.count)
        plan = try await node.client.call(Admin.balance, .init())
        try context.show(BalanceReport(plan: plan), as: common.output)
        guard wait else { return }
        let madeCount = try await untilBalanced(node, context, total, begun: Int64(plan.moves.count))
        if madeCount > 0 { context.console.note("balanced after \(Wording.count(madeCount, "move"))") }
    }

    /// - Parameters:
    ///   - total: Moves of the whole plan.
    ///   - begun: Those of them that are under way.
    /// - Returns: How many moves were made.
    private func untilBalanced(
        _ node: NodeSession, _ context: CommandEnvironment, _ total: Int64, begun: Int64
    ) async throws -> Int64 {
        var begun = begun
        try await MoveWatch(node: node, context: context, label: "balancing").run { moves in
            var inMotion = Int64(moves.count)
            if moves.isEmpty {
                // Only a limited number of partitions move at a time, and asking again starts the next ones.
                inMotion = Int64(try await node.client.call(Admin.balance, .init()).moves.count)
                begun += inMotion
            }
            let all = max(total, begun)
            return MoveWatch.Status(
                left: inMotion == 0 ? 0 : all - begun + inMotion, total: all, noun: "move", moves: moves)
        }
        return begun
    }
}

struct BalanceReport: Report {
    let plan: Admin.BalanceResponse

    var document: JSONValue {
        [
            "isBalanced": .boolean(plan.isBalanced), "isApplied": .boolean(plan.isApplied),
            "electionCount": .integer(plan.electionCount),
            "moves": .fields(of: plan.moves), "brokers": .fields(of: plan.brokers),
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        let lines = [verdict(terminal), ""] + brokers.lines(on: terminal)
        return plan.moves.isEmpty ? lines : lines + [""] + moves.lines(on: terminal)
    }

    private func verdict(_ terminal: Terminal) -> String {
        guard !plan.isBalanced else { return TextStyle.good.applied(to: "balanced: nothing to move", on: terminal) }
        let moves = "\(Wording.count(plan.moves.count, "move")) \(plan.isApplied ? "begun" : "to make")"
        let leaders = Wording.count(Int64(plan.electionCount), "preferred leader")
        let elections = "\(leaders) \(plan.isApplied ? "elected" : "to elect")"
        return [plan.moves.isEmpty ? nil : moves, plan.electionCount > 0 ? elections : nil].compactMap(\.self)
            .joined(separator: ", ")
    }

    /// The table of brokers. If anything moves, each broker has one row for now and one for after the plan.
    private var brokers: Table {
        var table = Table([
            .number("BROKER"), .text("RACK"), .text("WHEN"), .number("LEADERS"), .number("REPLICAS"), .number("SIZE"),
            .number("IN/S"), .number("OUT/S"),
        ])
        for broker in plan.brokers {
            table.add([
                "\(broker.nodeID)", Cell(broker.rack), "now", "\(broker.leaderCount)", "\(broker.replicaCount)",
                Cell(Wording.bytes(broker.byteCount)), Cell(Wording.bytes(broker.bytesInPerSecond)),
                Cell(Wording.bytes(broker.bytesOutPerSecond)),
            ])
            guard !plan.isBalanced else { continue }
            table.add([
                "", "", "then", "\(broker.plannedLeaderCount)", "\(broker.plannedReplicaCount)",
                Cell(Wording.bytes(broker.plannedByteCount)), Cell(Wording.bytes(broker.plannedBytesInPerSecond)),
                Cell(Wording.bytes(broker.plannedBytesOutPerSecond)),
            ])
        }
        return table
    }

    private var moves: Table {
        var table = Table([
            .text("TOPIC"), .number("PARTITION"), .text("NOW"), .text("THEN"), .number("TO COPY"), .text("WHY"),
        ])
        for move in plan.moves {
            table.add([
                Cell(move.topic), "\(move.partition)", Cell(move.previousReplicas.listed), Cell(move.replicas.listed),
                Cell(Wording.bytes(move.byteCount)), Cell(move.reason),
            ])
        }
        return table
    }
}

extension Admin.BalanceResponse {
    fileprivate var isBalanced: Bool { moves.isEmpty && electionCount == 0 }
}

struct MoveStatusReport: Report {
    let moves: [Admin.PartitionMoveProgress]

    var document: JSONValue { ["moves": .fields(of: moves)] }

    func lines(on terminal: Terminal) -> [String] {
        guard !moves.isEmpty else { return ["nothing moves"] }
        var table = Table([
            .text("TOPIC"), .number("PARTITION"), .text("REPLICAS"), .text("ADDING"), .text("REMOVING"),
            .number("SIZE"), .number("LEFT"),
        ])
        for move in moves {
            table.add([
                Cell(move.topic), "\(move.partition)", Cell(move.replicas.listed), Cell(move.addingReplicas.listed),
                Cell(move.removingReplicas.listed), Cell(Wording.bytes(move.byteCount)),
                Cell(Wording.bytes(move.bytesLeft)),
            ])
        }
        return table.lines(on: terminal)
    }
}
