// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Tenancy

/// Posts and their lists: the community's page, the section of a thing's page, and what a person follows.
struct CommunityPages: SubjectPages {
    let frame: PageFrame

    private static let pageCount = 20
    static let panelCount = 4

    var routes: [PageRoute] {
        [
            .get(CommunityPath.page, showCommunity), .get(CommunityPath.following, showFollowing),
            .post(CommunityPath.following, setFollowing),
        ] + postPages
    }

    func followButton(_ thing: Reference, isFollowed: Bool, _ visit: Visit) -> PostButton {
        PostButton(
            csrf: visit.session.csrfToken, label: isFollowed ? "Unfollow" : "Follow",
            href: CommunityPath.following.about(thing),
            subject: "this \(thing.kind.noun)", step: isFollowed ? "off" : "on")
    }

    func href(_ thing: Reference) -> PagePath { PagePath(of: thing, defaultEnvironment: service.environments[0].name) }

    /// The thing that the form or its address names; nil if it names none.
    func reference(_ visit: Visit) throws -> Reference? {
        guard let kind = Reference.Kind(rawValue: visit.values["about"]) else { return nil }
        guard let name = visit.values.filled("name") else {
            throw TenancyRefusal.invalid(field: "name", "is missing", validValue: "")
        }
        return try service.community.reference(kind, name, in: visit.environment)
    }

    @Sendable private func showCommunity(_ visit: Visit) async throws -> PageAnswer {
        let (account, start) = (visit.account, ListQuery(visit).start)
        let selection = PostSelection(rawValue: visit.values["show"]) ?? .latest
        let query = PostQuery(selection, kind: Post.Kind(rawValue: visit.values["kind"]), about: try reference(visit))
        let page = try await service.community.posts(query, from: start, atMost: Self.pageCount, for: account)
        var entries = page.items
        if selection == .latest {
            let pinned = PostQuery(.pinned, kind: query.kind, about: query.about)
            let first = try await service.community.posts(pinned, atMost: Self.panelCount, for: account).items
            entries =
                (start == 0 ? first : []) + entries.filter { entry in !first.contains { $0.post.id == entry.post.id } }
        }

        let here = CommunityPath.page.about(query.about)
        var head = PageHead(
            heading: query.about.map { "Posts about \($0.name)" } ?? "Community",
            buttons: [
                query.about.map { PageLink("Open the \($0.kind.noun)", href($0)) }
                    ?? PageLink("Following", CommunityPath.following)
            ],
            mainAction: PageLink(
                "Create post", CommunityPath.newPost.about(query.about).with("kind", query.kind?.rawValue),
                icon: .plus))
        head.tabs = [PageLink("Latest", here, isCurrent: query.kind == nil && selection == .latest)]
        head.tabs += Post.Kind.allCases.map {
            PageLink($0.plural, here.with("kind", $0.rawValue), isCurrent: $0 == query.kind)
        }
        if selection != .latest {
            head.tabs.append(
                PageLink(Words.capitalized(selection.rawValue), here.with("show", selection.rawValue), isCurrent: true))
        }

        let pager = Pager(
            here.with("kind", query.kind?.rawValue).with("show", selection == .latest ? nil : selection.rawValue),
            start: start, count: Self.pageCount, hasMore: page.next != nil)
        let list: any PageContent =
            PostList(entries, isFull: true, namesThings: query.about == nil) ?? invitation(query)
        let side = Stack([
            try await panel("Unanswered", PostQuery(.unanswered, about: query.about), for: account),
            try await panel("Upcoming", PostQuery(.upcoming, about: query.about), for: account),
            try await panel("Hidden by administrators", PostQuery(.hidden, about: query.about), for: account),
            Panel(
                title: "How a post finds its readers",
                text: "A question about a product goes to its owners, and an announcement to the teams that read it. "
                    + "Follow a product, topic, pattern or use case to hear of every post about it."),
        ])
        return .page(PageView(head, at: .community, [Stack([Stack([list, pager]), side], as: .two)]))
    }

    private func invitation(_ query: PostQuery) -> EmptyState {
        EmptyState(
            .community, "No posts here yet",
            text: "Ask the teams behind the data, and read how others have solved it.",
            action: PageLink(
                "Create post", CommunityPath.newPost.about(query.about).with("kind", query.kind?.rawValue), icon: .plus)
        )
    }

    /// Nil if the query finds no post.
    private func panel(_ title: String, _ query: PostQuery, for account: Account) async throws -> Panel? {
        let page = try await service.community.posts(query, atMost: Self.panelCount, for: account)
        let all = CommunityPath.page.about(query.about).with("show", query.selection.rawValue)
        return PostList(page.items).map {
            Panel(title, link: page.next == nil ? nil : PageLink("View all", all), [$0])
        }
    }

    @Sendable private func showFollowing(_ visit: Visit) async throws -> PageAnswer {
        let rows = try await service.community.followed(by: visit.account).map { referent -> [TableView.Cell] in
            let thing = referent.reference
            let button = PostButton(
                csrf: visit.session.csrfToken, label: "Unfollow",
                href: CommunityPath.following.about(thing).with("stay", "yes"),
                subject: referent.title, style: "link", step: "off")
            return [.init(referent.title, href: href(thing), tags: [Tag(thing.kind.noun)]), .init("", button: button)]
        }
        let head = PageHead(heading: "Following", note: "You are notified of each post about these")
        var list = ListView(ListQuery(visit), columns: [.text("Name"), .figure("Action")], rows: rows, empty: "")
        list.emptyState = EmptyState(
            .bell, "You follow nothing yet",
            text: "Each product, topic, pattern, use case and post has a Follow button.",
            action: PageLink("Browse products", ProductPath.list))
        return .page(PageView(head, at: .community, [list]))
    }

    @Sendable private func setFollowing(_ visit: Visit) async throws -> PageAnswer {
        guard let thing = try reference(visit) else { return .seeOther(CommunityPath.following) }
        let isOn = visit.values["step"] == "on"
        try await service.community.setFollowing(isOn, thing, for: visit.account)
        return .seeOther(
            visit.values["stay"].isEmpty ? href(thing) : CommunityPath.following, isOn ? .followed : .unfollowed)
    }
}
