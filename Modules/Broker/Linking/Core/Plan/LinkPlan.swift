// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import Losses
package import Metadata
package import Primitives
internal import WireProtocol

/// All that is known of what a standby has and lacks: a report for each check.
package struct LinkInventory: Sendable {
    let link: Link
    var reports: [Admin.LinkDutyReport]
    /// Set if the reports are the keeper's last ones, which may be too old by this time.
    package var keptUntil: Timestamp?
    /// Whether the source will be closed and drained first, which ends all lag.
    package var drains = false
    /// The mirrors that take over; empty for all.
    package var topics: Set<String> = []
    /// Whether the link's parts bear on the question. In a failback they do not.
    var coversParts = true

    package init(of link: Link, _ reports: [Admin.LinkDutyReport]) { (self.link, self.reports) = (link, reports) }
}

/// The verdict on an inventory, and the losses that an operator has to accept before a planned command goes on.
///
/// Status, drill, dry runs and the commands themselves all get their answer here.
/// - SeeAlso: docs/contributing/decisions/0041-verdicts.md
package struct LinkPlan: Sendable {
    package private(set) var verdict = Admin.Verdict()
    private var losses: [LossSet] = []

    package init(_ inventory: LinkInventory) {
        for report in inventory.reports {
            if report.isLeftOut, report.isComplete {
                let note = report.findings.first
                verdict.leftOut.append(Admin.Flaw(report.duty, note?.problem ?? "", remedy: note?.remedy ?? ""))
            } else if report.duty != SuccessionDuty.name || !report.findings.isEmpty {
                // That duty compares nothing, so its silence is no evidence.
                add(report, inventory)
            }
        }
        for part in Link.Part.usual where inventory.coversParts && !inventory.link.parts.contains(part) {
            guard !verdict.leftOut.contains(where: { $0.name == part.rawValue }) else { continue }
            verdict.leftOut.append(
                Admin.Flaw(
                    part.rawValue, "the link does not replicate them",
                    remedy: "Add them with 'myelin link alter \(inventory.link.name) --with \(part.rawValue)'."))
        }
    }

    /// The names that have yet to be accepted.
    package func unaccepted(after accepted: [String]) -> [String] {
        let accepted = Set(accepted)
        return losses.flatMap { $0.unaccepted(after: accepted) }.distinct
    }

    /// The names among `accepted` that the plan does not have. They accept nothing.
    package func strangers(among accepted: [String]) -> [String] { losses.strangers(among: accepted) }

    /// The listed losses that `accepted` does not cover.
    func flaws(besides accepted: [String] = []) -> [Admin.Flaw] {
        let accepted = Set(accepted)
        return losses.filter { !$0.unaccepted(after: accepted).isEmpty }.flatMap { set in
            set.members.filter { !set.isListed || !accepted.contains($0.name) }
        }
    }

    /// The losses in a form that keeps the link's record small; nil if there are none.
    package var lossesToRemember: [LinkLoss]? {
        let all = flaws()
        let listed = all.prefix(LinkDrill.lineCountMax - 1).map {
            LinkLoss(LinkDrill.shortened($0.name), LinkDrill.shortened($0.problem))
        }
        let rest = verdict.checks.reduce(all.count - listed.count) { $0 + Int($1.omittedCount) }
        let losses = listed + (rest > 0 ? [LinkLoss("\(rest)-more", "the failover had \(rest) further losses")] : [])
        return losses.isEmpty ? nil : losses
    }

    private mutating func add(_ report: Admin.LinkDutyReport, _ inventory: LinkInventory) {
        let findings = (report.gaps(at: inventory.keptUntil) + report.findings).filter(inventory.concerns)
        func flaws(_ isWanted: (Admin.LinkFinding) -> Bool) -> [Admin.Flaw] {
            findings.filter(isWanted).map { Admin.Flaw($0.lossName(in: inventory.link), $0.problem, remedy: $0.remedy) }
        }
        let lacks = flaws { $0.kind == .lack && !($0.isLag && inventory.drains) }
        let failures = flaws { $0.kind == .failure }
        let count = Int(report.checkedCount)
        var check =
            failures.first.map { Admin.Check(report.duty, unknownBecause: $0.problem, remedy: $0.remedy, flaws: lacks) }
            ?? Admin.Check(report.duty, compared: count, of: count, Self.items(of: report.duty), flaws: lacks)
        check.omittedCount += Int64(report.omittedLossCount)
        check.notes = failures.dropFirst() + flaws { $0.kind == .note || $0.isLag && inventory.drains }
        verdict.checks.append(check)
        if case let members = flaws(\.isLoss), !members.isEmpty || report.omittedLossCount > 0 {
            losses.append(LossSet(members, of: report))
        }
    }

    /// What a check counts.
    private static func items(of check: String) -> String {
        switch check {
        case RecordsCheck.name, TakeoverChecks.transactions, TakeoverChecks.handovers: "partitions"
        case TakeoverChecks.offsets, TakeoverChecks.clients, HistoryCheck.positions: "groups"
        case HistoryCheck.name: "topics"
        case AccessDuty.name: "rules"
        case PortalDuty.name: "portals"
        default: check
        }
    }
}

extension LinkInventory {
    /// A finding about the mirror or the settings of one topic is no obstacle to the takeover of another.
    fileprivate func concerns(_ finding: Admin.LinkFinding) -> Bool {
        guard !topics.isEmpty, finding.duty == TopicsDuty.name, let colon = finding.resource.firstIndex(of: ":") else {
            return true
        }
        return topics.contains(String(finding.resource[colon...].dropFirst().prefix { $0 != "/" }))
    }
}

extension Admin.LinkDutyReport {
    /// Well above the longest interval of a duty, with the pause after a slow round and the skew of two clocks.
    private static let ageMillisecondsMax: Int64 = 120_000

    /// Whether the duty has not looked at everything, or not lately.
    package func isUnknown(at now: Timestamp) -> Bool { (gaps(at: now) + findings).contains { $0.kind == .failure } }

    /// The failures that the report does not state itself.
    fileprivate func gaps(at now: Timestamp?) -> [Admin.LinkFinding] {
        func gap(_ resource: String, _ problem: String) -> [Admin.LinkFinding] {
            [Admin.LinkFinding(.failure, of: duty, resource, problem, remedy: "A drill compares them now.")]
        }
        if time == .none { return findings.isEmpty ? gap("", "the \(duty) have not been compared yet") : [] }
        if let now, time < now.advanced(byMilliseconds: -Self.ageMillisecondsMax) {
            return gap("", "the \(duty) were last compared \((now.rawValue - time.rawValue) / 60_000) minutes ago")
        }
        return []
    }
}
