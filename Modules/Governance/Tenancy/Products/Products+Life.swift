// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The factors that a product needs to be published.
public struct ProductGate: Row {
    public static let kind = "product-gate"
    fileprivate static let standard = ProductGate(factors: [.manageable, .understandable, .composable])

    /// In the order of `Factor.allCases`.
    public var factors: [Factor]
    public var id: String { "gate" }
}

extension Products {
    public func gate() throws -> ProductGate { try find(ProductGate.self, ProductGate.standard.id) ?? .standard }

    func requireAnswering(for product: Product, _ account: Account) throws {
        guard try !answers(for: product, account) else { return }
        throw TenancyRefusal.forbidden(needs: "the product's owner, or the role 'admin' in tenant '\(product.tenant)'")
    }
}

// From a draft to retirement.
extension Products<Draft> {
    /// A request has a grant for each topic, and a notice for each webhook. This many still fit into one change.
    private static var endedRequestCountMax: Int { 10 }

    /// Products that are published already stay so.
    public mutating func setGate(_ factors: [Factor], by account: Account) throws -> ProductGate {
        try account.checkIsPlatformAdmin()
        let gate = ProductGate(factors: Factor.allCases.filter(factors.contains))
        put(gate)
        return gate
    }

    /// Publishes a draft that passes the gate, or takes a deprecation back.
    ///
    /// - Parameters:
    ///   - seen: The row as it was when the portal gathered the facts.
    ///   - gaps: What those facts lack.
    public mutating func publish(_ seen: Product, lacking gaps: [FactorGap], by account: Account) throws
        -> Product
    {
        var product = try product(seen.name, for: account, as: .developer)
        switch product.state {
        case .published: return product
        case .retired: throw TenancyRefusal.conflict(.wrongState, "product '\(product.name)' is retired")
        case .deprecated:
            try requireAnswering(for: product, account)
            try tellReaders(ofContinued: product)
            (product.deprecatedAt, product.endsAt, product.successor) = (nil, nil, nil)
        case .draft:
            guard product == seen else {
                throw TenancyRefusal.conflict(.busy, "the product was changed meanwhile: try again")
            }
            try checkGate(for: product, lacking: gaps)
            product.publishedAt = now
        }
        product.state = .published
        put(product)
        return product
    }

    /// Announces a product's end, or changes the end or the successor.
    public mutating func deprecate(
        _ name: String, until end: Timestamp, successor: String?, by account: Account
    ) throws -> Product {
        var product = try offeredProduct(name, endedBy: account)
        guard end > now else { throw TenancyRefusal.invalid(field: "until", "is in the past", validValue: "") }
        let earliest = min(now.advanced(byDays: product.noticeDays), product.endsAt ?? Timestamp(.max))
        let loss = TermDifference(from: "", to: Promise(.end, TermKind.retired))
        if end < earliest, try !draft.terms.dependants(of: product, on: [loss]).isEmpty {
            throw TenancyRefusal.invalid(
                field: "until", "has to leave the product's readers their notice period of \(product.noticeDays) days",
                validValue: earliest.dayText)
        }
        product.successor = try successor.map { try checked(successor: $0, of: product) }
        (product.state, product.deprecatedAt, product.endsAt) = (.deprecated, now, end)
        put(product)
        return product
    }

    /// Retires a product before its end. `windDown` then ends the access to it.
    public mutating func retire(_ name: String, by account: Account) throws -> Product {
        try retire(try offeredProduct(name, endedBy: account))
    }

    /// Retires a product whose end has come, and ends some of its requests. The caller repeats it until it returns nil.
    ///
    /// - Returns: The requests that have ended.
    public mutating func windDown(_ name: String) throws -> [ApprovalRequest]? {
        guard var product = try find(Product.self, name), let end = product.endsAt, end <= now else { return nil }
        if product.state != .retired { product = try retire(product) }
        var requests = Array(try liveRequests(for: product).prefix(Self.endedRequestCountMax))
        for index in requests.indices {
            try draft.requests.end(&requests[index], .revoked, by: nil, reason: "the product was retired")
        }
        if requests.isEmpty {
            product.endsAt = nil
            put(product)
        }
        return requests
    }

    /// Deletes the products of a tenant that is deleted. They have no topics by then, and so no grants.
    mutating func deleteAll(of tenant: String, by account: Account) throws {
        for product in try all(Product.self, where: "tenant", is: tenant) {
            for var request in try liveRequests(for: product) {
                try draft.requests.end(&request, .revoked, by: account, reason: "the product's team was deleted")
            }
            try forget(product)
        }
    }

    /// - Returns: The full name.
    private func checked(successor typed: String, of product: Product) throws -> String {
        func refusal(_ rule: String) -> TenancyRefusal { .invalid(field: "successor", rule, validValue: "") }
        let found = try find(Product.self, typed) ?? find(Product.self, "\(product.tenant).\(typed)")
        // The refusal must not give away another tenant's draft.
        guard let found, found.state != .draft || found.tenant == product.tenant else {
            throw refusal("names no product of the catalogue")
        }
        guard found.name != product.name else { throw refusal("cannot be the product itself") }
        guard found.state == .published else {
            let state = found.state == .draft ? "a draft" : found.state.rawValue
            throw refusal("has to be published, and '\(found.name)' is \(state)")
        }
        return found.name
    }

    private func checkGate(for product: Product, lacking gaps: [FactorGap]) throws {
        guard !product.topics.isEmpty else {
            throw TenancyRefusal.invalid(field: "topics", "needs at least one topic", validValue: "")
        }
        let missing = try gate().factors.compactMap { factor -> String? in
            let texts = gaps.filter { $0.factor == factor }.map(\.text)
            return texts.isEmpty ? nil : "Not \(factor.rawValue): \(texts.joined(separator: " "))"
        }
        guard !missing.isEmpty else { return }
        throw TenancyRefusal.invalid(
            field: "product", "cannot be published yet. \(missing.joined(separator: " "))", validValue: "")
    }

    private func offeredProduct(_ name: String, endedBy account: Account) throws -> Product {
        let product = try product(name, for: account)
        try requireAnswering(for: product, account)
        guard product.isOffered else {
            throw TenancyRefusal.conflict(
                .wrongState, "product '\(name)' is \(product.state == .draft ? "a draft" : "retired")")
        }
        return product
    }

    private mutating func retire(_ offered: Product) throws -> Product {
        var product = offered
        (product.state, product.retiredAt, product.endsAt) = (.retired, now, now)
        try store(product)
        try endConditions(of: product)
        return product
    }
}
