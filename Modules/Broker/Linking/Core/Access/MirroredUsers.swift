// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import ClusterSecurity
package import Metadata
internal import Primitives

/// Compares the users, identities and roles of a link's source with those of the standby.
///
/// Nobody becomes an administrator of the standby through a link, and no password of its own users changes.
package struct MirroredUsers {
    /// A user's passwords, oldest first.
    package typealias Passwords = [SaslMechanism: [ScramCredential]]

    package struct Membership: Hashable, Comparable {
        package let user: Principal
        package let role: String

        package static func < (left: Self, right: Self) -> Bool { (left.user, left.role) < (right.user, right.role) }
    }

    package let passwords: CopyPlan<Principal, Passwords>
    package let memberships: CopyPlan<Membership, Bool>
    /// The user of each external identity.
    package let identities: CopyPlan<ExternalIdentity, Principal>
    /// The standby's own users that have the name of a source's user, and so get none of its identities or passwords.
    package let namesakes: [Principal]
    /// Users and roles that administer the standby, and therefore get no password or member from the source. Sorted.
    package let protected: [Principal]

    /// - Parameters:
    ///   - groups: The source's groups that have roles.
    ///   - copied: The fingerprints of what the link has written.
    ///   - adoptsRoles: Whether a membership that both clusters have becomes the link's.
    ///   - adoptsApplications: Whether the applications of this cluster's portal follow the source, which runs that
    ///     portal now. Otherwise a key that has ended there would still work here.
    ///   - unboundUser: The user that an identity logs in as here while it is not bound.
    package init(
        from source: [Admin.ExportedUser], groups: [Admin.ExportedUser] = [], to security: SecurityImage,
        administrators: Administrators, copied: Set<CopiedItem>, adoptsRoles: Bool, adoptsApplications: Bool = false,
        unboundUser: (ExternalIdentity) -> Principal? = { _ in nil }
    ) {
        let present = Dictionary(
            uniqueKeysWithValues: security.users().map { (Principal.user($0), security.passwords(of: $0)) })
        let held = security.roleMembers().flatMap { user, roles in roles.map { Membership(user: user, role: $0) } }
        let bound = Dictionary(uniqueKeysWithValues: security.identities.all().map { ($0.identity, $0.user) })
        var copied = copied
        if adoptsApplications {
            let applications = Set(Array(present.keys) + held.map(\.user) + bound.values)
                .filter { security.isPortalApplication($0) && !administrators.include($0) }
            copied.formUnion(present.keys.filter(applications.contains).map(CopiedItem.init(user:)))
            let inTeams = held.filter { applications.contains($0.user) && Principal.role($0.role).teamOfRole != nil }
            copied.formUnion(inTeams.map(CopiedItem.init(membership:)))
            copied.formUnion(bound.filter { applications.contains($1) }.keys.map(CopiedItem.init(identity:)))
        }
        var (wanted, protected) = ([Principal: Passwords](), Set<Principal>())
        var roles: [Membership: Bool] = [:]
        var (users, namesakes) = ([ExternalIdentity: Principal](), [Principal]())
        func add(_ member: Principal, to names: [String]) {
            for role in names {
                if administrators.include(.role(role)) {
                    protected.insert(.role(role))
                } else {
                    roles[Membership(user: member, role: role)] = true
                }
            }
        }
        for group in groups { add(.group(group.name), to: group.roles) }
        for exported in source where !exported.isAdministrator {
            let user = Principal.user(exported.name)
            // An operator may make a user of the link an administrator here. Its password then still follows.
            guard !administrators.include(user) || copied.contains(CopiedItem(user: user)) else {
                protected.insert(user)
                continue
            }
            let passwords = Passwords(exported.credentials)
            let identities = exported.identities.compactMap(ExternalIdentity.init)
            let own = security.identities.identities(of: user)
            // An operator may add an identity here to a user of the link, for the workload at this site.
            let isSameUser =
                present[user].map { $0 == passwords || copied.contains(CopiedItem(user: user)) }
                ?? (own.isEmpty
                    || own.contains { identities.contains($0) || copied.contains(CopiedItem(identity: $0)) })
            if !passwords.isEmpty, isSameUser || present[user] != nil { wanted[user] = passwords }
            // Another user of the same name must not get the roles, or give its own rights to the source's identities.
            guard isSameUser else {
                if present[user] == nil || passwords.isEmpty && !identities.isEmpty { namesakes.append(user) }
                continue
            }
            for identity in identities {
                if let name = unboundUser(identity), administrators.include(name) {
                    protected.insert(name)
                } else {
                    users[identity] = user
                }
            }
            add(user, to: exported.roles)
        }
        // Salts are random, so equal keys come from an earlier copy.
        passwords = CopyPlan(
            wanted: wanted, present: present, copied: copied.filter(\.isOfUser), adopts: true,
            fingerprint: CopiedItem.init(user:))
        let ofIdentities = copied.intersection((Array(users.keys) + bound.keys).map(CopiedItem.init(identity:)))
        // A binding that both clusters have ends here too when the source ends it.
        identities = CopyPlan(
            wanted: users, present: bound, copied: ofIdentities, adopts: true, fingerprint: CopiedItem.init(identity:))
        self.namesakes = namesakes
        memberships = CopyPlan(
            wanted: roles, present: Dictionary(uniqueKeysWithValues: held.map { ($0, true) }),
            copied: copied.filter { !$0.isOfUser }.subtracting(ofIdentities), adopts: adoptsRoles,
            fingerprint: CopiedItem.init(membership:))
        self.protected = protected.sorted()
    }
}

/// Users, memberships and identities belong to one part of a link. The lowest bit of a fingerprint is 0 for a user.
extension CopiedItem {
    init(user: Principal) { self.init(rawValue: CopiedItem("user", user.name).rawValue & ~1) }

    init(membership: MirroredUsers.Membership) {
        let kind = membership.user.kind == .group ? "role of group" : "role"
        self.init(rawValue: CopiedItem(kind, membership.role, membership.user.name).rawValue | 1)
    }

    init(identity: ExternalIdentity) {
        let item = CopiedItem("identity", identity.kind.rawValue, identity.issuer, identity.subject)
        self.init(rawValue: item.rawValue | 1)
    }

    fileprivate var isOfUser: Bool { rawValue & 1 == 0 }
}

extension SecurityImage {
    func passwords(of user: String) -> MirroredUsers.Passwords {
        Dictionary(uniqueKeysWithValues: SaslMechanism.scram.map { ($0, credentials(of: user, $0)) })
            .filter { !$0.value.isEmpty }
    }
}

extension MirroredUsers.Passwords {
    /// Leaves out the mechanisms that only a later version knows.
    fileprivate init(_ exported: [Admin.ExportedCredential]) {
        self = [:]
        for one in exported {
            guard let mechanism = SaslMechanism(rawValue: one.mechanism) else { continue }
            var credential = ScramCredential(
                salt: one.salt.array, iterations: one.iterations, storedKey: one.storedKey.array,
                serverKey: one.serverKey.array)
            credential.label = one.label
            credential.webhookSecret = WebhookScheme(rawValue: one.webhookScheme).map {
                WebhookSecret($0, key: one.webhookKey.array)
            }
            self[mechanism, default: []].append(credential)
        }
    }
}
