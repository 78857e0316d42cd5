// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import Primitives
import Tenancy

/// Compares what files declare with what the portal has. Nothing is ever taken away.
struct Comparison {
    let declared: DeclaredState
    let known: KnownState
    let now: Timestamp

    /// The changes in dependency order: tenants, members, applications, topics, access.
    ///
    /// - Throws: `Failure` with the file and line of a declaration that cannot be applied.
    func changes() throws -> [Change] {
        try declared.tenants.flatMap(changes) + declared.applications.compactMap(change)
            + declared.topics.compactMap(change) + declared.access.compactMap(change)
    }

    func impossible(_ place: String, _ message: String, advice: String...) -> Failure {
        Failure("\(place): \(message)", advice: advice)
    }

    // MARK: Tenants

    private func changes(of tenant: DeclaredState.Tenant) throws -> [Change] {
        let facts = known.tenants[tenant.name]?.facts
        let wanted = [
            ("contact", tenant.contact, facts?.contact), ("costCentre", tenant.costCentre, facts?.costCentre),
        ]
        let fields = wanted.compactMap { name, new, old in
            new.flatMap { $0 == old ?? "" ? nil : Change.Field(name, from: old, to: $0) }
        }
        func new(_ name: String) -> String? { fields.first { $0.name == name }.map { $0.new ?? "" } }
        let (costCentre, contact) = (new("costCentre"), new("contact"))
        let change = Change(
            action: facts == nil ? .create : .change, subject: "tenant \(tenant.name)", fields: fields,
            calls: [
                facts == nil
                    ? PortalCall(
                        .post, "tenants", body: NewTenant(name: tenant.name, costCentre: costCentre, contact: contact))
                    : PortalCall(
                        .patch, "tenants", tenant.name, body: TenantEdit(costCentre: costCentre, contact: contact))
            ], place: tenant.place)
        let changes = (facts == nil || !fields.isEmpty ? [change] : []) + members(of: tenant)
        if facts != nil, !changes.isEmpty { try check(.admin, in: tenant.name, at: tenant.place) }
        return changes
    }

    /// Administrators come first: a tenant keeps at least one.
    private func members(of tenant: DeclaredState.Tenant) -> [Change] {
        // The portal makes the account that adds a tenant its administrator.
        let present = known.tenants[tenant.name]?.members ?? [MemberView(email: known.account.email, role: .admin)]
        let roles = Dictionary(present.map { ($0.email, $0.role) }) { first, _ in first }
        return (tenant.members.filter { $0.role == .admin } + tenant.members.filter { $0.role != .admin })
            .filter { roles[$0.email] != $0.role }
            .map { email, role in
                Change(
                    action: roles[email] == nil ? .create : .change, subject: "member \(email) of \(tenant.name)",
                    fields: [Change.Field("role", from: roles[email]?.rawValue, to: role.rawValue)],
                    calls: [PortalCall(.put, "tenants", tenant.name, "members", email, body: RoleChange(role: role))],
                    place: tenant.place)
            }
    }

    /// Throws if the account lacks the `needed` role, so that the user learns of it before anything changes.
    func check(_ needed: TenantRole, in tenant: String, at place: String) throws {
        guard known.tenants[tenant] != nil else {
            if declared.tenants.contains(where: { $0.name == tenant }) { return }
            throw impossible(
                place, "there is no tenant '\(tenant)' that you belong to",
                advice: "Ask its administrators, or declare a new one under tenants.")
        }
        let role = known.account.tenants.first { $0.tenant == tenant }?.role
        guard known.account.isPlatformAdmin || role ?? .viewer >= needed else {
            throw impossible(
                place, "this needs the role '\(needed)' in tenant '\(tenant)', where yours is '\(role ?? .viewer)'")
        }
    }

    // MARK: Applications

    private func change(of application: DeclaredState.Application) throws -> Change? {
        let name = application.name
        if has(name) { return nil }
        try check(.developer, in: name.tenant, at: application.place)
        return Change(
            action: .create, subject: "application \(name)", calls: [.create(name, in: known.environment)],
            place: application.place, notes: ["gets its key by: myelin app rotate \(name)"])
    }

    private func has(_ application: ApplicationName) -> Bool {
        known.tenants[application.tenant]?.applications.contains { $0.name == "\(application)" } ?? false
    }

    // MARK: What no file names

    /// What the tenants have that the files do not declare. None of it is removed.
    func undeclared() -> [String] {
        let named = Set(
            declared.tenants.flatMap { tenant in tenant.members.map { "member \($0.email) of \(tenant.name)" } }
                + declared.applications.map { "application \($0.name)" } + declared.topics.map { "topic \($0.name)" }
                + declared.access.map { "\($0)" })
        let present = known.tenants.sorted { $0.key < $1.key }.flatMap { name, tenant in
            tenant.members.map { "member \($0.email) of \(name)" }
                + tenant.applications.map { "application \($0.name)" } + tenant.topics.map { "topic \($0)" }
        }
        let access = known.requests.filter { $0.state == .approved }.compactMap(\.access)
        return (present + access).filter { !named.contains($0) }
    }

    // MARK: Access

    private func change(of access: DeclaredState.Access) throws -> Change? {
        let asked = known.requests.first { $0.access == "\(access)" }
        if asked?.state == .approved || access.hasEnded(at: now) { return nil }
        if let asked { return Change(waitingFor: asked, "\(access)", at: access.place) }
        try check(.developer, in: access.application.tenant, at: access.place)
        guard has(access.application) || declared.applications.contains(where: { $0.name == access.application }) else {
            throw impossible(access.place, "there is no application '\(access.application)'")
        }
        let topic = known.topics[access.topic]
        guard let owner = topic?.tenant ?? declared.topics.first(where: { $0.name == access.topic })?.owner else {
            throw impossible(access.place, "there is no topic '\(access.topic)'")
        }
        guard owner != access.application.tenant else {
            throw impossible(
                access.place,
                "\(access.application) needs no access to '\(access.topic)': both are of tenant '\(owner)'")
        }
        let decides =
            known.account.isPlatformAdmin && !owner.isEmpty
            || known.account.tenants.contains { $0.tenant == owner && $0.role == .admin }
        return Change(
            action: decides ? .create : .ask, subject: "\(access)",
            calls: [
                .access(
                    of: "\(access.application)", to: access.topic, access.operation, purpose: access.purpose,
                    expires: access.expires, in: known.environment)
            ], place: access.place,
            notes: decides ? [] : ["the administrators of \(owner.isEmpty ? "the platform" : owner) decide"])
    }
}

extension RequestView {
    /// As `DeclaredState.Access` describes it; nil for a request that is about a topic.
    fileprivate var access: String? {
        guard let application, let operation else { return nil }
        return "access of \(application) to \(topic): \(operation)"
    }
}

extension Change {
    /// A change that is waiting for an open request.
    init(waitingFor request: RequestView, _ subject: String, at place: String) {
        self.init(
            action: .wait, subject: subject, calls: [], place: place,
            notes: ["request \(request.id) of \(request.createdBy) is open"])
    }
}
