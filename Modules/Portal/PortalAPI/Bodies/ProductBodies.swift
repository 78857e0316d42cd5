// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import Tenancy
package import Text

extension Product.State: Choice {}
extension Factor: Choice {}
extension ProductReader.Move: Choice {}

package struct NewProduct: APIBody {
    /// With or without the tenant's prefix.
    package var name: String
    package var description: String?
    package var topics: [String]
    /// The email of a member; the caller if absent.
    package var owner: String?
    package var domain: String?
    package var tags: [String]?
    /// How long before they lose something its readers are told; 14 if absent.
    package var noticeDays: Int?

    package init(name: String, _ edit: ProductEdit) {
        (self.name, description, topics) = (name, edit.description, edit.topics ?? [])
        (owner, domain, tags, noticeDays) = (edit.owner, edit.domain, edit.tags, edit.noticeDays)
    }

    package var edit: ProductEdit {
        var edit = ProductEdit()
        (edit.description, edit.topics, edit.owner, edit.domain, edit.tags) = (description, topics, owner, domain, tags)
        edit.noticeDays = noticeDays
        return edit
    }

    package static let example = NewProduct(name: "sales", ProductChange.example.edit)
    package static let rules = ProductChange.rules
}

/// An absent member is left unchanged.
package struct ProductChange: APIBody {
    package var description: String?
    /// All of them.
    package var topics: [String]?
    package var owner, domain: String?
    package var tags: [String]?
    package var noticeDays: Int?
    /// Moves a draft to another cluster.
    package var environment: String?
    /// Confirms that the product's readers get a confidential or personal topic that this change adds.
    package var sharesRestricted: Bool?

    package init(_ edit: ProductEdit) {
        (description, topics, owner, domain, tags) = (edit.description, edit.topics, edit.owner, edit.domain, edit.tags)
        (environment, sharesRestricted, noticeDays) = (
            edit.environment, edit.sharesRestricted ? true : nil, edit.noticeDays
        )
    }

    private init() {
        (description, topics, owner) = ("Every paid order, within a second", ["payments.orders"], "ann@example.com")
        (domain, tags, environment, sharesRestricted, noticeDays) = ("Sales", ["orders"], "production", false, 14)
    }

    package var edit: ProductEdit {
        var edit = ProductEdit()
        (edit.description, edit.topics, edit.owner, edit.domain, edit.tags) = (description, topics, owner, domain, tags)
        (edit.environment, edit.sharesRestricted, edit.noticeDays) = (
            environment, sharesRestricted ?? false, noticeDays
        )
        return edit
    }

    package static let example = ProductChange()
    package static let rules: [String: JSONValue] = [
        "description": .text(2_000), "domain": .text(60), "tags": ["maxItems": 20],
        "topics": ["maxItems": .number("\(Product.topicCountMax)")],
        "noticeDays": ["minimum": 0, "maximum": .number("\(Product.noticeDaysMax)")],
    ]
}

package struct Deprecation: APIBody {
    /// When the product is retired, and access to it ends.
    package var until: Moment
    /// A published product.
    package var successor: String?

    package static let example = Deprecation(until: .example, successor: "payments.sales-v2")
}

package struct ProductAccessWish: APIBody {
    /// `tenant.name`; absent if the caller asks for themselves.
    package var application: String?
    package var purpose: String
    /// Absent: until it is revoked.
    package var expires: Moment?
    /// False asks for the values of masked fields too. Absent: masked, if a topic has masks or gets one.
    package var masked: Bool?

    package init(application: String?, purpose: String, expires: Moment? = nil, masked: Bool? = nil) {
        (self.application, self.purpose, self.expires, self.masked) = (application, purpose, expires, masked)
    }

    package static let example = ProductAccessWish(
        application: AccessWish.example.application, purpose: AccessWish.example.purpose,
        expires: AccessWish.example.expires, masked: AccessWish.example.masked)
    package static let rules = AccessWish.rules
}

package struct ProductState: APIBody {
    package var name: String
    package var state: Product.State

    package static let example = ProductState(name: "payments.sales", state: .draft)
}

extension ProductState {
    package init(_ product: Product) { self.init(name: product.name, state: product.state) }
}

/// The factors that a product needs to be published.
package struct GateView: APIBody {
    package var factors: [Factor]

    package init(factors: [Factor]) { self.factors = factors }

    package static let example = GateView(factors: [.manageable, .understandable, .composable])
    package static let schemaName = "ProductGate"
}

package struct FactorView: Codable, Sendable {
    package var holds: Bool
    /// A sentence for each thing that is missing.
    package var missing: [String]
}

package struct FactorsView: Codable, Sendable {
    package var manageable, understandable, composable, reliable, measurable, available, valuable: FactorView

    fileprivate init(_ view: (Factor) -> FactorView) {
        (manageable, understandable, composable) = (view(.manageable), view(.understandable), view(.composable))
        (reliable, measurable) = (view(.reliable), view(.measurable))
        (available, valuable) = (view(.available), view(.valuable))
    }

    package subscript(factor: Factor) -> FactorView {
        switch factor {
        case .manageable: manageable
        case .understandable: understandable
        case .composable: composable
        case .reliable: reliable
        case .measurable: measurable
        case .available: available
        case .valuable: valuable
        }
    }
}

package struct ProductReaderView: Codable, Sendable {
    package var application, tenant: String
    /// Absent if it has not read in the last 30 days.
    package var lastRead: Moment?
    /// Its approved request for the product.
    package var request: String?
    /// Only while the product is deprecated.
    package var move: ProductReader.Move?
    /// Whether it reads masked or in full; absent if it may no longer read.
    package var masked: Bool?

    package init(
        application: String, tenant: String, lastRead: Moment?, request: String?, move: ProductReader.Move?,
        masked: Bool?
    ) {
        (self.application, self.tenant, self.lastRead) = (application, tenant, lastRead)
        (self.request, self.move, self.masked) = (request, move, masked)
    }
}

package struct ProductView: APIBody {
    package var name, tenant, environment: String
    package var state: Product.State
    package var owner, description, domain: String
    package var tags, topics: [String]
    package var factors: FactorsView
    /// How long before they lose something its readers are told.
    package var noticeDays: Int?
    /// Absent unless each of its topics gets a table.
    package var tableLagSeconds: Int?
    /// When a deprecated product ends, or a retired one has ended.
    package var until: Moment?
    package var successor: String?
    /// Not in lists. All readers for the members of its tenant, and for other accounts those of their own tenants.
    package var readers: [ProductReaderView]?

    package init(_ product: Product, lacking gaps: [FactorGap]) {
        (name, tenant, environment, state) = (product.name, product.tenant, product.environment, product.state)
        (owner, description, domain) = (product.owner, product.description, product.domain)
        (tags, topics, successor) = (product.tags, product.topics, product.successor)
        (noticeDays, tableLagSeconds) = (product.noticeDays, product.tableLagSeconds)
        until = (product.retiredAt ?? product.endsAt).map(Moment.init)
        factors = FactorsView { factor in
            let missing = gaps.filter { $0.factor == factor }.map(\.text)
            return FactorView(holds: missing.isEmpty, missing: missing)
        }
    }

    private init() {
        (name, tenant, environment, state) = ("payments.sales", "payments", "production", .deprecated)
        (owner, description, domain) = ("ann@example.com", "Every paid order, within a second", "Sales")
        (tags, topics, until, successor) = (["orders"], ["payments.orders"], .example, "payments.sales-v2")
        factors = FactorsView { _ in FactorView(holds: false, missing: ["payments.orders has no SLO."]) }
        (noticeDays, tableLagSeconds) = (Product.standardNoticeDays, LakeTable.standardLagSeconds)
        readers = [
            ProductReaderView(
                application: "reports.daily", tenant: "reports", lastRead: .example, request: "fJ2bx7Kq",
                move: .notMoved, masked: true)
        ]
    }

    package static let example = ProductView()
    package static let schemaName = "Product"
}
