// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import ClusterSecurity
import PortalAPI
import Text

/// An external identity for an application.
struct ApplicationIdentityOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Log in with the tokens that have this user claim.", valueName: "subject"))
    var tokenSubject: String?

    @Option(help: ArgumentHelp("Log in with a certificate that has this subject or URI name.", valueName: "name"))
    var certificateName: String?

    @Option(help: ArgumentHelp("Log in as this Kerberos principal, with its realm.", valueName: "principal"))
    var kerberosPrincipal: String?

    @Option(help: "The name or iss of the token's issuer, or the certificate's CA. Default: the cluster's only one.")
    var issuer: String?

    @Option(help: ArgumentHelp("The token endpoint or token file to put into the settings.", valueName: "url"))
    var tokenUrl: String?

    @Option(help: "Why, for the platform administrator who approves the identity.")
    var purpose: String?

    private var subjects: [(kind: ExternalIdentity.Kind, subject: String)] {
        let given: [(ExternalIdentity.Kind, String?)] = [
            (.token, tokenSubject), (.certificate, certificateName), (.kerberos, kerberosPrincipal),
        ]
        return given.compactMap { kind, subject in subject.map { (kind, $0) } }
    }

    var wish: IdentityWish? {
        subjects.first.map {
            IdentityWish(kind: $0.kind, issuer: issuer, subject: $0.subject, tokenUrl: tokenUrl, purpose: purpose)
        }
    }

    static let choice = ValidationError("Give one of --token-subject, --certificate-name and --kerberos-principal")

    func validate() throws {
        let hasDetails = issuer != nil || tokenUrl != nil || purpose != nil
        if subjects.count > 1 || subjects.isEmpty && hasDetails { throw Self.choice }
    }
}

struct ApplicationIdentityCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "identity", abstract: "Lets an application log in with a token, a certificate or Kerberos.",
        discussion: """
            EXAMPLES:
              myelin app identity add shop.billing --certificate-name CN=billing,O=Shop
              myelin app identity end shop.billing 1
            """,
        subcommands: [ApplicationIdentityList.self, ApplicationIdentityAdd.self, ApplicationIdentityEnd.self])
}

struct ApplicationIdentityList: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists the identities of an application, and those that wait for an approval.",
        discussion: """
            EXAMPLES:
              myelin app identity list shop.billing
            """)
    static let endpoint = IdentityEndpoints.list
    static let format = ListFormat<IdentityView>(
        "identities", whenEmpty: "{name} has no identities",
        columns: ["IDENTITY", "KIND", "SUBJECT", "ISSUER", "STATE"]
    ) {
        let state = $0.request.map { "request \($0) is open" } ?? $0.trouble.map { "not ready: \($0)" } ?? "bound"
        return [$0.number.map(String.init) ?? "-", $0.kind.rawValue, $0.subject, $0.issuer, state]
    }

    @OptionGroup var target: ApplicationOptions
    @OptionGroup var common: CommonPortalOptions
}

struct ApplicationIdentityAdd: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "add", abstract: "Binds an identity to an application, and prints the client settings for it.",
        discussion: """
            A platform administrator has to approve the identity, unless its prefix is delegated to the tenant. The \
            application's other logins stay.

            EXAMPLES:
              myelin app identity add shop.billing --token-subject 6f1c2a9e --issuer entra
              myelin app identity add shop.billing --certificate-name spiffe://shop/billing
              myelin app identity add shop.billing --kerberos-principal billing@EXAMPLE.COM
            """)

    @OptionGroup var application: ApplicationOptions
    @OptionGroup var identity: ApplicationIdentityOptions
    @OptionGroup var settings: ClientSettingsOptions
    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        if identity.wish == nil { throw ApplicationIdentityOptions.choice }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        guard let wish = identity.wish else { return }
        let key = try await portal.call(
            PortalCall(IdentityEndpoints.add, application.name, query: application.query, body: wish))
        let deed = key.request == nil ? "bound an identity to" : "asked for an identity of"
        try settings.show(key, deed, as: common.output, in: context)
    }
}

struct ApplicationIdentityEnd: DeleteCommand {
    static let configuration = CommandConfiguration(
        commandName: "end",
        abstract: "Ends one identity of an application, and closes the connections that logged in with it.",
        discussion: """
            EXAMPLES:
              myelin app identity end shop.billing 1
              myelin app identity end shop.billing 1 --yes
            """)
    static let endpoint = IdentityEndpoints.end
    static let lookup = IdentityEndpoints.identity
    static let verb = "revoke"

    @OptionGroup var application: ApplicationOptions

    @Argument(help: "Number of the identity, as 'myelin app identity list' shows it.")
    var number: Int

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(application.name, "\(number)", query: application.query) }
    var subject: String { "identity \(number) of \(application.name)" }
    var loss: String { "Whatever still logs in with \(subject) is cut off." }
}
