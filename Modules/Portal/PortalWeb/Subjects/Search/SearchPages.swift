// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

struct SearchPages: SubjectPages {
    let frame: PageFrame

    private static let hitCount = 20

    var routes: [PageRoute] { [.get(SearchPath.page, showSearch)] }

    @Sendable private func showSearch(_ visit: Visit) async throws -> PageAnswer {
        let (text, start) = (visit.values["q"], ListQuery(visit).start)
        let kind = SearchHit.Kind(rawValue: visit.values["kind"])
        let found = try await service.search.find(
            text, kind: kind, mergesProducts: kind == nil, from: start, atMost: Self.hitCount, for: visit.account)

        let here = SearchPath.page.with("q", text)
        var head = PageHead(heading: text.isEmpty ? "Search" : "Search for “\(text)”")
        head.tabs = [PageLink("All", here, isCurrent: kind == nil)]
        head.tabs += SearchHit.Kind.allCases.filter { $0 != .page }.map {
            PageLink(Words.capitalized($0.noun) + "s", here.with("kind", $0.rawValue), isCurrent: $0 == kind)
        }
        let list: any PageContent =
            found.items.isEmpty
            ? try await advice(after: text, visit) : PostList(items: found.items.map(item), isBoxed: true)
        let pager = Pager(
            here.with("kind", kind?.rawValue), start: start, count: Self.hitCount, hasMore: found.next != nil)
        var page = PageView(head, at: .none, [list, pager])
        page.search = text
        return .page(page)
    }

    private func item(_ hit: SearchHit) -> PostList.Item {
        let details = [Words.capitalized(hit.kind.noun), hit.label].compactMap(\.self)
        return PostList.Item(
            hit.kind.icon, title: hit.title, href: PagePath(of: hit, defaultEnvironment: service.environments[0].name),
            tags: [],
            excerpt: hit.text.isEmpty ? nil : hit.excerpt, details: details + (hit.environment.map(tags(in:)) ?? []),
            at: nil)
    }

    private func advice(after text: String, _ visit: Visit) async throws -> EmptyState {
        let scope = "The search finds products, topics, their fields, use cases, your applications, patterns and posts."
        guard !text.isEmpty else { return EmptyState(.search, "Type a few words into the search field", text: scope) }
        return EmptyState(
            .search, "No results",
            text: "\(scope) A result must contain every word, so try fewer words.",
            action: try await frame.additions(to: .emptySearch(text), visit).buttons.first)
    }
}

extension SearchHit.Kind {
    fileprivate var noun: String { self == .useCase ? "use case" : rawValue }

    fileprivate var icon: Icon {
        switch self {
        case .product: .product
        case .topic: .topic
        case .field: .schema
        case .application: .app
        case .useCase: .insights
        case .post: .community
        case .pattern, .page: .docs
        }
    }
}
