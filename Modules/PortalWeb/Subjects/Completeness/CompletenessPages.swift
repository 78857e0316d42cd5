// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import Tenancy
internal import Usage

// Whether a topic's events have arrived, and in time.
extension PortalPages {
    var completenessPages: [PageRoute] {
        [
            .get(.completeness(of: ":topic"), showCompleteness),
            .get(.objectives(of: ":topic"), showObjectivesForm),
            .post(.objectives(of: ":topic"), setObjectives),
        ]
    }

    @Sendable private func showCompleteness(_ visit: Visit) async throws -> PageAnswer {
        let (name, from) = (try visit.part("topic"), visit.values.filled("from") ?? "24h")
        let view = try await service.entry(of: name, in: visit.environment, for: visit.account)
        let audit = try await service.completeness(
            of: name, in: visit.environment, from: from, to: visit.values.filled("to"), for: visit.account)
        let objectives = try await service.objectives(of: name, in: visit.environment, for: visit.account)
        let path = href(.completeness(of: name), in: view.topic.environment)
        let periods = [("1 hour", "1h"), ("24 hours", "24h"), ("7 days", "7d")].map {
            PageLink($0, path.with("from", $1), isCurrent: $1 == from)
        }
        var report = ReportView(
            heading: "Completeness of \(name)",
            intro: "What became of the events that were written from \(TimeText(audit.times.lowerBound).exact) to "
                + "\(TimeText(audit.times.upperBound).exact).",
            links: periods + [PageLink("The topic", href(view.topic))], facts: audit.facts,
            panels: [audit.gapsPanel, Self.panel(of: objectives), audit.groupsPanel, audit.hoursPanel], hasColumns: true
        )
        if !audit.isExact { report.warnings = ["Some figures are estimates, because transactions also take offsets."] }
        if view.mayEdit {
            report.buttons = [
                PageLink(
                    objectives == nil ? "Set objectives" : "Change the objectives",
                    href(.objectives(of: name), in: view.topic.environment))
            ]
        }
        return .page(PageView(report, at: .topics))
    }

    private static func panel(of objectives: TopicObjectives?) -> Panel {
        func row(_ name: String, _ terms: String, _ budget: ErrorBudget, allowed: Int64, unit: String) -> [TableView
            .Cell]
        {
            let isUsedUp = budget.bad > allowed
            return [
                .init(name, note: terms), .init("\(budget.achieved) %", isWarning: isUsedUp),
                .init(isUsedUp ? "used up" : Words.count(allowed - budget.bad, unit), isWarning: isUsedUp),
            ]
        }
        var rows: [[TableView.Cell]] = []
        if let objective = objectives?.completeness {
            let terms = "\(objective.target.percentage) % of events reach \(objective.target.group ?? "every group")"
            rows.append(row("Complete", terms, objective.budget, allowed: objective.allowed, unit: "event"))
        }
        if let objective = objectives?.freshness {
            let target = objective.target
            let conditions = [
                target.lagMinutesMax.map {
                    "\(target.group ?? "every group") is at most \(Words.count($0, "minute")) behind"
                },
                target.silenceMinutesMax.map { "the last event is at most \(Words.count($0, "minute")) old" },
            ]
            let terms =
                "\(target.percentage) % of the time, \(conditions.compactMap(\.self).joined(separator: " and "))"
            rows.append(row("Fresh", terms, objective.budget, allowed: objective.allowed, unit: "minute"))
        }
        return Panel(
            title: "Objectives",
            text: rows.isEmpty
                ? "There are none yet. An objective says how complete and how fresh the topic has to be, and the team "
                    + "is told when it is missed."
                : "Over the last \(ErrorBudget.dayCount) days. The budget is what may still go wrong.",
            table: TableView(["Objective", "Achieved", "Budget left"], rows: rows))
    }
}

extension TopicAudit {
    /// The verdict and the freshness, for the topic's page.
    var summary: String {
        let latest = freshness.writtenAt.map { " The last event was written \(TimeText($0).ago)." } ?? ""
        guard completeness.total.written > 0 || completeness.verdict != .complete else {
            return "No event was counted in the last 24 hours.\(latest)"
        }
        return "The last 24 hours are \(verdict.figure.lowercased()): \(verdict.meaning).\(latest)"
    }

    var verdict: Fact {
        let (figure, meaning) =
            switch completeness.verdict {
            case .complete where completeness.total.readings.isEmpty: ("Complete", "every event is stored")
            case .complete: ("Complete", "every event is stored and was read")
            case .pending: ("Complete so far", "some events wait to be read or counted")
            case .unverified: ("Not proved", "nothing is known to be missing, but some reads cannot be proved")
            case .incomplete: ("Incomplete", "events were lost or missed")
            }
        return Fact(fact: "Verdict", figure: figure, meaning: meaning, isWarning: completeness.verdict == .incomplete)
    }

    fileprivate var facts: [Fact] {
        let (total, uncounted) = (completeness.total, completeness.uncountedOffsetCount)
        return [
            verdict,
            Fact(
                fact: "Written", figure: Words.grouped(total.written),
                meaning: uncounted > 0 ? "and about \(Words.grouped(uncounted)) not counted yet" : "events"),
            Fact(
                fact: "Lost", figure: Words.grouped(total.lost), meaning: "after they were written",
                isWarning: total.lost > 0),
            Fact(
                fact: "Last event", figure: freshness.writtenAt.map { TimeText($0).ago } ?? "None",
                meaning: freshness.writtenAt.map { TimeText($0).exact } ?? "was seen yet"),
        ]
    }

    fileprivate var groupsPanel: Panel {
        let rows = completeness.total.readings.sorted { $0.key < $1.key }.map { group, reading -> [TableView.Cell] in
            let notes = [
                freshness.lagMilliseconds[group].map {
                    $0 < 1_000 ? "up to date" : "\(Words.duration(milliseconds: $0)) behind"
                },
                reading.unverified > 0 ? "\(Words.grouped(reading.unverified)) not proved" : nil,
                reading.beforeStart > 0 ? "\(Words.grouped(reading.beforeStart)) before it began" : nil,
            ]
            return [
                .init(group, note: notes.compactMap(\.self).joined(separator: ", ")),
                .init(Words.grouped(reading.read)),
                .init(Words.grouped(reading.pending)),
                .init(Words.grouped(reading.missed), isWarning: reading.missed > 0),
            ]
        }
        return Panel(
            title: "Groups of readers", text: rows.isEmpty ? "No group has read these events." : nil,
            table: TableView(["Group", "Read", "Waiting", "Missed"], rows: rows))
    }

    fileprivate var gapsPanel: Panel {
        let rows = completeness.gaps.map { gap -> [TableView.Cell] in
            let (first, last) = (gap.offsets.lowerBound.rawValue, gap.offsets.upperBound.rawValue - 1)
            let place =
                "partition \(gap.partition.rawValue), "
                + (first == last ? "offset \(first)" : "offsets \(first) to \(last)")
            return [
                .init(gap.words, note: place, isWarning: gap.kind.isFailure), .init(Words.grouped(gap.recordCount)),
            ]
        }
        return Panel(
            title: "Gaps", text: rows.isEmpty ? "There are none." : nil,
            table: TableView(["What happened, and where", "Events"], rows: rows))
    }

    fileprivate var hoursPanel: Panel {
        let rows = completeness.windows.reversed().map { window -> [TableView.Cell] in
            let (figures, hour) = (window.figures, window.start.rawValue % Day.milliseconds / 3_600_000)
            let read = figures.readings.values.map(\.read).min()
            let isMissed = figures.readings.values.contains { $0.missed > 0 }
            return [
                .init("\(Words.day(Day(window.start))), \(hour):00"), .init(Words.grouped(figures.written)),
                .init(Words.grouped(figures.stored), isWarning: figures.lost > 0),
                .init(read.map(Words.grouped) ?? "–", isWarning: isMissed),
            ]
        }
        return Panel(
            title: "Hour by hour",
            text: rows.isEmpty ? "No event was counted." : "“Read” is the figure of the group that has read least.",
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
