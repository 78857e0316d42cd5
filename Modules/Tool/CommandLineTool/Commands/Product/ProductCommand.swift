// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import Text

struct ProductCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "product", abstract: "Data products: topics that a team offers to others.",
        discussion: """
            EXAMPLES:
              myelin product list --domain sales
              myelin product create payments.sales --topic payments.orders --description 'Every paid order'
              myelin product publish payments.sales
            """,
        subcommands: [
            ProductList.self, ProductDescribe.self, ProductCreate.self, ProductUpdate.self, ProductPublish.self,
            ProductExport.self, ProductImport.self,
            ProductAccess.self, ProductDeprecate.self, ProductRetire.self, ProductDelete.self, ProductGateCommand.self,
            ProductTermsCommand.self, ProductHistory.self, ProductAnnounce.self, ProductWithdraw.self,
            ProductAccept.self,
            ProductMove.self,
        ])
}

struct ProductList: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists the products that you may see, with the factors that they lack.",
        discussion: """
            EXAMPLES:
              myelin product list --domain sales --state published
              myelin product list --search refunds
            """)

    @Option(help: ArgumentHelp("Words of the name, the description, the domain or a tag.", valueName: "words"))
    var search: String?

    @Option(help: "Only those of this domain.")
    var domain: String?

    @Option(help: "Only those of this tenant.", completion: .tenants)
    var tenant: String?

    @Option(help: "Only those that are draft, published, deprecated or retired.")
    var state: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let products = try await portal.list(
            ProductEndpoints.products, query: ["search": search, "domain": domain, "tenant": tenant, "state": state])
        try context.show(ProductListReport(products: products), as: common.output)
    }
}

private struct ProductListReport: Report {
    let products: [ProductView]

    var document: JSONValue { ["products": .array(products.map(\.document))] }

    func lines(on terminal: Terminal) -> [String] {
        guard !products.isEmpty else { return ["no products"] }
        var table = Table([.text("PRODUCT"), .text("STATE"), .text("DOMAIN"), .text("OWNER"), .text("NOT YET")])
        for product in products {
            let lacking = Factor.allCases.filter { !product.factors[$0].holds }.map(\.rawValue).joined(separator: ", ")
            table.add([product.name, product.state.rawValue, product.domain, product.owner, lacking].map { Cell($0) })
        }
        return table.lines(on: terminal)
    }
}

struct ProductDescribe: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "describe", abstract: "Shows a product's factors with what is missing, and its readers.",
        discussion: """
            EXAMPLES:
              myelin product describe payments.sales
            """, aliases: ["show"])

    @Argument(help: "The product, as tenant.name.")
    var product: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let report = ProductReport(product: try await portal.call(PortalCall(ProductEndpoints.product, product)))
        try context.show(report, as: common.output)
    }
}

private struct ProductReport: Report {
    let product: ProductView

    var document: JSONValue {
        let readers: [JSONValue] = (product.readers ?? []).map {
            [
                "application": .string($0.application), "tenant": .string($0.tenant),
                "lastRead": .optional($0.lastRead?.text), "request": .optional($0.request),
                "move": .optional($0.move?.rawValue), "masked": $0.masked.map { .boolean($0) } ?? .null,
            ]
        }
        return product.document.adding(["readers": .array(readers)])
    }

    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        func add(_ title: String, _ texts: [String], _ style: TextStyle = .plain) {
            for (place, text) in texts.enumerated() where !text.isEmpty {
                facts.add(place == 0 ? title : "", Cell(text, style))
            }
        }
        for (title, text) in [
            ("product", product.name), ("state", product.state.rawValue), ("until", product.until?.text ?? ""),
            ("successor", product.successor ?? ""), ("owner", product.owner), ("description", product.description),
            ("domain", product.domain), ("tags", product.tags.joined(separator: ", ")),
        ] { add(title, [text]) }
        add("topics", product.topics)
        for factor in Factor.allCases {
            let view = product.factors[factor]
            add(factor.rawValue, view.holds ? ["holds"] : view.missing, view.holds ? .good : .warning)
        }
        add("readers", (product.readers ?? []).map(\.line))
        return facts.lines(on: terminal)
    }
}

extension ProductReaderView {
    fileprivate var line: String {
        let read = lastRead.map { "last read at \($0.text)" } ?? "no read in 30 days"
        return "\(application)\(masked.map { $0 ? " (masked)" : " (full)" } ?? ""): \(read)"
            + (move.map { ", \($0.rawValue.replacing("-", with: " "))" } ?? "")
    }
}

extension ProductView {
    fileprivate var document: JSONValue {
        let verdicts: [(String, JSONValue)] = Factor.allCases.map {
            ($0.rawValue, ["holds": .boolean(factors[$0].holds), "missing": .strings(factors[$0].missing)])
        }
        return [
            "name": .string(name), "tenant": .string(tenant), "environment": .string(environment),
            "state": .string(state.rawValue), "owner": .string(owner), "description": .string(description),
            "domain": .string(domain), "tags": .strings(tags), "topics": .strings(topics),
            "until": .optional(until?.text), "successor": .optional(successor), "factors": JSONValue(verdicts),
        ]
    }
}
