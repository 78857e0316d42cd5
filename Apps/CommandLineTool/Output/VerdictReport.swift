// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import Text

extension Admin.Verdict: Report {
    /// The flaws of one check that people read; documents have all that the broker has sent.
    private static let shownCountMax = 10

    var document: JSONValue { ["result": .string("\(result)"), "checks": .fields(of: checks)] }

    /// A table of the checks, and then each flaw with its name and remedy.
    func lines(on terminal: Terminal) -> [String] {
        guard !checks.isEmpty else { return ["unknown: the broker runs an older version, which gives no verdict"] }
        var table = Table([.text("CHECK"), .text("RESULT"), .text("EVIDENCE")])
        for check in checks {
            table.add([Cell(check.name), Cell("\(check.result)", check.result.style), Cell(check.evidence)])
        }
        let details = checks.flatMap { Self.details(of: $0, on: terminal) }
        return table.lines(on: terminal) + (details.isEmpty ? [] : [""] + details)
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
