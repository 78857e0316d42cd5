// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import Text

extension Admin.Verdict: Report {
    /// The flaws of one check that people read; documents have all that the broker has sent.
    private static let shownCountMax = 10

    private static let noteCountMax = 5

    var document: JSONValue {
        ["result": .string("\(result)"), "checks": .fields(of: checks), "leftOut": .fields(of: leftOut)]
    }

    /// A table of the checks, and then each flaw with its name and remedy.
    func lines(on terminal: Terminal) -> [String] {
        let details = checks.flatMap { Self.details(of: $0, on: terminal) + Self.notes(of: $0, on: terminal) }
        return table(on: terminal) + (details.isEmpty ? [] : [""] + details)
    }

    func table(on terminal: Terminal) -> [String] {
        guard !checks.isEmpty else { return ["unknown: the broker runs an older version, which gives no verdict"] }
        var table = Table([.text("CHECK"), .text("RESULT"), .text("EVIDENCE")])
        for check in checks {
            table.add([Cell(check.name), Cell("\(check.result)", check.result.style), Cell(check.evidence)])
        }
        for part in leftOut { table.add([Cell(part.name), Cell("left out", .dim), Cell(part.problem)]) }
        return table.lines(on: terminal)
    }

    private static func notes(of check: Admin.Check, on terminal: Terminal) -> [String] {
        let label = TextStyle.dim.applied(to: "note", on: terminal)
        let more = Int64(check.notes.count - noteCountMax)
        return check.notes.prefix(noteCountMax).map { "\(label): \($0.problem.printable)" }
            + (more > 0 ? ["and \(Units.count(more, "more note")) in \(check.name.printable)"] : [])
    }

    /// Neighbours with the same remedy share it.
    private static func details(of check: Admin.Check, on terminal: Terminal) -> [String] {
        let shown = Array(check.flaws.prefix(shownCountMax))
        var lines: [String] = []
        for (index, flaw) in shown.enumerated() {
            lines.append("\(TextStyle.bad.applied(to: flaw.name.printable, on: terminal)): \(flaw.problem.printable)")
            let isShared = index + 1 < shown.count && shown[index + 1].remedy == flaw.remedy
            if !flaw.remedy.isEmpty, !isShared { lines.append("  \(flaw.remedy.printable)") }
        }
        let more = Int64(check.flaws.count - shown.count).clampedPlus(check.omittedCount)
        if more > 0 { lines.append("and \(Units.count(more)) more in \(check.name.printable)") }
        guard check.result == .unknown || !check.remedy.isEmpty else { return lines }
        let label = TextStyle.warning.applied(to: "not checked", on: terminal)
        return lines + ["\(label): \(check.name.printable): \(check.evidence.printable)"]
            + (check.remedy.isEmpty ? [] : ["  \(check.remedy.printable)"])
    }
}

extension Admin.Check.Result {
    var style: TextStyle {
        switch self {
        case .passed: .good
        case .unknown: .warning
        case .failed: .bad
        }
    }
}
