// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import PortalService
internal import RowStore
internal import Tenancy

/// Finds posts for the portal's one search. A hit in a reply leads to the reply's post.
enum PostSearch {
    static func posts(containing text: String, for account: Account, in rows: StoredRows) throws -> SearchSource {
        rows.source(.post, Post.self, containing: text, where: try rows.listsPosts(for: account)) {
            try hit(of: $0, showing: $0.body, for: account, in: rows)
        }
    }

    static func replies(containing text: String, for account: Account, in rows: StoredRows) -> SearchSource {
        rows.source(.post, PostReply.self, containing: text) { reply in
            guard let post = try rows.find(Post.self, reply.post) else { return nil }
            return try hit(of: post, showing: reply.body, for: account, in: rows)
        }
    }

    private static func hit(
        of post: Post, showing text: String, for account: Account, in rows: StoredRows
    ) throws -> SearchHit? {
        guard post.state != .hidden, try rows.community.sees(post, account) else { return nil }
        let label = post.state == .answered ? "answered question" : post.type.rawValue
        return SearchHit(.post, post.id, title: post.title, text: text, label: label)
    }
}
