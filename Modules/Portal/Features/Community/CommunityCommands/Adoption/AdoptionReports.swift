// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import CommunityModel
import PortalAPI
import Text
import Usage

extension AdoptionView: Tabular, Priced {
    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("stage", Cell(observed.full(Quantity.Unit.stage.text(Int64(stage)))))
        if let next = next.value, !observed.isTooEarly { facts.add("next", Cell(next)) }
        facts.add("period", "\(observed.from?.text ?? "\(from)") to \(observed.to?.text ?? "\(to)")")
        if let cost, let useCaseCost {
            facts.add("cost", "\(money.text(cost)), of which use cases \(money.text(useCaseCost))")
        }
        let teams = tenants.map {
            [Cell($0.tenant), Cell(Quantity.Unit.stage.text(Int64($0.stage))), Cell($0.next.value ?? "")]
        }
        return .sections(
            facts.lines(on: terminal),
            Table([.text("FIGURE"), .number("NOW"), .text("GOAL")], figures.map(cells(of:))).section(on: terminal),
            Table([.text("TENANT"), .text("STAGE"), .text("NEXT")], teams).section(on: terminal),
            Table([.text("CATEGORY"), .number("SCORE"), .text("FAILED CHECKS")], readiness.map(cells(ofCategory:)))
                .section(on: terminal), warnings.asWarnings)
    }

    private func cells(of figure: FigureView) -> [Cell] {
        func text(_ number: Int64) -> String { figure.unit == .money ? money.text(number) : figure.unit.text(number) }
        let goal = goals.first { $0.figure == figure.figure }.map {
            Cell(
                "\(text($0.target)) by \($0.by): \($0.state.rawValue)",
                $0.state == .behind || $0.state == .missed ? .warning : .plain)
        }
        let now = figure.isTooEarly == true ? "too early" : figure.value.map(text) ?? "no facts"
        return [Cell(figure.figure.rawValue), Cell(now), goal ?? Cell("")]
    }

    private func cells(ofCategory category: Category) -> [Cell] {
        let score = category.score.value.map { observed.brief("\(Int(($0 * 100).rounded())) %") }
        let failed = category.checks.filter { $0.holds.value == false }.map {
            "\($0.name) (\($0.holdingCount) of \($0.factCount), needs \($0.percentMin) %)"
        }
        return [Cell(category.category), Cell(score ?? "no facts"), Cell(failed.joined(separator: ", "))]
    }
}

extension EvidenceView: TableRow {
    static var columns: [Column] { [.text("NAME"), .text("COUNTS"), .number("VALUE"), .text("DETAIL")] }

    var cells: [Cell] {
        [
            Cell(title ?? name), holds == false ? Cell("no", .warning) : Cell("yes"),
            Cell(value.flatMap { unit?.text($0) } ?? ""), Cell(note),
        ]
    }
}

extension Quantity.Unit {
    fileprivate func text(_ number: Int64) -> String {
        switch self {
        case .count: Wording.grouped(number)
        case .money: "\(number) minor units"
        case .percent: "\(number) %"
        case .stage: "\(number) \(AdoptionStage(rawValue: Int(number))?.name ?? "")"
        case .seconds: Wording.compactDuration(milliseconds: number * 1_000)
        case .bytes: Wording.bytes(number)
        }
    }
}
