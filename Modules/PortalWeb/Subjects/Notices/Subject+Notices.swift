// SPDX-License-Identifier: Apache-2.0

internal import PortalService

extension Subject {
    /// What people should know, and its delivery by mail.
    static let notices = Subject(
        routes: \.noticeRoutes,
        jobs: [.noticeDistribution, .noticeExpiry, .mail],
        indexedMembers: ["account", "audience", "expiresAt", "key", "nextAttemptAt", "state", "type"])
}

extension PagePath {
    static let notices = PagePath("notices")
}
