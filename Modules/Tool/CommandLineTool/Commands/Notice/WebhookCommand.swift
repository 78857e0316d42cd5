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
        subcommands: [WebhookList.self, WebhookAdd.self, WebhookTest.self, WebhookRemove.self],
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
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var tenant: String

    @Argument(help: "Where the notices are sent.")
    var url: String

    @Option(
        help: "Form of the body: standard, slack or teams. Without it, the address decides.",
        transform: { word in
            guard let format = Webhook.Format(rawValue: word.lowercased()) else {
                throw ValidationError("it has to be standard, slack or teams")
            }
            return format
        })
    var format: Webhook.Format?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = PortalCall(WebhookEndpoints.addWebhook, tenant, body: NewWebhook(url: url, format: format))
        try context.show(try await portal.verbatim(call), as: common.output)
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

extension WebhookView: TableRow {
    static var columns: [Column] { [.text("ID"), .text("FORMAT"), .text("URL"), .text("LAST DELIVERY")] }
    var cells: [Cell] { [Cell(id), Cell(format.rawValue), Cell(url ?? "-"), Cell(last)] }
}

extension CreatedWebhook: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("id", Cell(id))
        facts.add("url", Cell(url))
        facts.add("secret", Cell(secret))
        return facts.lines(on: terminal) + (trouble.map { [$0] } ?? []).asWarnings
    }
}
