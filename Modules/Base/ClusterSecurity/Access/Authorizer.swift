// SPDX-License-Identifier: Apache-2.0

internal import PersistentCollections

/// The cluster's authorization settings.
public struct AccessPolicy: Hashable, Sendable {
    /// Principals that may do everything, regardless of the rules. `Principal.anonymous` may only on loopback.
    public var superUsers: Set<Principal>
    /// Whether every client may use a resource that no rule covers.
    public var allowsWithoutEntries: Bool
    /// Whether everything is allowed, and requests that the rules would deny are only reported.
    public var isRehearsal: Bool
    /// Whether users that belong to no team are guests too, and not only anonymous clients.
    public var admitsUsersAsGuests = false

    public init(superUsers: Set<Principal> = [], allowsWithoutEntries: Bool = false, isRehearsal: Bool = false) {
        self.superUsers = superUsers
        self.allowsWithoutEntries = allowsWithoutEntries
        self.isRehearsal = isRehearsal
    }
}

/// Decides what a client may do, as a pure function of settings and metadata.
///
/// The rules for the user, for `User:*`, for its groups and for the roles of the user and the groups all apply. A deny
/// rule wins over every allow rule, and access is denied if no rule allows it. A rule for all topics does not open a
/// `SecretTopic`. A guest needs no rule for what no team owns: see `isGuest`.
public struct Authorizer: Sendable {
    public var policy: AccessPolicy
    public var image: SecurityImage

    public init(_ policy: AccessPolicy, _ image: SecurityImage = SecurityImage()) {
        self.policy = policy
        self.image = image
    }

    /// - Complexity: O(roles and groups of the client), whatever the number of rules.
    public func allows(
        _ client: ClientIdentity, _ operation: AccessOperation, _ kind: ResourceKind, _ name: String
    ) -> Bool {
        policy.isRehearsal || grants(client, operation, kind, name)
    }

    /// Like `allows`, but applies the rules even if the policy only reports denials.
    public func grants(
        _ client: ClientIdentity, _ operation: AccessOperation, _ kind: ResourceKind, _ name: String
    ) -> Bool {
        if isSuper(client) { return true }
        let (allowing, denying) = (OperationSet.allowing(operation), OperationSet.denying(operation))
        var isAllowed = false
        for subject in subjects(of: client) {
            let isDenied = image.rights[subject]?.contains(covering: name, kind) { rights in
                isAllowed = isAllowed || rights.have(.allow, allowing, from: client.host)
                return rights.have(.deny, denying, from: client.host)
            }
            if isDenied == true { return false }
            if subject.isUnknownGroups,
                deniesAnyGroup(of: subject.issuerOfGroup, denying, kind, name, from: client.host)
            {
                return false
            }
        }
        guard isAllowed || needsNoRule(client, operation, kind, name) else { return false }
        guard image.isSecret(kind, name), !SecretTopic.isHarmless(operation) else { return true }
        return opensSecret(kind, name, to: operation, for: client)
            || grants(client, .alter, .cluster, ResourcePattern.clusterName)
    }

    private func needsNoRule(
        _ client: ClientIdentity, _ operation: AccessOperation, _ kind: ResourceKind, _ name: String
    ) -> Bool {
        if isGuest(client) { return image.isOpenToGuests(operation, kind, name) }
        return policy.allowsWithoutEntries && !image.hasEntries(covering: name, kind)
    }

    /// - Complexity: O(groups that have rules).
    private func deniesAnyGroup(
        of issuer: String?, _ operations: OperationSet, _ kind: ResourceKind, _ name: String, from host: String
    ) -> Bool {
        func isDenied(_ subject: Principal) -> Bool {
            image.rights[subject]?.contains(covering: name, kind) { $0.have(.deny, operations, from: host) } == true
        }
        return image.ruledGroups.all.contains { withRoles($0).contains(where: isDenied) && $0.issuerOfGroup == issuer }
    }

    private func opensSecret(
        _ kind: ResourceKind, _ name: String, to operation: AccessOperation, for client: ClientIdentity
    ) -> Bool {
        subjects(of: client).contains { subject in
            guard let table = image.rights[subject] else { return false }
            return table.patterns(covering: name, kind).contains {
                SecretTopic.isOpened(name, to: operation, of: subject, by: $0)
                    && table[$0].have(.allow, .allowing(operation), from: client.host)
            }
        }
    }

    /// Whether the client's only right to the topic's records is a masked grant. A rehearsal does not widen such a
    /// grant.
    public func masks(_ topic: String, for client: ClientIdentity) -> Bool {
        image.hasMaskedEntries && !grants(client, .read, .topic, topic) && grants(client, .readMasked, .topic, topic)
    }

    /// Whether the client may perform `operation` on the cluster resource.
    public func allows(_ client: ClientIdentity, _ operation: AccessOperation) -> Bool {
        allows(client, operation, .cluster, ResourcePattern.clusterName)
    }

    /// Whether there is any resource of the kind, existing or not, to which the client may do `operation` (KIP-679).
    ///
    /// - Complexity: O(rules of the client).
    public func allowsAny(_ client: ClientIdentity, _ operation: AccessOperation, _ kind: ResourceKind) -> Bool {
        // No real name contains NUL, so this probe is covered only by the pattern under test and by wider ones.
        let other = "\0"
        if allows(client, operation, kind, other) { return true }
        return subjects(of: client).contains { subject in
            image.rights[subject]?.patterns.contains { pattern in
                pattern.kind == kind
                    && allows(
                        client, operation, kind, pattern.match == .prefixed ? pattern.name + other : pattern.name)
            } ?? false
        }
    }

    /// Kafka's bit field of what a client may do to a resource: bit n stands for the operation with that number.
    public func authorizedOperations(
        _ client: ClientIdentity, among operations: [AccessOperation], _ kind: ResourceKind, _ name: String
    ) -> Int32 {
        operations.reduce(0) { allows(client, $1, kind, name) ? $0 | 1 << Int32($1.rawValue) : $0 }
    }

    /// Whether the client bypasses the rules, as an administrator or as a guest on the node's own machine.
    public func isSuper(_ client: ClientIdentity) -> Bool {
        client.isLocal && isGuest(client) || isAdministrator(client)
    }

    /// Whether the client is a node of the cluster, or has logged in and its user, one of its groups or one of their
    /// roles is a super user.
    func isAdministrator(_ client: ClientIdentity) -> Bool {
        if client.node != nil { return true }
        guard !policy.superUsers.isEmpty, client.principal != .anonymous else { return false }
        return isSuper(client.principal) || client.alias.map(isSuper) == true
            || groups(of: client).contains(where: isSuper)
    }

    private func isSuper(_ user: Principal) -> Bool {
        policy.superUsers.contains(user) || image.roles(of: user).contains { policy.superUsers.contains(.role($0)) }
    }

    private func subjects(of client: ClientIdentity) -> [Principal] {
        var subjects = [client.principal, .everybody] + image.roles(of: client.principal).map(Principal.role)
        if let alias = client.alias { subjects += withRoles(alias) }
        for group in groups(of: client) { subjects += withRoles(group) }
        return subjects
    }

    private func withRoles(_ member: Principal) -> [Principal] {
        [member] + image.roles(of: member).map(Principal.role)
    }
}
