// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

/// Topics that a tenant offers to others as a whole.
enum ProductsSubject {
    static let definition = Subject(
        api: ProductAPI.self, pages: ProductPages.self,
        contents: [FactorRow.self, ProductTopicView.self],
        jobs: [.productReview, .productEnd],
        indexedMembers: ["domain", "domainKey", "endsAt", "state", "tenant", "topic"],
        searchedMembers: [Product.kind: ["name", "description", "domain", "tags"]],
        confirmations: [.published, .savedAsDraft])
}

extension PageNotice {
    static let published = PageNotice("published", "Published. Other teams can now ask for access.")
    static let savedAsDraft = PageNotice(
        "savedAsDraft", "It is saved as a draft. This page says what it still needs to be published.")
}

package enum ProductPath {
    package static let list = PagePath("products")
    package static let new = PagePath("products", "new")
    package static let gate = PagePath("products", "gate")
    static func publishing(of topic: String) -> PagePath { PagePath("topics", topic, "publish") }
    package static func page(_ product: String) -> PagePath { PagePath("products", product) }
    /// A tab of a product's page, or the target of one of its forms.
    package static func page(_ product: String, _ step: String) -> PagePath { PagePath("products", product, step) }
}

/// The addresses of use cases that products, handovers and the search lead to. A feature serves the pages.
package enum UseCasePath {
    package static let list = PagePath("use-cases")

    package static func page(_ name: String) -> PagePath { PagePath("use-cases", name) }
}
