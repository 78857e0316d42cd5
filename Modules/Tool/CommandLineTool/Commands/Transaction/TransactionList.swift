// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct TransactionList: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists transactional ids with state, producer and age.",
        discussion: """
            EXAMPLES:
              myelin txn list
              myelin txn list 'billing*' --state Ongoing
              myelin txn list --older-than 1m
              myelin txn list --output json | jq -r '.transactions[].transactionalId'
            """)

    @Argument(help: "Ids, or patterns with * and ?.")
    var patterns: [String] = []

    @Option(help: ArgumentHelp("Only in this state: Ongoing, PrepareCommit, Empty …", valueName: "state"))
    var state: [String] = []

    @Option(
        help: ArgumentHelp(
            "Only open longer than this, such as 90s or 5m; a number is in seconds.", valueName: "duration"))
    var olderThan: SecondsArgument?

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let wanted = patterns.map { NamePattern($0) }
        let answer = try await node.client.transactionList(
            states: state, olderThanMilliseconds: olderThan?.milliseconds)
        let found = answer.transactions.filter { transaction in
            wanted.isEmpty || wanted.contains { $0.matches(transaction.transactionalID) }
        }
        try context.show(TransactionListReport(transactions: found), as: common.output)
        for broker in answer.unreachable { context.console.tell(broker.error.message) }
    }
}

struct TransactionListReport: Report {
    let transactions: [Admin.TransactionDescription]

    var document: JSONValue { ["transactions": .array(transactions.map(\.document))] }

    func lines(on terminal: Terminal) -> [String] {
        guard !transactions.isEmpty else { return ["no transactional ids"] }
        var table = Table([
            .text("ID"), .text("STATE"), .number("PRODUCER"), .number("EPOCH"), .text("STARTED"),
            .number("PARTITIONS"), .number("COORDINATOR"),
        ])
        for transaction in transactions {
            let count = transaction.partitions.reduce(0) { $0 + $1.partitions.count }
            table.add([
                Cell(transaction.transactionalID), Cell(transaction.state), "\(transaction.producerID)",
                "\(transaction.producerEpoch)", Cell(TimeText.format(transaction.startedAt ?? .none)), "\(count)",
                "\(transaction.coordinatorID)",
            ])
        }
        return table.lines(on: terminal)
    }
}

extension Admin.TransactionDescription {
    var document: JSONValue {
        [
            "transactionalId": .string(transactionalID), "state": .string(state),
            "producerId": .integer(producerID.rawValue), "producerEpoch": .integer(producerEpoch.rawValue),
            "timeoutMs": .integer(timeoutMilliseconds),
            "startedAt": startedAt.map { .string(TimeText.format($0)) } ?? .null,
            "updatedAt": .string(TimeText.format(updatedAt)),
            "partitions": .fields(of: partitions),
            "coordinatorId": .integer(coordinatorID.rawValue), "error": .error(error),
        ]
    }
}
