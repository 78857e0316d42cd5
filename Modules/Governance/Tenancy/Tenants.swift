// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A team: it owns topics and applications, whose names begin with its own.
public struct Tenant: Row {
    public static let kind = "tenant"

    /// The tenant's id, and the prefix of the names of everything that it owns.
    public var name: String
    /// The cost centre that the tenant is charged to.
    public var costCentre: String
    /// How to reach the team, such as a chat channel or an email address.
    public var contact: String
    /// What the tenant may use in each cluster; nil if it is unlimited.
    public var quota: TenantQuota?
    /// A further cap on both rates, in bytes per second; nil if there is none.
    public var slowedTo: Int64?
    /// The environments in which nothing of others was found under the tenant's name. Nil if the name is the tenant's
    /// everywhere, because a platform administrator or an earlier release created it.
    public var checkedIn: [String]?
    public var createdBy: String
    /// Tells the tenant from an earlier one of its name. It stays the same when a deleted tenant is brought back.
    public var createdAt: Timestamp
    public var id: String { name }
}

/// An account's rights in a tenant. Each role includes the rights of the roles before it.
public enum TenantRole: String, Codable, CaseIterable, Comparable, Sendable {
    /// Sees the tenant's applications, requests and figures.
    case viewer
    /// Creates topics, applications and keys, and requests access.
    case developer
    /// Decides requests, manages members, and deletes topics and applications.
    case admin

    public static func < (left: Self, right: Self) -> Bool { left.rank < right.rank }
    private var rank: Int { Self.allCases.firstIndex(of: self) ?? 0 }
}

/// An account's role in a tenant.
public struct Member: Row {
    public static let kind = "member"

    public var tenant: String
    /// Email of the account.
    public var account: String
    public var role: TenantRole
    /// Whether the account joined by an invitation link of this tenant, which proves its address here.
    public var isVouchedFor: Bool?
    /// Set while a group of the identity provider gives the role.
    public var byGroup: GroupGrant?
    public var id: String { Self.id(tenant, account) }

    static func id(_ tenant: String, _ account: String) -> String { "\(tenant)/\(account)" }
}

// Every subject checks roles.
extension Rows {
    /// The account's role, or nil if it is not a member. Platform administrators are administrators of every tenant.
    public func role(of account: Account, in tenant: String) throws -> TenantRole? {
        if account.isPlatformAdmin { return .admin }
        return try membership(of: account, in: tenant)?.role
    }

    /// The tenants that the account belongs to, sorted. A team's token belongs to that team alone.
    public func memberships(of account: Account) throws -> [Member] {
        guard account.isTeamToken else { return try all(Member.self, where: "account", is: account.email) }
        return try teamTokens.membership(of: account).map { [$0] } ?? []
    }

    func membership(of account: Account, in tenant: String) throws -> Member? {
        guard account.isTeamToken else { return try find(Member.self, Member.id(tenant, account.email)) }
        return try memberships(of: account).first { $0.tenant == tenant }
    }

    /// The tenant, if the account has at least the `needed` role in it.
    ///
    /// - Throws: `.notFound` if the account is not a member. Other accounts see only the `TenantProfile`.
    @discardableResult
    public func tenant(_ name: String, for account: Account, as needed: TenantRole) throws -> Tenant {
        guard let tenant = try find(Tenant.self, name), let role = try role(of: account, in: name) else {
            throw TenancyRefusal.notFound("tenant", name: name)
        }
        guard role >= needed else {
            throw TenancyRefusal.forbidden(needs: "the role '\(needed.rawValue)' in tenant '\(name)'")
        }
        return tenant
    }
}

/// Tenants, their names and their cost centres.
public struct Tenants<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Tenants<Draft> {
    /// Creates a tenant with `account` as its administrator, or brings the account's deleted tenant back.
    ///
    /// - Parameter checkedIn: See `Tenant.checkedIn`.
    public mutating func create(
        _ name: String, costCentre: String = "", contact: String = "", checkedIn: [String]? = nil, by account: Account
    ) throws -> Tenant {
        try Draft.check(name: name, "name", example: "payments")
        guard try find(Tenant.self, name) == nil else { throw TenancyRefusal.alreadyExists("tenant", name: name) }
        // If the founder's account was just deleted, the next person to register that address would get the role.
        guard try find(Account.self, account.email) != nil else {
            throw TenancyRefusal.notFound("account", name: account.email)
        }
        let deleted = try find(DeletedTenant.self, name)
        let costCentre = try self.costCentre(costCentre, replacing: deleted?.tenant.costCentre ?? "")
        let contact = try draft.text(contact, "contact", countMax: 200, example: "#payments", isOptional: true)
        var tenant = Tenant(
            name: name, costCentre: costCentre, contact: contact, quota: try draft.quotas.defaultQuota(),
            checkedIn: checkedIn,
            createdBy: account.email, createdAt: now)
        if let deleted {
            guard deleted.mayBeRevived(by: account) else {
                throw TenancyRefusal.conflict(
                    .nameTaken,
                    "'\(name)' is the name of a deleted tenant: its administrators can bring it back, "
                        + "and a platform administrator can free the name")
            }
            tenant = deleted.tenant
            if !costCentre.isEmpty { tenant.costCentre = costCentre }
            if !contact.isEmpty { tenant.contact = contact }
            delete(deleted)
        }
        put(tenant)
        put(Member(tenant: name, account: account.email, role: .admin))
        return tenant
    }

    /// Updates a tenant's details. A nil argument leaves that field unchanged.
    public mutating func update(
        _ name: String, costCentre: String?, contact: String?, by account: Account
    ) throws -> Tenant {
        var tenant = try draft.tenant(name, for: account, as: .admin)
        if let costCentre { tenant.costCentre = try self.costCentre(costCentre, replacing: tenant.costCentre) }
        if let contact {
            tenant.contact = try draft.text(contact, "contact", countMax: 200, example: "#payments", isOptional: true)
        }
        put(tenant)
        return tenant
    }
}
