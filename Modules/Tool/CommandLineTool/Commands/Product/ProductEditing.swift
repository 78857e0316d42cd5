// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import Text

/// A product, and what people say about it.
struct ProductOptions: ParsableArguments {
    @Argument(help: "The product, as tenant.name.")
    var product: String

    @Option(name: .customLong("topic"), help: "One of its topics. Repeat it to name them all.", completion: .topics)
    var topics: [String] = []

    @Option(help: "What it is good for.")
    var description: String?

    @Option(help: ArgumentHelp("The accountable member of the tenant.", valueName: "email"))
    var owner: String?

    @Option(help: "The part of the business that it is about.")
    var domain: String?

    @Option(name: .customLong("tag"), help: "A word by which it is found. Repeat it to name them all.")
    var tags: [String] = []

    @Option(
        help: ArgumentHelp("How long before they lose something its readers are told. Default: 14.", valueName: "days"))
    var noticeDays: Int?

    var edit: ProductEdit {
        var edit = ProductEdit()
        (edit.description, edit.owner, edit.domain, edit.noticeDays) = (description, owner, domain, noticeDays)
        (edit.topics, edit.tags) = (topics.isEmpty ? nil : topics, tags.isEmpty ? nil : tags)
        return edit
    }
}

extension Sentence {
    init(_ product: ProductState) {
        self.init(
            "product \(product.name) is \(product.state == .draft ? "a draft" : product.state.rawValue)",
            ["name": .string(product.name), "state": .string(product.state.rawValue)])
    }
}

struct ProductCreate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Makes the draft of a product, which you own unless you name an owner.",
        discussion: """
            EXAMPLES:
              myelin product create payments.sales --topic payments.orders --topic payments.refunds --domain Sales
            """)

    @OptionGroup var options: ProductOptions
    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        guard options.product.dropFirst().dropLast().contains(".") else {
            throw ValidationError("A product is named tenant.name, such as payments.sales.")
        }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let tenant = String(options.product.prefix { $0 != "." })
        let call = PortalCall(
            ProductEndpoints.createProduct, tenant, query: environment.query,
            body: NewProduct(name: options.product, options.edit))
        try context.show(Sentence(try await portal.call(call)), as: common.output)
    }
}

struct ProductUpdate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "edit", abstract: "Changes what you name of a product, and leaves the rest.",
        discussion: """
            Its readers get the topics that it gains, and notice of those that it loses.

            EXAMPLES:
              myelin product edit payments.sales --owner bob@example.com
              myelin product edit payments.sales --topic payments.orders --topic payments.buyers --share-restricted
            """)

    @OptionGroup var options: ProductOptions

    @Flag(help: "Confirms that its readers get a confidential or personal topic that this adds.")
    var shareRestricted = false

    @Option(help: ArgumentHelp("Moves a draft to this cluster, as the portal calls it.", valueName: "name"))
    var environment: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        var edit = options.edit
        (edit.sharesRestricted, edit.environment) = (shareRestricted, environment)
        let product = try await portal.call(
            PortalCall(ProductEndpoints.editProduct, options.product, body: ProductChange(edit)))
        let sentence = Sentence("changed product \(product.name)", Sentence(product).document)
        try context.show(sentence, as: common.output)
    }
}

struct ProductDelete: DeleteCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Deletes a draft. Its topics stay.",
        discussion: """
            EXAMPLES:
              myelin product delete payments.sales --yes
            """, aliases: ["remove"])
    static let endpoint = ProductEndpoints.deleteProduct
    static let lookup = ProductEndpoints.product

    @Argument(help: "The product, as tenant.name.")
    var product: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(product) }
    var subject: String { "product \(product)" }
    var loss: String { "This deletes the draft \(product)." }
}
