// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy

struct ProductAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(ProductEndpoints.products) { call in
            let (start, count) = try call.page()
            var query = ProductQuery()
            (query.search, query.tenant, query.domain) = (call.query(.search), call.query(.tenant), call.query(.domain))
            if let state = try call.choice(Product.State.self, .productState) { query.states = [state] }
            let page = try await service.products.list(query, from: start, atMost: count, for: call.account).page
            return OK(List(page) { ProductView($0.product, lacking: $0.gaps) })
        }
        .offered(on: ProductPath.list, by: "product list")
        Route(ProductEndpoints.createProduct) { call, new in
            let product = try await service.products.create(
                new.name, of: call.path("tenant"), in: call.query(.environment), new.edit, by: call.account)
            return Created(ProductState(product))
        }
        .offered(on: ProductPath.new, by: "product create")
        Route(ProductEndpoints.product, use: product)
            .offered(
                on: ProductPath.page(":product"), ProductPath.page(":product", "access"), by: "product describe")
        Route(ProductEndpoints.editProduct) { call, change in
            let name = try call.path("product")
            call.requireVersion(of: Product.self, name)
            let product = try await service.products.update(name, change.edit, by: call.account)
            return OK(ProductState(product), version: try product.version())
        }
        .offered(on: ProductPath.page(":product", "edit"), by: "product edit")
        Route(ProductEndpoints.deleteProduct) { call in
            // A version that does not match would tell an outsider of the draft.
            let name = try await service.products.product(call.path("product"), for: call.account).name
            call.requireVersion(of: Product.self, name)
            try await service.products.delete(name, by: call.account)
            return Done()
        }
        .offered(on: ProductPath.page(":product", "delete"), by: "product delete")
        Route(ProductEndpoints.publishProduct) { call in
            OK(ProductState(try await service.products.publish(call.path("product"), by: call.account)))
        }
        .offered(
            on: ProductPath.page(":product", "publish"), ProductPath.publishing(of: ":topic"), by: "product publish")
        Route(ProductEndpoints.deprecateProduct) { call, end in
            let product = try await service.products.deprecate(
                call.path("product"), until: end.until.timestamp, successor: end.successor, by: call.account)
            return OK(ProductState(product))
        }
        .offered(on: ProductPath.page(":product", "deprecate"), by: "product deprecate")
        Route(ProductEndpoints.retireProduct) { call in
            OK(ProductState(try await service.products.retire(call.path("product"), by: call.account)))
        }
        .offered(on: ProductPath.page(":product", "retire"), by: "product retire")
        Route(ProductEndpoints.requestProduct) { call, wish in
            if wish.application == nil, wish.masked == false { throw TopicAccess.onlyMaskedReads }
            let request = try await service.products.requestAccess(
                toProduct: call.path("product"), for: wish.application, isMasked: wish.masked,
                purpose: wish.purpose,
                expiresAt: wish.expires?.timestamp, by: call.account)
            return Accepted(try await service.grants.state(of: request, for: call.account))
        }
        .offered(on: ProductPath.page(":product", "access"), by: "product access")
        Route(ProductEndpoints.gate) { call in
            OK(GateView(factors: try await service.products.productGate().factors))
        }
        .offered(on: ProductPath.gate, by: "product gate")
        Route(ProductEndpoints.setGate) { call, gate in
            OK(GateView(factors: try await service.products.setProductGate(gate.factors, by: call.account).factors))
        }
        .offered(on: ProductPath.gate, by: "product gate")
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
}
