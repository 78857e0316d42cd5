// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI

extension FindingView {
    private static let runbookByCheck = [
        "fenced-brokers": "a-broker-is-down-or-fenced",
        "unreachable-brokers": "a-broker-is-down-or-fenced",
        "node-reachable": "a-broker-is-down-or-fenced",
        "quorum": "no-controller-is-active",
        "broker-fitness": "a-broker-or-controller-is-unfit",
        "disk-space": "a-disk-is-full",
        "log-directory": "a-disk-fails-or-data-is-corrupt",
        "damaged-partitions": "a-disk-fails-or-data-is-corrupt",
        "failed-reads": "a-disk-fails-or-data-is-corrupt",
        "sync-latency": "producers-are-slow-or-latency-is-high",
        "open-files": "too-many-open-files-or-connections",
        "producer-states": "too-many-producers",
        "clock": "a-clock-is-wrong",
        "clock-skew": "a-clock-is-wrong",
    ]

    /// The summary, with its subject in front unless it names that itself.
    var title: String {
        let name = subject.split(separator: " ").last.map(String.init) ?? ""
        let isNamed =
            subject == "cluster" || summary.lowercased().contains(Int(name) == nil ? name.lowercased() : subject)
        return isNamed ? Words.sentence(summary) : "\(Words.capitalized(subject)): \(Words.sentence(summary))"
    }

    var tone: Tone { severity == "info" || isAcknowledged ? .neutral : severity == "warning" ? .warning : .bad }

    /// For a page that does not show the finding's remedy and command.
    func nextAction(in environment: String?) -> PageLink {
        helpfulPage(in: environment)
            ?? PageLink("Show remedy", ClusterPath.overview.with("environment", environment).at("findings"))
    }

    /// The page of the portal or of the manual that helps with the finding, if there is one.
    func helpfulPage(in environment: String?) -> PageLink? {
        // The runbook of a check is about what the check finds, and not about why it could not run.
        guard !isUnknown else { return nil }
        switch check {
        case "under-replicated-partitions", "under-min-in-sync", "offline-partitions", "single-copies":
            return PageLink("Show partitions", ClusterPath.partitions.with("environment", environment))
        case "standby", "stopped-mirrors":
            return PageLink("Show links", ClusterPath.links.with("environment", environment))
        default:
            let runbook = PagePath.manual(mentionedIn: remedy) ?? Self.runbookByCheck[check].map(ClusterPath.runbook)
            return runbook.map { PageLink("Open runbook", $0) }
        }
    }
}
