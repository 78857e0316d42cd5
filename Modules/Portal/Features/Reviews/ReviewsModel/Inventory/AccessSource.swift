// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
internal import Primitives
package import Tenancy

/// Where an access is stored, and so how it is revoked.
package enum AccessSource: Codable, Hashable, Sendable {
    /// An approved request for a topic or a product.
    case grant(request: String)
    /// - Parameter name: An address, or `group:NAME`.
    case member(tenant: String, name: String)
    case key(environment: String, application: String, number: Int)
    case identity(environment: String, application: String, number: Int)
    /// A tenant's right to bind identities without an approval.
    case delegation(tenant: String, name: String)
    case teamToken(tenant: String, name: String)
    case platformRole(account: String, role: PlatformRole)
    /// An ACL that allows something, and that the portal has not made.
    case acl(environment: String, entry: AccessControlEntry)
    /// A user whom an operator has added to a role of the cluster.
    case clusterRole(environment: String, user: String, role: String)
    /// The same for a group of a token's issuer.
    case groupRole(environment: String, group: String, role: String)
    /// An external identity that an operator has bound to a user.
    case clusterIdentity(environment: String, user: String, identity: ExternalIdentity)
    /// A password that is no key of the portal.
    case password(environment: String, password: ClusterPassword)

    /// The environment whose cluster has to be asked for it; nil if the portal's rows have it.
    package var cluster: String? {
        switch self {
        case .acl(let environment, _), .clusterRole(let environment, _, _), .groupRole(let environment, _, _),
            .clusterIdentity(let environment, _, _), .password(let environment, _):
            environment
        case .grant, .member, .key, .identity, .delegation, .teamToken, .platformRole: nil
        }
    }
}

/// One password of a cluster's user.
package struct ClusterPassword: Codable, Hashable, Sendable {
    package let user, mechanism, label: String
    /// Tells it from a password that replaces it.
    let serial: String

    package init(of user: String, mechanism: String, label: String, salt: [UInt8]) {
        (self.user, self.mechanism, self.label) = (user, mechanism, label)
        serial = String(fingerprint(of: salt).prefix(16))
    }
}

package enum PlatformRole: String, Codable, CaseIterable, Sendable {
    case administrator
    case privacyOfficer = "privacy officer"
    case costViewer = "cost viewer"
}

extension Rows {
    /// The ACLs and role memberships of a cluster that are not the portal's. An ACL that denies gives no access.
    package func outsideAccess(
        among found: FoundAccess, _ memberships: [(user: String, role: String)], in environment: String
    ) throws -> [AccessSource] {
        let derived = try access.derivedAccess(
            in: AccessScope(environment: environment),
            holders: Set(found.rules.map(\.entry.principal)))
        let own = Set(derived.rules.union(AccessDrift(of: found, from: derived).surplus).map(\.entry))
        let entries = found.rules.map(\.entry).filter { $0.permission == .allow && !own.contains($0) }
        let foreign = try memberships.filter { user, role in
            guard let application = try find(ClientApplication.self, ClientApplication.id(environment, user)) else {
                return true
            }
            let ownRole = Principal.teamRole(of: application.tenant).name
            return role != SecurityImage.applicationsRole
                && role != (application.sender == nil ? ownRole : SecurityImage.sendersRole)
        }
        return entries.map { .acl(environment: environment, entry: $0) }
            + foreign.map { .clusterRole(environment: environment, user: $0, role: $1) }
    }

    /// The passwords of a cluster that are not the keys of applications.
    package func outsideAccess(among passwords: [ClusterPassword], in environment: String) throws -> [AccessSource] {
        try passwords.filter { password in
            let keys = try find(ClientApplication.self, ClientApplication.id(environment, password.user))?.keys ?? []
            return password.mechanism != SaslMechanism.scramSHA512.rawValue
                || !keys.contains { $0.label == password.label }
        }
        .map { .password(environment: environment, password: $0) }
    }

    /// The bindings of a cluster that no application has.
    package func outsideAccess(among bindings: [(user: String, identity: ExternalIdentity)], in environment: String)
        throws -> [AccessSource]
    {
        try bindings.filter {
            try find(ApplicationIdentity.self, ApplicationIdentity.id(environment, $1))?.application != $0
        }
        .map { .clusterIdentity(environment: environment, user: $0, identity: $1) }
    }
}
