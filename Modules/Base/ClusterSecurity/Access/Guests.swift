// SPDX-License-Identifier: Apache-2.0

internal import PersistentCollections
internal import Primitives

extension AccessPolicy {
    /// Whether clients need no login to use what no team owns.
    public var hasGuests: Bool { superUsers.contains(.anonymous) }
}

extension Authorizer {
    /// What a guest is told with a refusal.
    public static let adviceToGuests =
        "From another machine, this client reaches only what no team owns. Use an application's key, or connect on "
        + "the node's own machine."

    /// Whether the client is a guest: an anonymous client of a cluster whose super users include `ANONYMOUS`.
    ///
    /// A guest on the node's own machine is a super user. From other machines it may use the topics, groups and
    /// transactional ids that no team owns, and nothing of the cluster itself.
    /// - SeeAlso: docs/guides/security.md
    public func isGuest(_ client: ClientIdentity) -> Bool {
        guard client.principal != .anonymous else { return policy.hasGuests }
        // An application has a name like those of its team's groups.
        return policy.admitsUsersAsGuests && !image.isReserved(.group, client.principal.name)
    }
}

extension AccessControlEntry {
    /// The rule that closes a team's resources to guests. Brokers know no teams, so the portal writes it. It is an
    /// ordinary ACL, which links and snapshots carry.
    public static func reserving(_ pattern: ResourcePattern) -> AccessControlEntry {
        AccessControlEntry(.deny, .all, on: pattern, to: .anonymous)
    }

    public var isReservation: Bool { self == .reserving(pattern) }
}

extension SecurityImage {
    /// Whether a rule denies guests everything on a resource, as for those of a team.
    public func isReserved(_ kind: ResourceKind, _ name: String) -> Bool {
        rights[.anonymous]?.contains(covering: name, kind) {
            $0.have(.deny, OperationSet(.all), from: AccessControlEntry.everyHost)
        } == true
    }

    /// Whether a guest from another machine needs no rule for an operation.
    func isOpenToGuests(_ operation: AccessOperation, _ kind: ResourceKind, _ name: String) -> Bool {
        switch kind {
        case .topic: !Self.isPlatformState(name) && !isReserved(kind, name)
        case .group, .transactionalID: !isReserved(kind, name)
        case .cluster: operation == .idempotentWrite
        case .delegationToken, .user: false
        }
    }

    /// Compose files run Confluent's schema registry on `_schemas`, so the portal reserves that topic only with the
    /// first team.
    private static func isPlatformState(_ topic: String) -> Bool {
        guard topic.utf8.first == UInt8(ascii: "_"), topic != InternalTopic.schemas.name else { return false }
        return SecretTopic.isBuiltIn(topic)
            || InternalTopic(rawValue: UnmirroredTopic.origin(of: topic) ?? topic) != nil
    }
}
