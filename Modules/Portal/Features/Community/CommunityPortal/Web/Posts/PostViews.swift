// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import Markdown
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Primitives
internal import Tenancy

extension PostList {
    /// Nil if there are no posts.
    ///
    /// - Parameter isFull: Whether it is the main list of its page, which also shows the beginning of each post.
    init?(_ entries: some Collection<PostEntry>, isFull: Bool = false, namesThings: Bool = true) {
        guard !entries.isEmpty else { return nil }
        let items = entries.map { entry in
            let post = entry.post
            let replies = post.replyCount == 0 ? nil : post.replyCountText
            let details = [post.appointment ?? entry.author.byline, namesThings ? post.about?.name : nil, replies]
            return Item(
                post.appointment == nil ? .community : .clock, title: post.title, href: CommunityPath.post(post.id),
                tags: post.tags,
                excerpt: isFull ? MarkdownDocument.excerpt(of: post.body) : nil, details: details.compactMap(\.self),
                at: post.appointment == nil ? TimeText(post.activeAt) : nil)
        }
        self.init(items: items, isBoxed: isFull)
    }
}

/// The posts about one thing, as a section of that thing's page.
struct Discussion: PageContent {
    static let template = Template("discussion", PackageResources.discussion_mustache)

    let posts: PostList?
    let invitation: String
    let follow: PostButton
    let askHref: PagePath
    let allHref: PagePath?

    static let examples = [nil, PostList.examples[0]].map {
        Discussion(
            posts: $0, invitation: "Nobody has written about this product yet.",
            follow: PostButton(csrf: "c", label: "Follow", href: CommunityPath.following),
            askHref: CommunityPath.newPost, allHref: CommunityPath.page)
    }
}

/// The text of a post or of a reply, with its author and what the reader can do with it.
struct Contribution: PageContent {
    static let template = Template("contribution", PackageResources.contribution_mustache)

    let anchor: String
    let author: String
    /// Tells two people of one name apart.
    let email: String?
    let initial: String
    let at: TimeText
    let isEdited: Bool
    /// HTML.
    let text: String
    var isAccepted = false
    /// Stands above the first reply.
    var heading: String?
    var link: PageLink?
    var buttons: [PostButton] = []

    init(_ anchor: String, _ body: String, below level: Int, by author: Account?, at time: TimeText, isEdited: Bool) {
        (self.anchor, self.author, email, at, self.isEdited) = (anchor, author.byline, author?.email, time, isEdited)
        initial = author.map { $0.name.prefix(1).uppercased() } ?? "–"
        text = Prose(body, below: level, keepsLineBreaks: true).html
    }

    static var examples: [Contribution] {
        let time = TimeText(Timestamp(0), now: Timestamp(600_000))
        var reply = Contribution("Kq7xb2JfNd", "In `cents`.", below: 2, by: nil, at: time, isEdited: true)
        (reply.isAccepted, reply.heading) = (true, "1 reply")
        reply.link = PageLink("Edit", CommunityPath.reply("Kq7xb2JfNd", to: "fJ2bx7KqWe"))
        reply.buttons = [
            PostButton(csrf: "c", label: "Accept", href: CommunityPath.post("fJ2bx7KqWe", "accept"), style: "link")
        ]
        return [reply]
    }
}

extension Account? {
    var byline: String { self?.name ?? "A former colleague" }
}

extension Post {
    var tags: [Tag] {
        var tags = [state == .answered ? Tag("answered", .good) : Tag(type.rawValue)]
        if pinnedAt != nil { tags.append(Tag("pinned", .warning)) }
        if state == .hidden { tags.append(Tag("hidden", .bad)) }
        return tags
    }

    var replyCountText: String { replyCount == 1 ? "1 reply" : "\(replyCount) replies" }

    /// When and where an event takes place; nil if it says neither.
    var appointment: String? {
        // A day without a time is stored as its last second.
        let time = startsAt.map { Moment($0).text.hasSuffix("23:59:59Z") ? Words.date($0) : TimeText($0).exact }
        return time == nil && place == nil ? nil : [time, place].compactMap(\.self).joined(separator: " · ")
    }
}

extension Post.Kind {
    var plural: String { self == .story ? "Stories" : Words.capitalized(rawValue) + "s" }

    var purpose: String {
        switch self {
        case .question: "something that you want to know"
        case .story: "what you have built, and learned"
        case .announcement: "what others have to know"
        case .event: "a meeting, with a time and a place"
        case .practice: "a way of working to recommend"
        }
    }
}
