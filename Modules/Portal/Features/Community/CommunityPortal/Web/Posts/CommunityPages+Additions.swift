// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import PortalService
internal import PortalWeb
internal import Tenancy

// The posts that other subjects' pages show.
extension CommunityPages {
    private static let homePostCount = 3

    func additions(to page: CorePage, _ visit: Visit) async throws -> PageAdditions {
        switch page {
        case .product(let name): return PageAdditions(panels: [try await discussion(about: .product, name, visit)])
        case .pattern(let name): return PageAdditions(panels: [try await discussion(about: .pattern, name, visit)])
        case .topic(let name, let standsAlone):
            // A product takes the questions about its only topic.
            let discussion = try await discussion(about: .topic, name, visit)
            return PageAdditions(panels: standsAlone || discussion.posts != nil ? [discussion] : [])
        case .homeNews(let notices):
            return PageAdditions(activities: try await latestPosts(beside: notices, for: visit.account))
        case .emptySearch(let text):
            return PageAdditions(buttons: [PageLink("Ask the community", CommunityPath.newPost.with("title", text))])
        default: return PageAdditions()
        }
    }

    /// The section of a thing's page with its latest posts, and the buttons to ask and to follow.
    func discussion(about kind: Reference.Kind, _ name: String, _ visit: Visit) async throws -> Discussion {
        let thing = try service.community.reference(kind, name, in: visit.environment)
        let (referent, isFollowed) = try await service.community.referent(thing, for: visit.account)
        let page = try await service.community.posts(
            PostQuery(about: thing), atMost: Self.panelCount, for: visit.account)
        let reach = referent.tenant.map { " A question goes to the team \($0)." } ?? ""
        return Discussion(
            posts: PostList(page.items, namesThings: false),
            invitation: "Nobody has written about this \(kind.noun) yet.\(reach)",
            follow: followButton(thing, isFollowed: isFollowed, visit), askHref: CommunityPath.newPost.about(thing),
            allHref: page.next == nil ? nil : CommunityPath.page.about(thing))
    }

    /// The latest posts, without those that a notice already mentions.
    private func latestPosts(beside notices: [Notice], for account: Account) async throws -> [Activity] {
        let told = notices.compactMap(\.source?.id)
        let page = try await service.community.posts(PostQuery(), atMost: Self.homePostCount + told.count, for: account)
        return page.items.filter { !told.contains($0.post.id) }.prefix(Self.homePostCount).map { entry in
            let post = entry.post
            let lead = "\(entry.author.byline) \(post.type == .question ? "asked" : "posted"):"
            return Activity(.community, lead, post.title, href: CommunityPath.post(post.id), at: post.createdAt)
        }
    }
}
