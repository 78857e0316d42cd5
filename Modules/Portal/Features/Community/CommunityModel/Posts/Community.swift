// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy

/// What people write of a post. A nil field is left unchanged.
public struct PostEdit: Hashable, Sendable {
    public var title, body: String?
    public var startsAt: Timestamp?
    /// An empty one removes the place.
    public var place: String?

    public init(title: String? = nil, body: String? = nil, startsAt: Timestamp? = nil, place: String? = nil) {
        (self.title, self.body, self.startsAt, self.place) = (title, body, startsAt, place)
    }
}

/// Posts, their replies, and what accounts follow.
public struct Community<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

// The caller has checked that each body is Markdown within the renderer's limits.
extension Community<Draft> {
    public mutating func createPost(
        id: String, _ kind: Post.Kind, _ edit: PostEdit, about reference: Reference?, by account: Account
    ) throws -> Post {
        guard reference?.kind != .post else {
            throw TenancyRefusal.invalid(field: "about", "cannot be a post: reply to that instead", validValue: "")
        }
        let about = try reference.map { try resolve($0, for: account) }
        if kind == .announcement, let about, let refusal = try announcementRefusal(for: account, about: about) {
            throw refusal
        }
        var post = Post(id: id, type: kind, title: "", body: "", author: account.email, createdAt: now, activeAt: now)
        (post.about, post.key) = (about?.reference, about?.reference.key)
        post.draft = about?.isDraft == true ? about?.reference.name : nil
        try apply(edit, to: &post)
        put(post)
        if let about { try tell(of: post, about: about, by: account) }
        return post
    }

    public mutating func editPost(_ id: String, _ edit: PostEdit, by account: Account) throws -> Post {
        let before = try post(id, for: account)
        if let refusal = try rights(of: account, to: before).editRefusal { throw refusal }
        var post = before
        try apply(edit, to: &post)
        guard post != before else { return post }
        post.editedAt = now
        put(post)
        return post
    }

    /// Deletes its replies too.
    public mutating func deletePost(_ id: String, by account: Account) throws {
        let post = try post(id, for: account)
        if let refusal = try rights(of: account, to: post).deletionRefusal { throw refusal }
        for reply in try replies(to: post) { delete(reply) }
        delete(post)
    }

    /// A nil argument leaves that as it is.
    public mutating func moderatePost(_ id: String, isPinned: Bool?, isHidden: Bool?, by admin: Account) throws -> Post
    {
        try admin.checkIsPlatformAdmin()
        var post = try post(id, for: admin)
        if let isPinned { post.pinnedAt = isPinned ? post.pinnedAt ?? now : nil }
        if let isHidden, isHidden != (post.state == .hidden) {
            post.settleState(isHidden: isHidden)
            try tell(ofHiding: post, by: admin)
        }
        put(post)
        return post
    }

    /// A post that the account has written, or any post for a platform administrator.
    func post(_ id: String, managedBy account: Account) throws -> Post {
        let post = try post(id, for: account)
        guard post.isWritten(by: account) || account.isPlatformAdmin else {
            throw TenancyRefusal.forbidden(needs: "the author of the post")
        }
        return post
    }

    /// Keeps all white space, which has a meaning in Markdown.
    func checked(body: String) throws -> String {
        guard body.contains(where: { !$0.isWhitespace }) else {
            throw TenancyRefusal.invalid(field: "body", "is missing", validValue: "")
        }
        return body
    }

    private func apply(_ edit: PostEdit, to post: inout Post) throws {
        post.title = try draft.text(edit.title ?? post.title, "title", countMax: 200, example: "")
        post.body = try checked(body: edit.body ?? post.body)
        let place = try draft.text(
            edit.place ?? post.place ?? "", "place", countMax: 200, example: "", isOptional: true)
        (post.startsAt, post.place) = (edit.startsAt ?? post.startsAt, place.isEmpty ? nil : place)
        guard post.type == .event || post.startsAt == nil && post.place == nil else {
            let field = post.startsAt == nil ? "place" : "startsAt"
            throw TenancyRefusal.invalid(field: field, "is only for a post of the kind 'event'", validValue: "")
        }
    }
}
