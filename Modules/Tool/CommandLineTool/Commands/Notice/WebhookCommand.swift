// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import Text

struct WebhookCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "webhook", abstract: "Manages the addresses to which a tenant's notices are sent.",
        discussion: """
            EXAMPLES:
              myelin webhook add payments https://example.com/hooks
              myelin webhook list payments
            """,
        subcommands: [
            WebhookList.self, WebhookAdd.self, WebhookEditCommand.self, WebhookTest.self, WebhookRemove.self,
        ],
        defaultSubcommand: WebhookList.self)
}

struct WebhookList: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists a tenant's webhooks, each with its last delivery.",
        discussion: """
            EXAMPLES:
              myelin webhook list
              myelin webhook list payments --output json
            """)
    static let endpoint = WebhookEndpoints.webhooks
    static let format = ListFormat<WebhookView>(
        "webhooks", whenEmpty: "{name} has no webhook; add one: myelin webhook add {name} URL")

    @OptionGroup var tenant: TenantArgument
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(tenant.name) }
}

struct WebhookAdd: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "add", abstract: "Adds a webhook, and shows the secret that signs its messages this once.",
        discussion: """
            EXAMPLES:
              myelin webhook add payments https://example.com/hooks
              myelin webhook add payments https://chat.example.com/hooks/x7Kq --format slack
              myelin webhook add payments https://example.com/pager --name on-call --notices alert,group.stalled
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var tenant: String

    @Argument(help: "Where the notices are sent.")
    var url: String

    @Option(help: "Name by which alert rules and files refer to it.")
    var name: String?

    @OptionGroup var options: WebhookOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let new = NewWebhook(url: url, format: options.format, name: name, notices: options.chosenNotices)
        try context.show(
            try await portal.verbatim(PortalCall(WebhookEndpoints.addWebhook, tenant, body: new)), as: common.output)
    }
}

struct WebhookOptions: ParsableArguments {
    @Option(
        help: "Form of the body: standard, slack or teams. Without it, the address decides.",
        transform: { word in
            guard let format = Webhook.Format(rawValue: word.lowercased()) else {
                throw ValidationError("it has to be standard, slack or teams")
            }
            return format
        })
    var format: Webhook.Format?

    @Option(help: "The notices that it gets: all, none, or categories and types with commas between them.")
    var notices: [String] = []

    var chosenNotices: [String]? { notices.isEmpty ? nil : Webhook.notices(in: notices.joined(separator: ",")) }
}

struct WebhookEditCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "edit", abstract: "Changes a webhook's notices, address or format, and keeps its secret.",
        discussion: """
            EXAMPLES:
              myelin webhook edit fJ2bx7KqTzWa --notices alert,budget.exceeded
              myelin webhook edit fJ2bx7KqTzWa --url https://example.com/v2/hooks
            """)

    @Argument(help: "Id of the webhook, from myelin webhook list.")
    var id: String

    @Option(help: "Where the notices are sent.")
    var url: String?

    @OptionGroup var options: WebhookOptions
    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        if url == nil, options.format == nil, options.notices.isEmpty {
            throw ValidationError("give --notices, --url or --format")
        }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let edit = WebhookEdit(url: url, format: options.format, notices: options.chosenNotices)
        try context.show(
            try await portal.verbatim(PortalCall(WebhookEndpoints.editWebhook, id, body: edit)), as: common.output)
    }
}

struct WebhookTest: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "test", abstract: "Sends a test to a webhook, and fails if it is not delivered.",
        discussion: """
            EXAMPLES:
              myelin webhook test fJ2bx7KqTzWa
              myelin webhook test fJ2bx7KqTzWa --output json
            """)

    @Argument(help: "Id of the webhook, from myelin webhook list.")
    var id: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await portal.test(PortalCall(WebhookEndpoints.testWebhook, id), as: common.output, in: context)
    }
}

struct WebhookRemove: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Removes a webhook.",
        discussion: """
            EXAMPLES:
              myelin webhook remove fJ2bx7KqTzWa
              myelin webhook remove fJ2bx7KqTzWa --yes
            """, aliases: ["delete"])

    @Argument(help: "Id of the webhook, from myelin webhook list.")
    var id: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let change = PortalChange(
            verb: ("remove", "removed"), object: "webhook \(id)",
            consequences: ["Webhook \(id) gets no more notices, and its secret is lost."],
            call: PortalCall(WebhookEndpoints.removeWebhook, id), fields: ["id": .string(id)])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}

extension WebhookView: TableRow, Tabular {
    static var columns: [Column] {
        [.text("ID"), .text("NAME"), .text("FORMAT"), .text("URL"), .text("NOTICES"), .text("LAST DELIVERY")]
    }

    var cells: [Cell] {
        [
            Cell(id), Cell(name), Cell(format.rawValue), Cell(url ?? "-"), Cell(Webhook.text(of: notices)),
            url == nil ? Cell("-") : Cell(last),
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add(given: [
            "id": id, "name": name, "url": url, "format": format.rawValue, "notices": Webhook.text(of: notices),
        ])
        return facts.lines(on: terminal)
    }
}

extension CreatedWebhook: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("id", Cell(id))
        facts.add("name", Cell(name))
        facts.add("url", Cell(url))
        facts.add("secret", Cell(secret))
        return facts.lines(on: terminal) + (trouble.map { [$0] } ?? []).asWarnings
    }
}
