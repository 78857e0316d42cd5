// SPDX-License-Identifier: Apache-2.0

public import ArgumentParser
public import ClusterSecurity
import PortalAPI
import Tenancy
import Text

extension WebhookScheme: ExpressibleByArgument {
    public init?(argument: String) { self.init(rawValue: argument.lowercased()) }
}

/// What makes a new application a sender.
struct SenderOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Let it write this topic and do nothing else, as suits a webhook.", valueName: "topic"))
    var sendsTo: String?

    @Option(help: "Also accept webhooks that are signed with its key in this scheme.")
    var signature: WebhookScheme?

    var sender: Sender? { sendsTo.map { Sender(topic: $0, signature: signature) } }

    func validate() throws {
        if signature != nil, sendsTo == nil { throw ValidationError("--signature needs --sends-to") }
    }
}

extension PortalCall<ApplicationKey> {
    static func create(_ application: ApplicationName, in environment: String?, sender: Sender) -> Self {
        PortalCall(
            ApplicationEndpoints.createSender, application.tenant,
            body: NewSender(
                name: application.name, topic: sender.topic, environment: environment, signature: sender.signature))
    }
}

extension ApplicationKey {
    /// What the form of a webhook or an HTTP client asks for; nil unless the application is a sender.
    var senderText: String? {
        guard let eventsUrl, let secret = clientConfig["sasl.password"] else { return nil }
        return "url=\(eventsUrl)\nuser=\(clientConfig["sasl.username"] ?? name)\nsecret=\(secret)\n"
    }
}

struct ApplicationKeySet: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "set", abstract: "Makes the secret of a service's webhooks the key of a sender.",
        discussion: """
            Stripe and Shopify choose their own secrets. The secret replaces the sender's keys, and is never shown.

            EXAMPLES:
              myelin app key set payments.stripe --secret-file stripe.txt
              pass show stripe | myelin app key set payments.stripe --secret-file - --keep
            """)

    @OptionGroup var application: ApplicationOptions

    @Option(
        help: ArgumentHelp("Take the first line of a file; - is standard input.", valueName: "file"),
        completion: .file())
    var secretFile: String

    @Flag(help: "Keep the present key too, until you end it.")
    var keep = false

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let view = try await portal.call(
            PortalCall(
                ApplicationEndpoints.setSecret, application.name, query: application.environment.query,
                body: SenderSecret(secret: try context.readSecret(from: secretFile), keep: keep)))
        let number = view.keys.last?.number ?? 1
        try context.show(
            Sentence(
                "the secret is key \(number) of \(view.name)",
                ["name": .string(view.name), "number": .number("\(number)")]), as: common.output)
    }
}
