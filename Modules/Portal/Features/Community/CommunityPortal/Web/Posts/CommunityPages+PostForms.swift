// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Primitives
internal import Tenancy

// The forms in which people write. Each shows what the text will look like while the user types.
extension CommunityPages {
    @Sendable func showNewPost(_ visit: Visit) async throws -> PageAnswer {
        .page(PageView(newPostForm(visit), at: .community))
    }

    @Sendable func createPost(_ visit: Visit) async throws -> PageAnswer {
        try await write(newPostForm(visit), visit) {
            let kind = Post.Kind(rawValue: visit.values["kind"]) ?? .question
            let edit = try postEdit(of: kind, visit)
            let entry = try await service.community.createPost(kind, edit, about: reference(visit), by: visit.account)
            return CommunityPath.post(entry.post.id)
        }
    }

    @Sendable func showPostForm(_ visit: Visit) async throws -> PageAnswer {
        let found = try await service.community.conversation(visit.part("post"), for: visit.account)
        if let refusal = found.rights.editRefusal { throw refusal }
        let post = found.entry.post
        var page = PageView(editForm(of: post, visit), at: .community)
        page.ancestors = ancestors(below: post)
        return .page(page)
    }

    @Sendable func editPost(_ visit: Visit) async throws -> PageAnswer {
        let post = try await service.community.conversation(visit.part("post"), for: visit.account).entry.post
        return try await write(editForm(of: post, visit), visit) {
            try await service.community.editPost(post.id, postEdit(of: post.type, visit), by: visit.account)
            return CommunityPath.post(post.id)
        }
    }

    @Sendable func reply(_ visit: Visit) async throws -> PageAnswer {
        let post = try await service.community.conversation(visit.part("post"), for: visit.account).entry.post
        return try await write(replyForm(to: post, visit), visit) {
            let reply = try await service.community.reply(to: post.id, body: visit.body, by: visit.account)
            return .reply(reply, at: post.replyCount)
        }
    }

    @Sendable func showReplyForm(_ visit: Visit) async throws -> PageAnswer {
        let (post, reply, _) = try await namedReply(visit)
        let deletion = ActionView(
            csrf: visit.session.csrfToken, does: "Delete the reply", consequence: "The reply is deleted permanently.",
            button: "Delete reply", href: CommunityPath.deleteReply(reply.id, to: post.id), isDanger: true)
        let text: any PageContent =
            reply.isWritten(by: visit.account) ? editForm(of: reply, visit) : Prose(reply.body, keepsLineBreaks: true)
        var page = PageView(PageHead(heading: "Reply"), at: .community, [text, deletion])
        page.ancestors = ancestors(below: post)
        return .page(page)
    }

    @Sendable func editReply(_ visit: Visit) async throws -> PageAnswer {
        let (post, reply, index) = try await namedReply(visit)
        var form = editForm(of: reply, visit)
        form.heading = "Reply"
        return try await write(form, visit) {
            .reply(
                try await service.community.editReply(reply.id, to: post.id, body: visit.body, by: visit.account),
                at: index)
        }
    }

    func replyForm(to post: Post, _ visit: Visit) -> FormView {
        var form = FormView(
            writing: post.type == .question ? "Your answer" : "Your reply", [.markdown("", rowCount: 5)],
            to: CommunityPath.post(post.id, "replies"), submit: "Reply", visit)
        form.isPart = true
        return form
    }

    /// Answers a preview with the rendered text, and otherwise stores the form and leads to the result.
    private func write(_ form: FormView, _ visit: Visit, _ store: () async throws -> PagePath) async throws
        -> PageAnswer
    {
        var form = form
        form.refill(from: visit.values)
        return try await submit(form, at: .community) {
            guard visit.isPreview else { return .seeOther(try await store()) }
            try service.community.check(body: visit.body)
            if visit.values.filled("body") != nil {
                form.preview = Prose(visit.body, below: 1, keepsLineBreaks: true).html
            }
            return .part(form)
        }
    }

    private func newPostForm(_ visit: Visit) -> FormView {
        let values = visit.values
        let kinds = Post.Kind.allCases.map { ($0.rawValue, "\(Words.capitalized($0.rawValue)): \($0.purpose)") }
        let things = Reference.Kind.allCases.filter { $0 != .post }.map { ($0.rawValue, "A \($0.noun)") }
        var fields: [FormField] = [
            .choice("kind", "Kind", values["kind"], kinds),
            .choice("about", "About", values["about"], [("", "Nothing in particular")] + things),
            .name("name", "Name", values, help: "Such as payments.orders.", isOptional: true),
        ]
        if let environment = visit.environment { fields.append(.hidden("environment", environment)) }
        fields += [.text("title", "Title", values, isOptional: false)] + .appointment(values) + [.markdown(visit.body)]
        var form = FormView(writing: "Create post", fields, to: CommunityPath.newPost, submit: "Post", visit)
        form.cancelHref = CommunityPath.page
        if let kind = Reference.Kind(rawValue: values["about"]) {
            let type = Post.Kind(rawValue: values["kind"]) ?? .question
            let others =
                switch (type, kind) {
                case (.question, .product), (.question, .topic), (.question, .useCase): "the team that owns it, and to "
                case (.announcement, .product), (.announcement, .topic): "the teams that use it, and to "
                default: ""
                }
            form.summary = "A notice goes to \(others)the people who follow the \(kind.noun)."
        }
        return form
    }

    private func editForm(of post: Post, _ visit: Visit) -> FormView {
        var values = FormValues("")
        (values["title"], values["place"]) = (post.title, post.place ?? "")
        values["startsAt"] = post.startsAt.map { Moment($0).text } ?? ""
        let appointment: [FormField] = post.type == .event ? .appointment(values) : []
        var form = FormView(
            writing: "Edit the post",
            [.text("title", "Title", values, isOptional: false)] + appointment + [.markdown(post.body)],
            to: CommunityPath.post(post.id, "edit"), submit: "Save", visit)
        form.cancelHref = CommunityPath.post(post.id)
        return form
    }

    private func editForm(of reply: PostReply, _ visit: Visit) -> FormView {
        var form = FormView(
            writing: "", [.markdown(reply.body)], to: CommunityPath.reply(reply.id, to: reply.post), submit: "Save",
            visit)
        (form.isPart, form.cancelHref) = (true, CommunityPath.post(reply.post))
        return form
    }

    /// The form hides the time and the place from other kinds than an event, so their values do not count.
    private func postEdit(of kind: Post.Kind, _ visit: Visit) throws -> PostEdit {
        var edit = PostEdit(title: visit.values["title"], body: visit.body)
        guard kind == .event else { return edit }
        edit.place = visit.values["place"]
        edit.startsAt = try visit.values.endOfDay("startsAt")
        return edit
    }

    /// The reply that the address names, with its place among the replies, if the account may delete it.
    private func namedReply(_ visit: Visit) async throws -> (Post, PostReply, index: Int) {
        let (found, id) = (
            try await service.community.conversation(visit.part("post"), for: visit.account), try visit.part("reply")
        )
        guard let index = found.replies.firstIndex(where: { $0.reply.id == id }) else {
            throw TenancyRefusal.notFound("reply", name: id)
        }
        let reply = found.replies[index].reply
        guard reply.isWritten(by: visit.account) || visit.account.isPlatformAdmin else {
            throw TenancyRefusal.forbidden(needs: "the author of the reply")
        }
        return (found.entry.post, reply, index)
    }

    private func ancestors(below post: Post) -> [PageLink] {
        [PageLink("Community", CommunityPath.page), PageLink(post.title, CommunityPath.post(post.id))]
    }
}

extension Visit {
    fileprivate var body: String { values.exactly("body") ?? "" }
}

extension PagePath {
    /// A reply on the page of its post, given its place among the replies.
    fileprivate static func reply(_ reply: PostReply, at index: Int) -> PagePath {
        let start = index - index % CommunityPages.replyPageCount
        return CommunityPath.post(reply.post).with("from", start > 0 ? start : nil).at(reply.id)
    }
}

extension FormView {
    fileprivate init(
        writing heading: String, _ fields: [FormField], to action: PagePath, submit: String, _ visit: Visit
    ) {
        self.init(
            heading: heading, action: action, csrf: visit.session.csrfToken, groups: [Group(fields: fields)],
            isLive: true,
            submit: submit, preview: "")
    }
}

extension FormField {
    fileprivate static func markdown(_ text: String, rowCount: Int = 10) -> FormField {
        FormField(
            name: "body", label: "Text", value: text, help: "Markdown: **bold**, `code`, lists, tables and links.",
            input: nil, isLong: true, rowCount: rowCount)
    }
}

extension [FormField] {
    fileprivate static func appointment(_ values: FormValues) -> [FormField] {
        [
            .text("startsAt", "Time", values, help: "Such as 2027-03-05 14:00 +01:00. Without a zone it is UTC."),
            .text("place", "Place", values, help: "A room, or the address of a call."),
        ]
    }
}
