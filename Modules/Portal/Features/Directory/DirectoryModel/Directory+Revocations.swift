// SPDX-License-Identifier: Apache-2.0

package import Tenancy

// Carries out the `Revocation` of a refused request, and tells the administrators of what remains unclear.
extension Directory<Draft> {
    /// - Parameters:
    ///   - id: Nil if the request was to create the user.
    ///   - cause: Why the request was refused.
    /// - Returns: The user, if this has deactivated it.
    package mutating func revoke(
        _ revocation: Revocation, ofUser id: String?, refusedWith cause: String, by rules: SignInRules
    )
        throws -> DirectoryUser?
    {
        guard let id else {
            // The user would have taken an account over, and disabled it.
            if revocation.deactivation != nil {
                try tellOfUnclearRequest(about: "a new inactive user", refusedWith: cause)
            }
            return nil
        }
        guard let user = try find(DirectoryUser.self, id), user.profile.isActive else { return nil }
        if let deactivation = revocation.deactivation {
            return try editUser(id, [deactivation], isWhole: false, by: rules)
        }
        if revocation.isUnclear { try tellOfUnclearRequest(about: user.account, refusedWith: cause) }
        return nil
    }

    /// Tells the administrators of a request whose body nobody has read.
    ///
    /// - Parameter id: Nil if the request was to create the user or the group.
    package mutating func noteUnreadRequest(about type: ResourceType, _ id: String?, refusedWith cause: String) throws {
        let name: String =
            switch type {
            case .user: try id.flatMap { try find(DirectoryUser.self, $0) }?.account ?? "a new user"
            case .group:
                try id.flatMap { try find(DirectoryGroup.self, $0) }.map { "group:\($0.alias)" } ?? "a new group"
            }
        try tellOfUnclearRequest(about: name, refusedWith: cause)
    }

    /// - Returns: Nil if there is no such group.
    package mutating func revoke(
        _ revocation: Revocation, inGroup id: String, refusedWith cause: String, by rules: SignInRules
    )
        throws -> GroupProgress?
    {
        guard let group = try find(DirectoryGroup.self, id) else { return nil }
        if revocation.isUnclear { try tellOfUnclearRequest(about: "group:\(group.alias)", refusedWith: cause) }
        return try editGroup(id, revocation.removal, by: rules)
    }
}
