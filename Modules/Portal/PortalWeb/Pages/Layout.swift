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

    struct Section: Sendable {
        let caption: String?
        let entries: [Entry]
    }

    var assetVersion = PageFile.version
    let homeHref = PagePath.home
    let searchHref = SearchPath.page
    let accountHref = AccountPath.page
    let helpHref = PagePath.help
    let manualHref = PagePath.manual
    let apiHref = PagePath.apiDescription
    var title: String
    var content: String
    /// The operator's text from `myelin.portal.banner`.
    var banner: String?
    /// A sentence for each cluster that is not well.
    var outages: [String] = []
    /// Where an administrator finds the cause.
    var clustersHref: PagePath?
    var notice: String?
    var setback: Setback?
    /// The user's name; nil before sign-in.
    var person: String?
    var isAccount = false
    var search = ""
    var menu: [Section] = []
    /// The count of requests to decide, which a closed menu shows too.
    var waitingInAll: Int?
    var crumbs: [PageLink] = []

    /// The places, by what people come for.
    static func menu(at current: PageView.Place, waiting: Int, isAdministrator: Bool, handlesPrivacy: Bool = false)
        -> [Section]
    {
        let sections: [(String?, [PageView.Place])] = [
            (nil, [.home]), ("Discover", [.products, .topics, .sql, .patterns, .community]),
            ("Operate", [.applications, .connectors, .derived, .groups, .requests, .teams]),
            (
                "Insights",
                [.useCases, .costs, .adoption] + (handlesPrivacy ? [.privacy] : []) + (isAdministrator ? [.admin] : [])
            ),
        ]
        return sections.map { caption, places in
            let entries = places.compactMap { place -> Entry? in
                guard let link = place.link else { return nil }
                return Entry(
                    label: link.label, href: link.href, isCurrent: place == current,
                    waiting: place == .requests && waiting > 0 ? waiting : nil)
            }
            return Section(caption: caption, entries: entries)
        }
    }
}

/// Why a form of the page was not carried out. The page's script fills that form in again.
struct Setback: Sendable {
    static let signedOut = Setback(
        cause: "Your sign-in had ended, so nothing was changed. Check the form, and send it again.")
    /// The value of the parameter `done` with which the user comes back from the sign-in.
    static let signedOutMark = "nothing"

    let cause: String
    /// The name of the field at fault.
    var culprit: String?
}

/// A confirmation that the next page shows after a form was submitted.
enum PageNotice: String, Sendable {
    case saved, removed, asked, revoked, approved, rejected, deleted, restored, followed, unfollowed, sentToWorker

    var text: String {
        switch self {
        case .saved: "Saved."
        case .removed: "Removed."
        case .asked: "Asked. You find the answer under Requests."
        case .revoked: "Ended. It takes effect within seconds."
        case .approved: "Approved. It takes effect within seconds."
        case .rejected: "Rejected."
        case .deleted: "Deleted."
        case .restored: "Restored. Other teams have to ask for access again."
        case .followed: "You follow this now, and get a notice when somebody writes about it."
        case .sentToWorker: "The worker has accepted it. The state below follows within seconds."
        case .unfollowed: "You no longer follow it."
        }
    }
}
