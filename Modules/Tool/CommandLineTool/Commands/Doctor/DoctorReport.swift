// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import Text

/// The doctor's findings. The text has each cause once, with its effects below it; the document lists all of them.
struct DoctorReport: Report {
    /// A broker that is unfit has an effect on every topic.
    private static let effectCountMax = 10

    let address: String
    let findings: [Admin.Finding]
    let checksRun: [String]
    let verdict: Admin.Verdict
    let isWell: Bool
    let showsEvidence: Bool

    var document: JSONValue {
        [
            "cluster": .string(address), "isWell": .boolean(isWell),
            "findings": .fields(of: findings), "checksRun": .strings(checksRun), "verdict": verdict.document,
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        let groups = FindingGroup.all(in: findings)
        let acknowledged = groups.filter(\.isAcknowledged)
        var lines: [String] = []
        for severity in Admin.Severity.allCases.sorted(by: { $0.rawValue > $1.rawValue }) {
            let open = groups.filter { !$0.isAcknowledged && $0.severity == severity }
            lines += section(severity.style.applied(to: "\(severity)", on: terminal), open)
        }
        lines += section(TextStyle.bold.applied(to: "acknowledged", on: terminal), acknowledged)
        let checks = "\(Wording.count(checksRun.count, "check")) ran"
        if isWell {
            let words = acknowledged.isEmpty ? "all is well" : "nothing else was found wrong"
            lines.append(TextStyle.good.applied(to: words, on: terminal) + " with \(address); \(checks)")
        } else if !showsEvidence {
            lines.append("\(checks); --evidence lists them")
        }
        return lines + (showsEvidence ? verdict.table(on: terminal) : [])
    }

    private func section(_ heading: String, _ groups: [FindingGroup]) -> [String] {
        guard !groups.isEmpty else { return [] }
        var lines: [String] = []
        for (index, group) in groups.enumerated() {
            let cause = group.cause
            lines.append("  \(cause.line(about: Self.list(group.subjects)))")
            lines += group.effects.prefix(Self.effectCountMax).map { "    - \($0.line(about: $0.subject))" }
            if group.effects.count > Self.effectCountMax {
                lines.append("    - and \(group.effects.count - Self.effectCountMax) more, which --output json lists")
            }
            if let until = cause.acknowledgedUntil {
                lines.append("    Acknowledged until \(TimeText.format(until)): \(cause.acknowledgedReason)")
            }
            // Brokers that suffer from the same fault share one remedy.
            let next = groups.dropFirst(index + 1).first?.cause
            if next?.check != cause.check || next?.advice != cause.advice { lines += cause.advice }
        }
        return [heading] + lines.map(\.printable) + [""]
    }

    private static func list(_ subjects: [String]) -> String {
        let rest = subjects.count - effectCountMax
        return subjects.prefix(effectCountMax).joined(separator: ", ") + (rest > 0 ? " and \(rest) more" : "")
    }
}

/// A finding with those that follow from it. It stands for all that differ only in their subject, as those of every
/// broker do.
private struct FindingGroup {
    let cause: Admin.Finding
    var subjects: [String] = []
    var effects: [Admin.Finding] = []

    static func all(in findings: [Admin.Finding]) -> [FindingGroup] {
        var effects = Dictionary(grouping: findings.filter { !$0.causeCheck.isEmpty }) {
            [$0.causeCheck, $0.causeSubject]
        }
        var groups: [FindingGroup] = []
        var places: [[String]: Int] = [:]
        for finding in findings where finding.causeCheck.isEmpty {
            let acknowledgement = "\(finding.acknowledgedUntil?.rawValue ?? 0) \(finding.acknowledgedReason)"
            let alike = [finding.check, "\(finding.severity)", finding.summary, acknowledgement] + finding.advice
            let place = places[alike] ?? groups.count
            if places.updateValue(place, forKey: alike) == nil { groups.append(FindingGroup(cause: finding)) }
            groups[place].subjects.append(finding.subject)
            groups[place].effects += effects.removeValue(forKey: [finding.check, finding.subject]) ?? []
        }
        return groups
    }

    private var open: [Admin.Finding] { ([cause] + effects).filter { $0.acknowledgedUntil == nil } }

    var isAcknowledged: Bool { cause.acknowledgedUntil != nil && !open.contains(where: \.isProblem) }

    /// The worst that is not acknowledged.
    var severity: Admin.Severity? { open.map(\.severity).max { $0.rawValue < $1.rawValue } }
}

extension Admin.Finding {
    fileprivate func line(about subjects: String) -> String { "\(subjects): \(summary) [\(check)]" }

    fileprivate var advice: [String] {
        (remedy.isEmpty ? [] : ["    \(remedy)"]) + (command.isEmpty ? [] : ["    $ \(command)"])
    }
}
