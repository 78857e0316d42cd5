// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Text

/// The tag beside a cluster's name, which shows the cluster's worst problem.
struct StateTag: PageContent {
    static let template = Template("cluster-state", PackageResources.cluster_state_mustache)
    static let examples = [StateTag(state: Tag("3 partitions under-replicated", .warning, icon: .warn))]

    let state: Tag
}

extension StateTag {
    /// - Parameter findings: Nil while the doctor is looking.
    init(_ health: ClusterHealth, findings: [FindingView]?) {
        let problems = FindingList.alike(findings?.filter { $0.cause == nil && $0.tone != .neutral } ?? [])
        func partitions(_ count: Int) -> String { Wording.count(count, "partition") }
        state =
            if health.checkedAt == nil {
                Tag("Not checked yet")
            } else if !health.answers {
                Tag("No broker answers", .bad, icon: .warn)
            } else if health.offlineCount > 0 {
                Tag("\(partitions(health.offlineCount)) offline", .bad, icon: .warn)
            } else if health.state == .down {
                Tag("Down", .bad, icon: .warn)
            } else if health.impairedCount > 0 {
                Tag("\(partitions(health.impairedCount)) under-replicated", .warning, icon: .warn)
            } else if health.state != .healthy {
                Tag("Degraded", .warning, icon: .warn)
            } else if let worst = problems.first?.first {
                Tag(
                    Wording.count(problems.count, worst.tone == .bad ? "problem" : "warning"), worst.tone,
                    icon: .warn)
            } else {
                Tag(findings == nil ? "All partitions in sync" : "Healthy", .good, icon: .check)
            }
    }
}
