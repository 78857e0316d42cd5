// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import PortalService
internal import PortalWeb
internal import Tenancy

// The page of a post, and its buttons.
extension CommunityPages {
    static let replyPageCount = 50

    var postPages: [PageRoute] {
        [
            .get(CommunityPath.newPost, showNewPost),
            .post(CommunityPath.newPost, createPost),
            .get(CommunityPath.post(":post"), showPost),
            .get(CommunityPath.post(":post", "edit"), showPostForm),
            .post(CommunityPath.post(":post", "edit"), editPost),
            .post(CommunityPath.post(":post", "delete")) { visit in
                try await service.community.deletePost(visit.part("post"), by: visit.account)
                return .seeOther(CommunityPath.page, .deleted)
            },
            .post(CommunityPath.post(":post", "replies"), reply),
            .get(CommunityPath.reply(":reply", to: ":post"), showReplyForm),
            .post(CommunityPath.reply(":reply", to: ":post"), editReply),
            .post(CommunityPath.deleteReply(":reply", to: ":post")) { visit in
                try await service.community.deleteReply(visit.part("reply"), to: visit.part("post"), by: visit.account)
                return .seeOther(CommunityPath.post(try visit.part("post")), .deleted)
            },
            .post(CommunityPath.post(":post", "accept")) { visit in
                try await service.community.accept(
                    visit.values.filled("step"), for: visit.part("post"), by: visit.account)
                return .seeOther(CommunityPath.post(try visit.part("post")), .saved)
            },
            .post(CommunityPath.post(":post", "moderate")) { visit in
                let (id, step) = (try visit.part("post"), visit.values["step"])
                let (isPinned, isHidden) = (["pin": true, "unpin": false][step], ["hide": true, "show": false][step])
                try await service.community.moderatePost(id, isPinned: isPinned, isHidden: isHidden, by: visit.account)
                return .seeOther(CommunityPath.post(id), .saved)
            },
        ]
    }

    @Sendable private func showPost(_ visit: Visit) async throws -> PageAnswer {
        let found = try await service.community.conversation(visit.part("post"), for: visit.account)
        let (post, start) = (found.entry.post, ListQuery(visit).start)
        var opening = Contribution(
            "post", post.body, below: 1, by: found.entry.author, at: TimeText(post.createdAt),
            isEdited: post.editedAt != nil)
        if found.rights.editRefusal == nil { opening.link = PageLink("Edit", CommunityPath.post(post.id, "edit")) }

        // The accepted answer stands below the question, on every page.
        let page = found.replies.dropFirst(start).prefix(Self.replyPageCount)
        let shown = found.replies.filter { $0.reply.id == post.accepted } + page.filter { $0.reply.id != post.accepted }
        var parts: [(any PageContent)?] = [warning(of: found), opening]
        var replies = shown.map { contribution($0.reply, by: $0.author, to: post, visit) }
        if !replies.isEmpty { replies[0].heading = post.replyCountText }
        parts += replies.map { $0 }
        parts.append(
            Pager(
                CommunityPath.post(post.id), start: start, count: Self.replyPageCount,
                hasMore: found.replies.count > start + Self.replyPageCount))
        if post.state != .hidden { parts.append(replyForm(to: post, visit)) }

        let head = PageHead(heading: post.title, tags: post.tags)
        return .page(PageView(head, at: .community, [Stack([Stack(parts), details(of: found, visit)], as: .two)]))
    }

    private func warning(of found: Conversation) -> Callout? {
        if found.entry.post.state == .hidden {
            return Callout(
                "An administrator has hidden this post. Only its author and administrators see it.", .warning)
        }
        guard found.about?.isDraft == true else { return nil }
        return Callout("The product is a draft. Only its team sees this post, until it is published.", .neutral)
    }

    private func contribution(_ reply: PostReply, by author: Account?, to post: Post, _ visit: Visit) -> Contribution {
        let account = visit.account
        var view = Contribution(
            reply.id, reply.body, below: 2, by: author, at: TimeText(reply.createdAt), isEdited: reply.editedAt != nil)
        view.isAccepted = reply.id == post.accepted
        if reply.isWritten(by: account) || account.isPlatformAdmin {
            view.link = PageLink(
                reply.isWritten(by: account) ? "Edit" : "Delete", CommunityPath.reply(reply.id, to: post.id))
        }
        if post.type == .question, post.isWritten(by: account) || account.isPlatformAdmin {
            view.buttons.append(
                PostButton(
                    csrf: visit.session.csrfToken, label: view.isAccepted ? "No longer accept" : "Accept as the answer",
                    href: CommunityPath.post(post.id, "accept"), subject: "the reply of \(view.author)", style: "link",
                    step: view.isAccepted ? "" : reply.id))
        }
        return view
    }

    /// The side of the page: what the post is about, and what the reader can do with it.
    private func details(of found: Conversation, _ visit: Visit) -> Stack {
        let (post, account, csrf) = (found.entry.post, visit.account, visit.session.csrfToken)
        var facts: [(String, TableView.Cell)] = []
        if let appointment = post.appointment { facts.append(("When and where", .init(appointment))) }
        if let thing = post.about {
            let cell = TableView.Cell(
                thing.name, note: found.about == nil ? "no longer exists" : nil,
                href: found.about.map { href($0.reference) })
            facts.append((Words.capitalized(thing.kind.noun), cell))
        }
        facts.append(("Last activity", .init(TimeText(post.activeAt).ago)))

        var buttons: [PostButton] = []
        if !post.isWritten(by: account) {
            buttons.append(followButton(Reference(.post, post.id), isFollowed: found.isFollowed, visit))
        }
        if account.isPlatformAdmin {
            for step in [post.pinnedAt == nil ? "pin" : "unpin", post.state == .hidden ? "show" : "hide"] {
                buttons.append(
                    PostButton(
                        csrf: csrf, label: Words.capitalized(step), href: CommunityPath.post(post.id, "moderate"),
                        subject: "this post", step: step))
            }
        }
        let deletion = ActionView(
            csrf: csrf, does: "Delete the post", consequence: "The post and all its replies are deleted permanently.",
            button: "Delete post", href: CommunityPath.post(post.id, "delete"), isDanger: true)
        return Stack([
            Panel("About this post", [Properties(facts), ButtonRow(buttons: buttons)]),
            found.rights.deletionRefusal == nil ? deletion : nil,
        ])
    }
}
