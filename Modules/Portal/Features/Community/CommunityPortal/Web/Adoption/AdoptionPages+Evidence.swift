// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import Ledger
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Primitives
internal import Tenancy
internal import Text
internal import Usage

// The facts behind each figure and each check, and the goal of a figure.
extension AdoptionPages {
    var evidencePages: [PageRoute] {
        [
            .get(AdoptionPath.figure(":figure"), showFigure),
            .get(AdoptionPath.check(":check"), showCheck),
            .get(AdoptionPath.goal(":figure"), showGoalForm),
            .post(AdoptionPath.goal(":figure"), setGoal),
            .post(AdoptionPath.removeGoal(":figure")) { visit in
                let figure = try AdoptionFigure(named: visit.part("figure"))
                try await service.adoption.deleteGoal(for: figure, by: visit.account)
                return .seeOther(AdoptionPath.figure(figure), .removed)
            },
        ]
    }

    @Sendable private func showFigure(_ visit: Visit) async throws -> PageAnswer {
        let figure = try AdoptionFigure(named: visit.part("figure"))
        let (report, onlooker) = try await service.adoption.report(for: visit.account)
        let progress = try await service.adoption.goals(in: report).first { $0.goal.figure == figure }
        var head = PageHead(
            heading: figure.title,
            intro: "\(figure.meaning) \(report.observation(isTooEarly: report[figure].isTooEarly))")
        if visit.account.isPlatformAdmin {
            head.mainAction = PageLink(
                progress == nil ? "Set goal" : "Edit goal", AdoptionPath.goal(figure.rawValue))
        }
        let goal = progress.map { progress in
            let goal = progress.goal
            return Callout(
                "The goal is \(figure.words(goal.target, in: report.currency)) by \(Words.date(goal.due.start)): "
                    + "\(report.tag(of: progress).word). Today it should be at "
                    + "\(figure.words(progress.expected, in: report.currency)). \(goal.purpose)",
                progress.isOnCourse.map { $0 ? .good : .warning } ?? .neutral)
        }
        let facts = list(report[figure].evidence, in: report.currency, for: onlooker, visit)
        return .page(PageView(head, at: .adoption, [goal, Panel(byMonth: [figure], of: report, visit), facts]))
    }

    @Sendable private func showCheck(_ visit: Visit) async throws -> PageAnswer {
        let (report, onlooker) = try await service.adoption.report(for: visit.account)
        let check = try report.check(named: visit.part("check"))
        let share = check.percentMin == 100 ? "all" : "at least \(check.percentMin) %"
        let standing = check.evidence.isEmpty ? "There are none yet." : "It is true of \(check.tally)."
        let head = PageHead(
            heading: check.title, tags: [check.tag],
            intro: "The check holds if this is true of \(share) of its facts. \(standing) " + report.observation())
        let advice = Callout(check.advice, check.holds == false ? .warning : .neutral)
        let facts = list(check.evidence, in: report.currency, for: onlooker, visit)
        let isPerfect = !check.evidence.isEmpty && check.holdingCount == check.evidence.count
        return .page(PageView(head, at: .adoption, [isPerfect ? nil : advice, facts]))
    }

    private func list(_ all: [Evidence], in currency: Currency, for onlooker: Onlooker, _ visit: Visit) -> Stack {
        let (query, visible) = (ListQuery(visit), all.filter(onlooker.sees))
        let (team, stage) = (visit.values.filled("team")?.lowercased(), Int64(visit.values["stage"]))
        var found = visible
        if let team { found = found.filter { $0.concerns(team) } }
        if let stage { found = found.filter { $0.quantity?.number == stage } }
        // Each column is there only if some fact has something for it.
        let sample = all.prefix(200)
        let details: [(TableView.Column, (Evidence) -> TableView.Cell)?] = [
            sample.contains { $0.holds != nil } ? (.text("Counts"), \.verdict) : nil,
            sample.first?.quantity.map { first in
                (first.unit.column, { .init($0.quantity?.words(in: currency) ?? "") })
            },
            sample.contains { !$0.note.isEmpty }
                ? (.text(sample.first?.quantity?.unit == .stage ? "Next step" : "Detail"), { .init($0.note) }) : nil,
        ]
        let shown = details.compactMap(\.self)
        let rows = query.page(of: found).map { evidence in [cell(naming: evidence)] + shown.map { $0.1(evidence) } }
        let list = ListView(
            query, columns: [.text(all.first?.kind.caption ?? "")] + shown.map(\.0), rows: rows, total: found.count,
            filters: all.count > 10 || team != nil ? [.name("team", "Team", visit.values, help: "")] : [],
            empty: all.isEmpty ? "There are no facts yet." : "There is none that you may see.")
        let hiddenCount = Int64(all.count - visible.count)
        let hidden = "Not listed: \(Wording.count(hiddenCount, "fact")) that only the teams concerned may see."
        return Stack([list, hiddenCount > 0 ? Callout(hidden) : nil])
    }

    private func cell(naming evidence: Evidence) -> TableView.Cell {
        let path: PagePath? =
            switch evidence.kind {
            case .tenant: TenantPath.page(evidence.name)
            case .application: ApplicationPath.page(evidence.name)
            case .topic: TopicPath.page(evidence.name)
            case .product: ProductPath.page(evidence.name)
            case .useCase: UseCasePath.page(evidence.name)
            case .post: CommunityPath.post(evidence.name)
            case .goal: AdoptionPath.figure(evidence.name)
            case .pillar: nil
            }
        let environment = evidence.environment ?? service.environments[0].name
        return .init(
            evidence.title ?? evidence.name, note: service.environments.count > 1 ? evidence.environment : nil,
            href: path.map { href($0, in: environment) })
    }

    // MARK: Goals

    @Sendable private func showGoalForm(_ visit: Visit) async throws -> PageAnswer {
        try visit.account.checkIsPlatformAdmin()
        let figure = try AdoptionFigure(named: visit.part("figure"))
        let report = try await service.adoption.report(for: visit.account).report
        let goal = try await service.adoption.goals(in: report).first { $0.goal.figure == figure }?.goal
        var values = FormValues("")
        if let goal {
            values["target"] = figure.entry(in: report.currency).text(goal.target)
            (values["by"], values["purpose"]) = ("\(goal.due)", goal.purpose)
        }
        let form = goalForm(figure, report, values, visit)
        guard goal != nil else { return .page(PageView(form, at: .adoption)) }
        let removal = ActionView(
            csrf: visit.session.csrfToken, does: "Remove the goal", consequence: "The figure and its curve stay.",
            button: "Remove", href: AdoptionPath.removeGoal(figure.rawValue), isDanger: true)
        return .page(PageView(form, beside: removal, at: .adoption))
    }

    @Sendable private func setGoal(_ visit: Visit) async throws -> PageAnswer {
        try visit.account.checkIsPlatformAdmin()
        let figure = try AdoptionFigure(named: visit.part("figure"))
        let report = try await service.adoption.report(for: visit.account).report
        let form = goalForm(figure, report, visit.values, visit)
        if visit.isPreview { return .page(PageView(form, at: .adoption)) }
        return try await submit(form, at: .adoption) {
            guard let target = figure.entry(in: report.currency).number(visit.values["target"]) else {
                throw TenancyRefusal.invalid(field: "target", "has to be a number", validValue: "")
            }
            guard let due = try visit.values.endOfDay("by").map({ Day($0) }) else {
                throw TenancyRefusal.invalid(
                    field: "by", "has to be a date", validValue: "\(Day(.now).advanced(by: 90))")
            }
            _ = try await service.adoption.setGoal(
                for: figure, target: target, due: due, purpose: visit.values["purpose"], by: visit.account)
            return .seeOther(AdoptionPath.figure(figure), .saved)
        }
    }

    private func goalForm(
        _ figure: AdoptionFigure, _ report: AdoptionReport, _ values: FormValues, _ visit: Visit
    ) -> FormView {
        let unit = figure.entry(in: report.currency).unit
        let fields: [FormField] = [
            .text(
                "target", unit.isEmpty ? "Target" : "Target in \(unit)", values,
                help: "Now: \(report.words(figure)).", isOptional: false),
            FormField(name: "by", label: "By", value: values["by"], input: "date"),
            .text("purpose", "Why it matters", values),
        ]
        return FormView(
            heading: "Goal: \(figure.title)",
            intro: "A goal is on course while its figure keeps up with a straight line from today to the target.",
            action: AdoptionPath.goal(figure.rawValue), csrf: visit.session.csrfToken, groups: [.init(fields: fields)],
            submit: "Save", cancelHref: AdoptionPath.figure(figure))
    }
}

/// How people type a figure: with some decimals of a unit, each of which is `step` in the figure's own unit.
private struct FigureEntry {
    var unit = ""
    var digitCount = 0
    var step: Int64 = 1

    func number(_ text: String) -> Int64? {
        Words.number(text, digitCount: digitCount, unit: unit.isEmpty ? " " : unit).map { min($0, .max / step) * step }
    }

    func text(_ number: Int64) -> String {
        let digits = String(repeating: "0", count: digitCount) + "\(number / step)"
        return "\(Int64(digits.dropLast(digitCount)) ?? 0)" + (digitCount > 0 ? ".\(digits.suffix(digitCount))" : "")
    }
}

extension AdoptionFigure {
    fileprivate func entry(in currency: Currency) -> FigureEntry {
        switch unit {
        case .money: FigureEntry(unit: "\(currency)", digitCount: currency.digitCount)
        case .seconds: FigureEntry(unit: "hours", digitCount: 2, step: 36)
        case .percent: FigureEntry(unit: "%")
        case .count, .stage, .bytes: FigureEntry()
        }
    }
}

extension AdoptionReport {
    fileprivate func observation(isTooEarly: Bool = false) -> String {
        isTooEarly ? "It is too early to tell: \(period.words)." : "The facts are those of \(period.length)."
    }
}

extension Evidence {
    fileprivate func concerns(_ team: String) -> Bool {
        name == team || name.hasPrefix("\(team).") || note.hasSuffix(" \(team)")
    }

    fileprivate var verdict: TableView.Cell {
        .init("", tags: [holds == false ? Tag("no", .warning) : Tag("yes", .good)])
    }
}

extension Evidence.Kind {
    fileprivate var caption: String { self == .tenant ? "Team" : rawValue.replacing("-", with: " ").asHeading }
}

extension Quantity.Unit {
    fileprivate var column: TableView.Column {
        switch self {
        case .stage: .text("Stage")
        case .seconds: .figure("Time")
        case .bytes: .figure("Volume")
        case .count, .percent, .money: .figure("Amount")
        }
    }
}
