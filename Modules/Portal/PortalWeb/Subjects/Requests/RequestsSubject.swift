// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

/// What people ask others to approve, and the access that comes of it.
enum RequestsSubject {
    static let definition = Subject(
        api: RequestAPI.self, pages: RequestPages.self,
        contents: [RequestPage.self],
        jobs: [.accessExpiry],
        provisionedRows: [TopicAccess.self],
        indexedMembers: [
            "application", "createdBy", "decider", "expiresAt", "state", "tenant", "topic",
            "application,state", "createdBy,state", "decider,state", "tenant,state", "topic,state",
            "topic,application,state", "createdBy,createdAt", "decider,createdAt", "tenant,createdAt",
            "topic,application", "product,application", "product,state",
        ])
}

package enum RequestPath {
    package static let list = PagePath("requests")
    package static func page(_ request: String) -> PagePath { PagePath("requests", request) }
    package static func approve(_ request: String) -> PagePath { PagePath("requests", request, "approve") }
    package static func mask(_ request: String) -> PagePath { PagePath("requests", request, "mask") }
    package static func unmask(_ request: String) -> PagePath { PagePath("requests", request, "unmask") }
    package static func reject(_ request: String) -> PagePath { PagePath("requests", request, "reject") }
    package static func revoke(_ request: String) -> PagePath { PagePath("requests", request, "revoke") }
}
