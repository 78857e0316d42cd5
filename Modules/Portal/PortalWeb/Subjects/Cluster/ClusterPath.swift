// SPDX-License-Identifier: Apache-2.0

enum ClusterPath {
    static let overview = PagePath("cluster")
    static let partitions = PagePath("cluster", "partitions")
    static let reassignments = PagePath("cluster", "reassignments")
    static let links = PagePath("cluster", "links")
    static let settings = PagePath("cluster", "settings")

    /// A section of the manual's runbooks.
    static func runbook(_ section: String) -> PagePath {
        PagePath.manual(file: "guides/troubleshooting.html").at(section)
    }
}
