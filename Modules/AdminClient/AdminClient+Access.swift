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
        try await call(Admin.accessList, .with { $0.filter = filter })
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
    public func users() async throws(RPCError) -> [Admin.UserInfo] {
        try await call(Admin.userList, Admin.UserListRequest()).users
    }

    /// Sets or replaces a user's password. Only the derived credential is sent, not the password.
    ///
    /// - Precondition: `mechanism` is one of `SaslMechanism.scram`.
    public func setPassword(
        _ password: String, of user: String, for mechanism: SaslMechanism,
        iterations: Int32 = ScramCredential.iterationsMin, validateOnly: Bool = false
    ) async throws(RPCError) {
        let salt = (0..<ScramCredential.saltByteCount).map { _ in UInt8.random(in: .min ... .max) }
        let credential = ScramCredential(password: password, salt: salt, iterations: iterations, mechanism)
        _ = try await call(
            Admin.userAlter,
            .with {
                ($0.name, $0.mechanism, $0.validateOnly) = (user, mechanism.rawValue, validateOnly)
                $0.iterations = iterations
                $0.salt = SharedBytes(salt)
                $0.storedKey = SharedBytes(credential.storedKey)
                $0.serverKey = SharedBytes(credential.serverKey)
            })
    }

    /// Removes a user's password for a mechanism. Connections that logged in with it are closed.
    public func removePassword(
        of user: String, for mechanism: SaslMechanism, validateOnly: Bool = false
    ) async throws(RPCError) {
        _ = try await call(
            Admin.userAlter,
            .with { ($0.name, $0.mechanism, $0.validateOnly) = (user, mechanism.rawValue, validateOnly) })
    }

    /// Atomically adds members to a role and removes others.
    public func alterRole(
        _ role: String, adding added: [String] = [], removing removed: [String] = [], validateOnly: Bool = false
    ) async throws(RPCError) {
        _ = try await call(
            Admin.roleAlter,
            .with { ($0.role, $0.added, $0.removed, $0.validateOnly) = (role, added, removed, validateOnly) })
    }
}
