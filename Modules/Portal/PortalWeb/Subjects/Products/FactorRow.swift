// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

/// A product's SLOs beside their measured values, and below them the quality checks that it fails.
struct FactorRow: PageContent {
    static let template = Template("factor-row", PackageResources.factor_row_mustache)

    struct Gap: Sendable {
        let missing, factor: String
        /// Whether it keeps a draft from being published.
        var isNeeded = false
        /// Only for accounts that can mend it.
        var mend: PageLink?
    }

    let score: Tag
    let summary: String?
    var promises: TableView?
    var gaps: [Gap] = []
    var publishing: PostButton?
    let gateHref = ProductPath.gate
}

extension ProductPages {
    func factorRow(_ details: ProductDetails, _ visit: Visit) -> FactorRow {
        let (product, holding) = (details.product, details.gaps.holding)
        let blocking = product.state == .draft ? details.gate.filter { !holding.contains($0) } : []
        let gaps = details.gaps.map {
            FactorRow.Gap(
                missing: $0.text, factor: $0.factor.rawValue, isNeeded: blocking.contains($0.factor),
                mend: details.mayEdit ? remedy(for: $0, of: product) : nil)
        }
        var sentences = [String]()
        if !details.isCurrent { sentences.append("Its cluster cannot be asked now, so this is the last assessment.") }
        let isReady = blocking.isEmpty && !product.topics.isEmpty
        if product.state == .draft {
            sentences.append(isReady ? "It is ready to be published." : "Only the team sees it until it is published.")
        }
        let promises = TableView(promises: details.objectives, namingTopics: product.topics.count > 1)
        let score = "\(holding.count) of \(Factor.allCases.count) checks passed"
        var row = FactorRow(
            score: Tag(score, gaps.isEmpty ? .good : .neutral),
            summary: sentences.isEmpty ? nil : sentences.joined(separator: " "), promises: promises, gaps: gaps)
        if product.state == .draft, isReady, details.mayEdit {
            row.publishing = PostButton(
                csrf: visit.session.csrfToken, label: "Publish", href: ProductPath.page(product.name, "publish"),
                style: "")
        }
        return row
    }

    private func remedy(for gap: FactorGap, of product: Product) -> PageLink? {
        func link(_ label: String, _ path: (String) -> PagePath) -> PageLink? {
            gap.topic.map { PageLink(label, href(path($0), in: product.environment)) }
        }
        return switch gap.remedy {
        case nil: nil
        case .product: PageLink("Change the product", ProductTab.settings.path(of: product.name))
        case .team: PageLink("Name a contact", TenantPath.edit(product.tenant))
        case .useCases: PageLink("Use cases", UseCasePath.list)
        case .topic: link("Open the topic", TopicPath.page)
        case .settings: link("Change the topic", TopicPath.edit)
        case .schema: link("Edit the schema") { SchemaPath.change(of: $0, "value") }
        case .validation: link("Change the rules") { SchemaPath.rules(of: $0, "value") }
        case .objectives: link("Open its SLOs") { CompletenessPath.objectives(of: $0) }
        }
    }
}
