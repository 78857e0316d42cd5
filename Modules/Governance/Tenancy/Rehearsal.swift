// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Runs the portal's decisions on made-up rows, so that a client can judge names and values before it changes anything.
///
/// A platform administrator decides, and everything that a decision needs exists. So each method throws only the
/// `TenancyRefusal` that the portal would give for the values themselves.
public struct Rehearsal {
    private struct NoRows: Rows {
        var features: [any FeatureRules] { [] }

        func find<R: Row>(_ type: R.Type, _ id: String) -> R? { nil }
        func all<R: Row>(_ type: R.Type, where member: String, is value: String) -> [R] { [] }
    }

    private static let (environment, owner, guest) = ("rehearsal", "owner", "guest")

    private let now: Timestamp
    private let account: Account

    public init(at now: Timestamp) {
        self.now = now
        account = Account(email: "ann@example.com", name: "Ann", isPlatformAdmin: true, createdAt: now)
    }

    /// An address or a group, spelled as a tenant's list of members spells it.
    public static func name(ofMember name: String) -> String {
        GroupRole.group(in: name).map { GroupRole.prefix + $0 } ?? Account.id(of: name)
    }

    public static func isGroup(_ member: String) -> Bool { GroupRole.group(in: member) != nil }

    public func createTenant(_ name: String) throws {
        var draft = Draft(NoRows(), at: now)
        draft.put(account)
        _ = try draft.tenants.create(name, by: account)
    }

    public func updateTenant(costCentre: String?, contact: String?) throws {
        var draft = draft(with: Self.owner)
        _ = try draft.tenants.update(Self.owner, costCentre: costCentre, contact: contact, by: account)
    }

    public func admit(_ member: String, as role: TenantRole) throws {
        var draft = draft(with: Self.owner)
        try draft.members.admit(email: member, to: Self.owner, as: role)
    }

    public func createApplication(_ name: String, of tenant: String, as program: Program) throws {
        var draft = draft(with: tenant)
        _ = try draft.applications.create(name, of: tenant, in: Self.environment, as: program, by: account)
    }

    public func requestAccess(_ operation: TopicAccess.Operation, purpose: String) throws {
        var draft = draft(with: Self.owner, Self.guest)
        let topic = try draft.topics.create(
            TopicPlan(name: "orders"), of: Self.owner, in: Self.environment, by: account)
        let application = try draft.applications.create("reports", of: Self.guest, in: Self.environment, by: account)
        _ = try draft.requests.requestAccess(
            id: "1", to: topic.name, for: application.user, operation, in: Self.environment, purpose: purpose,
            expiresAt: nil, by: account)
    }

    /// Judges the name and the texts of a product, and leaves its topics and its owner aside.
    public func createProduct(_ name: String, of tenant: String, _ edit: ProductEdit) throws {
        var (draft, edit) = (draft(with: tenant), edit)
        (edit.topics, edit.owner) = (nil, nil)
        _ = try draft.products.create(name, of: tenant, in: Self.environment, edit, by: account)
    }

    /// Judges the name, the text and the value of a use case, and leaves its applications aside.
    public func createUseCase(_ name: String, of tenant: String, _ edit: UseCaseEdit) throws {
        var (draft, edit) = (draft(with: tenant), edit)
        edit.applications = nil
        _ = try draft.useCases.create(name, of: tenant, edit, environments: [], by: account)
    }

    private func draft(with tenants: String...) -> Draft {
        var draft = Draft(NoRows(), at: now)
        for name in tenants {
            draft.put(Tenant(name: name, costCentre: "", contact: "", createdBy: account.email, createdAt: now))
        }
        return draft
    }
}
