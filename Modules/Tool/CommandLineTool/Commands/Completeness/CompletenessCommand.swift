// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text
import Usage

struct CompletenessCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "completeness", abstract: "Checks that what was written is stored and was read.",
        discussion: """
            The status is 1 if records were lost or a group has missed some. Records that wait to be read do not count \
            as a failure.

            EXAMPLES:
              myelin completeness payments.orders
              myelin completeness payments.orders --from 7d --to yesterday
              myelin completeness shop.carts shop.orders shop.invoices
            """)

    @Argument(help: "A topic, or the topics of a pipeline in the order of the flow.", completion: .topics)
    var topics: [String]

    @Option(
        help: ArgumentHelp(
            "A date, a time, or an age such as 90m or 7d. Default: 24 hours before the end.", valueName: "time"))
    var from: String?

    @Option(help: ArgumentHelp("A date, a time or an age. Default: now.", valueName: "time"))
    var to: String?

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let topics = topics.flatMap { $0.split { $0 == "," || $0.isWhitespace } }.map(String.init)
        let query: KeyValuePairs = ["environment": environment.environment, "from": from, "to": to]
        let verdicts: [Completeness.Verdict]
        if topics.count == 1 {
            let audit = try await portal.verbatim(
                PortalCall(CompletenessEndpoints.completeness, topics[0], query: query))
            try context.show(audit, as: common.output)
            verdicts = [audit.verdict]
        } else {
            let audit = try await portal.verbatim(
                PortalCall(CompletenessEndpoints.pipeline, query: query).adding("topics", topics.joined(separator: ","))
            )
            try context.show(audit, as: common.output)
            verdicts = audit.hops.map(\.verdict)
        }
        if verdicts.contains(.incomplete) { throw UnhealthyResult() }
    }
}

extension Completeness.Verdict {
    fileprivate var cell: Cell { Cell(rawValue, self == .complete ? .good : self == .incomplete ? .bad : .warning) }
}

extension GroupFigures: TableRow {
    static let columns: [Column] =
        [.text("GROUP")] + ["READ", "PENDING", "MISSED", "UNVERIFIED", "BEFORE START", "LAG"].map(Column.number)
    var cells: [Cell] {
        [
            Cell(group), Cell(count: read), Cell(count: pending), Cell(count: missed, .bad),
            Cell(count: unverified, .warning), Cell(count: beforeStart),
            Cell(timeLagMilliseconds.map { Wording.compactDuration(milliseconds: $0) } ?? "-"),
        ]
    }
}

extension GapFigures {
    static let columns: [Column] = [
        .text("GAP"), .text("PARTITION"), .text("GROUP"), .number("OFFSETS"), .number("RECORDS"),
    ]

    func cells(in topic: String) -> [Cell] {
        [
            Cell(kind.rawValue, isFailure ? .bad : .warning), "\(topic)-\(partition)", Cell(group ?? "all"),
            "\(firstOffset)-\(lastOffset)", Cell(count: records),
        ]
    }
}

private let estimate = ["Some figures are estimates, because transaction markers take up offsets too."].asWarnings

private func warnings(aboutRestored topics: [String]) -> [String] {
    topics.map { "The period begins before '\($0)' was restored, and records from then may be lost." }.asWarnings
}

extension TopicCompleteness: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("topic", Cell(topic))
        facts.add("period", "\(from.text) to \(to.text)")
        facts.add("verdict", verdict.cell)
        facts.add("written", Cell(count: written))
        facts.add("stored", Cell(count: stored))
        facts.add("lost", Cell(count: lost, .bad))
        if uncounted > 0 { facts.add("not counted yet", Cell(count: uncounted)) }
        if let lastWritten { facts.add("last written", Cell(ago: lastWritten)) }
        let more = gapCount > gaps.count ? ["and \(gapCount - gaps.count) more"] : []
        return .sections(
            facts.lines(on: terminal), groups.lines(on: terminal),
            Table(GapFigures.columns, gaps.map { $0.cells(in: topic) }).section(on: terminal) + more,
            (isExact ? [] : estimate) + warnings(aboutRestored: precedesRestore ? [topic] : []))
    }
}

extension PipelineCompleteness.HopFigures: TableRow {
    static let columns: [Column] = [
        .text("TOPIC"), .text("VERDICT"), .number("WRITTEN"), .number("LOST"), .text("READ BY"), .number("READ"),
        .number("MISSED"),
    ]
    var cells: [Cell] {
        let reading = reader.map { [Cell($0.group), Cell(count: $0.read), Cell(count: $0.missed, .bad)] }
        return [Cell(topic), verdict.cell, Cell(count: written), Cell(count: lost, .bad)]
            + (reading ?? ["-", "-", "-"])
    }
}

extension PipelineCompleteness: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("period", "\(from.text) to \(to.text)")
        facts.add("verdict", Cell(firstDisagreement.map { "the first hop that differs is \($0)" } ?? "all hops agree"))
        let gaps = Table(GapFigures.columns, hops.flatMap { hop in hop.gaps.map { $0.cells(in: hop.topic) } })
        return .sections(
            facts.lines(on: terminal), hops.lines(on: terminal), gaps.section(on: terminal),
            (hops.allSatisfy(\.isExact) ? [] : estimate)
                + warnings(aboutRestored: hops.filter(\.precedesRestore).map(\.topic)))
    }
}
