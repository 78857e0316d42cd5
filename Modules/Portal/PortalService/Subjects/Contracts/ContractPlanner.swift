// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import PortalAPI
internal import Primitives
internal import Tenancy

/// Compares a contract with what is in force, and tries each change as far as that can be done without making it.
struct ContractPlanner {
    let service: SelfService
    let account: Account
    let environment: ClusterEnvironment
    var plan: ContractPlan
    /// The full names of the topics that have been compared.
    var topics: [String] = []
    private let file: ODCSReader
    private let product: Product?

    init(_ file: ODCSReader, into tenant: String, in environment: String?, by account: Account, _ service: SelfService)
        async throws
    {
        let name = Self.name(for: file.contract.name, of: tenant, in: file.contract, keeping: "-.")
        product = try await service.store.read { rows in
            try rows.tenant(tenant, for: account, as: .developer)
            return try rows.find(Product.self, name)
        }
        (self.service, self.account, self.file) = (service, account, file)
        self.environment = try service.environment(environment ?? product?.environment)
        if let product, product.environment != self.environment.name {
            throw TenancyRefusal.invalid(
                field: "environment", "has to be that of product '\(name)'", validValue: product.environment)
        }
        plan = ContractPlan(product: name, tenant: tenant, environment: self.environment.name, state: product?.state)
    }

    mutating func compare() async throws {
        try await environment.topics.probeIfSilent()
        for topic in file.contract.topics { try await compare(topic, as: fullName(ofTopic: topic.name)) }
        try await compareProduct()
        try await compareState()
        let omissions = file.omissions.sorted { $0.line ?? 0 < $1.line ?? 0 }
            .map { omission in omission.name + (omission.line.map { " (line \($0))" } ?? "") }
        guard !omissions.isEmpty else { return }
        plan.notes.append("The portal does not keep: \(omissions.joined(separator: ", ")).")
    }

    // MARK: Names

    /// A topic that the tenant has keeps its name, even one that a new topic could not have.
    private func fullName(ofTopic typed: String) async throws -> String {
        let owner = try await service.store.read { [name = environment.name] in
            try $0.find(OwnedTopic.self, OwnedTopic.id(name, typed))?.tenant
        }
        return owner == plan.tenant ? typed : Self.name(for: typed, of: plan.tenant, in: file.contract, keeping: "-._")
    }

    /// Puts the tenant's prefix in place of that of the file's tenant, and makes `Order Lines` into `order-lines`.
    private static func name(
        for typed: String, of tenant: String, in contract: DataContract, keeping separators: String
    )
        -> String
    {
        let prefix = [contract.tenant ?? tenant, tenant].map { "\($0.lowercased())." }.first(
            where: typed.lowercased().hasPrefix)
        let name = String(typed.dropFirst(prefix?.count ?? 0))
        let isPlain = name.allSatisfy { $0.isASCII && ($0.isLowercase || $0.isNumber) || separators.contains($0) }
        return "\(tenant).\(isPlain ? name : NameSuggestion.from(name, keeping: separators) ?? name)"
    }

    // MARK: The product

    private mutating func compareProduct() async throws {
        let (contract, name) = (file.contract, plan.product)
        var (edit, changes) = (ProductEdit(), product == nil ? ["Create the product \(name)."] : [])
        if let text = contract.description, text != product?.description ?? "" {
            edit.description = text
            changes.append("Describe the product as “\(text)”.")
        }
        if let domain = contract.domain, domain != product?.domain ?? "" {
            edit.domain = domain
            changes.append("Put the product into the domain \(domain).")
        }
        if let tags = contract.tags, tags != product?.tags ?? [] {
            edit.tags = tags
            changes.append("Tag the product with \(tags.isEmpty ? "nothing" : tags.joined(separator: ", ")).")
        }
        if let owner = try await newOwner() {
            edit.owner = owner
            changes.append("Make \(owner) the product’s owner.")
        }
        let old = product?.topics ?? []
        if topics.sorted() != old { edit.topics = topics }
        let added = topics.filter { !old.contains($0) }
        if !added.isEmpty { changes.append("Add \(added.joined(separator: ", ")) to the product.") }
        for topic in old where !topics.contains(topic) {
            changes.append("Take \(topic) out of the product. The topic itself stays.")
            if product?.isOffered == true { plan.warnings.append("The product’s readers lose \(topic).") }
        }
        guard !changes.isEmpty else { return }
        try await ContractRefusal.locating(at: file.lines["name"], "product \(name)") {
            do {
                try await rehearse(edit)
            } catch TenancyRefusal.invalid(field: "sharesRestricted", let rule, _) {
                (edit.sharesRestricted, plan.sharesRestricted) = (true, true)
                plan.warnings.append("The import \(rule).")
            }
        }
        plan.changes += changes
        plan.steps.append((product == nil ? .createProduct(edit) : .editProduct(edit), file.lines["name"]))
    }

    /// Files from elsewhere name people whom the portal does not know, which need not stop an import.
    private mutating func newOwner() async throws -> String? {
        let present = product?.owner ?? account.email
        guard let email = file.contract.owner.map(Account.id(of:)), email != present else { return nil }
        let isMember = try await service.store.read { [tenant = plan.tenant] in
            try $0.products.member(email, of: tenant) != nil
        }
        if isMember { return email }
        plan.notes.append("\(email) is not a member of \(plan.tenant), so \(present) is the product’s owner.")
        return nil
    }

    /// Decides on rows that have the topics as they will be, and stores nothing.
    private func rehearse(_ edit: ProductEdit) async throws {
        try await service.store.read { [plan, account] rows in
            var draft = Draft(rows, at: rows.now)
            for (step, _) in plan.steps { try draft.rehearse(step, of: plan, by: account) }
            try draft.rehearse(plan.state == nil ? .createProduct(edit) : .editProduct(edit), of: plan, by: account)
        }
    }

    /// An import moves a product as far as `deprecated`. Ending all access takes a decision of its own.
    private mutating func compareState() async throws {
        let (present, line) = (product?.state ?? .draft, file.lines["status"])
        guard let wanted = file.contract.state, wanted != present || wanted == .deprecated else { return }
        guard Product.State.offered.contains(wanted), present != .retired else {
            return plan.notes.append(
                "The file says \(wanted), and the product stays \(present == .draft ? "a " : "")\(present).")
        }
        let deprecation = wanted == .deprecated ? try await self.deprecation() : nil
        guard wanted != present || deprecation != nil else { return }
        if let product, deprecation != nil || present == .deprecated,
            try await !service.store.read({ [account] in try $0.products.answers(for: product, account) })
        {
            throw TenancyRefusal.forbidden(needs: "the product's owner, or the role 'admin' in tenant '\(plan.tenant)'")
        }
        if present == .draft || wanted == .published {
            plan.changes.append(
                present == .draft
                    ? "Publish the product, if it then has the factors that publishing needs."
                    : "Take the product’s deprecation back.")
            plan.steps.append((.publish, line))
        }
        guard let (end, successor) = deprecation else { return }
        let advice = successor.map { " Its readers are told to move to \($0)." } ?? ""
        plan.changes.append("Deprecate the product, to end at \(Moment(end).text).\(advice)")
        plan.steps.append((.deprecate(until: end, successor: successor), line))
    }

    /// Nil if the product has this end and this successor already.
    private mutating func deprecation() async throws -> (end: Timestamp, successor: String?)? {
        guard let end = file.contract.end.flatMap({ Moment($0) }), end.timestamp > service.clock.now else {
            throw ContractRefusal(
                "a deprecated product needs the service level 'endOfLife', with a date to come such as 2099-12-31",
                at: file.lines["status"])
        }
        var successor = product?.successor
        if let name = file.contract.successor, name != successor {
            if try await service.store.read({ try $0.find(Product.self, name) })?.state == .published {
                successor = name
            } else {
                plan.notes.append("\(name) is not a published product, so it is not named as the successor.")
            }
        }
        guard end.text != product?.endsAt.map({ Moment($0).text }) || successor != product?.successor else {
            return nil
        }
        return (end.timestamp, successor)
    }
}

extension Draft {
    /// Makes the decision on rows that a step would make.
    mutating func rehearse(_ step: ContractPlan.Step, of plan: ContractPlan, by account: Account) throws {
        switch step {
        case .createTopic(let topic): _ = try topics.create(topic, of: plan.tenant, in: plan.environment, by: account)
        case .editTopic(let name, let edit):
            put(try protections.review(edit, of: name, in: plan.environment, by: account).topic)
        case .setObjectives(let completeness, let freshness, let topic):
            _ = try objectives.set(
                of: topic, in: plan.environment, completeness: completeness, freshness: freshness, by: account)
        case .createProduct(let edit):
            _ = try products.create(plan.product, of: plan.tenant, in: plan.environment, edit, by: account)
        case .editProduct(let edit): _ = try products.update(plan.product, edit, by: account)
        case .register, .editRules, .publish, .deprecate: break
        }
    }
}
