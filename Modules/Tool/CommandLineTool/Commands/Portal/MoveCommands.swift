// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import ClusterSecurity
package import PortalAPI
import Text

/// What a platform administrator moves, and to which tenant.
package struct MoveOptions: ParsableArguments {
    @Argument(help: "Its name, as tenant.name.")
    var name: String

    @Option(help: ArgumentHelp("The tenant that gets it.", valueName: "tenant"), completion: .tenants)
    var to: String

    package init() {}

    package func move(
        _ endpoint: Endpoint<Adoption, Moved>, query: KeyValuePairs<String, String?> = [:], at portal: PortalSession
    ) async throws
        -> Sentence
    {
        let moved = try await portal.call(PortalCall(endpoint, name, query: query, body: Adoption(tenant: to)))
        let advice = moved.name == name ? "" : "; it needs a key: myelin app rotate \(moved.name)"
        return Sentence(
            "\(moved.name) belongs to \(moved.tenant)\(advice)",
            ["name": .string(moved.name), "tenant": .string(moved.tenant)])
    }
}

extension PortalSession {
    /// The applications that lose a topic if another tenant gets it.
    func applications(losing topic: String, in environment: String?) async throws -> [String] {
        try await list(TermsEndpoints.losingApplications, topic, query: ["environment": environment])
            .map(\.application)
    }
}

struct ProductMove: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "move", abstract: "Gives a product to another tenant, with its topics, readers and history.",
        discussion: """
            EXAMPLES:
              myelin product move payments.sales --to finance --dry-run
            """)

    @OptionGroup var options: MoveOptions
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let product = try await portal.call(PortalCall(ProductEndpoints.product, options.name))
        var users: Set<String> = []
        for topic in product.topics where product.tenant != options.to.lowercased() {
            users.formUnion(try await portal.applications(losing: topic, in: product.environment))
        }
        let loss =
            "These applications of \(product.tenant) can no longer write its topics, nor read them unless they have in "
            + "the last 30 days: \(users.sorted().joined(separator: ", "))."
        let change = PortalChange(
            verb: ("give", "gave"), object: "\(product.name) to \(options.to)",
            consequences: users.isEmpty ? [] : [loss],
            call: PortalCall(TermsEndpoints.moveProduct, options.name, body: Adoption(tenant: options.to)),
            fields: ["name": .string(product.name), "tenant": .string(options.to.lowercased())])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}

struct ApplicationMove: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "move", abstract: "Gives another tenant an application's successor, with its access and offsets.",
        discussion: """
            The application's external identities end at once, so that you can bind them to the successor.

            EXAMPLES:
              myelin app move payments.billing --to finance
            """)

    @OptionGroup var options: MoveOptions
    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let old = try await portal.find(
            PortalCall(ApplicationEndpoints.application, options.name, query: environment.query))
        try context.show(
            try await options.move(TermsEndpoints.moveApplication, query: environment.query, at: portal),
            as: common.output)
        guard let old, old.tenant != options.to.lowercased() else { return }
        for identity in old.identities ?? [] {
            context.console.tell(
                "ended the \(identity.external); bind it to the successor: myelin app identity add".printable)
        }
    }
}
