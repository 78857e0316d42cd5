// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy
package import Text

/// A group in the company's directory.
package struct DirectoryGroup: Row {
    package static let kind = "directory-group"

    package let id: String
    package var displayName = ""
    /// The `NAME` of `group:NAME`. It is the `nameKey`, unless a change of it would have changed somebody's role.
    package var alias = ""
    /// The display name in lower case.
    var nameKey = ""
    var externalID: String?
    let createdAt: Timestamp
    var modifiedAt: Timestamp

    /// The `externalId` in lower case if it is a UUID, by which Entra ID's tokens name the group. Any other could be
    /// the name of another group.
    var objectID: String? { externalID.flatMap { Self.isObjectID($0) ? $0.lowercased() : nil } }

    /// Every `NAME` of `group:NAME` that means this group.
    package var names: [String] { [alias] + [objectID].compactMap(\.self).filter { $0 != alias } }

    static func isObjectID(_ text: String) -> Bool {
        text.split(separator: "-", omittingEmptySubsequences: false).map(\.utf8.count) == [8, 4, 4, 4, 12]
            && text.allSatisfy { $0 == "-" || $0.isASCII && $0.isHexDigit }
    }

    /// - Parameter members: The ids of the users to list.
    package func resource(members: [String], at base: String) -> JSONValue {
        let members: [JSONValue] = members.map {
            ["value": .string($0), "$ref": .string(ResourceType.user.location(of: $0, at: base))]
        }
        let attributes = JSONValue(omittingEmpty: [
            "externalId": externalID.map(JSONValue.string), "displayName": .string(displayName),
            "members": .array(members),
        ])
        return ResourceType.group.resource(id: id, attributes, created: createdAt, modified: modifiedAt, at: base)
    }
}

/// One user in one group, so that a change of a large group writes only what has changed.
package struct DirectoryMember: Row {
    package static let kind = "directory-member"

    let group: String
    package let user: String
    /// The `DirectoryState.epoch` in which the provider last named the membership. It counts only in that one.
    package var epoch = 0
    package var id: String { "\(group)/\(user)" }
}

/// Work on the accounts of all members of a group, which may be too much for one change.
package struct GroupUpdate: Row, Hashable {
    package static let kind = "directory-update"

    /// That of the group.
    package let id: String
    /// The alias of a group that was deleted. Its memberships and its roles in teams still have to go.
    var alias: String?
    /// The `objectID` of that group.
    var objectID: String?
    /// The members up to this id are done.
    package var lastUser = ""
    /// These two differ each time that the work begins again.
    let startedAt: Timestamp
    let restartCount: Int
}
