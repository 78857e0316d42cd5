// SPDX-License-Identifier: Apache-2.0

public import Tenancy

/// How posts and follows take part in the core's notices, and in the deletion of an account.
public struct CommunityRules: FeatureRules {
    public let noticeHeadlines: [NoticeType: String] = [
        .questionAsked: "Question", .announced: "Announcement", .posted: "New post", .replied: "New reply",
        .answerAccepted: "Answer accepted", .postHidden: "Post hidden",
    ]

    public init() {}

    public func follow(_ event: CoreEvent, in draft: inout Draft) throws {
        guard case .accountDeleted(let account) = event else { return }
        for follow in try draft.all(Follow.self, where: "account", is: account.email) { draft.delete(follow) }
    }

    public func followers(of key: String, in rows: some Rows) throws -> [String] {
        try rows.all(Follow.self, where: "key", is: key).map(\.account)
    }

    public func keysFollowed(by account: Account, in rows: some Rows) throws -> [String] {
        try rows.all(Follow.self, where: "account", is: account.email).map(\.key)
    }

    /// Withholds a notice about a post from the account that caused it, and from accounts that may not see the post.
    public func withholds(_ notice: Notice, from account: Account, in rows: some Rows) throws -> Bool {
        guard let source = notice.source else { return false }
        guard !account.has(source.actor), let post = try rows.find(Post.self, source.id) else { return true }
        return try !rows.community.sees(post, account)
    }
}
