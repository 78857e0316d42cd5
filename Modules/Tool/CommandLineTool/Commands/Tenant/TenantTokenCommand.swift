// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import PortalAPI
import Tenancy
import Text

struct TenantTokenCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "token", abstract: "Manages the tokens with which pipelines and dashboards act for a tenant.",
        discussion: """
            EXAMPLES:
              myelin tenant token create payments ci
              myelin tenant token list payments
            """,
        subcommands: [
            TenantTokenList.self, TenantTokenCreate.self, TenantTokenRotate.self, TenantTokenBind.self,
            TenantTokenRevoke.self,
        ])
}

struct TenantTokenList: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists a tenant's tokens with their last use.",
        discussion: """
            EXAMPLES:
              myelin tenant token list
              myelin tenant token list payments --output json
            """)

    @OptionGroup var tenant: TenantArgument
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let tokens = try await portal.list(TeamTokenEndpoints.list, portal.tenant(tenant.name))
        try context.show(try BodyList(teamTokens: tokens), as: common.output)
    }
}

struct TokenRoleOption: ParsableArguments {
    @Option(
        help: "Its role in the tenant: viewer, developer or admin. Default: developer.",
        transform: { word in
            guard let role = TenantRole(rawValue: word.lowercased()) else {
                throw ValidationError("it has to be viewer, developer or admin")
            }
            return role
        })
    var role: TenantRole?
}

struct TenantTokenCreate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Creates a token for a pipeline or a dashboard, and prints it this once.",
        discussion: """
            The pipeline keeps it as a secret, and sets MYELIN_TOKEN. Whatever its role is, the token changes no \
            members, creates no tokens and decides no requests.

            A token for SQL is the password of a SQL tool, whose user is the tenant. It outlives its creator.

            EXAMPLES:
              myelin tenant token create payments ci
              myelin tenant token create payments monitor --role viewer --days 365
              myelin tenant token create payments grafana --sql
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var tenant: String

    @Argument(help: "Name of the token.")
    var name: String

    @OptionGroup var role: TokenRoleOption

    @Flag(help: "It can only query, and reads the tenant's topics and those that are granted to the tenant.")
    var sql = false

    @Option(help: ArgumentHelp("After how many days it expires, up to \(TeamToken.lifeDays.upperBound)."))
    var days = TeamToken.standardLifeDays

    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        guard !sql || role.role == nil else { throw ValidationError("give --sql or --role, not both") }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let new = NewTeamToken(name: name, role: role.role, days: days, sql: sql ? true : nil)
        let created = try await portal.call(PortalCall(TeamTokenEndpoints.create, tenant, body: new))
        try context.show(Sentence(created.token, try JSONValue(parsing: created.json())), as: common.output)
    }
}

struct TenantTokenRotate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "rotate", abstract: "Gives a token a new secret, and prints it this once.",
        discussion: """
            The old secret ends at once. A token that has stopped because its creator left works again, for as long as \
            you have its role.

            EXAMPLES:
              myelin tenant token rotate payments ci
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var tenant: String

    @Argument(help: "Name of the token.")
    var name: String

    @Option(help: ArgumentHelp("After how many days it expires. Default: \(TeamToken.standardLifeDays)."))
    var days: Int?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let rotated = try await portal.call(
            PortalCall(TeamTokenEndpoints.rotate, tenant, name, body: TeamTokenRotation(days: days)))
        try context.show(Sentence(rotated.token, try JSONValue(parsing: rotated.json())), as: common.output)
    }
}

struct TenantTokenBind: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "bind", abstract: "Lets a pipeline act for a tenant with the JWT of its own platform.",
        discussion: """
            For the platform's administrators. The pipeline sets MYELIN_TOKEN or MYELIN_TOKEN_FILE to its JWT, and needs \
            no stored secret. The binding is listed and revoked like any other token.

            EXAMPLES:
              myelin tenant token bind payments deploy --issuer github --subject repo:acme@65/payments@74:ref:refs/heads/main
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var tenant: String

    @Argument(help: "Name of the token.")
    var name: String

    @Option(help: "Name or URL of an issuer in myelin.portal.pipeline.issuers, or sso for the identity provider.")
    var issuer: String

    @Option(help: "The JWT's claim sub.")
    var subject: String

    @OptionGroup var role: TokenRoleOption
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let binding = NewTokenBinding(name: name, issuer: issuer, subject: subject, role: role.role)
        let token = try await portal.call(PortalCall(SSOEndpoints.bind, tenant, body: binding))
        try context.show(
            Sentence("bound \(subject) to token \(name) of \(tenant)", try JSONValue(parsing: token.json())),
            as: common.output)
    }
}

struct TenantTokenRevoke: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "revoke", abstract: "Revokes a tenant's token.",
        discussion: """
            EXAMPLES:
              myelin tenant token revoke payments ci
              myelin tenant token revoke payments ci --yes
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var tenant: String

    @Argument(help: "Name of the token.")
    var name: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let change = PortalChange(
            verb: ("revoke", "revoked"), object: "token \(name) of \(tenant)",
            consequences: ["Whatever uses the token \(name) stops working. The keys that it has issued stay valid."],
            call: PortalCall(TeamTokenEndpoints.revoke, tenant, name),
            fields: ["tenant": .string(tenant), "name": .string(name)])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}

extension BodyList {
    init(teamTokens: [TeamTokenView]) throws {
        try self.init(
            "tokens", teamTokens, columns: ["TENANT", "TOKEN", "ROLE", "CREATED BY", "LAST USE", "EXPIRES"],
            empty: "no team tokens"
        ) { token in
            let expiry = token.isStopped == true ? "stopped: rotate it" : token.expires.text
            let end = token.identity.map { "never: bound to \($0)" } ?? expiry
            let role = token.sql == true ? "sql" : token.role.rawValue
            return [token.tenant, token.name, role, token.createdBy, token.lastUsedAt?.text ?? "", end]
        }
    }
}
