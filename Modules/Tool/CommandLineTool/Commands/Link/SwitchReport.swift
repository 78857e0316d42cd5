// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import Text

/// What a promotion, a failover or a failback has done, or would do.
struct SwitchReport: Report {
    enum Kind { case promotion, failover, failback }

    /// The rows that fit on a screen. The document has all that the broker lists.
    private static let rowCountMax = 20

    let kind: Kind
    let link: String
    let outcome: Admin.LinkSwitchResponse
    let isDone: Bool

    private var topicCount: Int64 { Int64(outcome.topics.count) + outcome.omittedCount }

    var document: JSONValue {
        let topics = outcome.topics.map { topic -> JSONValue in
            [
                "name": .string(topic.name), "generation": .integer(topic.generation),
                "partitionCount": .integer(topic.partitionCount), "unmirroredCount": .integer(topic.unmirroredCount),
                "abortedTransactionCount": .integer(topic.abortedTransactionCount),
                "savedIn": topic.savedIn.isEmpty ? .null : .string(topic.savedIn),
                "isCopiedAnew": .boolean(topic.isCopiedAnew),
            ]
        }
        let document: JSONValue = [
            "name": .string(link), "changed": .boolean(isDone), "topics": .array(topics),
            "warnings": .strings(outcome.warnings), "verdict": outcome.verdict.document,
            "unaccepted": .strings(outcome.unaccepted), "completeTime": .time(outcome.completeTime),
        ]
        return document.noting(omittedCount: outcome.omittedCount)
    }

    func lines(on terminal: Terminal) -> [String] { details(on: terminal) + [summary.printable] }

    /// The topics, those with the most at stake first, the plan, and the warnings.
    func details(on terminal: Terminal) -> [String] {
        let last: Column = kind == .failback ? .text("SAVED IN") : .number("ABORTED TRANSACTIONS")
        var table = Table([.text("TOPIC"), .number("PARTITIONS"), .number("GENERATION"), .number("UNMIRRORED"), last])
        let shown = outcome.topics.sorted { $0.unmirroredCount > $1.unmirroredCount }.prefix(Self.rowCountMax)
        for topic in shown {
            let saving =
                (topic.savedIn.isEmpty ? "-" : topic.savedIn) + (topic.isCopiedAnew ? " (all is copied again)" : "")
            table.add([
                Cell(topic.name), "\(topic.partitionCount)", "\(topic.generation)",
                Cell(unmirrored(of: topic)),
                kind == .failback ? Cell(saving) : "\(topic.abortedTransactionCount)",
            ])
        }
        let more = topicCount - Int64(shown.count)
        let rows = table.lines(on: terminal) + (more > 0 ? ["and \(Wording.grouped(more)) more"] : []) + [""]
        let plan = kind == .failover ? outcome.verdict.losses(on: terminal) : outcome.verdict.lines(on: terminal)
        let lead = kind == .failover ? [completeness, ""] : []
        // The broker repeats losses as warnings.
        let told = outcome.verdict.checks.flatMap { [$0.evidence] + $0.flaws.map(\.problem) }
        let others = outcome.warnings.filter { warning in !told.contains { warning.hasSuffix($0) } }
        return (shown.isEmpty ? [] : lead + rows + plan + [""]) + others.map { Self.sentence($0).printable }
    }

    /// The recovery point of a failover.
    private var completeness: String {
        guard outcome.completeTime != .none else {
            return
                "It is not known up to when the mirrors are complete: a partition has a gap, or its leader has not seen it catch up."
        }
        return "The mirrors are complete as of \(TimeText.format(outcome.completeTime))."
    }

    /// Without an answer from the source, the count is only a lower bound.
    private func unmirrored(of topic: Admin.SwitchedTopic) -> String {
        let count = Wording.grouped(topic.unmirroredCount)
        let records = outcome.verdict.checks.first { $0.name == "records" }?.result
        // A known loss turns a failover's unknown check into a failed one.
        guard records == .unknown || kind == .failover && records == .failed else { return count }
        return topic.unmirroredCount > 0 ? count + "+" : "?"
    }

    var warnings: [String] { outcome.warnings.map(Self.sentence) }

    private static func sentence(_ clause: String) -> String { "Warning: \(clause)\(clause.hasSuffix(".") ? "" : ".")" }

    var summary: String {
        let topics = "\(Wording.count(topicCount, "topic")) of link \(link)"
        let count = outcome.topics.reduce(outcome.omittedUnmirroredCount) { $0 + $1.unmirroredCount }
        let records = Wording.count(count, "record")
        switch (kind, isDone) {
        case (_, false) where !outcome.unaccepted.isEmpty:
            return "The command refuses these losses. To continue in spite of them: \(outcome.acceptingCommand)"
        case (.promotion, true) where !outcome.unaccepted.isEmpty:
            return "Promoted \(topics), with losses that showed too late: \(outcome.unaccepted.abridged)."
        case (.promotion, false):
            return "This would end writes at the source, wait for the mirrors, and make \(topics) writable here."
        case (.promotion, true): return "Promoted \(topics). Point the clients at this cluster."
        case (.failover, _):
            let lack =
                "what the source has taken since it last answered" + (count > 0 ? ", and \(records) from before" : "")
            return isDone
                ? "Failed over \(topics). They lack \(lack). Repeat the revocations and erasures of that time. "
                    + "Point the clients at this cluster."
                : "This would make \(topics) writable here. They would lack \(lack)."
        case (.failback, false):
            let cut = count > 0 ? ", after saving and cutting up to \(records) that only it has" : ""
            return "This would make the former source mirror \(topics)\(cut)."
        case (.failback, true):
            let cut = count > 0 ? "It has saved and cut \(records) that only it had." : "It had no records of its own."
            return "The former source now mirrors \(topics). \(cut)"
        }
    }
}
