// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import PortalWeb

enum SSOSubject {
    static let definition = Subject(
        api: SSOAPI.self, pages: SSOPages.self, jobs: [DeviceLoginService.expiry],
        indexedMembers: ["account", "expiresAt", "identity"], confirmations: [.loginApproved, .loginDenied])
}

extension PageNotice {
    static let loginApproved = Self("login-approved", "The program has your approval. Return to your terminal.")
    static let loginDenied = Self("login-denied", "The program gets no token.")
}

enum SSOPath {
    static let device = PagePath("device")
    static let approve = PagePath("device", "approve")
    static let deny = PagePath("device", "deny")
    static func bind(to team: String) -> PagePath { PagePath("teams", team, "token-bindings") }
}
