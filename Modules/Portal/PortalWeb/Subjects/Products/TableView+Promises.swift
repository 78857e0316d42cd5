// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy
internal import Text

extension TableView {
    /// Each SLO beside what was measured, and how much; nil if there is none.
    init?(promises objectives: [TopicObjectives], namingTopics: Bool) {
        var rows: [[Cell]] = []
        for topic in objectives {
            let place = namingTopics ? "\(topic.topic): " : ""
            if let objective = topic.completeness {
                let (target, budget) = (objective.target, objective.budget)
                let terms = "Records reach \(target.group ?? "every consumer group")"
                rows.append(
                    [Cell("Completeness", note: place + terms), Cell("\(target.percentage) %")]
                        + budget.cells(against: target.percentage, allowing: objective.allowed, counting: "record"))
            }
            if let objective = topic.freshness {
                let (target, budget) = (objective.target, objective.budget)
                let limits = [
                    target.lagMinutesMax.map {
                        "\(target.group.map { "group \($0)" } ?? "each group") at most \(Wording.count($0, "minute")) behind"
                    },
                    target.silenceMinutesMax.map { "a new record within \(Wording.count($0, "minute"))" },
                ]
                let terms = Words.capitalized(limits.compactMap(\.self).joined(separator: ", and "))
                rows.append(
                    [Cell("Freshness", note: place + terms), Cell("\(target.percentage) %")]
                        + budget.cells(against: target.percentage, allowing: objective.allowed, counting: "minute"))
            }
        }
        self.init(
            columns: ["SLO", "Target", "Last \(ErrorBudget.dayCount) days", "Measured"].map { .text($0) }, rows: rows)
    }
}

extension ErrorBudget {
    /// The measured value, and how much was measured. Without a measurement, `achieved` would claim 100 %.
    fileprivate func cells(against target: Percentage, allowing allowed: Int64, counting noun: String) -> [TableView
        .Cell]
    {
        guard total > 0 else { return [.init("unknown"), .init("not yet")] }
        let verdict =
            bad > allowed
            ? Tag("missed", .bad)
            : achieved.partsPerMillion < target.partsPerMillion ? Tag("at risk", .warning) : Tag("met", .good)
        return [.init("\(achieved) %", tags: [verdict]), .init(Wording.count(total, noun))]
    }
}
