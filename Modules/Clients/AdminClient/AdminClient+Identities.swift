// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
public import ClusterSecurity
public import WireProtocol

extension AdminClient {
    /// Atomically binds external identities to a user, and ends other bindings of that user. The connections of an
    /// identity are closed when its binding begins or ends.
    public func alterIdentities(
        of user: String, adding added: [ExternalIdentity] = [], removing removed: [ExternalIdentity] = [],
        validateOnly: Bool = false
    ) async throws(RPCError) {
        let request = Admin.IdentityAlterRequest.with {
            ($0.user, $0.validateOnly) = (user, validateOnly)
            $0.added = added.map(Admin.Identity.init)
            $0.removed = removed.map(Admin.Identity.init)
        }
        _ = try await call(Admin.identityAlter, request)
    }

    /// The users that have external identities, sorted by name.
    public func usersWithIdentities(prefixes: [String] = []) async throws(RPCError) -> [Admin.UserInfo] {
        try await call(Admin.userList, .with { ($0.prefixes, $0.hasIdentities) = (prefixes, true) }).users
    }

    /// How clients can log in.
    public func acceptedLogins() async throws(RPCError) -> Admin.AcceptedLogins {
        try await call(Admin.securityDescribe, .with { $0.omitsRevocations = true }).logins ?? .init()
    }
}

extension Admin.Identity {
    public init(_ identity: ExternalIdentity) {
        self.init()
        (kind, issuer, subject) = (identity.kind.rawValue, identity.issuer, identity.subject)
    }
}

extension ExternalIdentity {
    /// Returns nil for a kind that only a later release knows.
    public init?(_ identity: Admin.Identity) {
        guard let kind = Kind(rawValue: identity.kind) else { return nil }
        self.init(kind, issuer: identity.issuer, subject: identity.subject)
    }
}
