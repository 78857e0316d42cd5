// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import ArgumentParser
import PortalAPI
import Primitives
import Text

struct DeadLetterCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "dead-letter", abstract: "Lists and replays the records of a dead-letter topic.",
        subcommands: [DeadLetterList.self, DeadLetterResend.self, DeadLetterMoveCommand.self])
}

struct DeadLetterList: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists the newest records of a dead-letter topic with their reasons.",
        discussion: """
            EXAMPLES:
              myelin dead-letter list payments.orders-dlt
              myelin dead-letter list payments.orders-dlt --limit 1000 --output json
            """)

    @OptionGroup var topic: PortalTopicArgument

    @Option(help: "How many at most.")
    var limit: UInt = 100

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        var letters: [Verbatim<DeadLetterView>] = []
        try await portal.visitDeadLetters(in: topic) {
            letters += $0
            return letters.count < limit
        }
        let listing = Listing(
            name: "letters", rows: Array(letters.prefix(Int(clamping: limit))), whenEmpty: "no dead letters")
        try context.show(listing, as: common.output)
    }
}

struct DeadLetterResend: ParsableCommand, PortalCommand {
    /// The most that the portal takes in one request.
    private static let batchCount = 100

    static let configuration = CommandConfiguration(
        commandName: "resend", abstract: "Sends dead letters again, each only once.",
        discussion: """
            They return to their original topic, where every consumer group reads them again. Those of a derived topic \
            go only to its query, and an aggregate needs a replay instead. Asks for confirmation; without a terminal it needs --yes. The status is 1 if a record \
            was not stored.

            EXAMPLES:
              myelin dead-letter resend payments.orders-dlt 0:17 0:18
              myelin dead-letter resend payments.orders-dlt --all --yes
            """)

    @OptionGroup var topic: PortalTopicArgument

    @Argument(help: ArgumentHelp("Letters, as the list names them.", valueName: "partition:offset"))
    var letters: [LetterReference] = []

    @Flag(help: "All letters that can be sent, the oldest of each partition first.")
    var all = false

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        if letters.isEmpty != all { throw ValidationError("Name letters as PARTITION:OFFSET, or give --all") }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        var chosen = letters
        if all {
            try await portal.visitDeadLetters(in: topic) { page in
                chosen += page.filter(\.canBeSent).map { LetterReference(partition: $0.partition, offset: $0.offset) }
                return true
            }
        }
        chosen.sort { ($0.partition, $0.offset) < ($1.partition, $1.offset) }
        let deed = "\(Wording.count(chosen.count, "dead letter")) of \(topic.name) again"
        guard !confirmation.validateOnly else { return context.console.note("would send \(deed)") }
        try context.confirm(["This sends \(deed)."], "Send them?", unless: confirmation.yes || chosen.isEmpty)
        var outcome = ResentLetters(sent: [], skipped: [], failed: [])
        for start in stride(from: 0, to: chosen.count, by: Self.batchCount) {
            let body = LettersToResend(letters: Array(chosen[start...].prefix(Self.batchCount)))
            let part = try await portal.call(topic.call(GroupEndpoints.resend, body: body))
            outcome = ResentLetters(
                sent: outcome.sent + part.sent, skipped: outcome.skipped + part.skipped,
                failed: outcome.failed + part.failed)
        }
        try context.show(
            ResendReport(outcome: outcome, document: JSONValue(parsing: outcome.json())), as: common.output)
        if !outcome.failed.isEmpty { throw UnhealthyResult() }
    }
}

struct DeadLetterMoveCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "move", abstract: "Moves a group's next record to a dead-letter topic.",
        discussion: """
            Writes the record there with its headers, and then moves the group past it. The consumers have to stop \
            first. Asks for confirmation; without a terminal it needs --yes. With --offset it is safe to repeat.

            EXAMPLES:
              myelin dead-letter move shop.billing --topic shop.orders:2
              myelin dead-letter move shop.billing --topic shop.orders:2 --offset 1200 --wait --yes
            """)

    @Argument(help: "Group.", completion: .groups)
    var group: String

    @Option(help: ArgumentHelp("The partition in which the group is stuck.", valueName: "topic:partition"))
    var topic: TopicSelection

    @Option(help: ArgumentHelp("Refuses unless the next record has this offset.", valueName: "number"))
    var offset: Int64?

    @Option(
        help: ArgumentHelp("Default: that of the group or of the topic, or else a new TOPIC.dlt.", valueName: "topic"),
        completion: .topics)
    var deadLetterTopic: String?

    @OptionGroup var patience: GroupWaitOptions
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        guard let partition = topic.message.partitions.first, topic.message.partitions.count == 1 else {
            throw Failure.usage("--topic needs one partition, as in \(topic.message.topic):0")
        }
        func ask(_ move: DeadLetterMove) async throws -> DeadLetterMove {
            do {
                return try await patience.onceStopped(group, isDryRun: confirmation.validateOnly, in: context) {
                    try await portal.ask(
                        PortalCall(GroupEndpoints.moveToDeadLetters, group, query: environment.query, body: move))
                }
            } catch let refusal as PortalRefusal {
                throw Failure(refusal.problem.detail)
            }
        }
        var move = try await ask(
            DeadLetterMove(
                topic: topic.message.topic, partition: partition.rawValue, offset: offset,
                deadLetterTopic: deadLetterTopic, dryRun: true))
        if !confirmation.validateOnly {
            try context.confirm(move.lines(on: context.terminal), "Move the record?", unless: confirmation.yes)
            move.dryRun = false
            move = try await ask(move)
        }
        try context.show(MoveReport(move: move, document: JSONValue(parsing: move.json())), as: common.output)
    }
}

private struct MoveReport: Report {
    let move: DeadLetterMove
    let document: JSONValue

    func lines(on terminal: Terminal) -> [String] { move.lines(on: terminal) }
}

extension DeadLetterMove: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        let record = "the record at offset \(offset ?? 0) of partition \(partition) of \(topic)"
        return ["\(dryRun == true ? "would move" : "moved") \(record) to \(deadLetterTopic ?? "")".printable]
    }
}

private struct ResendReport: Report {
    let outcome: ResentLetters
    let document: JSONValue

    func lines(on terminal: Terminal) -> [String] {
        ["sent \(outcome.sent.count), sent before \(outcome.skipped.count), failed \(outcome.failed.count)"]
            + outcome.failed.map { "\($0.partition):\($0.offset)  \($0.reason.printable)" }
    }
}

extension PortalSession {
    private struct LetterPage: Decodable {
        let items: [Verbatim<DeadLetterView>]
        let next: String?
    }

    /// Passes the letters of a topic to `visit`, page by page and newest first, until it returns false.
    fileprivate func visitDeadLetters(
        in topic: PortalTopicArgument, _ visit: ([Verbatim<DeadLetterView>]) -> Bool
    ) async throws {
        var cursor: String?
        repeat {
            let query: KeyValuePairs = ["environment": topic.environment.environment, "cursor": cursor]
            let page = try await call(
                PortalCall(GroupEndpoints.deadLetters, topic.name, query: query), as: LetterPage.self)
            cursor = visit(page.items) ? page.next : nil
        } while cursor != nil
    }
}

extension LetterReference: ExpressibleByArgument {
    package init?(argument: String) {
        let parts = argument.split(separator: ":")
        guard parts.count == 2, let partition = Int32(parts[0]), let offset = Int64(parts[1]) else { return nil }
        self.init(partition: partition, offset: offset)
    }
}

extension DeadLetterView: TableRow {
    static let columns = ["LETTER", "FAILED", "FROM", "KEY", "SENT AGAIN", "REASON"].map(Column.text)
    var cells: [Cell] {
        [
            "\(partition):\(offset)", Cell(ago: timestamp), Cell(originalTopic ?? "-"), Cell(key ?? "-"),
            resentAt.map(Cell.init(ago:)) ?? "-", Cell([error, reason].compactMap(\.self).joined(separator: ": ")),
        ]
    }
}
