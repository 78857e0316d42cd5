// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

struct ProductPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(ProductPath.list, showProducts),
            .get(ProductPath.new, showNewProduct),
            .post(ProductPath.new, createProduct),
            .get(ProductPath.gate, showGate),
            .post(ProductPath.gate) { visit in
                let factors = Factor.allCases.filter { visit.values.filled($0.rawValue) != nil }
                _ = try await service.products.setProductGate(factors, by: visit.account)
                return .seeOther(ProductPath.gate, .saved)
            },
            .get(ProductPath.page(":product"), showProduct),
            .get(ProductPath.page(":product", "access"), showProductAccess),
            .post(ProductPath.page(":product", "access"), askForProduct),
            .get(ProductPath.page(":product", "edit"), showProductSettings),
            .post(ProductPath.page(":product", "edit"), editProduct),
            .post(ProductPath.page(":product", "publish")) { visit in
                .seeOther(
                    ProductPath.page(try await service.products.publish(visit.part("product"), by: visit.account).name))
            },
            .post(ProductPath.page(":product", "deprecate"), deprecateProduct),
            .post(ProductPath.page(":product", "retire")) { visit in
                let name = try visit.part("product")
                try visit.requireConfirmation(of: name)
                return .seeOther(ProductPath.page(try await service.products.retire(name, by: visit.account).name))
            },
            .post(ProductPath.page(":product", "delete")) { visit in
                try await service.products.delete(visit.part("product"), by: visit.account)
                return .seeOther(ProductPath.list, .deleted)
            },
        ] + PublishingPages(self).routes
            + ProductTab.byTopic.map { tab, topicTab in
                .get(tab.path(of: ":product")) { try await showTopics(tab, topicTab, $0) }
            }
    }

    @Sendable private func showGate(_ visit: Visit) async throws -> PageAnswer {
        let needed = try await service.products.productGate().factors
        let head = PageHead(
            heading: "What publishing needs",
            intro: "The portal runs seven quality checks on each product. A product that is published stays so.")
        guard visit.account.isPlatformAdmin else {
            let rows: [[TableView.Cell]] = Factor.allCases.map {
                [.init($0.title, tags: needed.contains($0) ? [Tag("needed", .good)] : []), .init($0.meaning)]
            }
            let table = TableView(columns: [.text("Check"), .text("Passes when")], rows: rows)
            let text = "The platform’s administrators decide which of them a draft needs."
            return .page(PageView(head, at: .products, [Panel("Quality checks", text: text, [table])]))
        }
        let fields = Factor.allCases.map {
            FormField.checkbox($0.rawValue, $0.title, isOn: needed.contains($0), help: $0.meaning)
        }
        let form = FormView(
            heading: "", action: ProductPath.gate, csrf: visit.session.csrfToken,
            groups: [.init(title: "A draft has to be", fields: fields)], submit: "Save", isPart: true)
        return .page(PageView(head, at: .products, [form]))
    }
}

extension Factor {
    var title: String { rawValue.prefix(1).uppercased() + rawValue.dropFirst() }
}

extension Product {
    /// Empty for a published product, since that is what people expect.
    var stateTags: [Tag] {
        state == .published ? [] : [Tag(Words.capitalized(state.rawValue), state == .deprecated ? .warning : .neutral)]
    }
}
