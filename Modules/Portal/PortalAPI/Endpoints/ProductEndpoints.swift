// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

package enum ProductEndpoints {
    package static let products = Endpoint<NoContent, List<ProductView>>(
        .get, "products", "The catalogue of products, with their factors as last assessed", .account,
        query: [.search, .tenant, .domain, .productState] + .paging)
    package static let createProduct = Endpoint<NewProduct, ProductState>(
        .post(retry: .resumed), "tenants/{tenant}/products", "Create the draft of a product", .developer,
        query: [.environment])
    package static let product = Endpoint<NoContent, ProductView>(
        .get, "products/{product}", "One product, with its factors and its readers", .account)
    package static let editProduct = Endpoint<ProductChange, ProductState>(
        .patch(retry: .resumed), "products/{product}", "Change a product", .developer, isVersioned: true)
    package static let deleteProduct = Endpoint<NoContent, NoContent>(
        .delete, "products/{product}", "Delete a draft", .developer, isVersioned: true)
    package static let publishProduct = Endpoint<NoContent, ProductState>(
        .post(retry: .resumed), "products/{product}/publish", "Publish a draft, or undo a deprecation", .developer)
    package static let deprecateProduct = Endpoint<Deprecation, ProductState>(
        .post(retry: .resumed), "products/{product}/deprecate", "Announce a product's end; its owner may, too", .admin)
    package static let retireProduct = Endpoint<NoContent, ProductState>(
        .post(retry: .resumed), "products/{product}/retire", "End a product and all access to it; its owner may, too",
        .admin)
    package static let requestProduct = Endpoint<ProductAccessWish, RequestState>(
        .post(retry: .resumed), "products/{product}/access",
        "Ask to read a whole product, for an application or for oneself", .developer)
    package static let gate = Endpoint<NoContent, GateView>(
        .get, "product-gate", "The factors that publishing needs", .account)
    package static let setGate = Endpoint<GateView, GateView>(
        .put, "product-gate", "Demand other factors for publishing", .platformAdmin)
}

extension Parameter {
    package static let domain = Parameter(name: "domain", meaning: "Only those of this domain, in any letter case")
    package static let productState = Parameter("state", Product.State.self, meaning: "Only those in this state")
}
