// SPDX-License-Identifier: Apache-2.0

internal import PortalService

/// What an operator sees of the brokers and controllers.
enum ClusterSubject {
    static let definition = Subject(
        pages: ClusterPages.self,
        contents: [BrokerTable.self, ControllerList.self, FindingList.self, ReassignmentProgress.self, StateTag.self],
        templates: [FindingList.rowTemplate],
        styles: [PackageResources.cluster_css],
        jobs: [.clusterHistory, .reassignments],
        menu: [
            MenuEntry(.partitions, before: .risks), MenuEntry(.reassignments, before: .risks),
            MenuEntry(.clusterLinks, before: .risks), MenuEntry(.clusterSettings, after: .risks),
        ])
}

extension PageView.Place {
    static let partitions = Self("Partitions", ClusterPath.partitions, for: .administrators)
    static let reassignments = Self(
        "Reassignments", ClusterPath.reassignments, for: .administrators,
        once: [.fact { service, _ in service.clusters.hasSeveralBrokers }],
        foundAs: "Reassignments (drain, balance)", "Move replicas between brokers, and watch the progress.")
    static let clusterLinks = Self(
        "Cluster links", ClusterPath.links, for: .administrators,
        once: [.fact { service, _ in service.clusters.hasLinks }],
        foundAs: "Cluster links (mirrors, disaster recovery)", "Watch what other clusters mirror, and its lag.")
    static let clusterSettings = Self("Settings", ClusterPath.settings, for: .administrators)
}

enum ClusterPath {
    static let overview = PagePath("cluster")
    static let partitions = PagePath("cluster", "partitions")
    static let reassignments = PagePath("cluster", "reassignments")
    static let drain = PagePath("cluster", "drain")
    static let links = PagePath("cluster", "links")
    static let settings = PagePath("cluster", "settings")

    /// A section of the manual's runbooks.
    static func runbook(_ section: String) -> PagePath {
        PagePath.manual(file: "guides/troubleshooting.html").at(section)
    }
}
