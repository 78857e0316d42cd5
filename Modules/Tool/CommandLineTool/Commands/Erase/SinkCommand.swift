// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

struct SinkCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sink", abstract: "Accounts for the records that connectors and subscriptions have taken away.",
        discussion: """
            EXAMPLES:
              myelin sink list
              myelin sink confirm reports.archive fJ2bx7KqTzWa
            """,
        subcommands: [SinkList.self, SinkShow.self, SinkConfirm.self, SinkForget.self])
}

struct SinkList: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists the sinks of your tenants, including deleted ones.",
        discussion: """
            EXAMPLES:
              myelin sink list
              myelin sink list --output json
            """)
    static let endpoint = SinkEndpoints.list
    static let format = ListFormat<SinkView>(
        "sinks", whenEmpty: "no sinks", columns: ["SINK", "SYSTEM", "REGION", "STATE", "OPEN ERASURES"]
    ) { [$0.name, $0.systems.last ?? "", $0.region ?? "", $0.standing, "\($0.openErasures.count)"] }

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(query: environment.query) }
}

struct SinkShow: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Shows what a sink has read, and the erasures to confirm.",
        discussion: """
            EXAMPLES:
              myelin sink show reports.archive
              myelin sink show reports.archive --output json
            """, aliases: ["describe"])
    static let endpoint = SinkEndpoints.sink

    @Argument(help: "Name of the sink, as TENANT.NAME.")
    var sink: String

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(sink, query: environment.query) }
}

struct SinkConfirm: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "confirm", abstract: "States that you have erased an order's people in a sink's systems.",
        discussion: """
            EXAMPLES:
              myelin sink confirm reports.archive fJ2bx7KqTzWa
              myelin sink confirm reports.archive fJ2bx7KqTzWa --note PRIVACY-128 --yes
            """)

    @Argument(help: "Name of the sink, as TENANT.NAME.")
    var sink: String

    @Argument(help: "Ids of the erasures.")
    var erasures: [String]

    @Option(help: "A note, such as a ticket. Do not include personal data.")
    var note: String?

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let statement = SinkConfirmation(erasures: erasures, note: note)
        let change = PortalChange(
            verb: ("confirm", "confirmed"), object: "\(erasures.joined(separator: ", ")) for sink \(sink)",
            consequences: ["Your name appears beside the certificate, and the statement cannot be taken back."],
            call: PortalCall(SinkEndpoints.confirm, sink, query: environment.query, body: statement),
            fields: ["sink": .string(sink), "erasures": .strings(erasures)])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}

struct SinkForget: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "forget", abstract: "States that a deleted sink's systems have none of its records.",
        discussion: """
            EXAMPLES:
              myelin sink forget reports.archive
              myelin sink forget reports.archive --yes
            """)

    @Argument(help: "Name of the sink, as TENANT.NAME.")
    var sink: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let change = PortalChange(
            verb: ("forget", "forgot"), object: "sink \(sink)",
            consequences: ["You state that all records of \(sink) are deleted. Certificates no longer name it."],
            call: PortalCall(SinkEndpoints.forget, sink, query: environment.query), fields: ["sink": .string(sink)])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}

extension SinkView: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        let facts =
            ["\(name): \(standing)"] + systems.map { "has written to \($0)" }
            + topics.map { "may have records of \($0)" }
        let erasures = Table(
            [.text("ERASURE TO CONFIRM"), .text("TOPIC"), .number("CERTIFIED")],
            openErasures.map { [Cell($0.erasure), Cell($0.topic), Cell(ago: $0.since)] })
        return .sections(facts.map(\.printable), erasures.section(on: terminal), refusals.asWarnings)
    }
}
