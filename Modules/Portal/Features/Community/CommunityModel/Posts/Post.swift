// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy

/// Something that a person has written for the others, on its own or about a thing.
///
/// - SeeAlso: docs/guides/teams.md
public struct Post: Row, Hashable {
    public static let kind = "post"
    /// One change deletes a post with all its replies.
    public static let replyCountMax = 200

    public enum Kind: String, Codable, CaseIterable, Sendable { case question, story, announcement, event, practice }

    public enum State: String, Codable, Sendable {
        case open
        /// A question with an accepted answer.
        case answered
        /// Only its author and the platform's administrators can open it.
        case hidden
    }

    public var id: String
    public var type: Kind
    public var title: String
    /// Markdown.
    public var body: String
    public var about: Reference?
    /// That of `about`, for the index.
    var key: String?
    /// The name of the product that it is about, if that was a draft when the post was written.
    public internal(set) var draft: String?
    /// The time and the place of an event.
    public var startsAt: Timestamp?
    public var place: String?
    public var state = State.open
    public var pinnedAt: Timestamp?
    public var replyCount = 0
    /// The id of the reply that answers the question.
    public var accepted: String?
    /// An email. It means the account that had it at `createdAt`.
    public var author: String
    public var createdAt: Timestamp
    public var editedAt: Timestamp?
    /// When it was written or last got a reply.
    public var activeAt: Timestamp

    public func isWritten(by account: Account) -> Bool { account.isMeant(by: author, at: createdAt) }

    mutating func settleState(isHidden: Bool) { state = isHidden ? .hidden : accepted == nil ? .open : .answered }
}

/// A reply is seen by the accounts that see its post.
public struct PostReply: Row, Hashable {
    public static let kind = "reply"

    public var id: String
    public var post: String
    /// Markdown.
    public var body: String
    public var author: String
    public var createdAt: Timestamp
    public var editedAt: Timestamp?

    public func isWritten(by account: Account) -> Bool { account.isMeant(by: author, at: createdAt) }
}

extension Community {
    public func sees(_ post: Post, _ account: Account) throws -> Bool {
        if account.isPlatformAdmin { return true }
        guard post.state != .hidden || post.isWritten(by: account) else { return false }
        return try post.draft == nil || draft(of: post).map { try rows.products.sees($0, account) } == true
    }

    /// Whether every account sees the post.
    public func isPublic(_ post: Post) throws -> Bool {
        try post.state != .hidden && (post.draft == nil || draft(of: post).map { $0.state != .draft } == true)
    }

    /// - Throws: `.notFound` also if the account may not see the post.
    public func post(_ id: String, for account: Account) throws -> Post {
        guard let post = try find(Post.self, id), try sees(post, account) else {
            throw TenancyRefusal.notFound("post", name: id)
        }
        return post
    }

    /// The oldest first.
    public func replies(to post: Post) throws -> [PostReply] {
        try all(PostReply.self, where: "post", is: post.id).sorted { $0.createdAt < $1.createdAt }
    }

    /// The account that had an address at a time; nil if it was deleted.
    public func author(_ email: String, at time: Timestamp) throws -> Account? {
        try find(Account.self, email).flatMap { $0.isMeant(by: email, at: time) ? $0 : nil }
    }

    /// Nil once the product is deleted, so that a later one of its name does not bring the post to light.
    private func draft(of post: Post) throws -> Product? {
        try post.draft.flatMap { try find(Product.self, $0) }.flatMap { $0.createdAt == post.about?.since ? $0 : nil }
    }
}
