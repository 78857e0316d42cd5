// SPDX-License-Identifier: Apache-2.0

internal import PortalService

/// The clusters' health, and what platform administrators decide for all teams.
enum PlatformSubject {
    static let definition = Subject(
        api: PlatformAPI.self, pages: PlatformPages.self,
        styles: [PackageResources.platform_css],
        jobs: [.healthNotices, .failingJobs])
}

enum PlatformPath {
    /// The notices and mails of a 0.6.0 portal lead here. It redirects to `ClusterPath.overview`.
    static let admin = PagePath("admin")
    static let risks = PagePath("admin", "risks")
    static func replicas(of topic: String) -> PagePath { PagePath("admin", "risks", topic) }
    static let quotas = PagePath("admin", "teams")
    static func quota(of team: String) -> PagePath { PagePath("admin", "teams", team, "quota") }
    static let defaultQuota = PagePath("admin", "default-quota")
    static let policies = PagePath("admin", "policies")
    static let newPolicy = PagePath("admin", "policies", "new")
    static func editPolicy(_ policy: String) -> PagePath { PagePath("admin", "policies", policy, "edit") }
    static func removePolicy(_ policy: String) -> PagePath { PagePath("admin", "policies", policy, "remove") }
    static let accessRules = PagePath("admin", "access-rules")
    static func repairRules(of team: String) -> PagePath { PagePath("admin", "access-rules", team, "repair") }
    static let auditLog = PagePath("admin", "audit")
}
