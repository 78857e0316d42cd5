// SPDX-License-Identifier: Apache-2.0

internal import PortalService

/// Requests to find, export or erase people in all topics.
enum PrivacySubject {
    static let definition = Subject(
        api: PrivacyAPI.self, pages: PrivacyPages.self, jobs: [.privacyWork, .privacyDesk],
        indexedMembers: [
            "state", "createdAt", "forgetsAt", "request", "notableIn", "openIn", "request,environment,phase",
        ])
}

enum PrivacyPath {
    static let list = PagePath("privacy-requests")
    static let new = PagePath("privacy-requests", "new")
    static func page(_ request: String) -> PagePath { PagePath("privacy-requests", request) }
    static func `repeat`(_ request: String) -> PagePath { PagePath("privacy-requests", request, "repeat") }
    static func close(_ request: String) -> PagePath { PagePath("privacy-requests", request, "close") }
    /// A file of the API.
    static func file(_ name: String, of request: String) -> PagePath {
        PagePath("api", "v1", "privacy-requests", request, name)
    }
}

/// A tab of the pages for privacy officers.
enum PrivacyTab: String, CaseIterable, Sendable {
    case requests = "Privacy requests"
    case erasures = "Erasures"

    var path: PagePath {
        switch self {
        case .requests: PrivacyPath.list
        case .erasures: ErasurePath.list
        }
    }

    /// The tab's page. The caller checks that the account handles privacy.
    func page(action: PageLink? = nil, _ parts: [(any PageContent)?]) -> PageView {
        let head = PageHead(
            heading: "Privacy", mainAction: action,
            tabs: Self.allCases.map { PageLink($0.rawValue, $0.path, isCurrent: $0 == self) })
        return PageView(head, at: .privacy, parts)
    }
}
