// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import SchemaRegistry
internal import Tenancy
internal import Text

/// What the forms that change a schema or its validation have for a trial on recent records.
struct TrialPart: Sendable {
    /// Where the button sends the form.
    let trialAction: PagePath
    /// The HTML of the result.
    var outcome = ""

    init(of form: FormView) { trialAction = form.action.with("trial", 1).at("trial") }

    static func period(_ values: FormValues) -> FormField {
        let newest = "The newest \(Wording.grouped(TrialService.usualCount))"
        return .choice(
            "from", "Records for a trial", values["from"],
            [
                ("", newest), ("1h", "All of the last hour"), ("1d", "All of the last day"),
                ("7d", "All of the last week"),
            ])
    }
}

extension Visit {
    var asksForTrial: Bool { values.filled("trial") != nil }
}

extension SchemaPages {
    private static let shownValueLengthMax = 300

    /// Runs a trial, and gives the HTML of its result.
    func trial(of change: TrialService.Change, to part: RecordPart, of topic: OwnedTopic, _ visit: Visit) async throws
        -> String
    {
        let trial = try await service.trials.trial(
            of: change, to: part, of: topic.name, in: topic.environment, since: visit.values.filled("from"),
            by: visit.account, from: visit.host)
        let intro =
            if case .schema = change {
                "The data of each record, as if its writer had used this version. Nothing has changed."
            } else {
                "Each record as it is stored, as if the brokers had checked it. Nothing has changed."
            }
        let doubts = trial.verdict.checks.flatMap { check in
            check.notes.map { Callout(Words.sentence($0.problem), .warning) }
                + (check.remedy.isEmpty ? [] : [Callout(Words.sentence(check.remedy))])
        }
        let limits = trial.verdict.leftOut.map { Callout(Words.sentence($0.problem)) }
        let causes = TableView(
            ["Cause", "Records"],
            rows: trial.causes.map { [.init(Words.capitalized($0.cause)), .init(Wording.grouped(Int64($0.records)))] })
        let summary: [(any PageContent)?] = [Self.verdict(of: trial)] + doubts + limits + [causes]
        return Stack([
            Panel("Trial on recent records", text: intro, summary), examples(of: trial, in: topic),
            Self.writers(of: trial),
        ]).html
    }

    private static func verdict(of trial: TrialBody) -> Callout {
        let tried = Wording.count(Int64(trial.records - trial.unjudged - trial.empty), "record")
        var period = ""
        if let from = trial.from.map({ TimeText($0.timestamp).exact }),
            let to = trial.to.map({ TimeText($0.timestamp).exact })
        {
            period = from == to ? " of \(to)" : " from \(from) to \(to)"
        }
        switch trial.verdict.result {
        case .passed: return Callout("Passed. None of \(tried)\(period) would fail.", .good)
        case .failed:
            return Callout("Failed. \(Wording.grouped(Int64(trial.failed))) of \(tried)\(period) would fail.", .bad)
        case .unknown:
            return Callout(
                "Unknown. The trial has checked \(tried)\(period), and cannot vouch for the change.", .warning)
        }
    }

    private func examples(of trial: TrialBody, in topic: OwnedTopic) -> Panel? {
        func cell(_ text: String?) -> TableView.Cell {
            let start = String((text ?? "null").unicodeScalars.prefix(Self.shownValueLengthMax))
            return .init(start.utf8.count < text?.utf8.count ?? 0 ? "\(start)…" : start, isCode: true)
        }
        let rows = trial.causes.flatMap { cause in
            cause.examples.map { example -> [TableView.Cell] in
                let path = RecordPath.page(of: topic.name, "\(example.partition)", "\(example.offset)")
                return [
                    .init("\(example.partition) · \(example.offset)", href: href(path, in: topic.environment)),
                    cell(example.key), cell(example.value), .init(Words.capitalized(example.reason ?? cause.cause)),
                ]
            }
        }
        let columns = ["Partition · offset", "Key", "Value", "Why it fails"].map { TableView.Column.text($0) }
        return TableView(columns: columns, rows: rows).map { Panel("Examples", [$0]) }
    }

    private static func writers(of trial: TrialBody) -> Panel? {
        guard trial.failed > 0 else { return nil }
        let producers = trial.producers.map { producer -> [TableView.Cell] in
            [
                .init(
                    producer.id.map { "Producer id \($0)" } ?? "Producers without an id",
                    note: producer.transactionalID.map { "has the transactional id \($0)" }),
                .init(Wording.grouped(Int64(producer.failed))), .init(Wording.grouped(Int64(producer.records))),
            ]
        }
        let writers = trial.writers.map { writer -> [TableView.Cell] in
            [
                .init(writer.name), .init(writer.tenant ?? "", note: writer.contact == "" ? nil : writer.contact),
                .init(writer.lastWrittenAt.map { TimeText($0.timestamp).ago } ?? "none reported"),
            ]
        }
        return Panel(
            "Writers",
            text: "A record names at most the id of its producer, never a user. So these are the producers of the "
                + "failing records, and then all who have written to the topic or may.",
            [
                TableView(["Producer", "Failing", "Records"], rows: producers),
                TableView(columns: ["User or application", "Team", "Last write"].map { .text($0) }, rows: writers),
            ])
    }
}
