// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
public import ClusterSecurity
internal import Primitives
public import WireProtocol

extension AdminClient {
    /// The access rules that `filter` selects, and whether the cluster enforces them.
    ///
    /// - Parameter filter: An empty field matches everything.
    public func accessRules(
        _ filter: Admin.AccessRule = Admin.AccessRule()
    ) async throws(RPCError) -> Admin.AccessListResponse {
        try await accessRules(matching: .with { $0.filter = filter })
    }

    /// The access rules of some principals. It costs the broker only as much as these have rules.
    ///
    /// - Parameter principals: Empty means all.
    public func accessRules(
        of principals: [Principal], _ filter: Admin.AccessRule = Admin.AccessRule()
    ) async throws(RPCError) -> Admin.AccessListResponse {
        try await accessRules(matching: .with { ($0.filter, $0.principals) = (filter, principals.map(\.description)) })
    }

    /// The access rules that pass all filters of a request, such as prefixes of principals and resources.
    public func accessRules(matching request: Admin.AccessListRequest) async throws(RPCError)
        -> Admin.AccessListResponse
    {
        try await call(Admin.accessList, request)
    }

    /// Atomically adds access rules and removes those that `filters` select.
    ///
    /// - Returns: The rules that were removed.
    @discardableResult
    public func alterAccess(
        adding added: [Admin.AccessRule] = [], removing filters: [Admin.AccessRule] = [], validateOnly: Bool = false
    ) async throws(RPCError) -> [Admin.AccessRule] {
        try await call(
            Admin.accessAlter, .with { ($0.added, $0.removed, $0.validateOnly) = (added, filters, validateOnly) }
        ).removed
    }

    /// The users who can log in or have a role, sorted by name.
    ///
    /// - Parameters:
    ///   - prefixes: The names begin with one of these; empty includes all.
    ///   - hasRoles: Whether to include only the users that have a role.
    public func users(prefixes: [String] = [], hasRoles: Bool = false) async throws(RPCError) -> [Admin.UserInfo] {
        try await call(Admin.userList, .with { ($0.prefixes, $0.hasRoles) = (prefixes, hasRoles) }).users
    }

    /// The groups that have a role.
    public func groupsWithRoles() async throws(RPCError) -> [Admin.UserInfo] {
        try await call(Admin.userList, .with { ($0.ofGroups, $0.hasRoles) = (true, true) }).users
    }

    /// The user of this name; nil if it can neither log in nor has a role.
    public func user(named name: String) async throws(RPCError) -> Admin.UserInfo? {
        try await call(Admin.userList, .with { $0.name = name }).users.first
    }

    /// Replaces all passwords that a user has for a mechanism. Connections that logged in with them are closed. Only
    /// the derived credential is sent, not the password. A `webhookSecret` is sent as it is.
    ///
    /// - Precondition: `mechanism` is one of `SaslMechanism.scram`.
    public func setPassword(
        _ password: String, of user: String, for mechanism: SaslMechanism,
        iterations: Int32 = ScramCredential.iterationsMin, label: String = "", webhookSecret: WebhookSecret? = nil,
        validateOnly: Bool = false
    ) async throws(RPCError) {
        var credential = ScramCredential(password: password, salt: Self.newSalt(), iterations: iterations, mechanism)
        credential.webhookSecret = webhookSecret
        _ = try await call(Admin.userAlter, .init(credential, labeled: label, of: user, mechanism, validateOnly))
    }

    /// Gives a user a password beside the one that it has, or replaces the password with the same label.
    ///
    /// - Precondition: `mechanism` is one of `SaslMechanism.scram`.
    public func addPassword(
        _ password: String, labeled label: String, of user: String, for mechanism: SaslMechanism,
        webhookSecret: WebhookSecret? = nil, validateOnly: Bool = false
    ) async throws(RPCError) {
        let present = try await self.user(named: user)?.credentials.first { $0.mechanism == mechanism.rawValue }
        var credential = ScramCredential(
            password: password, salt: present?.salt.array ?? Self.newSalt(),
            iterations: present?.iterations ?? ScramCredential.iterationsMin, mechanism)
        credential.webhookSecret = webhookSecret
        _ = try await call(Admin.userRotate, .init(credential, labeled: label, of: user, mechanism, validateOnly))
    }

    /// Removes all passwords that a user has for a mechanism. Connections that logged in with them are closed.
    public func removePassword(
        of user: String, for mechanism: SaslMechanism, validateOnly: Bool = false
    ) async throws(RPCError) {
        _ = try await call(Admin.userAlter, .init(nil, labeled: "", of: user, mechanism, validateOnly))
    }

    /// Removes the password with this label and closes its connections. Those of the user's other password go on.
    public func removePassword(
        labeled label: String, of user: String, for mechanism: SaslMechanism, validateOnly: Bool = false
    ) async throws(RPCError) {
        _ = try await call(Admin.userRotate, .init(nil, labeled: label, of: user, mechanism, validateOnly))
    }

    private static func newSalt() -> [UInt8] {
        (0..<ScramCredential.saltByteCount).map { _ in UInt8.random(in: .min ... .max) }
    }

    /// Atomically adds members to a role and removes others.
    public func alterRole(
        _ role: String, adding added: [String] = [], removing removed: [String] = [], validateOnly: Bool = false
    ) async throws(RPCError) {
        _ = try await call(
            Admin.roleAlter,
            .with { ($0.role, $0.added, $0.removed, $0.validateOnly) = (role, added, removed, validateOnly) })
    }

    /// Adds groups to a role and removes others from it, atomically.
    public func alterRole(
        _ role: String, addingGroups added: [String], removingGroups removed: [String], validateOnly: Bool = false
    ) async throws(RPCError) {
        var request = Admin.RoleAlterRequest.with { ($0.role, $0.validateOnly) = (role, validateOnly) }
        (request.addedGroups, request.removedGroups) = (added, removed)
        _ = try await call(Admin.roleAlter, request)
    }
}

extension Admin.UserAlterRequest {
    /// - Parameter credential: nil asks for a removal.
    fileprivate init(
        _ credential: ScramCredential?, labeled label: String, of user: String, _ mechanism: SaslMechanism,
        _ validateOnly: Bool
    ) {
        self.init()
        (name, self.mechanism, self.label, self.validateOnly) = (user, mechanism.rawValue, label, validateOnly)
        guard let credential else { return }
        (iterations, salt) = (credential.iterations, SharedBytes(credential.salt))
        (storedKey, serverKey) = (SharedBytes(credential.storedKey), SharedBytes(credential.serverKey))
        webhookScheme = credential.webhookSecret?.scheme.rawValue ?? ""
        webhookKey = SharedBytes(credential.webhookSecret?.key ?? [])
    }
}
