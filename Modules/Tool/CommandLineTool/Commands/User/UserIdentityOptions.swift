// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import ClusterSecurity
import Text

/// A user, one external identity, and the dry-run flag.
struct UserIdentityOptions: ParsableArguments {
    @Argument(help: "Name of the user.", completion: .users)
    var user: String

    @Option(help: ArgumentHelp("Value of the token's user claim.", valueName: "subject"))
    var tokenSubject: String?

    @Option(help: ArgumentHelp("Subject of the certificate, or a URI name such as a SPIFFE id.", valueName: "name"))
    var certificateName: String?

    @Option(help: ArgumentHelp("Kerberos principal, with its realm.", valueName: "principal"))
    var kerberosPrincipal: String?

    @Option(help: "Name or iss of the token's issuer, or a CA in the chain. Default: the only issuer or trusted root.")
    var issuer: String?

    @Flag(name: .customLong("dry-run"), help: "Check everything, change nothing.")
    var validateOnly = false

    private var subjects: [(kind: ExternalIdentity.Kind, text: String)] {
        let all: [(ExternalIdentity.Kind, String?)] = [
            (.token, tokenSubject), (.certificate, certificateName), (.kerberos, kerberosPrincipal),
        ]
        return all.compactMap { kind, text in text.map { (kind, $0) } }
    }

    func validate() throws {
        guard subjects.count == 1 else {
            throw ValidationError("Give one of --token-subject, --certificate-name and --kerberos-principal")
        }
    }

    /// The identity to add. A token's issuer must be one that the cluster takes.
    func identity(among logins: Admin.AcceptedLogins) throws -> ExternalIdentity {
        let kind = subjects[0].kind
        guard kind != .kerberos else { return try identity(of: issuer ?? "") }
        let known = kind == .token ? logins.issuers.map(\.iss) : logins.certificateAuthorities
        let advice = known.filter { !$0.isEmpty }.map { "The cluster takes: \($0)" }
        guard let typed = typedIssuer(logins.issuers) else {
            guard known.count == 1, !known[0].isEmpty else { throw Failure("--issuer is missing", advice: advice) }
            return try identity(of: known[0])
        }
        let identity = try identity(of: typed)
        guard kind == .certificate || known.contains(identity.issuer) || known.contains("") else {
            throw Failure(
                "the cluster takes no tokens of '\(typed)'", advice: advice + ["See docs/guides/identities.md."])
        }
        return identity
    }

    /// The identity to remove, which the cluster need not take any more.
    func identity(among own: [ExternalIdentity], issuers: [Admin.AcceptedIssuer]) throws -> ExternalIdentity {
        let matches = try own.filter {
            try $0.kind == subjects[0].kind && $0 == identity(of: typedIssuer(issuers) ?? $0.issuer)
        }
        guard matches.count == 1 else {
            throw Failure(
                matches.isEmpty ? "user '\(user)' has no such identity" : "--issuer is missing",
                advice: own.map { "The user has: \($0)" })
        }
        return matches[0]
    }

    func report(_ verb: String, _ conditional: String, _ identity: ExternalIdentity, _ preposition: String) -> Sentence
    {
        Sentence(
            "\(validateOnly ? conditional : verb) \(identity) \(preposition) user \(user)",
            [
                "user": .string(user), "kind": .string(identity.kind.rawValue), "issuer": .string(identity.issuer),
                "subject": .string(identity.subject), verb: .boolean(!validateOnly),
            ])
    }

    /// A portal makes the bindings of its applications match its own list.
    func warnOfPortal(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let roles = try await node.client.user(named: user)?.roles ?? []
        guard roles.contains(where: { Principal.role($0).teamOfRole != nil || $0 == SecurityImage.sendersRole })
        else { return }
        context.console.tell(
            "'\(user)' is an application of the portal, which ends a binding that it has not approved, and suspends "
                + "one that is removed",
            advice: ["Change it with: myelin app identity"])
    }

    /// `--issuer`, with the name of a token's issuer replaced by its `iss` claim.
    private func typedIssuer(_ issuers: [Admin.AcceptedIssuer]) -> String? {
        guard let issuer, subjects[0].kind == .token else { return issuer }
        return issuers.first { $0.name.lowercased() == issuer.lowercased() }?.iss ?? issuer
    }

    private func identity(of issuer: String) throws -> ExternalIdentity {
        do {
            return try ExternalIdentity(checking: subjects[0].kind, issuer: issuer, subject: subjects[0].text)
        } catch {
            throw Failure(error.description)
        }
    }
}
