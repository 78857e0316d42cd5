// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import Tenancy

extension Community<Draft> {
    public mutating func reply(id: String, to postID: String, body: String, by account: Account) throws -> PostReply {
        var post = try post(postID, for: account)
        guard post.state != .hidden else {
            throw TenancyRefusal.conflict(.wrongState, "a hidden post takes no replies")
        }
        guard post.replyCount < Post.replyCountMax else {
            throw TenancyRefusal.conflict(
                .limitReached, "the post has \(Post.replyCountMax) replies, which is the most: write a new one")
        }
        let reply = PostReply(
            id: id, post: post.id, body: try checked(body: body), author: account.email, createdAt: now)
        (post.replyCount, post.activeAt) = (post.replyCount + 1, now)
        put(reply)
        put(post)
        try tell(ofReplyTo: post, by: account)
        return reply
    }

    public mutating func editReply(_ id: String, to postID: String, body: String, by account: Account) throws
        -> PostReply
    {
        var reply = try reply(id, of: post(postID, for: account))
        guard reply.isWritten(by: account) else { throw TenancyRefusal.forbidden(needs: "the author of the reply") }
        guard try checked(body: body) != reply.body else { return reply }
        (reply.body, reply.editedAt) = (body, now)
        put(reply)
        return reply
    }

    /// A question that loses its accepted answer is open again.
    public mutating func deleteReply(_ id: String, to postID: String, by account: Account) throws {
        var post = try post(postID, for: account)
        let reply = try reply(id, of: post)
        guard reply.isWritten(by: account) || account.isPlatformAdmin else {
            throw TenancyRefusal.forbidden(needs: "the author of the reply")
        }
        post.replyCount -= 1
        if post.accepted == id { post.accepted = nil }
        post.settleState(isHidden: post.state == .hidden)
        delete(reply)
        put(post)
    }

    /// Makes a reply the one answer of a question, or with nil leaves the question without one.
    public mutating func accept(_ replyID: String?, for postID: String, by account: Account) throws -> Post {
        var post = try post(postID, managedBy: account)
        guard post.type == .question else {
            throw TenancyRefusal.conflict(.wrongState, "only a question has an accepted answer")
        }
        guard replyID != post.accepted else { return post }
        let answer = try replyID.map { try reply($0, of: post) }
        post.accepted = replyID
        post.settleState(isHidden: post.state == .hidden)
        put(post)
        try tell(ofAccepting: answer, for: post, by: account)
        return post
    }

    private func reply(_ id: String, of post: Post) throws -> PostReply {
        guard let reply = try find(PostReply.self, id), reply.post == post.id else {
            throw TenancyRefusal.notFound("reply", name: id)
        }
        return reply
    }
}
