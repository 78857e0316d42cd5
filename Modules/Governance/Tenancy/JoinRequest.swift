// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// An account's wish to join a tenant. It ends when the account gets a role there, or is turned down.
public struct JoinRequest: Row {
    public static let kind = "join-request"
    /// The open requests of one account. The limit keeps it from pestering every tenant.
    static let countMax = 10
    /// The open requests to one tenant, all of which its page shows.
    static let waitingCountMax = 100

    public var tenant: String
    public var account: String
    /// What the account tells the tenant's administrators; may be empty.
    public var note: String
    /// Whether the account's address was proved when it asked.
    public var isProved: Bool
    public var createdAt: Timestamp
    public var id: String { Member.id(tenant, account) }

    fileprivate var noticeKey: String { "join/\(id)" }
}

/// What every account may know of a tenant. It has no address of a member, since anybody may be able to register.
public struct TenantProfile: Sendable {
    public let name, contact: String
    /// The names of its administrators who are not shut out.
    public let administrators: [String]
    /// Nil unless the account that asks is a member or sees all costs.
    public let costCentre: String?
    /// The role of the account that asks, if it is a member.
    public let role: TenantRole?
    /// The open request of the account that asks.
    public let request: JoinRequest?
}

extension Members {
    public func profile(ofTenant name: String, for account: Account) throws -> TenantProfile {
        guard let tenant = try find(Tenant.self, name) else { throw TenancyRefusal.notFound("tenant", name: name) }
        let members = try all(Member.self, where: "tenant", is: name)
        let role = members.first { account.has($0.account) }?.role
        let admins = try members.filter { $0.role == .admin }
            .compactMap { try find(Account.self, $0.account) }.filter { !$0.isDisabled }
        return TenantProfile(
            name: name, contact: tenant.contact, administrators: admins.map(\.name),
            costCentre: role != nil || account.seesAllCosts ? tenant.costCentre : nil, role: role,
            request: try find(JoinRequest.self, Member.id(name, account.email)))
    }

    /// For the tenant's administrators. Sorted by address.
    public func joinRequests(to tenant: String, for account: Account) throws -> [JoinRequest] {
        try rows.tenant(tenant, for: account, as: .admin)
        return try all(JoinRequest.self, where: "tenant", is: tenant)
    }
}

extension Members<Draft> {
    /// Asking again changes only the note.
    public mutating func askToJoin(_ tenant: String, note: String, by account: Account) throws -> JoinRequest {
        let profile = try profile(ofTenant: tenant, for: account)
        let earlier = profile.request
        guard profile.role == nil else {
            throw TenancyRefusal.conflict(.alreadyDone, "you belong to tenant '\(tenant)' already")
        }
        let openCount = try all(JoinRequest.self, where: "account", is: account.email).count
        guard earlier != nil || openCount < JoinRequest.countMax else {
            throw TenancyRefusal.conflict(
                .limitReached, "you have asked to join \(openCount) teams: withdraw one request before")
        }
        guard
            try earlier != nil || all(JoinRequest.self, where: "tenant", is: tenant).count < JoinRequest.waitingCountMax
        else {
            throw TenancyRefusal.conflict(
                .limitReached, "too many people wait to join tenant '\(tenant)': ask its administrators")
        }
        let note = try draft.text(note, "note", countMax: 300, example: "I start on Monday", isOptional: true)
        let request = JoinRequest(
            tenant: tenant, account: account.email, note: note, isProved: account.provedAt != nil,
            createdAt: earlier?.createdAt ?? now)
        put(request)
        try draft.notices.raise(
            Notice(
                .joinRequested, key: request.noticeKey, to: .admins(of: tenant), about: tenant,
                text: "\(account.email) asks to join the team \(tenant).", path: "/teams/\(tenant)"))
        return request
    }

    /// An administrator of the tenant turns a request down, or its maker withdraws it.
    public mutating func deleteJoinRequest(of email: String, to tenant: String, by account: Account) throws {
        let email = Account.id(of: email)
        guard try account.has(email) || draft.role(of: account, in: tenant) == .admin,
            try find(JoinRequest.self, Member.id(tenant, email)) != nil
        else { throw TenancyRefusal.notFound("request to join of", name: email) }
        try endJoinRequest(
            of: email, to: tenant, answer: account.has(email) ? nil : "has declined your request to join it")
    }

    /// Does nothing if the account has not asked.
    ///
    /// - Parameter answer: What the tenant has done, for a notice to the account; nil for no notice.
    mutating func endJoinRequest(of email: String, to tenant: String, answer: String? = nil) throws {
        guard let request = try find(JoinRequest.self, Member.id(tenant, email)) else { return }
        delete(request)
        try draft.notices.end(request.noticeKey)
        guard let answer else { return }
        try draft.notices.announce(
            Notice(
                .joinRequested, key: "answer/\(request.noticeKey)", to: .account(email), about: tenant,
                text: "The team \(tenant) \(answer).", path: "/teams/\(tenant)"))
    }
}
