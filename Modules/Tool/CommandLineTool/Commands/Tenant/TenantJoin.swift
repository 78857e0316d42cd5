// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import Text

struct TenantFind: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "find", abstract: "Lists all tenants with their contacts and administrators, or searches them.",
        discussion: """
            EXAMPLES:
              myelin tenant find
              myelin tenant find pay
            """)
    static let endpoint = TenantEndpoints.profiles
    static let format = ListFormat<TenantProfileView>(
        "tenants", whenEmpty: "no tenant found", columns: ["TENANT", "CONTACT", "ADMINISTRATORS", "COST CENTRE"]
    ) { [$0.name, $0.contact, $0.administrators.joined(separator: ", "), $0.costCentre ?? ""] }

    @Argument(help: "Words that begin the name or the contact.")
    var words: String?

    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(query: ["search": words]) }
}

struct TenantJoin: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "join", abstract: "Asks the administrators of a tenant for a role in it.",
        discussion: """
            EXAMPLES:
              myelin tenant join payments --note 'I start on Monday'
              myelin tenant join payments --withdraw
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var name: String

    @Option(help: "What its administrators read.")
    var note: String?

    @Flag(help: "Takes your request back.")
    var withdraw = false

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        if withdraw {
            let account = try await portal.call(PortalCall(AccountEndpoints.me))
            try await portal.perform(PortalCall(TenantEndpoints.deleteJoinRequest, name, account.email))
        } else {
            try await portal.perform(PortalCall(TenantEndpoints.askToJoin, name, body: NewJoinRequest(note: note)))
        }
        try context.show(
            Sentence(
                "\(withdraw ? "withdrew the request" : "asked") to join \(name)",
                ["tenant": .string(name), "isAsking": .boolean(!withdraw)]),
            as: common.output)
    }
}

struct TenantJoinRequests: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "join-requests", abstract: "Lists who asks to join a tenant, and declines requests.",
        discussion: """
            To admit somebody, give them a role with myelin tenant members.

            EXAMPLES:
              myelin tenant join-requests payments
              myelin tenant join-requests payments --decline eve@example.com
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var name: String

    @Option(help: ArgumentHelp("Turns a request down.", valueName: "email"))
    var decline: [String] = []

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        for email in decline { try await portal.perform(PortalCall(TenantEndpoints.deleteJoinRequest, name, email)) }
        let requests = try await portal.list(TenantEndpoints.joinRequests, name)
        let list = try BodyList(
            "requests", requests, columns: ["ACCOUNT", "ADDRESS", "ASKED", "NOTE"], empty: "nobody asks to join"
        ) {
            [$0.email, $0.isProved ? "verified" : "not verified", $0.createdAt.text, $0.note]
        }
        try context.show(list, as: common.output)
    }
}
