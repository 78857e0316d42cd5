// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy

struct ProductAPI: SubjectAPI {
    let service: SelfService

    var routes: [Route] {
        [
            Route(ProductEndpoints.products, use: products)
                .offered(on: ProductPath.list, by: "product list"),
            Route(ProductEndpoints.createProduct, use: createProduct)
                .offered(on: ProductPath.new, by: "product create"),
            Route(ProductEndpoints.product, use: product)
                .offered(
                    on: ProductPath.page(":product"), ProductPath.page(":product", "access"), by: "product describe"),
            Route(ProductEndpoints.editProduct, use: editProduct)
                .offered(on: ProductPath.page(":product", "edit"), by: "product edit"),
            Route(ProductEndpoints.deleteProduct, use: deleteProduct)
                .offered(on: ProductPath.page(":product", "delete"), by: "product delete"),
            Route(ProductEndpoints.publishProduct, use: publishProduct)
                .offered(on: ProductPath.page(":product", "publish"), by: "product publish"),
            Route(ProductEndpoints.deprecateProduct, use: deprecateProduct)
                .offered(on: ProductPath.page(":product", "deprecate"), by: "product deprecate"),
            Route(ProductEndpoints.retireProduct, use: retireProduct)
                .offered(on: ProductPath.page(":product", "retire"), by: "product retire"),
            Route(ProductEndpoints.requestProduct, use: requestProduct)
                .offered(on: ProductPath.page(":product", "access"), by: "product access"),
            Route(ProductEndpoints.gate, use: gate)
                .offered(on: ProductPath.gate, by: "product gate"),
            Route(ProductEndpoints.setGate, use: setGate)
                .offered(on: ProductPath.gate, by: "product gate"),
        ]
    }

    private func products(_ call: Call) async throws -> OK<List<ProductView>> {
        let (start, count) = try call.page()
        var query = ProductQuery()
        (query.search, query.tenant, query.domain) = (call.query(.search), call.query(.tenant), call.query(.domain))
        if let state = try call.choice(Product.State.self, .productState) { query.states = [state] }
        let page = try await service.products.list(query, from: start, atMost: count, for: call.account).page
        return OK(List(page) { ProductView($0.product, lacking: $0.gaps) })
    }

    private func createProduct(_ call: Call, _ new: NewProduct) async throws -> Created<ProductState> {
        let product = try await service.products.create(
            new.name, of: call.path("tenant"), in: call.query(.environment), new.edit, by: call.account)
        return Created(ProductState(product))
    }

    private func product(_ call: Call) async throws -> OK<ProductView> {
        let details = try await service.products.details(ofProduct: call.path("product"), for: call.account)
        var view = ProductView(details.product, lacking: details.gaps)
        view.successor = details.successor?.name
        view.readers = details.readers.map {
            ProductReaderView(
                application: $0.application, tenant: $0.tenant.person == nil ? $0.tenant : "",
                lastRead: $0.readAt.map(Moment.init),
                request: $0.request, move: details.product.state == .deprecated ? $0.move(at: .now) : nil,
                masked: $0.mayRead ? $0.isMasked : nil)
        }
        return OK(view, version: try details.product.version())
    }

    private func editProduct(_ call: Call, _ change: ProductChange) async throws -> OK<ProductState> {
        let name = try call.path("product")
        call.requireVersion(of: Product.self, name)
        let product = try await service.products.update(name, change.edit, by: call.account)
        return OK(ProductState(product), version: try product.version())
    }

    private func deleteProduct(_ call: Call) async throws -> Done {
        // A version that does not match would tell an outsider of the draft.
        let name = try await service.products.product(call.path("product"), for: call.account).name
        call.requireVersion(of: Product.self, name)
        try await service.products.delete(name, by: call.account)
        return Done()
    }

    private func publishProduct(_ call: Call) async throws -> OK<ProductState> {
        OK(ProductState(try await service.products.publish(call.path("product"), by: call.account)))
    }

    private func deprecateProduct(_ call: Call, _ end: Deprecation) async throws -> OK<ProductState> {
        let product = try await service.products.deprecate(
            call.path("product"), until: end.until.timestamp, successor: end.successor, by: call.account)
        return OK(ProductState(product))
    }

    private func retireProduct(_ call: Call) async throws -> OK<ProductState> {
        OK(ProductState(try await service.products.retire(call.path("product"), by: call.account)))
    }

    private func requestProduct(_ call: Call, _ wish: ProductAccessWish) async throws -> Accepted<RequestState> {
        if wish.application == nil, wish.masked == false { throw TopicAccess.onlyMaskedReads }
        let request = try await service.products.requestAccess(
            toProduct: call.path("product"), for: wish.application, isMasked: wish.masked ?? false,
            purpose: wish.purpose,
            expiresAt: wish.expires?.timestamp, by: call.account)
        return Accepted(try await service.grants.state(of: request, for: call.account))
    }

    private func gate(_ call: Call) async throws -> OK<GateView> {
        OK(GateView(factors: try await service.products.productGate().factors))
    }

    private func setGate(_ call: Call, _ gate: GateView) async throws -> OK<GateView> {
        OK(GateView(factors: try await service.products.setProductGate(gate.factors, by: call.account).factors))
    }
}
