// SPDX-License-Identifier: Apache-2.0

internal import Text

/// What a request does to a group. It names only the members that change, unless it replaces them all.
package struct GroupEdit: Hashable, Sendable {
    var displayName: String?
    /// `.some(nil)` removes it.
    var externalID: String??
    /// Whether every member leaves that is not in `added`.
    var replacesMembers = false
    /// The ids of users.
    var added: Set<String> = []
    var removed: Set<String> = []
    /// Whether `added` only names those who may stay.
    var onlyRemoves = false

    init() {}

    /// - Parameter isWhole: Whether the operations are those of a POST or PUT, which names all members.
    package init(_ operations: [PatchOperation], isWhole: Bool) throws {
        replacesMembers = isWhole
        for operation in operations {
            switch operation.path.name {
            case "displayname": displayName = try operation.requiredText(of: "displayName")
            case "externalid": externalID = .some(try operation.text(of: "externalId"))
            case "members": try changeMembers(operation)
            default: break
            }
        }
        guard displayName != nil || !isWhole else { throw SCIMRefusal(.invalidValue, "'displayName' is required") }
    }

    mutating func changeMembers(_ operation: PatchOperation) throws {
        let path = operation.path
        guard path.isPlain else {
            guard operation.verb == .remove, path.subAttribute == nil, path.filter.map(\.path.name) == ["value"] else {
                throw SCIMRefusal(
                    .invalidPath, #"the path has to be 'members', or 'members[value eq "ID"]' to remove one member"#)
            }
            return remove([path.filter[0].value])
        }
        let ids = try SCIMValue(operation.value ?? .null).elements.map(Self.id(ofMember:))
        switch operation.verb {
        // Entra ID lists the members to remove as the value, which RFC 7644 does not provide for.
        case .remove where operation.value != nil && operation.value != .null: remove(ids)
        case .remove, .replace: (replacesMembers, added, removed) = (true, Set(ids), [])
        case .add:
            guard operation.value != .null else { throw SCIMRefusal(.invalidValue, "'add' needs a 'value'") }
            added.formUnion(ids)
            removed.subtract(ids)
        }
    }

    private mutating func remove(_ ids: [String]) {
        added.subtract(ids)
        removed.formUnion(ids)
    }

    private static func id(ofMember member: JSONValue) throws -> String {
        guard case .object = member,
            let id = try SCIMValue(SCIMValue(member).attribute("value") ?? .null).text(of: "value")
        else {
            throw SCIMRefusal(.invalidValue, #"a member has to be {"value":"ID"}, not \#(member.excerpt)"#)
        }
        return id
    }
}
