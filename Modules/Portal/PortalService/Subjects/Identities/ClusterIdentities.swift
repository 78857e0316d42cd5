// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import ClusterSecurity
package import Tenancy
internal import WireProtocol

/// The logins that one cluster accepts, and its bindings of external identities.
package struct ClusterIdentities: ClusterPart {
    let cluster: ClusterEnvironment

    package func loginOptions() async throws -> ClusterLogins {
        let accepted = try await admin.acceptedLogins()
        // Without a SASL listener there are no mechanisms, and `clientEndpoint` has the better remedy.
        var options = ClusterLogins(
            passwords: accepted.mechanisms.contains(SaslMechanism.scramSHA512.rawValue)
                || accepted.mechanisms.isEmpty && !accepted.asksForCertificates)
        options.issuers = accepted.issuers.filter { !$0.iss.isEmpty }.map { .init(name: $0.name, iss: $0.iss) }
        options.certificateAuthorities = accepted.certificateAuthorities
        options.kerberosServiceName = accepted.kerberosServiceName.isEmpty ? nil : accepted.kerberosServiceName
        options.identities = ExternalIdentity.Kind.allCases.filter { kind in
            switch kind {
            case .token: accepted.mechanisms.contains(SaslMechanism.oauthBearer.rawValue) && !options.issuers.isEmpty
            case .certificate: accepted.asksForCertificates
            case .kerberos: options.kerberosServiceName != nil
            }
        }
        let takesTokens = accepted.mechanisms.contains(SaslMechanism.oauthBearer.rawValue)
        options.unboundNames = (takesTokens || !options.identities.isEmpty) && !accepted.reservesApplicationNames
        return options
    }

    /// - Parameter consequence: What the caller cannot do without passwords, or what to do instead.
    package func requirePasswords(_ consequence: String) async throws {
        try await loginOptions().requirePasswords(consequence, in: cluster.name)
    }

    /// Refuses what the brokers would refuse, such as a super user's identity, or one that an operator has bound.
    func check(_ identity: ExternalIdentity, for user: String) async throws {
        do throws(RPCError) {
            try await admin.alterIdentities(of: user, adding: [identity], validateOnly: true)
        } catch {
            guard error.code == .refused else { throw error }
            throw TenancyRefusal.conflict(
                .upstreamRefused, "cluster '\(cluster.name)' refuses the identity: \(error.message)")
        }
    }

    /// Keeps an unbound token, certificate or principal that has the application's name from logging in as it, in a
    /// cluster of 0.6.0 that does not reserve the names of all applications.
    func reserveName(of user: String) async throws {
        guard try await loginOptions().unboundNames else { return }
        try await admin.alterRole(SecurityImage.applicationsRole, adding: [user])
    }

    /// For an application that has lost its own rules. Its team's rights go before the reservation.
    func releaseName(of application: ClientApplication) async throws {
        guard try await isReserved(application.user) else { return }
        for role in [Principal.teamRole(of: application.tenant).name, SecurityImage.applicationsRole] {
            try await admin.alterRole(role, removing: [application.user])
        }
    }

    func admitsUnboundName(of user: String) async throws -> Bool {
        guard try await loginOptions().unboundNames else { return false }
        return try await !isReserved(user)
    }

    func isReserved(_ user: String) async throws -> Bool {
        try await admin.user(named: user)?.roles.contains(SecurityImage.applicationsRole) == true
    }

    func bindings(of user: String) async throws -> [ExternalIdentity] {
        try await admin.user(named: user)?.identities.compactMap { ExternalIdentity($0) } ?? []
    }

    /// By user.
    func bindings() async throws -> [String: [ExternalIdentity]] {
        let users = try await admin.usersWithIdentities().filter { !$0.identities.isEmpty }
        return Dictionary(users.map { ($0.name, $0.identities.compactMap { ExternalIdentity($0) }) }) { $1 }
    }
}

extension ApplicationIdentity: Provisionable {
    package func apply(to environment: ClusterEnvironment) async throws {
        if state == .removing {
            try await environment.admin.alterIdentities(of: application, removing: [external])
        } else {
            try await environment.admin.alterIdentities(of: application, adding: [external])
            try await environment.identities.reserveName(of: application)
        }
    }
}
