// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Composition
import Settings

/// Turns on the ACLs and the audit log of a standalone node, whatever listeners it has.
enum AccessDefaults {
    /// - Parameters:
    ///   - hasPortal: Only a node without a portal can do without an authorizer, by an empty `authorizer.class.name`.
    ///   - isDeclared: Whether a declaration is applied. It is then meant to be the only source of users' rights.
    static func apply(to configuration: inout Configuration, hasPortal: Bool, isDeclared: Bool) throws {
        let settings = try configuration.settings()
        guard settings.accessPolicy == nil, hasPortal || !configuration.isGiven("authorizer.class.name") else { return }
        // An operator who has set up logins and no authorizer expects those users to need no ACLs.
        let hasOwnUsers =
            settings.asksForClientCertificates || settings[.rpcEncryption].isServed
            || settings[.listeners].addresses.contains { settings.demandsLogin(on: $0.name) }
        configuration.replace(
            "authorizer.class.name",
            with: hasOwnUsers && !isDeclared ? AccessPolicy.teamAuthorizer : "StandardAuthorizer")
        let superUsers = settings[.superUsers].principals.union([.anonymous]).sorted()
        configuration.replace("super.users", with: superUsers.map(\.description).joined(separator: ";"))
        if !settings[.listeners].addresses.allSatisfy({ ClientIdentity.isLoopback($0.host) }) {
            configuration.remark("without an ACL, clients on other machines reach only what no team owns")
        }
        if !hasPortal { configuration.setDefault("myelin.audit.enable", "false") }
    }
}
