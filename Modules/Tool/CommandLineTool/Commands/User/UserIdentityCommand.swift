// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import ClusterSecurity
import Tenancy
import Text
import WireProtocol

struct UserIdentityCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "identity", abstract: "Lets tokens, certificates and Kerberos principals log in as users.",
        discussion: """
            For an application of the portal, use myelin app identity.

            EXAMPLES:
              myelin user identity add billing --token-subject system:serviceaccount:shop:billing --issuer k8s
              myelin user identity list
            """,
        subcommands: [UserIdentityList.self, UserIdentityAdd.self, UserIdentityRemove.self])
}

struct UserIdentityList: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists external identities with their users.",
        discussion: """
            EXAMPLES:
              myelin user identity list
              myelin user identity list --prefix shop.
            """)

    @Option(help: "List only the users whose names begin with this.")
    var prefix: String?

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let users = try await node.client.usersWithIdentities(prefixes: prefix.map { [$0] } ?? [])
        let bindings = users.flatMap { user in user.identities.map { (user.name, $0) } }
        try context.show(UserIdentityReport(bindings: bindings), as: common.output)
    }
}

struct UserIdentityReport: Report {
    let bindings: [(user: String, identity: Admin.Identity)]

    var document: JSONValue { ["identities": .array(bindings.map { $1.document(of: $0) })] }

    func lines(on terminal: Terminal) -> [String] {
        guard !bindings.isEmpty else { return ["no identities; add one: myelin user identity add USER"] }
        var table = Table([.text("USER"), .text("KIND"), .text("SUBJECT"), .text("ISSUER")])
        for (user, identity) in bindings {
            table.add([Cell(user), Cell(identity.kind), Cell(identity.subject), Cell(identity.issuer)])
        }
        return table.lines(on: terminal)
    }
}

struct UserIdentityAdd: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "add", abstract: "Binds an external identity to a user.",
        discussion: """
            The user needs no password. Open connections of the identity are closed, and return as the user.

            EXAMPLES:
              myelin user identity add billing --token-subject 6f1c2a90 --issuer https://login.example.com
              myelin user identity add billing --certificate-name spiffe://example.com/billing --issuer 'CN=Shop CA'
              myelin user identity add billing --kerberos-principal billing@EXAMPLE.COM
            """)

    @OptionGroup var binding: UserIdentityOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let logins = try await node.client.acceptedLogins()
        let identity = try binding.identity(among: logins)
        try await node.client.alterIdentities(of: binding.user, adding: [identity], validateOnly: binding.validateOnly)
        try context.show(binding.report("bound", "would bind", identity, "to"), as: common.output)
        if !logins.offersMechanism(for: identity.kind) {
            context.console.tell("no Kafka listener of this broker takes \(identity.kind.rawValue) logins yet")
        }
        if identity.kind == .kerberos, let warning = ClientLogin.realmWarning(for: identity.subject) {
            context.console.note(warning.printable)
        }
        try await binding.warnOfPortal(node, in: context)
    }
}

struct UserIdentityRemove: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Ends the binding of an identity, and closes its connections.",
        discussion: """
            EXAMPLES:
              myelin user identity remove billing --token-subject 6f1c2a90
              myelin user identity remove billing --kerberos-principal billing@EXAMPLE.COM --dry-run
            """, aliases: ["delete"])

    @OptionGroup var binding: UserIdentityOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let own = try await node.users(named: [binding.user]).flatMap(\.identities).compactMap(ExternalIdentity.init)
        let identity = try binding.identity(among: own, issuers: try await node.client.acceptedLogins().issuers)
        try await node.client.alterIdentities(
            of: binding.user, removing: [identity], validateOnly: binding.validateOnly)
        try context.show(binding.report("unbound", "would unbind", identity, "from"), as: common.output)
        try await binding.warnOfPortal(node, in: context)
    }
}

extension Admin.Identity {
    fileprivate func document(of user: String) -> JSONValue {
        ["user": .string(user), "kind": .string(kind), "issuer": .string(issuer), "subject": .string(subject)]
    }
}

extension Admin.AcceptedLogins {
    fileprivate func offersMechanism(for kind: ExternalIdentity.Kind) -> Bool {
        switch kind {
        case .token: mechanisms.contains(SaslMechanism.oauthBearer.rawValue)
        case .certificate: asksForCertificates
        case .kerberos: mechanisms.contains(SaslMechanism.gssapi.rawValue)
        }
    }
}
