// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import ClusterSecurity
internal import Cryptography
internal import Primitives
internal import WireProtocol

extension Admin.UserExportResponse {
    /// The users in one answer. With their longest names, keys and roles they fit one message.
    private static let exportedUserCountMax = 250
    /// An answer ends with the user that reaches this number of identities.
    private static let exportedIdentityCountMax = 500

    package init(to request: Admin.UserExportRequest, _ security: SecurityImage, _ policy: AccessPolicy?) {
        let administrators = Administrators(in: security, by: policy)
        func exported(_ user: Principal) -> Admin.ExportedUser {
            var exported = Admin.ExportedUser(user, in: security, isAdministrator: administrators.include(user))
            // The standby must reserve the name too, and tells an application only by its roles.
            if !exported.isAdministrator, exported.roles.isEmpty, security.isPortalApplication(user) {
                exported.roles = [SecurityImage.applicationsRole]
            }
            return exported
        }
        self.init()
        hasGroups = security.known(.group).contains { _ in true }
        if request.after.isEmpty, !request.ofGroups {
            let hash = Digest(.sha256)
            for user in security.knownUsers() { hash.add(Payload(exported(user)).message.array) }
            for group in security.known(.group) { hash.add([0] + Payload(exported(group)).message.array) }
            digest = SharedBytes(hash.finish())
            guard digest != request.knownDigest else { return }
        }
        let members = security.known(request.ofGroups ? .group : .user, after: request.after)
        let rest = Array(members.prefix(Self.exportedUserCountMax + 1))
        var identityCount = 0
        for user in rest.prefix(Self.exportedUserCountMax) where identityCount < Self.exportedIdentityCountMax {
            users.append(exported(user))
            identityCount += security.identities.identities(of: user).count
        }
        hasMore = rest.count > users.count
    }
}

/// The users and roles that are above the access rules of a cluster, or may change it.
package struct Administrators {
    private let principals: Set<Principal>
    private let security: SecurityImage

    package init(in security: SecurityImage, by policy: AccessPolicy?) {
        let rules = security.entries(AccessFilter(kind: .cluster, name: ResourcePattern.clusterName))
        principals = MirroredRules.administrators(by: rules).union(policy?.superUsers ?? [])
        self.security = security
    }

    package func include(_ principal: Principal) -> Bool {
        principals.contains(principal) || security.roles(of: principal).contains { principals.contains(.role($0)) }
    }
}

extension Admin.ExportedUser {
    fileprivate init(_ user: Principal, in security: SecurityImage, isAdministrator: Bool) {
        self.init()
        (name, self.isAdministrator) = (user.name, isAdministrator)
        guard !isAdministrator else { return }
        roles = security.roles(of: user)
        guard user.kind == .user else { return }
        identities = security.identities.identities(of: user).map(Admin.Identity.init)
        credentials = SaslMechanism.scram.flatMap { mechanism in
            security.credentials(of: user.name, mechanism).map { credential in
                .with {
                    ($0.mechanism, $0.iterations, $0.label) = (
                        mechanism.rawValue, credential.iterations, credential.label
                    )
                    ($0.salt, $0.storedKey) = (SharedBytes(credential.salt), SharedBytes(credential.storedKey))
                    $0.serverKey = SharedBytes(credential.serverKey)
                    $0.webhookScheme = credential.webhookSecret?.scheme.rawValue ?? ""
                    $0.webhookKey = SharedBytes(credential.webhookSecret?.key ?? [])
                }
            }
        }
    }
}
