// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

struct NoticeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "notice", abstract: "Lists your notifications, and switches their email on or off.",
        discussion: """
            EXAMPLES:
              myelin notice list
              myelin notice mail --off
            """,
        subcommands: [NoticeList.self, NoticeMail.self, NoticeTest.self], defaultSubcommand: NoticeList.self)
}

struct NoticeList: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists your notices: ongoing conditions first, then events.",
        discussion: """
            EXAMPLES:
              myelin notice list
              myelin notice list --output json
            """)
    static let endpoint = NoticeEndpoints.notices
    static let format = ListFormat<NoticeView>("notices", whenEmpty: "you have no notices")

    @OptionGroup var common: CommonPortalOptions
}

struct NoticeMail: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "mail", abstract: "Shows whether you get notices by mail, and switches that on or off.",
        discussion: """
            EXAMPLES:
              myelin notice mail
              myelin notice mail --off
            """)

    @Flag(help: "Get notices by mail.")
    var on = false

    @Flag(help: "Get no notices by mail.")
    var off = false

    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        if on, off { throw ValidationError("Give --on or --off, not both") }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call =
            on || off ? PortalCall(NoticeEndpoints.setMail, body: MailChoice(on: on)) : PortalCall(NoticeEndpoints.mail)
        try context.show(try await portal.verbatim(call), as: common.output)
    }
}

struct NoticeTest: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "test", abstract: "Sends you a test mail, and fails if the mail server does not take it.",
        discussion: """
            EXAMPLES:
              myelin notice test
              myelin notice test --output json
            """)

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await portal.test(PortalCall(NoticeEndpoints.testMail), as: common.output, in: context)
    }
}

extension PortalSession {
    /// Has the portal attempt a delivery, and fails if that does.
    func test(_ attempt: PortalCall<DeliveryResult>, as format: OutputFormat, in context: CommandEnvironment)
        async throws
    {
        let result = try await verbatim(attempt)
        if let trouble = result.trouble { throw Failure("the test was not delivered: \(trouble)") }
        try context.show(Sentence("delivered the test", result.document), as: format)
    }
}

extension NoticeView: TableRow {
    static var columns: [Column] { [.text("TYPE"), .text("ABOUT"), .text("RAISED"), .text("TEXT")] }
    var cells: [Cell] { [Cell(type, ongoing ? .warning : .plain), Cell(about), Cell(ago: raisedAt), Cell(text)] }
}

extension MailView: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        let obstacle = !hasServer ? "the portal has no mail server" : proved ? nil : "the address is not confirmed"
        var facts = Facts()
        facts.add("address", Cell(address))
        facts.add("mail", on ? obstacle.map { Cell("on, but \($0)", .warning) } ?? Cell("on") : Cell("off"))
        facts.add("last mail", Cell(last))
        return facts.lines(on: terminal)
    }
}

extension Cell {
    init(_ result: DeliveryResult?) {
        if let trouble = result?.trouble {
            self.init("failed: \(trouble)", .bad)
        } else {
            self.init(result?.at.map { "delivered \(Cell(ago: $0).text)" } ?? "none yet")
        }
    }
}
