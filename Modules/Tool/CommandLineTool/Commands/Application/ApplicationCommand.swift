// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser
package import PortalAPI
package import Tenancy
import Text

struct ApplicationCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "app", abstract: "Manages a tenant's applications and their credentials.",
        discussion: """
            payments.billing may use every topic, group and transactional id that begins with payments.
            With --program it also gets the names that Connect, Debezium or Quix Streams need.

            EXAMPLES:
              myelin app create payments.billing
              myelin app rotate payments.billing --file billing.properties
            """,
        subcommands: [
            ApplicationList.self, ApplicationCreate.self, ApplicationSet.self, ApplicationSettings.self,
            ApplicationKeyCommand.self, ApplicationIdentityCommand.self, ApplicationRotate.self, ApplicationRevoke.self,
            ApplicationDelete.self,
            ApplicationActivityCommand.self, ApplicationMove.self,
        ])
}

/// One application of one cluster.
struct ApplicationOptions: ParsableArguments, EndpointTarget {
    @Argument(help: ArgumentHelp("The application.", valueName: "tenant.name"), completion: .applications)
    var name: String

    @OptionGroup var environment: EnvironmentOptions

    var names: [String] { [name] }
    var query: KeyValuePairs<String, String?> { environment.query }
}

/// Which of the clusters that a portal knows.
package struct EnvironmentOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Cluster, as the portal calls it. Default: the portal's first.", valueName: "name"))
    package var environment: String?

    package var query: KeyValuePairs<String, String?> { ["environment": environment] }

    package init() {}
}

/// Where the settings of a client go.
struct ClientSettingsOptions: ParsableArguments {
    @Option(
        help: """
            properties for Java, librdkafka for kcat -F and clients in C, Python, Go and .NET, or json. Default: the \
            file of the application's program, the address and secret of a sender, or properties for a plain client.
            """)
    var form: ClientForm?

    @Option(
        name: [.customShort("f"), .long],
        help: ArgumentHelp(
            "File to write, for its owner only. Without it the settings are printed.", valueName: "file"),
        completion: .file())
    var file: String?

    /// Prints or writes the settings. The portal returns a password only this once.
    func show(_ key: ApplicationKey, _ deed: String, as format: OutputFormat, in context: CommandEnvironment) throws {
        let settings = ClientSettings(key.clientConfig)
        let programText = form == nil ? key.programSettings?.text ?? key.senderText : nil
        var fields: [JSONMember] = [.init("name", .string(key.name)), .init("principal", .string(key.principal))]
        if let number = key.number { fields.append(.init("number", .number("\(number)"))) }
        if let url = key.httpUrl { fields.append(.init("httpUrl", .string(url))) }
        if let needsGrant = key.needsGrant { fields.append(.init("needsGrant", .boolean(needsGrant))) }
        if let identity = key.identity { fields.append(.init("identity", try JSONValue(parsing: identity.json()))) }
        if let request = key.request {
            fields.append(.init("request", .string(request)))
            let wait =
                "the identity is not bound to \(key.name) until a platform administrator runs: myelin request approve \(request)"
            if format == .table { context.console.note(wait.printable) }
        }
        let advice = (key.advice ?? []).filter { form != .librdkafka || !$0.contains(ClientLogin.javaAllowedURLs) }
        if format == .table { for line in advice { context.console.note(line.printable) } }
        if let url = key.eventsUrl {
            fields.append(.init("eventsUrl", .string(url)))
            if format == .table { context.console.note("\(key.name) sends to \(url)".printable) }
        }
        guard let file else {
            guard format == .table else {
                fields.append(.init("clientConfig", settings.document))
                if let program = key.programSettings { fields.append(.init("programSettings", program.document)) }
                return try context.show(Sentence("", .object(fields)), as: format)
            }
            if let password = key.clientConfig["sasl.password"], password != ProgramSettings.passwordPlaceholder {
                context.console.note("\(deed) \(key.name); its password is shown this once".printable)
            }
            return try context.console.write(Array((programText ?? settings.text(as: form ?? .properties)).utf8))
        }
        if let programText {
            try WholeFile.write(programText, to: file)
        } else {
            try settings.write(as: form ?? .properties, to: file)
        }
        fields.append(.init("file", .string(file)))
        try context.show(
            Sentence("\(deed) \(key.name); what its client needs is in \(file)", .object(fields)), as: format)
    }
}

extension ProgramFile {
    fileprivate var document: JSONValue {
        [
            "fileName": .string(fileName), "text": .string(text),
            "connectorConfig": connectorConfig.map { ClientSettings($0).document } ?? .null,
        ]
    }
}

struct ApplicationCreate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Creates an application, and prints its client settings.",
        discussion: """
            EXAMPLES:
              myelin app create payments.billing --file billing.properties
              myelin app create payments.reports --form librdkafka --file reports.conf
              myelin app create payments.cdc --program debezium --file worker.properties
              myelin app create payments.ledger --token-subject 6f1c2a9e --issuer entra
              myelin app create ci.github --sends-to ci.commits --signature github
              myelin app create payments.audit --output json
            """)

    @OptionGroup var application: ApplicationOptions

    @Option(help: "What the application is. Default: a plain client.")
    var program: Program?

    @OptionGroup var identity: ApplicationIdentityOptions
    @OptionGroup var sending: SenderOptions
    @OptionGroup var settings: ClientSettingsOptions
    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        if program != nil, sending.sender != nil { throw ValidationError("Give --program or --sends-to, not both") }
        // --certificate is the tool's own login, so the application would get a password.
        if let name = common.connection.loginOptions.certificate, name.contains("=") || name.contains("://") {
            throw ValidationError("Name the application's certificate with --certificate-name")
        }
        if identity.wish != nil, sending.sender != nil { throw ValidationError("A sender has a key, and no identity") }
        if ApplicationName(application.name) == nil {
            throw ValidationError("Name the tenant, too: payments.\(application.name)")
        }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        guard let name = ApplicationName(application.name) else { return }
        let environment = application.environment.environment
        let call: PortalCall<ApplicationKey> =
            sending.sender.map { .create(name, in: environment, sender: $0) }
            ?? .create(name, in: environment, as: program, identity: identity.wish)
        let key = try await portal.call(call)
        try settings.show(key, "created application", as: common.output, in: context)
        if key.needsGrant == true, common.output == .table, let topic = sending.sendsTo {
            context.console.note("\(name) cannot send until the owner of \(topic) grants it write access".printable)
            context.console.note("ask with: myelin request access \(name) \(topic) --write --purpose TEXT".printable)
        }
    }
}

/// `tenant.name`, taken apart.
package struct ApplicationName: Hashable, Sendable, CustomStringConvertible {
    package let tenant, name: String
    package var description: String { "\(tenant).\(name)" }

    package init?(_ text: String) {
        let parts = text.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        guard parts.count == 2, !parts[0].isEmpty, !parts[1].isEmpty else { return nil }
        (tenant, name) = (parts[0], parts[1])
    }
}

extension PortalCall<ApplicationKey> {
    package static func create(
        _ application: ApplicationName, in environment: String?, as program: Program? = nil,
        identity: IdentityWish? = nil
    )
        -> Self
    {
        PortalCall(
            ApplicationEndpoints.createApplication, application.tenant,
            body: NewApplication(name: application.name, environment: environment, program: program, identity: identity)
        )
    }
}

struct ApplicationRotate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "rotate", abstract: "Rotates an application's credentials: one new key replaces all others.",
        discussion: """
            The old keys end at once, with their connections. To rotate keys without downtime, use 'myelin app key \
            add'.

            EXAMPLES:
              myelin app rotate payments.billing --file billing.properties
            """)

    @OptionGroup var application: ApplicationOptions
    @OptionGroup var settings: ClientSettingsOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let key = try await portal.call(application.call(ApplicationEndpoints.rotateKey))
        try settings.show(key, "new password for", as: common.output, in: context)
    }
}

struct ApplicationDelete: DeleteCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Deletes an application with its keys, identities and access.",
        discussion: """
            Topics stay as they are.

            EXAMPLES:
              myelin app delete payments.billing
              myelin app delete payments.billing --yes
            """, aliases: ["remove"])
    static let endpoint = ApplicationEndpoints.deleteApplication
    static let lookup = ApplicationEndpoints.application

    @OptionGroup var target: ApplicationOptions
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    var subject: String { "application \(target.name)" }
    var loss: String { "This ends every login of \(target.name), and its access to topics of others." }
}
