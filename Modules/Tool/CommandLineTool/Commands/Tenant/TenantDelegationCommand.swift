// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import ClusterSecurity
import PortalAPI
import Text

struct TenantDelegationCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delegation", abstract: "Reserves prefixes of external identities for a tenant.",
        discussion: """
            The tenant binds these identities to its applications without an approval, and no other tenant can bind them.

            EXAMPLES:
              myelin tenant delegation add shop --prefix system:serviceaccount:shop:
            """,
        subcommands: [TenantDelegationList.self, TenantDelegationAdd.self, TenantDelegationEnd.self])
}

struct TenantDelegationList: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists the prefixes that are delegated to a tenant.",
        discussion: """
            EXAMPLES:
              myelin tenant delegation list shop
            """)
    static let endpoint = IdentityEndpoints.delegations
    static let format = ListFormat<DelegationView>(
        "delegations", whenEmpty: "nothing is delegated to {name}",
        columns: ["ID", "CLUSTER", "KIND", "PREFIX", "ISSUER"]
    ) { [$0.id, $0.environment, $0.kind.rawValue, $0.prefix, $0.issuer] }

    @Argument(help: "The tenant. Default: your only one.", completion: .tenants)
    var tenant: String?

    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(tenant) }
}

struct TenantDelegationAdd: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "add", abstract: "Delegates a prefix to a tenant. Only platform administrators may.",
        discussion: """
            The prefix has to end with a separator, because shop would also cover shopping.

            EXAMPLES:
              myelin tenant delegation add shop --prefix shop- --issuer entra
              myelin tenant delegation add shop --prefix spiffe://shop/ --kind certificate
            """)

    @Argument(help: "The tenant.", completion: .tenants)
    var tenant: String

    @Option(help: "What the subjects begin with.")
    var prefix: String

    @Option(help: "token, certificate or kerberos.")
    var kind = ExternalIdentity.Kind.token.rawValue

    @Option(help: "The tokens' issuer, the certificates' CA, or the Kerberos realm. Default: the only issuer or CA.")
    var issuer: String?

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    private var chosenKind: ExternalIdentity.Kind? { ExternalIdentity.Kind(rawValue: kind.lowercased()) }

    func validate() throws {
        if chosenKind == nil { throw ValidationError("--kind has to be token, certificate or kerberos") }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let new = NewDelegation(kind: chosenKind, issuer: issuer, prefix: prefix, environment: environment.environment)
        let view = try await portal.call(PortalCall(IdentityEndpoints.delegate, tenant, body: new))
        let sentence = "\(view.tenant) may bind what begins with \(view.prefix) (delegation \(view.id))"
        try context.show(Sentence(sentence, try JSONValue(parsing: view.json())), as: common.output)
    }
}

struct TenantDelegationEnd: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "end", abstract: "Ends a delegation. The identities that the tenant has bound stay.",
        discussion: """
            EXAMPLES:
              myelin tenant delegation end shop 3fa85f645717
            """)

    @Argument(help: "The tenant.", completion: .tenants)
    var tenant: String

    @Argument(help: "The delegation, as 'myelin tenant delegation list' shows it.")
    var id: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await portal.perform(PortalCall(IdentityEndpoints.endDelegation, tenant, id))
        let sentence = "ended delegation \(id); the identities that \(tenant) has bound stay"
        try context.show(Sentence(sentence, ["id": .string(id), "ended": true]), as: common.output)
    }
}
