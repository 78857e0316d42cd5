// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import PortalWeb
internal import Tenancy

/// Posts, replies and following.
enum CommunitySubject {
    static let definition = Subject(
        api: CommunityAPI.self, pages: CommunityPages.self,
        contents: [Discussion.self, Contribution.self],
        styles: [PackageResources.community_css],
        indexedMembers: ["account", "activeAt", "draft", "key", "pinnedAt", "post", "startsAt", "state", "type"],
        // A reply has no title, so its words rank as those of a post's body do.
        searchedMembers: [Post.kind: ["title", "body", "place"], PostReply.kind: ["title", "body"]],
        after: PatternsSubject.definition, menu: [MenuEntry(.community, before: .patterns)],
        errands: [
            ("Ask a question", "Post it about a product or topic, and its owners are notified.", CommunityPath.page)
        ],
        confirmations: [.followed, .unfollowed])
}

extension PageView.Place {
    static let community = Self(
        "Community", CommunityPath.page,
        once: [.row(Post.self)], foundAs: "Community (forum)",
        "Ask other teams, or announce something to them.")
}

extension PageNotice {
    static let followed = Self("followed", "You follow this now, and get a notice when somebody writes about it.")
    static let unfollowed = Self("unfollowed", "You no longer follow it.")
}

enum CommunityPath {
    static let page = PagePath("community")
    static let following = PagePath("community", "following")
    static let newPost = PagePath("posts", "new")
    static func post(_ post: String) -> PagePath { PagePath("posts", post) }
    /// The target of one of a post's forms.
    static func post(_ post: String, _ step: String) -> PagePath { PagePath("posts", post, step) }
    static func reply(_ reply: String, to post: String) -> PagePath { PagePath("posts", post, "replies", reply) }
    static func deleteReply(_ reply: String, to post: String) -> PagePath {
        PagePath("posts", post, "replies", reply, "delete")
    }
}

extension PagePath {
    /// The page of a thing. The address names a topic's environment unless that is `defaultEnvironment`.
    init(of thing: Reference, defaultEnvironment: String) {
        self =
            switch thing.kind {
            case .product: ProductPath.page(thing.name)
            case .topic: TopicPath.page(thing.name)
            case .pattern: PatternPath.page(thing.name)
            case .useCase: UseCasePath.page(thing.name)
            case .post: CommunityPath.post(thing.name)
            }
        self = with("environment", thing.environment == defaultEnvironment ? nil : thing.environment)
    }

    /// The address with the parameters that `CommunityPages.reference` reads.
    func about(_ thing: Reference?) -> PagePath {
        with("about", thing?.kind.rawValue).with("name", thing?.name).with("environment", thing?.environment)
    }
}
