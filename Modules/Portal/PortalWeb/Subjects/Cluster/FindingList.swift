// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI

/// The card with what the doctor has found. The effects of a finding are folded below it, as `myelin doctor` does.
struct FindingList: PageContent {
    static let template = Template("findings", PackageResources.findings_mustache)

    struct Finding: Sendable {
        let icon: Icon
        let tone, title, remedy: String
        let mark: Tag?
        /// At most one of the two is set.
        let action: PageLink?
        let command: String?
        let effectCount: String?
        let effects: [String]
    }

    private static let findingCountMax = 20
    fileprivate static let effectCountMax = 10

    let findings: [Finding]
    let problemCount: Int?
    /// Nil until the doctor has finished.
    let checked: TimeText?
    let omission: String?
    let unchecked: String?
    let passed: String?

    init(_ cluster: ClusterView, in environment: String?, checked: TimeText? = nil) {
        let all = cluster.findings ?? []
        let effects = Dictionary(grouping: all, by: \.cause)
        let roots = effects[nil, default: []]
        findings = roots.prefix(Self.findingCountMax).map {
            Finding($0, effects: effects["\($0.check) \($0.subject)", default: []], in: environment)
        }
        problemCount = roots.isEmpty ? nil : roots.count
        self.checked = checked ?? cluster.examinedAt.map { TimeText($0.timestamp) }
        omission =
            roots.count > findings.count ? "These are the worst \(findings.count); myelin doctor lists all." : nil
        let (unknown, passedCount) = (cluster.unknownChecks ?? [], cluster.passedChecks?.count ?? 0)
        unchecked = unknown.isEmpty ? nil : unknown.joined(separator: ", ")
        passed = passedCount == 0 ? nil : "\(Words.count(Int64(passedCount), "check")) passed"
    }

    static let examples = {
        var cluster = ClusterView.example
        var (root, other) = (FindingView.example, FindingView.example)
        root.check = "disk-space"
        root.cause = nil
        other.check = "leader-balance"
        other.cause = nil
        other.isAcknowledged = true
        cluster.findings = [root, .example] + Array(repeating: other, count: findingCountMax)
        var waiting = ClusterView.example
        waiting.findings = nil
        waiting.examinedAt = nil
        waiting.passedChecks = nil
        waiting.unknownChecks = nil
        let checked = TimeText(Moment.example.timestamp, now: Moment.example.timestamp)
        return [FindingList(cluster, in: nil, checked: checked), FindingList(waiting, in: nil)]
    }()
}

extension FindingList.Finding {
    fileprivate init(_ finding: FindingView, effects: [FindingView], in environment: String?) {
        icon = finding.isUnknown ? .help : finding.severity == "info" ? .info : .warn
        tone = finding.tone.rawValue
        title = finding.title
        remedy = finding.remedy
        mark = finding.isAcknowledged ? Tag("Acknowledged") : finding.isUnknown ? Tag("Not checked") : nil
        action = finding.helpfulPage(in: environment)
        command = action == nil && !finding.command.isEmpty ? finding.command : nil
        effectCount = effects.isEmpty ? nil : Words.count(Int64(effects.count), "effect")
        let omittedCount = effects.count - FindingList.effectCountMax
        self.effects =
            effects.prefix(FindingList.effectCountMax).map(\.title)
            + (omittedCount > 0 ? ["And \(omittedCount) more."] : [])
    }
}
