// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
internal import Tenancy
internal import Text
internal import Transport

extension VisibleRegistry {
    /// A visible version's definition, without the keys inside the objects that are masked for the account.
    func shownDefinition(of version: SchemaVersion) async throws -> SchemaDefinition {
        guard version.definition.format == .json, try await masks(of: version.subject) != [] else {
            return version.definition
        }
        var (image, masks) = (RegistryImage(), [SubjectName: [String]]())
        for related in try await relatives(of: version) {
            image.replay(.version(related))
            masks[related.subject] = try await self.masks(of: related.subject)
        }
        return try await WorkLane.run { [image, masks] in image.definition(of: version, $0) { masks[$0] } }
    }

    /// The fields that are masked for the account in a subject's topic; nil if it may not see the subject.
    private func masks(of subject: SubjectName) async throws -> [String]? {
        try await store.read { rows -> [String]? in
            guard try isVisible(subject, in: rows) else { return nil }
            let id = OwnedTopic.id(environment.name, try topic(of: subject, in: rows))
            guard let topic = try rows.find(OwnedTopic.self, id), !topic.maskedFields.isEmpty else { return [] }
            let seesAll =
                try rows.role(of: account, in: topic.tenant) != nil
                || rows.access(to: topic).contains { try !$0.isMasked && rows.grants.isHeld($0, by: account) }
            return seesAll ? [] : topic.maskedFields
        }
    }

    /// The version, those that refer to it up to the schemas of whole records, and all that these refer to.
    private func relatives(of version: SchemaVersion) async throws -> [SchemaVersion] {
        let client = environment.schemas.registry
        var (found, seen) = ([version], Set([version.key]))
        func follow(_ keys: (SchemaVersion) async throws -> [VersionKey]) async throws {
            var next = 0
            while next < found.count {
                for key in try await keys(found[next]) where seen.insert(key).inserted {
                    guard seen.count <= SchemaLimits().referenceCountMax else {
                        throw ParseError("The schema is connected with too many others.")
                    }
                    found.append(try await client.version(key, includingDeleted: true))
                }
                next += 1
            }
        }
        try await follow { used in
            guard !used.subject.isOfRecordPart else { return [] }
            return try await client.referrers(of: used.key)
                .mapConcurrently { try await client.uses(of: $0, in: used.subject.context) }.flatMap(\.self)
        }
        try await follow { $0.referencedKeys }
        return found
    }
}
