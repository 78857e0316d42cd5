// SPDX-License-Identifier: Apache-2.0

internal import PortalService

/// The tokens with which pipelines act for a tenant.
enum TeamTokensSubject {
    static let definition = Subject(
        api: TeamTokenAPI.self, pages: TeamTokenPages.self,
        jobs: [.teamTokenExpiry],
        indexedMembers: ["createdBy", "expiresAt", "tenant", "warnsAt"])
}

package enum TeamTokenPath {
    package static func list(of team: String) -> PagePath { PagePath("teams", team, "tokens") }
    static func rotate(_ token: String, of team: String) -> PagePath {
        PagePath("teams", team, "tokens", token, "rotate")
    }
    static func revoke(_ token: String, of team: String) -> PagePath {
        PagePath("teams", team, "tokens", token, "revoke")
    }
}
