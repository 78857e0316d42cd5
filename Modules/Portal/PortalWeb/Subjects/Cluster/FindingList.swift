// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Text

/// The card with what the doctor has found. Problems come first. Their effects, and what is only worth knowing, are
/// folded.
struct FindingList: PageContent {
    static let template = Template("findings", PackageResources.findings_mustache)
    static let rowTemplate = Template("finding", PackageResources.finding_mustache)

    struct Row: Sendable {
        let icon: Icon
        let tone, title, remedy: String
        let mark: Tag?
        /// At most one of the two is set.
        let action: PageLink?
        let command: String?
        let effectCount: String?
        let effects: [String]
    }

    private static let rowCountMax = 20
    fileprivate static let effectCountMax = 10

    let problems, notes: [Row]
    let problemCount: Int?
    let noteCount, uncheckedCount, passedCount: String?
    let unchecked: String
    /// Nil until the doctor has finished.
    let checked: TimeText?
    let isAbridged: Bool

    init(_ cluster: ClusterView, commands: ClusterCommands, checked: TimeText? = nil) {
        func count(_ count: Int, _ noun: String) -> String? { count > 0 ? Wording.count(count, noun) : nil }
        let effects = Dictionary(grouping: cluster.findings ?? [], by: \.cause)
        func rows(_ groups: [[FindingView]]) -> [Row] {
            groups.prefix(Self.rowCountMax).map { group in
                Row(group, effects: group.flatMap { effects["\($0.check) \($0.subject)", default: []] }, commands)
            }
        }
        let groups = Self.alike(effects[nil, default: []])
        let (minor, major) = (groups.filter { $0[0].severity == "info" }, groups.filter { $0[0].severity != "info" })
        problems = rows(major)
        notes = rows(minor)
        problemCount = major.isEmpty ? nil : major.count
        noteCount = count(minor.count, "note")
        isAbridged = max(major.count, minor.count) > Self.rowCountMax
        uncheckedCount = count(cluster.unknownChecks?.count ?? 0, "check")
        unchecked = (cluster.unknownChecks ?? []).joined(separator: ", ")
        passedCount = count(cluster.passedChecks?.count ?? 0, "check")
        self.checked = checked ?? cluster.examinedAt.map { TimeText($0.timestamp) }
    }

    /// Joins the findings that differ only in their subject, as those of every broker do. The order stays.
    static func alike(_ findings: [FindingView]) -> [[FindingView]] {
        var groups: [[FindingView]] = []
        var places: [[String]: Int] = [:]
        for finding in findings {
            let key = [finding.check, finding.severity, finding.summary, finding.remedy, finding.command]
            if let place = places[key] {
                groups[place].append(finding)
            } else {
                places[key] = groups.count
                groups.append([finding])
            }
        }
        return groups
    }

    static let examples = {
        var cluster = ClusterView.example
        var root = FindingView.example
        root.check = "disk-space"
        root.cause = nil
        let notes = (0...rowCountMax).map {
            FindingView(
                check: "zones", severity: "info", subject: "topic t\($0)", summary: "Note \($0).", remedy: "Read it.",
                command: "myelin doctor", isAcknowledged: true)
        }
        cluster.findings = [root, .example] + notes
        var waiting = ClusterView.example
        waiting.findings = nil
        waiting.examinedAt = nil
        waiting.passedChecks = nil
        waiting.unknownChecks = nil
        let checked = TimeText(Moment.example.timestamp, now: Moment.example.timestamp)
        let commands = ClusterCommands(environment: "test", addresses: "t1:9190")
        return [FindingList(cluster, commands: commands, checked: checked), FindingList(waiting, commands: commands)]
    }()
}

extension FindingList.Row {
    fileprivate init(_ group: [FindingView], effects: [FindingView], _ commands: ClusterCommands) {
        let finding = group[0]
        let subjects =
            group.count > 3
            ? "\(finding.subject) and \(group.count - 1) more" : group.map(\.subject).joined(separator: ", ")
        icon = finding.isUnknown ? .help : finding.severity == "info" ? .info : .warn
        tone = finding.tone.rawValue
        title = group.count == 1 ? finding.title : "\(Words.capitalized(subjects)): \(Words.sentence(finding.summary))"
        remedy = finding.remedy
        mark = finding.isAcknowledged ? Tag("Acknowledged") : finding.isUnknown ? Tag("Not checked") : nil
        action = finding.helpfulPage(in: commands.environment)
        command = action == nil && !finding.command.isEmpty ? commands.aimed(finding.command) : nil
        effectCount = effects.isEmpty ? nil : Wording.count(effects.count, "effect")
        let omittedCount = effects.count - FindingList.effectCountMax
        self.effects =
            effects.prefix(FindingList.effectCountMax).map(\.title)
            + (omittedCount > 0 ? ["And \(omittedCount) more."] : [])
    }
}
