// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
package import Tenancy
package import Text

extension Post.Kind: Choice {}
extension Reference.Kind: Choice {}

/// A thing that a post is about, or that a person follows.
package struct ThingBody: APIBody {
    package var kind: Reference.Kind
    package var name: String
    /// Of a topic; absent: the first one.
    package var environment: String?

    package static let example = ThingBody(kind: .topic, name: "payments.orders", environment: "production")
    package static let schemaName = "Thing"
}

extension ThingBody {
    package init(_ reference: Reference) {
        self.init(kind: reference.kind, name: reference.name, environment: reference.environment)
    }
}

package struct NewPost: APIBody {
    package var kind: Post.Kind
    package var title: String
    /// Markdown.
    package var body: String
    package var about: ThingBody?
    /// The time and the place of an event.
    package var startsAt: Moment?
    package var place: String?

    package init(
        kind: Post.Kind, title: String, body: String, about: ThingBody?, startsAt: Moment?, place: String?
    ) {
        (self.kind, self.title, self.body) = (kind, title, body)
        (self.about, self.startsAt, self.place) = (about, startsAt, place)
    }

    package static let example = NewPost(
        kind: .event, title: "A tour of the orders", body: "Bring your **questions**.", about: .example,
        startsAt: .example, place: "Room 4")
    package static let rules: [String: JSONValue] = ["title": .text(200), "place": .text(200)]
}

/// An absent member stays as it is.
package struct PostChange: APIBody {
    package var title, body: String?
    package var startsAt: Moment?
    package var place: String?

    package init(title: String?, body: String?, startsAt: Moment?, place: String?) {
        (self.title, self.body, self.startsAt, self.place) = (title, body, startsAt, place)
    }

    package static let example = PostChange(
        title: "A tour of the orders", body: "Bring your **questions**.", startsAt: .example, place: "Room 5")
    package static let rules = NewPost.rules
}

package struct ReplyText: APIBody {
    /// Markdown.
    package var body: String

    package init(body: String) { self.body = body }

    package static let example = ReplyText(body: "The amounts are in `cents`.")
}

package struct AcceptedAnswer: APIBody {
    package var reply: String

    package init(reply: String) { self.reply = reply }

    package static let example = AcceptedAnswer(reply: "Kq7xb2JfNd")
}

/// An absent member stays as it is.
package struct Moderation: APIBody {
    package var pinned, hidden: Bool?

    package init(pinned: Bool?, hidden: Bool?) { (self.pinned, self.hidden) = (pinned, hidden) }

    package static let example = Moderation(pinned: true, hidden: false)
}

package struct ReplyView: APIBody {
    package var id, body: String
    /// Both are absent if the account was deleted.
    package var author, authorName: String?
    package var createdAt: Moment
    package var editedAt: Moment?

    package static let example = ReplyView(
        id: "Kq7xb2JfNd", body: "The amounts are in `cents`.", author: "bob@example.com", authorName: "Bob Ray",
        createdAt: .example, editedAt: .example)
    package static let schemaName = "Reply"
}

extension ReplyView {
    package init(_ reply: PostReply, by author: Account?) {
        self.init(
            id: reply.id, body: reply.body, author: author?.email, authorName: author?.name,
            createdAt: Moment(reply.createdAt), editedAt: reply.editedAt.map { Moment($0) })
    }
}

package struct PostView: APIBody {
    package var id: String
    package var kind: Post.Kind
    package var title, body: String
    package var about: ThingBody?
    package var startsAt: Moment?
    package var place: String?
    /// Both are absent if the account was deleted.
    package var author, authorName: String?
    package var createdAt, activeAt: Moment
    package var editedAt: Moment?
    package var pinned, hidden: Bool
    package var replyCount: Int
    /// The oldest first; absent in a list.
    package var replies: [ReplyView]?
    /// The id of the accepted answer.
    package var accepted: String?

    package static let example = PostView(
        id: "fJ2bx7KqWe", kind: .question, title: "Which currency are the amounts in?",
        body: "The schema does not say.",
        about: .example, startsAt: .example, place: "Room 4", author: "ann@example.com", authorName: "Ann Lee",
        createdAt: .example, activeAt: .example, editedAt: .example, pinned: false, hidden: false, replyCount: 1,
        replies: [.example], accepted: "Kq7xb2JfNd")
    package static let schemaName = "Post"
}

extension PostView {
    package init(_ post: Post, by author: Account?, replies: [ReplyView]? = nil) {
        self.init(
            id: post.id, kind: post.type, title: post.title, body: post.body, about: post.about.map(ThingBody.init),
            startsAt: post.startsAt.map { Moment($0) }, place: post.place, author: author?.email,
            authorName: author?.name, createdAt: Moment(post.createdAt), activeAt: Moment(post.activeAt),
            editedAt: post.editedAt.map { Moment($0) }, pinned: post.pinnedAt != nil, hidden: post.state == .hidden,
            replyCount: post.replyCount, replies: replies, accepted: post.accepted)
    }
}
