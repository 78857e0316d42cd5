// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import Tenancy

extension NoticeType {
    public static let questionAsked = Self(rawValue: "post.question")
    public static let announced = Self(rawValue: "post.announcement")
    public static let posted = Self(rawValue: "post.written")
    public static let replied = Self(rawValue: "post.replied")
    public static let answerAccepted = Self(rawValue: "post.accepted")
    public static let postHidden = Self(rawValue: "post.hidden")
}

extension Notice {
    fileprivate init(_ type: NoticeType, of post: Post, to audience: Audience, by actor: Account, did deed: String) {
        self.init(
            type, key: "\(type)/\(post.id)", to: audience, about: post.about?.name ?? post.title,
            text: "\(actor.name) \(deed): \(post.title)", path: "/posts/\(post.id)")
        source = Source(id: post.id, actor: actor.email)
    }
}

extension Community<Draft> {
    /// So many of the people who replied before hear of a reply without following the post.
    private static var replierCountMax: Int { 10 }

    /// Tells the followers of a new post's subject, the owners of a question, and the users of an announcement.
    mutating func tell(of post: Post, about: Referent, by author: Account) throws {
        let (type, deed): (NoticeType, String) =
            switch post.type {
            case .question: (.questionAsked, "asks")
            case .announcement: (.announced, "announces")
            case .story, .event, .practice: (.posted, "writes")
            }
        var notice = Notice(type, of: post, to: .followers(of: about.reference.key), by: author, did: deed)
        var audiences = [notice.audience]
        if post.type == .question {
            if let tenant = about.tenant { audiences.append(.team(tenant)) }
            if let owner = about.owner { audiences.append(.account(owner.email)) }
        }
        if post.type == .announcement, !about.isDraft, let first = about.topics.first {
            (notice.topic, notice.otherTopics) = (first, Array(about.topics.dropFirst()))
            audiences.append(.topicUsers)
        }
        try announce(notice, to: audiences)
    }

    mutating func tell(ofReplyTo post: Post, by account: Account) throws {
        let earlier = try replies(to: post).suffix(Self.replierCountMax).map { ($0.author, $0.createdAt) }
        let people = try ([(post.author, post.createdAt)] + earlier).compactMap { try author($0, at: $1)?.email }
        let followers = Audience.followers(of: Reference(.post, post.id).key)
        try announce(
            Notice(.replied, of: post, to: followers, by: account, did: "has replied to"),
            to: [followers] + Set(people).subtracting([account.email]).sorted().map(Audience.account))
    }

    /// - Parameter answer: Nil if the question no longer has one.
    mutating func tell(ofAccepting answer: PostReply?, for post: Post, by account: Account) throws {
        var notice = Notice(.answerAccepted, of: post, to: .platform, by: account, did: "has accepted your answer to")
        try draft.notices.end(notice.key)
        guard let answer, try author(answer.author, at: answer.createdAt) != nil else { return }
        notice.audience = .account(answer.author)
        try draft.notices.announce(notice)
    }

    mutating func tell(ofHiding post: Post, by admin: Account) throws {
        let notice = Notice(.postHidden, of: post, to: .account(post.author), by: admin, did: "has hidden your post")
        guard post.state == .hidden else { return try draft.notices.end(notice.key) }
        if try author(post.author, at: post.createdAt) != nil { try draft.notices.announce(notice) }
    }

    private mutating func announce(_ notice: Notice, to audiences: [Audience]) throws {
        for audience in audiences {
            // Most things have no follower, and a notice for nobody would still be stored for two weeks.
            if case .followers(let key) = audience, try first(Follow.self, matching: ["key": key]) == nil { continue }
            var copy = notice
            copy.audience = audience
            try draft.notices.announce(copy)
        }
    }
}
