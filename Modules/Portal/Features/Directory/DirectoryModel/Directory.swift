// SPDX-License-Identifier: Apache-2.0

package import Tenancy

/// The users and groups that SCIM has reported, and what follows from them for accounts and roles.
package struct Directory<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Rows {
    package var directory: Directory<Self> {
        get { Directory(rows: self) }
        _modify { yield &self[movedInto: Directory.self] }
    }
}

extension Directory {
    package func user(_ id: String) throws -> DirectoryUser { try required(DirectoryUser.self, id, .user) }
    package func group(_ id: String) throws -> DirectoryGroup { try required(DirectoryGroup.self, id, .group) }

    package func user(ofAccount email: String) throws -> DirectoryUser? {
        try first(DirectoryUser.self, matching: ["account": email])
    }

    /// The groups that have this among their `names`.
    func groups(answeringTo name: String) throws -> [DirectoryGroup] {
        let ids = DirectoryGroup.isObjectID(name) ? [name, name.uppercased()] : []
        return try all(DirectoryGroup.self, where: "alias", is: name)
            + ids.flatMap { try all(DirectoryGroup.self, where: "externalID", is: $0) }
    }

    /// The users that meet all comparisons, of which there is at least one.
    package func users(matching filter: [Comparison]) throws -> [DirectoryUser] {
        try intersection(of: filter) { comparison in
            let (path, key) = (comparison.path, Account.id(of: comparison.value))
            switch (path.name, path.subAttribute) {
            case ("id", nil): return try find(DirectoryUser.self, comparison.value).map { [$0] } ?? []
            case ("username", nil): return try all(DirectoryUser.self, where: "nameKey", is: key)
            case ("displayname", nil): return try all(DirectoryUser.self, where: "displayKey", is: key)
            case ("externalid", nil): return try all(DirectoryUser.self, where: "externalID", is: comparison.value)
            case ("emails", nil), ("emails", "value"):
                return try all(DirectoryUser.self, where: "address", is: key).filter {
                    $0.profile.emails.contains { $0.matches(path.filter) }
                }
            // Entra ID asks for the manager before it sets one, which the portal does not keep.
            case ("manager", _), (AttributePath.enterprise, _): return []
            default: throw Self.refusal(of: path, supported: "id, userName, externalId, displayName and emails.value")
            }
        }
    }

    package func groups(matching filter: [Comparison]) throws -> [DirectoryGroup] {
        try intersection(of: filter) { comparison in
            let (path, value) = (comparison.path, comparison.value)
            switch (path.name, path.subAttribute) {
            case ("id", nil): return try find(DirectoryGroup.self, value).map { [$0] } ?? []
            case ("displayname", nil): return try all(DirectoryGroup.self, where: "nameKey", is: Account.id(of: value))
            case ("externalid", nil): return try all(DirectoryGroup.self, where: "externalID", is: value)
            case ("members", nil), ("members", "value"):
                let epoch = try storedEpoch()
                return try all(DirectoryMember.self, where: "user", is: value).filter { $0.epoch == epoch }
                    .compactMap { try find(DirectoryGroup.self, $0.group) }
            default: throw Self.refusal(of: path, supported: "id, displayName, externalId and members.value")
            }
        }
    }

    private func intersection<R: Row>(of filter: [Comparison], _ lookUp: (Comparison) throws -> [R]) throws -> [R] {
        let results = try filter.map(lookUp)
        let ids = results.map { Set($0.map(\.id)) }
        return results[0].filter { row in ids.allSatisfy { $0.contains(row.id) } }
    }

    private func required<R: Row>(_ row: R.Type, _ id: String, _ type: ResourceType) throws -> R {
        guard let found = try find(row, id) else {
            throw SCIMRefusal(status: 404, "there is no \(type.rawValue) with the id '\(id)'")
        }
        return found
    }

    private static func refusal(of path: AttributePath, supported: String) -> SCIMRefusal {
        SCIMRefusal(.invalidFilter, "a filter can compare \(supported), but not '\(path.name)'")
    }
}
