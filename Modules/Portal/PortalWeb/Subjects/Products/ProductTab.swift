// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

/// A page of a product.
enum ProductTab: String, Sendable {
    case overview = "Summary"
    case tables = "Iceberg tables"
    case records = "Records"
    case schemas = "Schemas"
    case contract = "Contract"
    case consumers = "Consumers"
    case partitions = "Partitions"
    case lineage = "Lineage"
    case access = "Grants"
    case terms = "Terms"
    case settings = "Product"

    /// The pages that lead on to the same page of each of the product's topics.
    static let byTopic: [(tab: ProductTab, topicTab: TopicTab)] = [
        (.records, .records), (.schemas, .schema), (.consumers, .consumers), (.partitions, .partitions),
        (.lineage, .lineage),
    ]

    /// Whether a product with one topic has this page beside those of its topic.
    var addsToTopic: Bool { [.contract, .terms, .settings].contains(self) }

    func path(of product: String) -> PagePath {
        switch self {
        case .overview: ProductPath.page(product)
        case .tables: LakePath.tables(of: product)
        case .records, .schemas, .contract, .consumers, .partitions, .lineage:
            ProductPath.page(product, rawValue.lowercased())
        case .access: ProductPath.page(product, "access")
        case .terms: TermsPath.terms(of: product)
        case .settings: ProductPath.page(product, "edit")
        }
    }

    func isOffered(in details: ProductDetails, of service: SelfService) -> Bool {
        switch self {
        case .overview: true
        case .tables: details.hasTables || details.mayEdit && service.lake.access != nil
        case .records, .consumers, .partitions, .lineage:
            !details.topics.isEmpty && (details.role != nil || details.readers.contains(where: \.mayRead))
        case .schemas: !details.topics.isEmpty
        case .access: details.product.isOffered
        case .contract: details.product.state != .retired
        case .terms: details.product.state != .draft
        case .settings: details.mayEdit
        }
    }
}

extension Product {
    var takesReaders: Bool { state == .published && !topics.isEmpty }
}
