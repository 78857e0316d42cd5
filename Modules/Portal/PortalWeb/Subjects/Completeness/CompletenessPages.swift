// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text
internal import Usage

/// Whether a topic's records have arrived, and in time.
struct CompletenessPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(CompletenessPath.page(of: ":topic"), showCompleteness),
            .get(CompletenessPath.pipeline, showPipeline),
            .get(CompletenessPath.objectives(of: ":topic"), showObjectivesForm),
            .post(CompletenessPath.objectives(of: ":topic"), setObjectives),
        ]
    }

    @Sendable private func showCompleteness(_ visit: Visit) async throws -> PageAnswer {
        let (name, from) = (try visit.part("topic"), visit.values.filled("from") ?? "24h")
        let view = try await service.topics.entry(of: name, in: visit.environment, for: visit.account)
        let audit = try await service.completeness.promptAudit(
            of: name, in: visit.environment, from: from, to: visit.values.filled("to"), for: visit.account)
        let environment = view.topic.environment
        let periods = [("1 h", "1h"), ("24 h", "24h"), ("7 d", "7d")].map {
            PageLink($0, href(CompletenessPath.page(of: name), in: environment).with("from", $1), isCurrent: $1 == from)
        }
        var objectives = Self.panel(of: audit.objectives)
        if view.mayEdit {
            let label = audit.objectives == nil ? "Set SLOs" : "Change the SLOs"
            objectives.link = PageLink(label, href(CompletenessPath.objectives(of: name), in: environment))
        }
        let groups = audit.groupsPanel { href(GroupPath.page($0), in: environment) }
        let parts: [(any PageContent)?] = [
            PeriodChoice(sentence: Self.period(audit.times), periods: Switch("Period", periods)), Tiles(audit.facts),
            audit.isExact ? nil : Callout("Some figures are estimates, because transactions also take offsets."),
            audit.gapsPanel, Stack([groups, objectives], as: .columns), audit.hoursPanel,
        ]
        return TopicPages(self).topicPage(.completeness, of: view, visit, Stack(parts))
    }

    @Sendable private func showPipeline(_ visit: Visit) async throws -> PageAnswer {
        let environment = try service.environment(visit.environment).name
        let pipeline = try await service.completeness.audit(
            ofPipeline: visit.values["topics"], in: environment, from: visit.values.filled("from"),
            to: visit.values.filled("to"), for: visit.account)
        let rows = pipeline.hops.map { audit, hop -> [TableView.Cell] in
            let (total, missed) = (audit.completeness.total, hop.reading?.missed ?? 0)
            return [
                .init(audit.topic, href: href(CompletenessPath.page(of: audit.topic), in: environment)),
                .init(hop.verdict.word, isWarning: hop.verdict == .incomplete),
                .init(hop.group ?? "–", href: hop.group.map { href(GroupPath.page($0), in: environment) }),
                .init(Wording.grouped(total.written)), .init(Wording.grouped(total.lost), isWarning: total.lost > 0),
                .init(hop.reading.map { Wording.grouped($0.read) } ?? "–"),
                .init(hop.reading == nil ? "–" : Wording.grouped(missed), isWarning: missed > 0),
            ]
        }
        let columns: [TableView.Column] =
            [.text("Topic"), .text("Verdict"), .text("Passed on by")]
            + ["Written", "Lost", "Read", "Missed"].map { .figure($0) }
        let verdict = pipeline.firstDisagreement.map { Callout("The first hop that differs is \($0).", .warning) }
        return .page(
            PageView(
                PageHead(heading: "Completeness of a pipeline", intro: Self.period(pipeline.times)), at: .topics,
                [
                    verdict ?? Callout("All hops agree.", .good),
                    Panel(title: "Hop by hop", table: TableView(columns: columns, rows: rows)),
                ]))
    }

    private static func period(_ times: ClosedRange<Timestamp>) -> String {
        "The records that were written from \(TimeText(times.lowerBound).exact) to \(TimeText(times.upperBound).exact)."
    }

    private static func panel(of objectives: TopicObjectives?) -> Panel {
        func row(_ name: String, _ terms: String, _ budget: ErrorBudget, allowed: Int64, unit: String) -> [TableView
            .Cell]
        {
            let isUsedUp = budget.bad > allowed
            return [
                .init(name, note: terms), .init("\(budget.achieved) %", isWarning: isUsedUp),
                .init(isUsedUp ? "used up" : Wording.count(allowed - budget.bad, unit), isWarning: isUsedUp),
            ]
        }
        var rows: [[TableView.Cell]] = []
        if let objective = objectives?.completeness {
            let terms = "\(objective.target.percentage) % of records reach \(objective.target.group ?? "every group")"
            rows.append(row("Completeness", terms, objective.budget, allowed: objective.allowed, unit: "record"))
        }
        if let objective = objectives?.freshness {
            let target = objective.target
            let conditions = [
                target.lagMinutesMax.map {
                    "\(target.group ?? "every group") is at most \(Wording.count($0, "minute")) behind"
                },
                target.silenceMinutesMax.map { "the last record is at most \(Wording.count($0, "minute")) old" },
            ]
            let terms =
                "\(target.percentage) % of the time, \(conditions.compactMap(\.self).joined(separator: " and "))"
            rows.append(row("Freshness", terms, objective.budget, allowed: objective.allowed, unit: "minute"))
        }
        return Panel(
            title: "Service level objectives (SLOs)",
            text: rows.isEmpty
                ? "There are none yet. An SLO says how complete and how fresh the topic has to be, and the team "
                    + "is notified when it is missed."
                : "Over the last \(ErrorBudget.dayCount) days.",
            table: TableView(["SLO", "Achieved", "Error budget left"], rows: rows))
    }
}

/// The period of a page's figures, and links to others.
struct PeriodChoice: PageContent {
    static let template = Template("period", PackageResources.period_mustache)
    static let examples = [
        PeriodChoice(
            sentence: "The records that were written today.",
            periods: Switch("Period", [PageLink("1 h", CompletenessPath.page(of: "payments.orders"), isCurrent: true)]))
    ]

    let sentence: String
    let periods: Switch
}

extension Completeness.Verdict {
    fileprivate var word: String {
        switch self {
        case .complete: "Complete"
        case .pending: "Complete so far"
        case .unverified: "Not proved"
        case .incomplete: "Incomplete"
        }
    }
}

extension TopicAudit {
    /// The worst that is known: a gap, a used-up objective, or replicas that are out of sync.
    var verdict: Fact {
        func warning(_ figure: String, _ meaning: String) -> Fact {
            Fact(fact: "Verdict", figure: figure, meaning: meaning, isWarning: true)
        }
        let word = completeness.verdict.word
        if completeness.verdict == .incomplete { return warning(word, "records were lost or missed") }
        if let objective = objectives?.completeness, objective.budget.bad > objective.allowed {
            return warning("SLO missed", "too many records were lost or missed in \(ErrorBudget.dayCount) days")
        }
        if let objective = objectives?.freshness, objective.budget.bad > objective.allowed {
            return warning("SLO missed", "no record is known to be missing, but too many were late")
        }
        if let impairment { return warning("At risk", impairment.summary) }
        let meaning =
            switch completeness.verdict {
            case .pending: "newest records pending"
            case .unverified where completeness.precedesRestore:
                "the topic was restored, and records from before that may be lost"
            case .unverified: "nothing is known to be missing, but some reads cannot be proved"
            case _ where completeness.total.written == 0: "no record was written"
            case _ where completeness.total.readings.isEmpty: "every record is stored"
            default: "every record is stored and was read"
            }
        return Fact(fact: "Verdict", figure: word, meaning: meaning)
    }

    fileprivate var facts: [Fact] {
        let (total, uncounted) = (completeness.total, completeness.uncountedOffsetCount)
        return [
            verdict,
            Fact(
                fact: "Written", figure: Wording.grouped(total.written),
                meaning: uncounted > 0 ? "and about \(Wording.grouped(uncounted)) not counted yet" : "records"),
            Fact(
                fact: "Lost", figure: Wording.grouped(total.lost), meaning: "after they were written",
                isWarning: total.lost > 0),
            Fact(
                fact: "Last record", figure: freshness.writtenAt.map { TimeText($0).ago } ?? "None",
                meaning: freshness.writtenAt.map { TimeText($0).exact } ?? "was seen yet"),
        ]
    }

    fileprivate func groupsPanel(href: (String) -> PagePath) -> Panel {
        let rows = completeness.total.readings.sorted { $0.key < $1.key }.map { group, reading -> [TableView.Cell] in
            let lag = freshness.lagMilliseconds[group]
            let notes = [
                reading.unverified > 0 ? "\(Wording.grouped(reading.unverified)) not proved" : nil,
                reading.beforeStart > 0 ? "\(Wording.grouped(reading.beforeStart)) before it began" : nil,
            ]
            return [
                .init(group, note: notes.compactMap(\.self).joined(separator: ", "), href: href(group)),
                .init(
                    lag.map { $0 < 1_000 ? "–" : Wording.duration(milliseconds: $0) } ?? "not known",
                    isWarning: lag ?? 0 >= 60_000),
                .init(Wording.grouped(reading.read)),
                .init(Wording.grouped(reading.pending)),
                .init(Wording.grouped(reading.missed), isWarning: reading.missed > 0),
            ]
        }
        return Panel(
            title: "Consumer groups", text: rows.isEmpty ? "No group has read these records." : nil,
            table: TableView(["Group", "Time lag", "Read", "Lag", "Missed"], rows: rows))
    }

    /// Nil if there are no gaps.
    fileprivate var gapsPanel: Panel? {
        let rows = completeness.gaps.map { gap -> [TableView.Cell] in
            let (first, last) = (gap.offsets.lowerBound.rawValue, gap.offsets.upperBound.rawValue - 1)
            let place =
                "partition \(gap.partition.rawValue), "
                + (first == last ? "offset \(first)" : "offsets \(first) to \(last)")
            return [
                .init(gap.words, note: place, isWarning: gap.kind.isFailure), .init(Wording.grouped(gap.recordCount)),
            ]
        }
        return TableView(["What happened, and where", "Records"], rows: rows).map { Panel(title: "Gaps", table: $0) }
    }

    fileprivate var hoursPanel: Panel {
        let rows = completeness.windows.reversed().map { window -> [TableView.Cell] in
            let (figures, hour) = (window.figures, window.start.rawValue % Day.milliseconds / 3_600_000)
            let read = figures.readings.values.map(\.read).min()
            let isMissed = figures.readings.values.contains { $0.missed > 0 }
            return [
                .init("\(Words.day(Day(window.start))), \(hour):00"), .init(Wording.grouped(figures.written)),
                .init(Wording.grouped(figures.stored), isWarning: figures.lost > 0),
                .init(read.map(Wording.grouped) ?? "–", isWarning: isMissed),
            ]
        }
        return Panel(
            title: "Hour by hour",
            text: rows.isEmpty ? "No record was counted." : "“Read” is the figure of the group that has read least.",
            table: TableView(["Hour (UTC)", "Written", "Stored", "Read"], rows: rows))
    }
}

extension Completeness.Gap {
    fileprivate var words: String {
        let group = group ?? "a group"
        return switch kind {
        case .lost: "Lost by the cluster"
        case .expired: "Deleted before \(group) read them"
        case .skipped: "Skipped by \(group)"
        case .unverified: "Not proved to be read by \(group)"
        case .unconfirmed: "Not yet reported as read by \(group)"
        case .uncounted: "Being counted after a broker’s crash"
        }
    }
}
