// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import Metadata
public import Primitives
internal import Settings

/// Adds users and groups to roles and removes them. A role exists as long as it has members or access rules.
public struct AlterRoles: ControllerCommand {
    public static var name: String { "AlterRoles" }
    /// The maximum number of roles of one user. Each is checked on every request of that user.
    public static let roleCountMax = 32

    public struct Change: Hashable, Sendable, Codable {
        public var role: String
        public var member: Principal
        public var isMember: Bool

        public init(_ role: String, _ member: Principal, isMember: Bool) {
            self.role = role
            self.member = member
            self.isMember = isMember
        }
    }

    public var changes: [Change]
    /// Returns the outcome without writing anything.
    public var validateOnly: Bool

    public init(_ changes: [Change], validateOnly: Bool = false) {
        self.changes = changes
        self.validateOnly = validateOnly
    }

    /// The results, in request order.
    public typealias Outcome = [Result<Done, AccessRefusal>]

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var draft = Draft(state)
        let outcome = changes.map { change in
            Result { () throws(AccessRefusal) in
                guard draft.image.security.isMember(change.member, of: change.role) != change.isMember else {
                    return Done()
                }
                guard change.isMember else {
                    draft.add(.security(.roleRevoked(change.role, from: change.member)))
                    return Done()
                }
                try Principal.role(change.role).checkName()
                guard change.member.kind != .role else { throw .invalidName(change.member.description) }
                if change.member.kind == .group, Self.isPortals(change.role) { throw .roleTakesNoGroups(change.role) }
                try change.member.checkName()
                let roles = draft.image.security.roles(of: change.member)
                guard roles.count < Self.roleCountMax else { throw .tooManyEntries(countMax: Self.roleCountMax) }
                draft.add(.security(.roleGranted(change.role, to: change.member)))
                return Done()
            }
        }
        return Decision(outcome, records: validateOnly ? [] : draft.records)
    }

    private static func isPortals(_ role: String) -> Bool {
        Principal.role(role).teamOfRole != nil || role == SecurityImage.sendersRole
    }
}
