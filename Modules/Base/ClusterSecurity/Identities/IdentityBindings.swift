// SPDX-License-Identifier: Apache-2.0

internal import PersistentCollections

/// The external identities that log in as users of the cluster. An identity has one user, and a user several
/// identities.
///
/// - SeeAlso: docs/contributing/decisions/0078-external-identities.md
public struct IdentityBindings: Equatable, Sendable {
    /// Leaves room for a workload that runs on several platforms, and moves between issuers.
    public static let countPerUserMax = 10

    private var users: PersistentDictionary<ExternalIdentity, Principal> = [:]
    /// Each list is sorted, and none is empty.
    private var identities: PersistentDictionary<Principal, [ExternalIdentity]> = [:]
    /// The number of bindings of each URI name, by its identity without an issuer.
    private var uriCounts: PersistentDictionary<ExternalIdentity, Int> = [:]

    public var count: Int { users.count }
    public var isEmpty: Bool { users.isEmpty }

    public func user(of identity: ExternalIdentity) -> Principal? { users[identity] }

    /// Sorted.
    public func identities(of user: Principal) -> [ExternalIdentity] { identities[user] ?? [] }

    /// Sorted by user, then by identity.
    public func all() -> [(identity: ExternalIdentity, user: Principal)] {
        identities.keys.sorted().flatMap { user in identities(of: user).map { ($0, user) } }
    }

    /// The first of `candidates` that is bound.
    func first(among candidates: [ExternalIdentity]) -> (identity: ExternalIdentity, user: Principal)? {
        guard !isEmpty else { return nil }
        for identity in candidates {
            if let user = users[identity] { return (identity, user) }
        }
        return nil
    }

    /// Whether a URI name among `candidates` is bound, for whichever CA.
    func hasURI(among candidates: [ExternalIdentity]) -> Bool {
        !uriCounts.isEmpty
            && candidates.contains {
                $0.hasURI && uriCounts[ExternalIdentity(.certificate, subject: $0.subject)] != nil
            }
    }

    /// Binds an identity to a user, or with nil to none.
    mutating func set(_ identity: ExternalIdentity, to user: Principal?) {
        if identity.hasURI {
            let uri = ExternalIdentity(.certificate, subject: identity.subject)
            let count = uriCounts[uri, default: 0] + (user == nil ? 0 : 1) - (users[identity] == nil ? 0 : 1)
            uriCounts[uri] = count == 0 ? nil : count
        }
        if let former = users[identity] {
            let left = identities(of: former).filter { $0 != identity }
            identities[former] = left.isEmpty ? nil : left
        }
        users[identity] = user
        if let user { identities[user] = (identities(of: user) + [identity]).sorted() }
    }
}
