// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import RowStore
internal import Tenancy

/// A post in a list.
struct PostEntry: Sendable {
    var post: Post
    /// Nil if the account was deleted.
    var author: Account?
}

/// A post with all that its page shows.
struct Conversation: Sendable {
    var entry: PostEntry
    var rights: PostRights
    /// Nil also if the thing is gone.
    var about: Referent?
    /// The oldest first.
    var replies: [(reply: PostReply, author: Account?)]
    var isFollowed: Bool
}

/// Which posts a caller wants.
struct PostQuery: Sendable {
    var selection: PostSelection
    var kind: Post.Kind?
    var about: Reference?

    init(_ selection: PostSelection = .latest, kind: Post.Kind? = nil, about: Reference? = nil) {
        (self.selection, self.kind, self.about) = (selection, kind, about)
    }
}

/// Posts, replies and following.
struct CommunityService: SubjectService {
    let context: ServiceContext
    @Given var patternService: PatternService
    /// Limits posts, replies and their edits per account.
    let postings: UseLimit

    /// The posts with the latest activity come first.
    func posts(
        _ query: PostQuery, from start: Int = 0, atMost count: Int, for account: Account
    ) async throws -> Page<PostEntry> {
        try await store.read { rows in
            let ids = try rows.postIDs(query, from: start, atMost: count + 1, for: account)
            let entries = try ids.prefix(count).compactMap { id -> PostEntry? in
                guard let post = try rows.find(Post.self, id), try rows.community.sees(post, account) else {
                    return nil
                }
                return try rows.entry(post)
            }
            return Page(items: entries, next: ids.count > count ? start + count : nil)
        }
    }

    func conversation(_ id: String, for account: Account) async throws -> Conversation {
        try await store.read { rows in
            let post = try rows.community.post(id, for: account)
            return Conversation(
                entry: try rows.entry(post), rights: try rows.community.rights(of: account, to: post),
                about: try post.about.flatMap { try rows.community.referent(of: $0, for: account) },
                replies: try rows.community.replies(to: post).map {
                    ($0, try rows.community.author($0.author, at: $0.createdAt))
                },
                isFollowed: try rows.community.follows(
                    account, rows.community.resolve(Reference(.post, id), for: account)))
        }
    }

    /// The thing that a reference names, and whether the account follows it.
    func referent(_ reference: Reference, for account: Account) async throws -> (Referent, isFollowed: Bool) {
        try await checkPattern(reference)
        return try await store.read { rows in
            let referent = try rows.community.resolve(reference, for: account)
            return (referent, try rows.community.follows(account, referent))
        }
    }

    func followed(by account: Account) async throws -> [Referent] {
        try await store.read { try $0.community.followed(by: account) }
    }

    /// A reference to a topic needs an environment; nil stands for the default one.
    func reference(_ kind: Reference.Kind, _ name: String, in environment: String?) throws -> Reference {
        Reference(kind, name, in: try self.environment(environment).name)
    }
}

extension StoredRows {
    fileprivate func entry(_ post: Post) throws -> PostEntry {
        PostEntry(post: post, author: try community.author(post.author, at: post.createdAt))
    }

    fileprivate func postIDs(_ query: PostQuery, from start: Int, atMost count: Int, for account: Account) throws
        -> [String]
    {
        // The narrow conditions come first, so that SQLite need not compute the others for an empty list.
        var conditions: [RowCondition] = []
        if let about = query.about {
            conditions.append(.member("key", is: try community.resolve(about, for: account).reference.key))
        }
        switch query.selection {
        case .latest: break
        case .unanswered:
            conditions.append(.member("type", is: Post.Kind.question.rawValue))
            conditions.append(.not(.member("state", is: Post.State.answered.rawValue)))
        case .upcoming: conditions.append(.number("startsAt", from: now.rawValue))
        case .pinned: conditions.append(.number("pinnedAt", from: 0))
        case .hidden:
            guard account.isPlatformAdmin else { return [] }
            conditions.append(.member("state", is: Post.State.hidden.rawValue))
        }
        if let kind = query.kind { conditions.append(.member("type", is: kind.rawValue)) }
        if query.selection != .hidden { conditions.append(try listsPosts(for: account)) }
        let wanted = RowCondition.all(conditions)
        guard query.selection == .upcoming else {
            return try rows.ids(Post.kind, where: wanted, in: .descending("activeAt"), from: start, atMost: count)
        }
        let ids = try rows.ids(Post.kind, where: wanted, in: .descending("startsAt"))
        return Array(ids.reversed().dropFirst(start).prefix(count))
    }

    /// Leaves out the hidden posts and those about the drafts of others, however many there are. The caller still asks
    /// `sees` of each post that it shows, which also knows of drafts that were deleted.
    func listsPosts(for account: Account) throws -> RowCondition {
        let aboutDraft = RowCondition.reference("draft", to: Product.kind, try hidesProducts(from: account))
        return .not(.any([.member("state", is: Post.State.hidden.rawValue), aboutDraft]))
    }
}
