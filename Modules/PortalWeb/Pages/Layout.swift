// SPDX-License-Identifier: Apache-2.0

/// The header and frame that all pages share.
struct Layout: PageContent {
    static let template = Template("layout", PackageResources.layout_mustache)

    struct Entry: Sendable {
        let label: String
        let href: PagePath
        let isCurrent: Bool
        let waiting: Int?
    }

    var assetVersion = PageFile.version
    let homeHref = PagePath.home
    let searchHref = PagePath.topics
    let accountHref = PagePath.account
    var title: String
    var content: String
    var notice: String?
    /// The user's name; nil before sign-in.
    var person: String?
    var isAccount = false
    var search = ""
    var menu: [Entry] = []
    var crumbs: [PageLink] = []

    static func entries(at current: PageView.Place, waiting: Int, isAdministrator: Bool) -> [Entry] {
        let places: [PageView.Place] = [.home, .topics, .groups, .applications, .requests, .teams, .costs]
        return (places + (isAdministrator ? [.admin] : [])).compactMap { place in
            guard let link = place.link else { return nil }
            return Entry(
                label: link.label, href: link.href, isCurrent: place == current,
                waiting: place == .requests && waiting > 0 ? waiting : nil)
        }
    }
}

/// A confirmation that the next page shows after a form was submitted.
enum PageNotice: String, Sendable {
    case saved, removed, asked, revoked, approved, rejected, deleted

    var text: String {
        switch self {
        case .saved: "Saved."
        case .removed: "Removed."
        case .asked: "Asked. You find the answer under Requests."
        case .revoked: "Ended. It takes effect within seconds."
        case .approved: "Approved. It takes effect within seconds."
        case .rejected: "Rejected."
        case .deleted: "Deleted."
        }
    }
}
