// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity

/// Whether a client may do something, and why.
struct AccessVerdict: Equatable, Sendable {
    enum Reason: String, Sendable {
        /// `rules` allow or deny it.
        case rules
        /// No rule allows it.
        case noRule
        /// The client, or one of its groups or roles, is in `super.users`.
        case superUser
        /// No rule is about the resource, and `allow.everyone.if.no.acl.found` is set.
        case openWithoutRules
        /// The client is a guest, and no team owns the resource.
        case unowned
        /// The cluster does not enforce access rules.
        case notEnforced
    }

    let isAllowed: Bool
    let reason: Reason
    /// The rules that decide.
    let rules: [AccessControlEntry]

    /// - Parameter policy: nil if the cluster does not enforce access rules.
    init(
        _ client: ClientIdentity, _ operation: AccessOperation, on resource: ResourcePattern, _ policy: AccessPolicy?,
        _ image: SecurityImage
    ) {
        guard let policy else {
            (isAllowed, reason, rules) = (true, .notEnforced, [])
            return
        }
        // Ask the real authorizer about each part on its own, so that the access logic is not duplicated here.
        var roles = SecurityImage()
        for member in [client.principal] + client.groups {
            for role in image.roles(of: member) { roles.replay(.roleGranted(role, to: member)) }
        }
        if image.isSecret(resource.kind, resource.name) {
            // Whether a wildcard opens it depends on the client's rules for the cluster.
            let context = image.entries(AccessFilter(kind: .cluster)) + [SecretTopic.mark(of: resource.name)]
            for entry in context { roles.replay(.entryAdded(entry)) }
        }
        func allows(_ policy: AccessPolicy = AccessPolicy(), _ entries: AccessControlEntry...) -> Bool {
            var image = roles
            for entry in entries { image.replay(.entryAdded(entry)) }
            return Authorizer(policy, image).allows(client, operation, resource.kind, resource.name)
        }
        isAllowed = Authorizer(policy, image).allows(client, operation, resource.kind, resource.name)
        guard !Authorizer(policy, image).isSuper(client) else {
            (reason, rules) = (.superUser, [])
            return
        }
        let all = AccessControlEntry(.allow, .all, on: resource, to: .everybody)
        let entries = image.entries(AccessFilter(kind: resource.kind, name: resource.name, match: .covering))
        rules =
            isAllowed
            ? entries.filter { $0.permission == .allow && allows(AccessPolicy(), $0) }
            : entries.filter { $0.permission == .deny && !allows(AccessPolicy(), all, $0) }
        let opening: Reason = Authorizer(policy, image).isGuest(client) ? .unowned : .openWithoutRules
        reason = !rules.isEmpty ? .rules : isAllowed ? opening : .noRule
    }
}
