// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import Text
internal import Transport

/// Looks for the subjects of an erasure among the names of the fields of registered schemas.
struct SchemaNameSearch: Sendable {
    private let key: UInt128
    private let hashes: Set<UInt128>
    private let registry: RegistryImage

    init(for subjects: HashedSubjects, in registry: RegistryImage) {
        key = subjects.key
        hashes = Set(subjects.hashes)
        self.registry = registry
    }

    /// - Returns: The topics that have such a schema.
    /// - Throws: A `WorkRefusal` while the broker is too busy to parse schemas.
    func matches(among scopes: [SchemaScope]) async throws -> [String] {
        var topics: [String] = []
        for scope in scopes {
            for version in scope.ownVersions(in: registry) {
                guard try await namesSubject(version) else { continue }
                topics.append(scope.topic)
                break
            }
        }
        return topics
    }

    /// A schema that is too large to parse was not inferred, so its names are not data.
    private func namesSubject(_ version: SchemaVersion) async throws -> Bool {
        do {
            return try await WorkLane.run { budget in
                guard let schema = try? registry.parse(version, budget: budget) else { return false }
                return namesSubject(FieldTree(of: schema, budget: budget))
            }
        } catch let refusal as WorkRefusal where refusal.isPermanent {
            return false
        }
    }

    private func namesSubject(_ field: FieldTree) -> Bool {
        // A derived topic appends `__2` to the second of two keys that differ only in letter case.
        let stem = field.name.prefix(upTo: field.name.ranges(of: "__").last?.lowerBound ?? field.name.endIndex)
        let names = [field.name, String(stem)]
        return names.contains { hashes.contains(SubjectHash.hash(of: SharedBytes($0), under: key)) }
            || field.children.contains(where: namesSubject)
    }
}
