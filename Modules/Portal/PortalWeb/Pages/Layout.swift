// SPDX-License-Identifier: Apache-2.0

/// The menu and frame that all pages share.
struct Layout: Sendable {
    static let template = Template("layout", PackageResources.layout_mustache)

    struct Entry: Sendable {
        let label: String
        let icon: Icon
        let href: PagePath
        let isCurrent: Bool
        let waiting: Int?
    }

    struct Group: Sendable {
        let entries: [Entry]
    }

    let assetVersion: String
    let homeHref = PagePath.home
    let searchHref = SearchPath.page
    let accountHref = AccountPath.page
    let helpHref = PagePath.help
    let manualHref = PagePath.manual
    var title: String
    var content: String
    var head: PageHead?
    var isEdgeToEdge = false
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
    var initials = ""
    /// The HTML of the demo's `PersonChoice`.
    var people: String?
    var isAccount = false
    var search = ""
    var menu: [Group] = []
    /// The count of requests to decide, which a closed menu shows too.
    var waitingInAll: Int?

    var html: String { Self.template.render(self) }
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
