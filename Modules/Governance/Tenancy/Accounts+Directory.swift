// SPDX-License-Identifier: Apache-2.0

package import Primitives

// What the feature that serves SCIM may do to accounts. It acts without an account of its own.

/// The administrators' groups that a token has named, and for which the directory has sent no member. They count beside
/// the directory's groups, so that SCIM does not leave the platform without administrators.
package struct UnsentGroups: Codable, Hashable, Sendable {
    package var names: [String]
    let until: Timestamp

    package init(_ names: [String], until: Timestamp) { (self.names, self.until) = (names, until) }
}

extension Account {
    /// The directory's groups, if they replace those in the provider's tokens. They wait until the address is proved,
    /// because a stranger may have registered it before the directory took the account over.
    var provedDirectoryGroups: [String]? { provedAt == nil ? nil : directoryGroups }
}

extension Accounts<Draft> {
    /// Creates the account of a person whom the directory names. It has no password, and its address counts as proved.
    ///
    /// - Parameter former: The account of an earlier holder of the address. It is deleted with all its roles.
    package mutating func provision(name: String, email: String, replacing former: Account?, by rules: SignInRules)
        throws -> Account
    {
        // Only a registration makes the first administrator, and a provisioned person never registers.
        guard try !awaitsFirstAdmin(admins: rules.namedAdmins) else {
            throw TenancyRefusal.conflict(
                .notConfigured,
                "the portal has no administrator yet: set myelin.portal.admins or myelin.portal.oidc.admin.groups")
        }
        if let former { try remove(former, by: nil) }
        var account = Account(email: email, name: name, createdAt: now)
        try prove(&account, by: rules)
        return account
    }
}
