// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import CommandLineTool
import CommunityModel
import Foundation
import PortalAPI
import Tenancy
import Text

/// The Markdown of a post or of a reply.
struct BodyOptions: ParsableArguments {
    @Option(help: "The text, in Markdown.")
    var body: String?

    @Option(
        name: .shortAndLong, help: ArgumentHelp("A file with the text; - is standard input.", valueName: "file"),
        completion: .file())
    var file: String?

    func validate() throws {
        if body != nil, file != nil { throw ValidationError("Give --body or --file, not both") }
    }

    func text(in context: CommandEnvironment) throws -> String? {
        try body ?? file.map { try TextFile($0, in: context).text }
    }

    func requiredText(in context: CommandEnvironment) throws -> String {
        guard let text = try text(in: context) else { throw Failure.usage("give the text with --body or --file") }
        return text
    }
}

struct EventOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp("When the event begins, such as 2027-03-05T14:00+01:00.", valueName: "time"),
        transform: explained { Moment(try TypedTime($0, at: Date.timestamp).last) })
    var startsAt: Moment?

    @Option(help: "Where the event takes place.")
    var place: String?
}

struct PostCreate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Writes a post.",
        discussion: """
            EXAMPLES:
              myelin post create announcement 'A new field' --about product:shop.orders --file news.md
              myelin post create event 'Office hour' --starts-at 2027-03-05T14:00 --place 'Room 4' --body 'Come by.'
            """)

    @Argument(help: "What the post is.")
    var kind: Post.Kind

    @Argument(help: "One line.")
    var title: String

    @Option(help: ArgumentHelp("What it is about: \(Reference.help).", valueName: "thing"))
    var about: Reference?

    @OptionGroup var text: BodyOptions
    @OptionGroup var event: EventOptions
    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let new = NewPost(
            kind: kind, title: title, body: try text.requiredText(in: context),
            about: about.map { ThingBody(Reference($0.kind, $0.name, in: environment.environment)) },
            startsAt: event.startsAt, place: event.place)
        let post = try await portal.verbatim(PortalCall(CommunityEndpoints.createPost, body: new))
        try context.show(Sentence("posted \(portal.url)/posts/\(post.id)", post.document), as: common.output)
    }
}

struct PostEditCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "edit", abstract: "Changes a post or a reply of yours.",
        discussion: """
            EXAMPLES:
              myelin post edit fJ2bx7KqWe --file news.md
              myelin post edit fJ2bx7KqWe --reply Kq7xb2JfNd --body 'In cents.'
            """)

    @Argument(help: "The id of the post.")
    var post: String

    @Option(help: ArgumentHelp("Change this reply of the post instead.", valueName: "id"))
    var reply: String?

    @Option(help: "The new title.")
    var title: String?

    @OptionGroup var text: BodyOptions
    @OptionGroup var event: EventOptions
    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        if reply != nil, title ?? event.startsAt?.text ?? event.place != nil {
            throw ValidationError("A reply has only a text")
        }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        if let reply {
            let new = ReplyText(body: try text.requiredText(in: context))
            let changed = try await portal.verbatim(PortalCall(CommunityEndpoints.editReply, post, reply, body: new))
            return try context.show(Sentence("changed reply \(reply)", changed.document), as: common.output)
        }
        let new = PostChange(
            title: title, body: try text.text(in: context), startsAt: event.startsAt, place: event.place)
        let changed = try await portal.verbatim(PortalCall(CommunityEndpoints.editPost, post, body: new))
        try context.show(Sentence("changed post \(post)", changed.document), as: common.output)
    }
}

struct PostDelete: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Deletes a post of yours with its replies, or one reply.",
        discussion: """
            EXAMPLES:
              myelin post delete fJ2bx7KqWe
              myelin post delete fJ2bx7KqWe --reply Kq7xb2JfNd --yes
            """, aliases: ["remove"])

    @Argument(help: "The id of the post.")
    var post: String

    @Option(help: ArgumentHelp("Delete this reply of the post instead.", valueName: "id"))
    var reply: String?

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let destruction = Destruction(
            verb: "delete", subject: reply.map { "reply \($0)" } ?? "post \(post)", name: reply ?? post,
            loss: reply == nil
                ? "The post and all its replies are deleted permanently." : "The reply is deleted permanently.",
            existing: PortalCall(CommunityEndpoints.post, post),
            call: reply.map { PortalCall(CommunityEndpoints.deleteReply, post, $0) }
                ?? PortalCall(CommunityEndpoints.deletePost, post))
        try await destruction.perform(confirmation, at: portal, as: common.output, in: context)
    }
}

struct PostReplyCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "reply", abstract: "Replies to a post.",
        discussion: """
            EXAMPLES:
              myelin post reply fJ2bx7KqWe --body 'In cents.'
              myelin post reply fJ2bx7KqWe --file answer.md
            """)

    @Argument(help: "The id of the post.")
    var post: String

    @OptionGroup var text: BodyOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let new = ReplyText(body: try text.requiredText(in: context))
        let reply = try await portal.verbatim(PortalCall(CommunityEndpoints.reply, post, body: new))
        try context.show(Sentence("wrote reply \(reply.id)", reply.document), as: common.output)
    }
}

struct PostAccept: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "accept", abstract: "Accepts a reply as the answer to your question.",
        discussion: """
            EXAMPLES:
              myelin post accept fJ2bx7KqWe Kq7xb2JfNd
              myelin post accept fJ2bx7KqWe --none
            """)

    @Argument(help: "The id of the post.")
    var post: String

    @Argument(help: "The id of the reply.")
    var reply: String?

    @Flag(help: "Leave the question without an accepted answer.")
    var none = false

    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        if none == (reply != nil) { throw ValidationError("Give either the id of a reply or --none") }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        if let reply {
            try await portal.perform(PortalCall(CommunityEndpoints.accept, post, body: AcceptedAnswer(reply: reply)))
        } else {
            try await portal.perform(PortalCall(CommunityEndpoints.unaccept, post))
        }
        let sentence = Sentence(
            reply.map { "accepted reply \($0)" } ?? "post \(post) has no accepted answer",
            ["id": .string(post), "accepted": reply.map(JSONValue.string) ?? .null])
        try context.show(sentence, as: common.output)
    }
}

struct PostModerate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "moderate", abstract: "Pins or hides a post. For platform administrators.",
        discussion: """
            EXAMPLES:
              myelin post moderate fJ2bx7KqWe --pinned
              myelin post moderate fJ2bx7KqWe --no-hidden
            """)

    @Argument(help: "The id of the post.")
    var post: String

    @Flag(inversion: .prefixedNo, help: "Whether it stands before the other posts.")
    var pinned: Bool?

    @Flag(inversion: .prefixedNo, help: "Whether only its author and administrators see it.")
    var hidden: Bool?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = PortalCall(CommunityEndpoints.moderate, post, body: Moderation(pinned: pinned, hidden: hidden))
        let changed = try await portal.verbatim(call)
        let text = "post \(post) is \(changed.pinned ? "" : "not ")pinned and \(changed.hidden ? "" : "not ")hidden"
        try context.show(Sentence(text, changed.document), as: common.output)
    }
}
