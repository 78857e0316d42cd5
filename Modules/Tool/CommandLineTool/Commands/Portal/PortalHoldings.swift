// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import PortalAPI
import Tenancy
import Text

struct PortalAccount: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "account",
        abstract: "Shows an account's tenants, tokens and keys, and what it would leave behind.",
        discussion: """
            For the platform's administrators. The keys are those whose passwords the person was shown. They belong to \
            applications, and continue to work without the account.

            EXAMPLES:
              myelin portal account bob@example.com
            """)

    @Argument(help: "Email address of the account.")
    var email: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let holdings = try await portal.call(PortalCall(AccountEndpoints.holdings, email))
        try context.show(try HoldingsReport(holdings), as: common.output)
    }
}

struct PortalTokens: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "tokens", abstract: "Lists your tokens with their last use, and revokes tokens.",
        discussion: """
            A platform administrator can revoke the token of any account.

            EXAMPLES:
              myelin portal tokens
              myelin portal tokens --revoke fJ2bx7KqfJ2b
            """)

    @Option(help: ArgumentHelp("Revokes a token.", valueName: "id"))
    var revoke: [String] = []

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        // The list comes first, because one of these tokens may be the one that this tool uses.
        let tokens = try await portal.list(AccountEndpoints.tokens)
        for id in revoke { try await portal.perform(PortalCall(AccountEndpoints.revokeToken, id)) }
        try context.show(try BodyList(tokens.filter { !revoke.contains($0.id) }), as: common.output)
    }
}

private struct HoldingsReport: Report {
    let document: JSONValue
    private let lists: [BodyList]

    init(_ holdings: HoldingsView) throws {
        document = try JSONValue(parsing: holdings.json())
        let tenants = try BodyList("tenants", holdings.tenants, columns: ["TENANT", "ROLE"], empty: "no tenants") {
            [$0.tenant, $0.role.rawValue + (holdings.lastAdministratorOf.contains($0.tenant) ? " (the only one)" : "")]
        }
        let keys = try BodyList("keys", holdings.keys, columns: ["APPLICATION", "CLUSTER", "KEY"], empty: "no keys") {
            [$0.application, $0.environment, "\($0.number)"]
        }
        lists = [tenants, try BodyList(holdings.tokens), try BodyList(teamTokens: holdings.teamTokens), keys]
    }

    func lines(on terminal: Terminal) -> [String] {
        Array(lists.map { $0.lines(on: terminal) }.joined(separator: [""]))
    }
}

extension BodyList {
    fileprivate init(_ tokens: [TokenView]) throws {
        try self.init("tokens", tokens, columns: ["TOKEN", "LABEL", "MAY", "LAST USE", "EXPIRES"], empty: "no tokens") {
            [
                $0.id, $0.label, $0.isReadOnly == true ? "read" : "all", $0.lastUsedAt?.text ?? "",
                $0.expires?.text ?? "never",
            ]
        }
    }
}
