// SPDX-License-Identifier: Apache-2.0

import Text

/// Changes that are to be made, or were.
struct ChangeReport: Report {
    var changes: [Change] = []
    var isApplied = false
    /// What exists but is not declared; nil unless the user asked for it.
    var undeclared: [String]?

    var document: JSONValue {
        .object(
            [.init("changes", .array(changes.map(\.document))), .init("applied", .boolean(isApplied))]
                + (undeclared.map { [.init("undeclared", .strings($0))] } ?? []))
    }

    func lines(on terminal: Terminal) -> [String] {
        changes.flatMap { $0.lines(on: terminal) } + summary
    }

    var summary: [String] { [sum] + (undeclared ?? []).map { "  in no file: \($0)".printable } }

    /// Lists what no file names and no change removes.
    mutating func noteUndeclared(in comparison: Comparison) {
        let removed = Set(changes.filter { $0.action == .remove }.map(\.subject))
        undeclared = comparison.undeclared().filter { !removed.contains($0) }
    }

    private var sum: String {
        let count = changes.count { $0.action != .wait }
        let isWaiting = isApplied && changes.contains { $0.action == .wait && !$0.calls.isEmpty }
        guard count > 0 else { return isWaiting ? "nothing is changed yet" : "nothing to do" }
        return "\(Wording.count(Int64(count), "change"))\(isApplied ? " made" : "; nothing is done yet")"
    }
}

extension Change {
    fileprivate var document: JSONValue {
        [
            "action": .string(action.rawValue), "subject": .string(subject), "place": .string(place),
            "fields": .array(
                fields.map { ["name": .string($0.name), "old": .optional($0.old), "new": .optional($0.new)] }),
            "notes": .strings(notes),
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        let (sign, style): (String, TextStyle) =
            switch action {
            case .create: ("+", .good)
            case .change: ("~", .warning)
            case .remove: ("-", .bad)
            case .ask: ("?", .warning)
            case .wait: ("…", .dim)
            }
        var facts = Facts()
        for field in fields { facts.add("    \(field.name)", Cell(field.text)) }
        return [style.applied(to: "\(sign) \(subject)".printable, on: terminal)] + facts.lines(on: terminal)
            + notes.map { "    \($0)".printable }
    }
}
