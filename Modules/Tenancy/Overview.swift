// SPDX-License-Identifier: Apache-2.0

/// The data for an account's start page: its tenants and its open requests.
public struct Overview: Sendable {
    /// The account's memberships and roles, sorted by tenant.
    public var memberships: [Member] = []
    /// Open requests that the account can decide, oldest first.
    public var toDecide: [ApprovalRequest] = []
    /// Open requests that the account has made, newest first.
    public var asked: [ApprovalRequest] = []
    /// The three getting-started steps: whether the account has a tenant, and a tenant with an application or a topic.
    public var hasTenant: Bool { !memberships.isEmpty }
    public var hasApplication = false
    public var hasTopic = false
}

extension Rows {
    public func overview(for account: Account) throws -> Overview {
        var overview = Overview()
        overview.memberships = try all(Member.self, where: "account", is: account.email)
        let requests = try requests(for: account).filter { $0.state == .open }
        overview.toDecide = try requests.filter { try decides($0, account) }.reversed()
        overview.asked = requests.filter { $0.createdBy == account.email }
        for member in overview.memberships {
            if !overview.hasApplication {
                overview.hasApplication = try !all(ClientApplication.self, where: "tenant", is: member.tenant).isEmpty
            }
            if !overview.hasTopic {
                overview.hasTopic = try !all(OwnedTopic.self, where: "tenant", is: member.tenant).isEmpty
            }
        }
        return overview
    }

    /// The requests made by the account or its tenants, and those that it decides, newest first.
    public func requests(for account: Account) throws -> [ApprovalRequest] {
        let tenants = try all(Member.self, where: "account", is: account.email)
        var found = try all(ApprovalRequest.self, where: "createdBy", is: account.email)
        for member in tenants {
            found += try all(ApprovalRequest.self, where: "tenant", is: member.tenant)
            if member.role == .admin { found += try all(ApprovalRequest.self, where: "decider", is: member.tenant) }
        }
        if account.isPlatformAdmin { found += try all(ApprovalRequest.self, where: "decider", is: "") }
        var seen: Set<String> = []
        return found.filter { seen.insert($0.id).inserted }.sorted { ($1.createdAt, $1.id) < ($0.createdAt, $0.id) }
    }

    /// A tenant's members, sorted by email. The account must be at least a viewer of the tenant.
    public func members(of tenant: String, for account: Account) throws -> [Member] {
        try self.tenant(tenant, for: account, as: .viewer)
        return try all(Member.self, where: "tenant", is: tenant)
    }
}
