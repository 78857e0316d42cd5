// SPDX-License-Identifier: Apache-2.0

internal import Primitives

// A person's own access is a `TopicAccess` whose application, and a request whose tenant, is the person's `party`. So
// it expires, is revoked and follows its product as any other, and no cluster gets a rule for it.

extension Account {
    /// No name of a tenant or an application has a colon.
    fileprivate static let partyPrefix = "person:"

    /// Stands for the account where a grant names an application, and where a request names a tenant.
    public var party: String { Self.partyPrefix + email }
}

extension String {
    /// The email address in an `Account.party`; nil for the name of a tenant or an application.
    public var person: String? { hasPrefix(Account.partyPrefix) ? String(dropFirst(Account.partyPrefix.count)) : nil }
    /// An application's name, or a person's address.
    public var readerName: String { person ?? self }
}

extension TopicAccess {
    /// The address of the person who holds it; nil if an application does.
    public var person: String? { application.person }

    public static let onlyMaskedReads = TenancyRefusal.invalid(
        field: "application", "is needed to write, or to read in full: a person reads without the masked fields",
        validValue: "")
}

extension Audience {
    /// A tenant's members, or the person of an `Account.party`.
    static func party(_ name: String) -> Audience { name.person.map { .account($0) } ?? .team(name) }

    /// The name from which `party(_:)` makes it.
    var party: String? {
        switch self {
        case .team(let name): name
        case .account(let email): Account.partyPrefix + email
        default: nil
        }
    }
}

extension Grants {
    /// The tenant of an application, or the `Account.party` itself; nil if the application is gone.
    func tenant(ofReader user: String, in environment: String) throws -> String? {
        try user.person != nil ? user : find(ClientApplication.self, ClientApplication.id(environment, user))?.tenant
    }

    /// Whether a grant is the account's own, or for an application of one of its tenants.
    public func isHeld(_ access: TopicAccess, by account: Account) throws -> Bool {
        guard access.person == nil else { return access.application == account.party }
        return try rows.membership(of: account, in: String(access.application.prefix { $0 != "." })) != nil
    }
}

extension Requests<Draft> {
    /// The user and the tenant of a new request.
    ///
    /// - Parameter application: Nil if the account asks for itself.
    func asker(
        _ application: String?, to operation: TopicAccess.Operation, _ target: String, of owner: String,
        in environment: String, _ account: Account
    ) throws -> (user: String, tenant: String) {
        guard let application else {
            try account.checkIsPerson()
            guard try draft.role(of: account, in: owner) == nil else {
                throw TenancyRefusal.conflict(
                    .alreadyDone, "you may read '\(target)' already, by your role in tenant '\(owner)'")
            }
            return (account.party, account.party)
        }
        let found = try draft.applications.application(application, in: environment, for: account, as: .developer)
        if found.isBarred(from: operation, target) { try found.requireNoSender() }
        guard found.tenant != owner else {
            throw TenancyRefusal.conflict(
                .alreadyDone, "application '\(found.user)' may use '\(target)' already: both are of tenant '\(owner)'")
        }
        guard found.state != .removing else { throw TenancyRefusal.conflict(.busy, "the application is being deleted") }
        return (found.user, found.tenant)
    }

    /// Refuses a grant to a person whose address is not proved, because the approver knows only that address.
    func checkHolderIsIdentified(_ access: TopicAccess) throws {
        try access.person.flatMap { try find(Account.self, $0) }?.checkIsIdentified()
    }

    /// Ends a person's own grants and open requests, so that no later holder of the address gets them.
    mutating func endAccess(of account: Account, because reason: String, by caller: Account?) throws {
        for state in ["open", "approved"] {
            for var request in try all(
                ApprovalRequest.self, matching: ["tenant": account.party, "state": state], atMost: .max)
            {
                try end(&request, .revoked, by: caller, reason: reason)
            }
        }
    }
}
