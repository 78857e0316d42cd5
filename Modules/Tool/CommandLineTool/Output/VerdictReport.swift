// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import Text

extension Admin.Verdict: Report {
    /// The flaws of one check that are explained. The others are only named.
    private static let shownCountMax = 10

    private static let noteCountMax = 5

    var document: JSONValue {
        ["result": .string("\(result)"), "checks": .fields(of: checks), "leftOut": .fields(of: leftOut)]
    }

    /// A table of the checks, and then each flaw with its name and remedy.
    func lines(on terminal: Terminal) -> [String] { lines(on: terminal, failed: "failed") }

    /// - Parameter failed: The word for a check with flaws, which need not mean that the command has failed.
    func lines(on terminal: Terminal, failed: String) -> [String] {
        var told = Set(checks.map(\.evidence))
        let details = checks.flatMap { check in
            let notes = check.notes.filter { told.insert($0.problem).inserted }
            return Self.details(of: check, on: terminal) + reason(for: check, on: terminal)
                + Self.lines(of: notes, in: check, on: terminal)
        }
        return table(on: terminal, failed: failed) + (details.isEmpty ? [] : [""] + details)
    }

    /// For a failover, which does not ask the source: the flaws, and one line for all that is therefore unknown.
    func losses(on terminal: Terminal) -> [String] {
        guard !checks.isEmpty else { return table(on: terminal) }
        let lists = [
            ("not checked without the source", checks.filter(\.isIncomplete).map(\.name)),
            ("not replicated by the link", leftOut.map(\.name)),
        ]
        let tables = checks.filter { $0.name == "tables" }.flatMap { Self.lines(of: $0.notes, in: $0, on: terminal) }
        return checks.flatMap { Self.details(of: $0, on: terminal) } + tables
            + lists.filter { !$1.isEmpty }.map { label, names in
                "\(TextStyle.warning.applied(to: label, on: terminal)): \(names.joined(separator: ", ").printable)"
            }
    }

    func table(on terminal: Terminal, failed: String = "failed") -> [String] {
        guard !checks.isEmpty else { return ["unknown: nothing was checked"] }
        var table = Table([.text("CHECK"), .text("RESULT"), .text("EVIDENCE")])
        for check in checks {
            let first = checksWithReason(of: check).first ?? check
            let evidence = first.name == check.name ? check.evidence : "the same as for \(first.name)"
            let result = check.result == .failed ? failed : "\(check.result)"
            table.add([Cell(check.name), Cell(result, check.result.style), Cell(evidence)])
        }
        for part in leftOut { table.add([Cell(part.name), Cell("left out", .dim), Cell(part.problem)]) }
        return table.lines(on: terminal)
    }

    /// The checks that could not look for the same reason, such as a source that is down; none if `check` could.
    private func checksWithReason(of check: Admin.Check) -> [Admin.Check] {
        check.isIncomplete ? checks.filter { $0.isIncomplete && $0.evidence == check.evidence } : []
    }

    /// The first of the checks with one reason speaks for all.
    private func reason(for check: Admin.Check, on terminal: Terminal) -> [String] {
        let alike = checksWithReason(of: check)
        guard alike.first?.name == check.name else { return [] }
        let label = TextStyle.warning.applied(to: "not checked", on: terminal)
        var told: Set = [""]
        return ["\(label): \(alike.map(\.name).joined(separator: ", ").printable): \(check.evidence.printable)"]
            + alike.map(\.remedy).filter { told.insert($0).inserted }.map { "  \($0.printable)" }
    }

    private static func lines(of notes: [Admin.Flaw], in check: Admin.Check, on terminal: Terminal) -> [String] {
        let label = TextStyle.dim.applied(to: "note", on: terminal)
        let more = Int64(notes.count - noteCountMax)
        return notes.prefix(noteCountMax).map { "\(label): \($0.problem.printable)" }
            + (more > 0 ? ["and \(Wording.count(more, "more note")) in \(check.name.printable)"] : [])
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
        let rest = check.flaws.dropFirst(shownCountMax).map(\.name.printable)
        if !rest.isEmpty { lines.append("also in \(check.name.printable): \(rest.joined(separator: ", "))") }
        if check.omittedCount > 0 {
            lines.append("and \(Wording.grouped(check.omittedCount)) more in \(check.name.printable)")
        }
        return lines
    }
}

extension Admin.Check {
    fileprivate var isIncomplete: Bool { result == .unknown || !remedy.isEmpty }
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
