// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import Primitives

extension NoticeType {
    public static let identityRepaired = Self(rawValue: "identity.repaired")
    public static let identitySuspended = Self(rawValue: "identity.suspended")
}

/// How the bindings of one user in a cluster differ from the rows.
public struct IdentityDrift: Equatable, Sendable {
    /// The cluster had them, and no longer has.
    public var lost: [ApplicationIdentity] = []
    /// They are suspended, and the cluster has them again.
    public var returned: [ApplicationIdentity] = []
    /// The cluster binds them to an application, and no row does.
    public var foreign: [ExternalIdentity] = []

    public var isEmpty: Bool { lost.isEmpty && returned.isEmpty && foreign.isEmpty }
}

extension Identities {
    /// The bindings of a user that is no application are the operators' own, and never count as foreign.
    ///
    /// - Parameter bound: What the cluster binds to the user, read before the rows. A binding that another portal has
    ///   just made then has its row.
    public func drift(of user: String, in environment: String, bound: [ExternalIdentity]) throws -> IdentityDrift {
        let stored = try all(ApplicationIdentity.self, where: "application", is: user)
            .filter { $0.environment == environment }
        var drift = IdentityDrift()
        for identity in stored where identity.state != .removing {
            if bound.contains(identity.external) {
                if identity.suspendedAt != nil { drift.returned.append(identity) }
            } else if identity.state == .ready, identity.suspendedAt == nil {
                drift.lost.append(identity)
            }
        }
        if try find(ClientApplication.self, ClientApplication.id(environment, user)) != nil {
            drift.foreign = bound.filter { external in !stored.contains { $0.external == external } }
        }
        return drift
    }
}

extension Identities<Draft> {
    /// Suspends the lost bindings, and gives notice.
    ///
    /// A lost binding is never restored, because an operator may have removed it in an emergency. Nor is it ended: a
    /// restore may bring it back, and a team's pipeline would bind it anew.
    public mutating func noteRepair(of drift: IdentityDrift, of user: String, in environment: String) throws {
        for var identity in drift.returned where try find(ApplicationIdentity.self, identity.id) == identity {
            try liftSuspension(of: &identity)
            put(identity)
        }
        for var identity in drift.lost where try find(ApplicationIdentity.self, identity.id) == identity {
            identity.suspendedAt = now
            put(identity)
            let text =
                "Cluster \(environment) no longer binds \(identity.text) to \(user): an operator has removed it, or a "
                + "failover has lost it. A platform administrator can restore it with 'myelin app identity add'. "
                + "Otherwise run 'myelin app identity end \(user) \(identity.number)'."
            for notice in notices(.identitySuspended, key: identity.suspensionKey, text, of: user, in: environment) {
                try draft.notices.raise(notice)
            }
        }
        for external in drift.foreign {
            let key = "identity/\(ApplicationIdentity.id(environment, external))/\(user)"
            let text =
                "Cluster \(environment) let the \(external) log in as \(user) without the portal's consent, so the "
                + "portal has ended that binding. To allow it, use 'myelin app identity add'."
            for notice in notices(.identityRepaired, key: key, text, of: user, in: environment) {
                try draft.notices.announce(notice)
            }
        }
    }

    /// The caller stores the identity.
    mutating func liftSuspension(of identity: inout ApplicationIdentity) throws {
        identity.suspendedAt = nil
        try draft.notices.end(identity.suspensionKey)
    }

    private func notices(_ type: NoticeType, key: String, _ text: String, of user: String, in environment: String)
        -> [Notice]
    {
        [Audience.admins(of: AccessScope.team(ofUser: user)), .platform].map {
            Notice(
                type, key: key, to: $0, about: user, text: text,
                path: "/applications/\(user)?environment=\(environment)")
        }
    }
}

extension ApplicationIdentity {
    fileprivate var suspensionKey: String { "identity-suspended/\(id)" }
}
