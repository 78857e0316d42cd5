// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import SchemaRegistry
internal import Text

extension RegistryClient {
    /// - Parameter key: Its number may be `SchemaVersion.latest`.
    public func version(_ key: VersionKey, includingDeleted: Bool = false) async throws -> SchemaVersion {
        let path = ["subjects", key.subject.rawValue, "versions", "\(key.number)"]
        return try SchemaVersion(await call("GET", path, query: [("deleted", "\(includingDeleted)")]))
    }

    /// The numbers of a subject's versions, ascending; empty when there is no such subject.
    public func versionNumbers(of subject: SubjectName, includingDeleted: Bool = false) async throws -> [Int32] {
        do {
            let path = ["subjects", subject.rawValue, "versions"]
            let numbers = try await call("GET", path, query: [("deleted", "\(includingDeleted)")])
            return try JSONFields.elements(of: numbers).compactMap { Int32($0.text) }
        } catch let refusal as RegistryRefusal where refusal.code == RegistryRefusal.subjectNotFoundCode {
            return []
        }
    }

    /// Reads a definition with all that it refers to.
    public func parse(_ definition: SchemaDefinition, in context: ContextName) async throws -> ParsedSchema {
        var image = RegistryImage()
        var pending = definition.references.map { $0.key(in: context) }
        var seen: Set<VersionKey> = []
        while let key = pending.popLast(), seen.count <= SchemaLimits().referenceCountMax {
            guard seen.insert(key).inserted else { continue }
            let version = try await version(key, includingDeleted: true)
            image.replay(.version(version))
            pending += version.referencedKeys
        }
        return try ParsedSchema(definition.format, image.source(of: definition, in: context))
    }
}
