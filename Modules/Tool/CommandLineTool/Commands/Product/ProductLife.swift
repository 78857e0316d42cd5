// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import Text

struct ProductPublish: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "publish", abstract: "Publishes a draft that passes the gate, or takes a deprecation back.",
        discussion: """
            EXAMPLES:
              myelin product publish payments.sales
            """)

    @Argument(help: "The product, as tenant.name.")
    var product: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = PortalCall(ProductEndpoints.publishProduct, product)
        try context.show(Sentence(try await portal.call(call)), as: common.output)
    }
}

struct ProductAccess: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "access", abstract: "Asks that an application, or you, may read all topics of a product.",
        discussion: """
            The administrators of the product's tenant decide. A later --expires extends an access.

            EXAMPLES:
              myelin product access shop.reports payments.sales --purpose 'daily sales'
            """)

    @Argument(help: "The application that is to get access, or me.", completion: .applications)
    var application: String

    @Argument(help: "The product, as tenant.name.")
    var product: String

    @Flag(help: "Ask for the values of masked fields too.")
    var unmasked = false

    @Option(help: "Why, for those who decide.")
    var purpose: String

    @Option(help: ArgumentHelp("The last day. Default: until it is revoked.", valueName: "date"))
    var expires: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let wish = ProductAccessWish(application: application.orMe, purpose: purpose, masked: unmasked ? false : nil)
        let state = try await portal.call(
            PortalCall(ProductEndpoints.requestProduct, product, body: wish)
                .adding(unchecked: ["expires": .optional(expires)]))
        try context.show(RequestStateReport(requests: [state]), as: common.output)
    }
}

struct ProductDeprecate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "deprecate", abstract: "Tells a product's readers when it ends, and where to move.",
        discussion: """
            After its last day the product is retired, and access to it ends.

            EXAMPLES:
              myelin product deprecate payments.sales --until 2099-06-30 --successor payments.sales-v2
            """)

    @Argument(help: "The product, as tenant.name.")
    var product: String

    @Option(help: ArgumentHelp("Its last day.", valueName: "date"))
    var until: String

    @Option(help: ArgumentHelp("A published product to move to.", valueName: "product"))
    var successor: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = PortalCall(ProductEndpoints.deprecateProduct, product)
            .adding(unchecked: ["until": .string(until), "successor": .optional(successor)])
        try context.show(Sentence(try await portal.call(call)), as: common.output)
    }
}

struct ProductRetire: DeleteCommand {
    static let configuration = CommandConfiguration(
        commandName: "retire", abstract: "Ends a product and all access to it, after notice if it has readers.",
        discussion: """
            EXAMPLES:
              myelin product retire payments.sales --yes
            """)
    static let endpoint = ProductEndpoints.retireProduct
    static let lookup = ProductEndpoints.product
    static let verb = "retire"

    @Argument(help: "The product, as tenant.name.")
    var product: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(product) }
    var subject: String { "product \(product)" }
    var loss: String { "This ends all access to the product \(product), and it cannot be published again." }
}

struct ProductGateCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "gate", abstract: "Shows or sets the factors that a draft needs to be published.",
        discussion: """
            Only platform administrators set them. There are manageable, understandable, composable, reliable, \
            measurable, available and valuable.

            EXAMPLES:
              myelin product gate
              myelin product gate manageable understandable composable reliable
              myelin product gate none
            """)

    @Argument(help: "All factors to demand, or none.")
    var factors: [String] = []

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let wanted = factors.flatMap { $0.lowercased().split(separator: ",") }.map(String.init)
        let call =
            factors.isEmpty
            ? PortalCall(ProductEndpoints.gate)
            : PortalCall(ProductEndpoints.setGate).adding(unchecked: [
                "factors": .strings(wanted == ["none"] ? [] : wanted)
            ]
            )
        let needed = try await portal.call(call).factors.map(\.rawValue)
        let text = needed.isEmpty ? "publishing needs no factor" : "publishing needs: \(needed.joined(separator: ", "))"
        try context.show(Sentence(text, ["factors": .strings(needed)]), as: common.output)
    }
}
