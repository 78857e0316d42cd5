// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import Tenancy
import Text

// Products, and the access to them.
extension Comparison {
    /// The change of the product itself, and its publication.
    func changes(of product: DeclaredState.Product) throws -> [Change] {
        var product = product
        let (subject, found) = ("product \(product.name)", known.products[product.name])
        if let wait = waitForCluster(of: found, subject, at: product.place) { return [wait] }
        product.tenant = found?.tenant ?? product.tenant
        let topics = try product.edit.topics.map { try self.topics(named: $0, of: product) }
        var (fields, edit) = ([Change.Field](), ProductEdit())
        edit.description = fields.changed("description", found?.description, product.edit.description) { $0 }
        edit.domain = fields.changed("domain", found?.domain, product.edit.domain) { $0 }
        edit.tags = fields.changed("tags", found?.tags, product.edit.tags) { $0.joined(separator: ", ") }
        edit.owner = fields.changed("owner", found?.owner, product.edit.owner) { $0 }
        edit.noticeDays = fields.changed("noticeDays", found?.noticeDays, product.edit.noticeDays) { "\($0)" }
        edit.topics = fields.changed("topics", found?.topics, topics) { $0.joined(separator: ", ") }
        var changes: [Change] = []
        if found == nil || !fields.isEmpty {
            changes.append(try change(of: product, from: found, by: edit, fields))
        }
        if product.isPublished, found?.state ?? .draft == .draft {
            changes.append(
                Change(
                    action: .change, subject: subject, fields: [Change.Field("state", from: "draft", to: "published")],
                    call: PortalCall(ProductEndpoints.publishProduct, product.name), place: product.place,
                    notes: ["fails unless the product has the factors that publishing needs"]))
        }
        if !changes.isEmpty { try check(.developer, in: product.tenant, at: product.place) }
        for index in changes.indices { changes[index].prerequisites = newTopics(of: product) }
        return changes
    }

    private func change(
        of product: DeclaredState.Product, from found: ProductView?, by edit: ProductEdit, _ fields: [Change.Field]
    )
        throws -> Change
    {
        guard found?.state != .retired else { throw impossible(product.place, "product '\(product.name)' is retired") }
        let members =
            (known.tenants[product.tenant]?.members.map(\.email) ?? [])
            + declared.tenants.filter { $0.name == product.tenant }.flatMap(\.members).map(\.name)
        if let owner = edit.owner, owner != known.account.email, !members.contains(owner) {
            throw impossible(product.place, "the owner '\(owner)' is not a member of tenant '\(product.tenant)'")
        }
        let creation = PortalCall(
            ProductEndpoints.createProduct, product.tenant, query: ["environment": known.environment],
            body: NewProduct(name: product.name, edit))
        let lost = found?.topics.filter { edit.topics?.contains($0) == false } ?? []
        let change = Change(
            action: found == nil ? .create : .change, subject: "product \(product.name)", fields: fields,
            call: found == nil
                ? creation : PortalCall(ProductEndpoints.editProduct, product.name, body: ProductChange(edit)),
            place: product.place,
            notes: lost.isEmpty || found?.state == .draft
                ? [] : ["its readers get notice that they lose \(lost.joined(separator: ", "))"])
        return try rehearsed(change) { try $0.createProduct(product.name, of: product.tenant, edit) }
    }

    /// The full names, sorted.
    private func topics(named names: [String], of product: DeclaredState.Product) throws -> [String] {
        let tenant = product.tenant
        var own = Set((known.tenants[tenant]?.topics ?? []) + declared.topics.filter { $0.owner == tenant }.map(\.name))
        own.formUnion(declared.derivedTopics.filter { $0.name.tenant == tenant }.map(\.topic))
        let found = try names.map { name in
            guard let full = [name, "\(tenant).\(name)"].first(where: own.contains) else {
                try check(.developer, in: tenant, at: product.place)
                throw impossible(product.place, "tenant '\(tenant)' has no topic '\(name)'")
            }
            return full
        }
        return Set(found).sorted()
    }

    /// The subjects of the changes that create the product's topics.
    func newTopics(of product: DeclaredState.Product) -> [String] {
        (product.edit.topics ?? []).flatMap { [$0, "\(product.tenant).\($0)"] }.filter { known.topics[$0] == nil }
            .map { "topic \($0)" }
    }

    /// A product is in one cluster, so files that are applied to several change it only there.
    private func waitForCluster(of product: ProductView?, _ subject: String, at place: String) -> Change? {
        guard let product, product.environment != known.environment else { return nil }
        return Change(
            action: .wait, subject: subject, calls: [], place: place,
            notes: ["the product is in \(product.environment), and is changed only there"])
    }

    func request(for access: DeclaredState.Access, toProduct name: String) throws -> Change {
        let (found, planned) = (known.products[name], declared.products.first { $0.name == name })
        if let wait = waitForCluster(of: found, "\(access)", at: access.place) { return wait }
        let state = found?.state ?? .draft
        guard state == .published || state == .draft && planned?.isPublished == true else {
            throw impossible(access.place, "there is no published product '\(name)'")
        }
        let owner = found?.tenant ?? planned?.tenant ?? ""
        guard owner != access.application.tenant else {
            throw impossible(
                access.place, "\(access.application) needs no access to '\(name)': both are of tenant '\(owner)'")
        }
        let decides = role(in: owner) == .admin
        let wish = ProductAccessWish(
            application: "\(access.application)", purpose: access.purpose, masked: access.isMasked)
        var change = Change(
            action: decides ? .create : .ask, subject: "\(access)", fields: fields(of: access),
            call: PortalCall(ProductEndpoints.requestProduct, name, body: wish)
                .adding(unchecked: ["expires": .optional(access.expires)]), place: access.place,
            notes: decides ? [] : ["the administrators of \(owner) decide"])
        if state == .draft { change.prerequisites = planned.map(newTopics) ?? [] }
        return try rehearsed(change) { try $0.requestAccess(.read, purpose: access.purpose) }
    }
}
