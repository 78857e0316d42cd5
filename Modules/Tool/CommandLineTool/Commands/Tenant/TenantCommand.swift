// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import Text

struct TenantCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "tenant",
        abstract: "Manages tenants: teams that own a prefix of topics and applications.",
        discussion: """
            EXAMPLES:
              myelin tenant create payments --contact '#payments'
              myelin tenant members payments --set bob@example.com=developer
            """,
        subcommands: [
            TenantList.self, TenantCreate.self, TenantDescribe.self, TenantAlter.self, TenantMembers.self,
            TenantQuota.self, TenantDefaultQuota.self, TenantRules.self, TenantDelete.self, TenantDeleted.self,
            TenantFree.self, TenantFind.self, TenantJoin.self, TenantJoinRequests.self, TenantTokenCommand.self,
            TenantDelegationCommand.self,
        ])
}

struct TenantList: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists the tenants that you belong to.",
        discussion: """
            EXAMPLES:
              myelin tenant list
              myelin tenant list --output json
            """)

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let tenants = try await portal.list(TenantEndpoints.tenants)
        let account = try await portal.call(PortalCall(AccountEndpoints.me))
        let roles = Dictionary(account.tenants.map { ($0.tenant, $0.role.rawValue) }) { first, _ in first }
        try context.show(TenantListReport(tenants: tenants, roles: roles), as: common.output)
    }
}

private struct TenantListReport: Report {
    let tenants: [TenantView]
    /// The account's role in each tenant.
    let roles: [String: String]

    var document: JSONValue {
        [
            "tenants": .array(
                tenants.map { .object($0.fields + [.init("role", .optional(roles[$0.name]))]) })
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !tenants.isEmpty else { return ["you belong to no tenant; make one: myelin tenant create NAME"] }
        var table = Table([.text("TENANT"), .text("YOUR ROLE"), .text("CONTACT"), .text("COST CENTRE")])
        for tenant in tenants {
            table.add([
                Cell(tenant.name), Cell(roles[tenant.name] ?? ""), Cell(tenant.contact), Cell(tenant.costCentre),
            ])
        }
        return table.lines(on: terminal)
    }
}

extension TenantView {
    var fields: [JSONMember] {
        [
            .init("name", .string(name)), .init("contact", .string(contact)), .init("costCentre", .string(costCentre)),
            .init("createdBy", .string(createdBy)),
        ]
    }
}

/// A tenant's contact and cost centre.
struct TenantFactOptions: ParsableArguments {
    @Option(help: "Where others ask the team: a channel, an address.")
    var contact: String?

    @Option(help: ArgumentHelp("Where its costs go.", valueName: "text"))
    var costCentre: String?
}

struct TenantCreate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Creates a tenant, or restores your deleted one; you are its administrator.",
        discussion: """
            EXAMPLES:
              myelin tenant create payments
              myelin tenant create payments --contact '#payments' --cost-centre 4711
            """)

    @Argument(help: "Small letters, digits and hyphens.")
    var name: String

    @OptionGroup var facts: TenantFactOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let tenant = try await portal.call(
            PortalCall(
                TenantEndpoints.createTenant,
                body: NewTenant(name: name, costCentre: facts.costCentre, contact: facts.contact)))
        try context.show(
            Sentence("created tenant \(name)", .object(tenant.fields + [.init("created", true)])),
            as: common.output)
    }
}

struct TenantAlter: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "alter", abstract: "Changes what people know of a tenant.",
        discussion: """
            EXAMPLES:
              myelin tenant alter payments --contact payments@example.com
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var name: String

    @OptionGroup var facts: TenantFactOptions
    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        if facts.contact == nil, facts.costCentre == nil {
            throw ValidationError("Nothing to change: give --contact or --cost-centre")
        }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let tenant = try await portal.call(
            PortalCall(
                TenantEndpoints.editTenant, name, body: TenantEdit(costCentre: facts.costCentre, contact: facts.contact)
            ))
        try context.show(
            Sentence("changed tenant \(name)", .object(tenant.fields + [.init("changed", true)])),
            as: common.output)
    }
}

struct TenantDelete: DeleteCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Deletes a tenant that owns no topic and no application any more.",
        discussion: """
            EXAMPLES:
              myelin tenant delete payments --dry-run
              myelin tenant delete payments --yes
            """, aliases: ["remove"])
    static let endpoint = TenantEndpoints.deleteTenant
    static let lookup = TenantEndpoints.tenant

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var name: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(name) }
    var subject: String { "tenant \(name)" }
    var loss: String { "This deletes tenant \(name)." }
}
