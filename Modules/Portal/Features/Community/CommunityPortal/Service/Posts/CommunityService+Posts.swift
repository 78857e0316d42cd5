// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import Markdown
internal import PortalService
internal import Primitives
internal import Tenancy

// What people write. Each change is decided in `Tenancy`; this adds the limits that a pure decision cannot know.
extension CommunityService {
    private static let idLength = 10

    func createPost(
        _ kind: Post.Kind, _ edit: PostEdit, about reference: Reference?, by account: Account
    ) async throws -> PostEntry {
        if let reference { try await checkPattern(reference) }
        try admit(edit.body, by: account)
        let id = Secret.random(count: Self.idLength)
        let post = try await store.change {
            try $0.community.createPost(id: id, kind, edit, about: reference, by: account)
        }
        return PostEntry(post: post, author: account)
    }

    func editPost(_ id: String, _ edit: PostEdit, by account: Account) async throws {
        try admit(edit.body, by: account)
        _ = try await store.change { try $0.community.editPost(id, edit, by: account) }
    }

    func deletePost(_ id: String, by account: Account) async throws {
        try await store.change { try $0.community.deletePost(id, by: account) }
    }

    func moderatePost(_ id: String, isPinned: Bool?, isHidden: Bool?, by account: Account) async throws {
        _ = try await store.change {
            try $0.community.moderatePost(id, isPinned: isPinned, isHidden: isHidden, by: account)
        }
    }

    func reply(to post: String, body: String, by account: Account) async throws -> PostReply {
        try admit(body, by: account)
        let id = Secret.random(count: Self.idLength)
        return try await store.change { try $0.community.reply(id: id, to: post, body: body, by: account) }
    }

    func editReply(_ id: String, to post: String, body: String, by account: Account) async throws -> PostReply {
        try admit(body, by: account)
        return try await store.change { try $0.community.editReply(id, to: post, body: body, by: account) }
    }

    func deleteReply(_ id: String, to post: String, by account: Account) async throws {
        try await store.change { try $0.community.deleteReply(id, to: post, by: account) }
    }

    /// - Parameter reply: Nil leaves the question without an accepted answer.
    func accept(_ reply: String?, for post: String, by account: Account) async throws {
        _ = try await store.change { try $0.community.accept(reply, for: post, by: account) }
    }

    func setFollowing(_ isOn: Bool, _ reference: Reference, for account: Account) async throws {
        if isOn { try await checkPattern(reference) }
        try await store.change { try $0.community.setFollowing(isOn, reference, for: account) }
    }

    /// Refuses a body that the renderer would refuse.
    func check(body: String) throws(TenancyRefusal) {
        do {
            _ = try MarkdownDocument(body)
        } catch {
            throw .invalid(field: "body", error.description, validValue: "")
        }
    }

    /// Administrators have no limit of rate, so that they can bring in the posts of an earlier forum.
    private func admit(_ body: String?, by account: Account) throws {
        if !account.isPlatformAdmin { try postings.use(account.email, at: clock.instant) }
        if let body { try check(body: body) }
    }

    /// A decision sees only rows, and the built-in patterns have none.
    func checkPattern(_ reference: Reference) async throws {
        if reference.kind == .pattern { _ = try await patternService.pattern(reference.name) }
    }
}
