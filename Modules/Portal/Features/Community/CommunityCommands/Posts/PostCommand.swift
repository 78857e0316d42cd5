// SPDX-License-Identifier: Apache-2.0

public import ArgumentParser
import CommandLineTool
public import CommunityModel
import PortalAPI
import Tenancy
import Text

struct PostCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "post", abstract: "Questions, stories, announcements, events and practices.",
        discussion: """
            EXAMPLES:
              myelin post list --show unanswered
              myelin post create question 'In which currency?' --about product:shop.orders --body 'Cents of what?'
            """,
        subcommands: [
            PostList.self, PostShow.self, PostCreate.self, PostEditCommand.self, PostDelete.self, PostReplyCommand.self,
            PostAccept.self, PostModerate.self, PostFollow.self, PostFollowing.self,
        ], defaultSubcommand: PostList.self)
}

extension Post.Kind: ExpressibleByArgument {}

extension Reference: ExpressibleByArgument {
    static let help = "KIND:NAME, where the kind is product, topic, pattern or use-case"

    public init?(argument: String) {
        let parts = argument.split(separator: ":", maxSplits: 1)
        guard parts.count == 2, let kind = Kind(rawValue: parts[0].lowercased()) else { return nil }
        self.init(kind, String(parts[1]))
    }
}

struct PostList: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists posts, by their latest activity.",
        discussion: """
            EXAMPLES:
              myelin post list --kind practice
              myelin post list --about product:shop.orders --show unanswered
            """)

    @Option(help: "Only posts of this kind.")
    var kind: Post.Kind?

    @Option(help: ArgumentHelp("Only posts about \(Reference.help).", valueName: "thing"))
    var about: Reference?

    @Option(help: "latest, unanswered, upcoming, pinned or hidden.")
    var show = "latest"

    @Option(help: "How many at most, up to 500.")
    var limit = 50

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = PortalCall(
            CommunityEndpoints.posts,
            query: [
                "kind": kind?.rawValue, "show": show, "about": about?.kind.rawValue, "name": about?.name,
                "environment": environment.environment, "limit": "\(limit)",
            ])
        let listing = Listing<PostView>(name: "posts", rows: try await portal.firstPage(call), whenEmpty: "no posts")
        try context.show(listing, as: common.output)
    }
}

struct PostShow: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Shows a post with its replies.",
        discussion: """
            EXAMPLES:
              myelin post show fJ2bx7KqWe
              myelin post show fJ2bx7KqWe --output json
            """, aliases: ["describe"])
    static let endpoint = CommunityEndpoints.post

    @Argument(help: "The id of the post.")
    var post: String

    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(post) }
}

struct PostFollow: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "follow", abstract: "Gets you a notice of each post about a thing, or of each reply to a post.",
        discussion: """
            EXAMPLES:
              myelin post follow product:shop.orders
              myelin post follow post:fJ2bx7KqWe --stop
            """)

    @Argument(help: ArgumentHelp("\(Reference.help); or post:ID."))
    var thing: Reference

    @Flag(help: "Stop following it.")
    var stop = false

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await portal.perform(
            PortalCall(
                stop ? CommunityEndpoints.unfollow : CommunityEndpoints.follow, thing.kind.rawValue, thing.name,
                query: ["environment": environment.environment]))
        let sentence = Sentence(
            "\(stop ? "no longer following" : "following") \(thing.kind.noun) \(thing.name)",
            ["kind": .string(thing.kind.rawValue), "name": .string(thing.name), "following": .boolean(!stop)])
        try context.show(sentence, as: common.output)
    }
}

struct PostFollowing: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "following", abstract: "Lists what you follow.",
        discussion: """
            EXAMPLES:
              myelin post following
              myelin post following --output json
            """)
    static let endpoint = CommunityEndpoints.follows
    static let format = ListFormat<ThingBody>("follows", whenEmpty: "you follow nothing")

    @OptionGroup var common: CommonPortalOptions
}

extension ThingBody: TableRow {
    static var columns: [Column] { [.text("KIND"), .text("NAME")] }
    var cells: [Cell] { [Cell(kind.rawValue), Cell(name)] }
}

extension PostView: TableRow, Tabular {
    static var columns: [Column] {
        [.text("ID"), .text("KIND"), .text("ABOUT"), .text("REPLIES"), .text("ACTIVE"), .text("TITLE")]
    }

    var cells: [Cell] {
        [
            Cell(id), Cell(kindAndState), Cell(about?.name ?? ""), Cell("\(replyCount)"), Cell(ago: activeAt),
            Cell(title),
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        func text(_ body: String) -> [String] {
            body.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map {
                "  " + String($0).printable
            }
        }
        var facts = Facts()
        facts.add("title", Cell(title))
        facts.add("kind", Cell(kindAndState))
        if let about { facts.add("about", Cell("\(about.kind.noun) \(about.name)")) }
        if let startsAt { facts.add("time", Cell(startsAt.text)) }
        if let place { facts.add("place", Cell(place)) }
        facts.add("author", Cell("\(author ?? "a deleted account"), \(Cell(ago: createdAt).text)"))
        var lines = facts.lines(on: terminal) + [""] + text(body)
        for reply in replies ?? [] {
            let role = reply.id == accepted ? "accepted answer" : "reply"
            let head =
                "\(role) \(reply.id) by \(reply.author ?? "a deleted account"), \(Cell(ago: reply.createdAt).text)"
            lines += ["", head.printable] + text(reply.body)
        }
        return lines
    }

    private var kindAndState: String {
        let states = [accepted == nil ? nil : "answered", pinned ? "pinned" : nil, hidden ? "hidden" : nil]
        return ([kind.rawValue] + states.compactMap(\.self)).joined(separator: ", ")
    }
}
