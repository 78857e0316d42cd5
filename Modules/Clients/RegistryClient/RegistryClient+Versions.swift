// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import SchemaRegistry
internal import Text

extension RegistryClient {
    /// The schema that a record names; nil when the registry has none such.
    ///
    /// - Parameter subject: Says in which context an id counts.
    public func definition(_ tag: SchemaTag, for subject: SubjectName) async throws -> SchemaDefinition? {
        let answer =
            switch tag {
            case .id(let id): try await find("GET", ["schemas", "ids", "\(id)"], query: [("subject", "\(subject)")])
            case .guid(let guid): try await find("GET", ["schemas", "guids", "\(guid)"])
            }
        return try answer.map { try SchemaDefinition($0) }
    }

    /// The versions that have an id, with the soft-deleted ones.
    package func uses(of id: SchemaID, in context: ContextName, asking more: [(String, String)] = []) async throws
        -> [VersionKey]
    {
        let query = more + [("deleted", "true")] + (context == .default ? [] : [("subject", "\(context.scope)")])
        let uses: JSONValue
        do { uses = try await call("GET", ["schemas", "ids", "\(id)", "versions"], query: query) } catch {
            guard (error as? RegistryRefusal)?.status == 404 else { throw error }
            return []
        }
        return try JSONFields.elements(of: uses).map(JSONFields.init).compactMap { use in
            guard let subject = try use.text("subject"), let number: Int32 = try use.integer("version") else {
                return nil
            }
            return VersionKey(SubjectName(subject), number)
        }
    }

    /// From the oldest to the latest; empty when there is no such subject.
    ///
    /// - Parameter count: Only so many of the latest ones.
    public func versions(of subject: SubjectName, includingDeleted: Bool = false, last count: Int = .max) async throws
        -> [SchemaVersion]
    {
        let living = try await versionNumbers(of: subject)
        let numbers = includingDeleted ? try await versionNumbers(of: subject, includingDeleted: true) : living
        // Not every registry says in a version itself that it is deleted.
        let deleted = Set(numbers).subtracting(living)
        var versions: [SchemaVersion] = []
        for number in numbers.sorted().suffix(count) {
            let key = VersionKey(subject, number)
            let found = try await version(key, includingDeleted: includingDeleted)
            versions.append(
                SchemaVersion(
                    key, id: found.id, found.definition, isDeleted: deleted.contains(number), timestamp: found.timestamp
                ))
        }
        return versions
    }

    /// The ids of the schemas that refer to a version.
    public func referrers(of key: VersionKey) async throws -> [SchemaID] {
        let answer = try await find(
            "GET", ["subjects", key.subject.rawValue, "versions", "\(key.number)", "referencedby"])
        return try JSONFields.elements(of: answer ?? []).compactMap { Int32($0.text).map { SchemaID($0) } }
    }

    /// Deletes one version or, without a number, all of a subject. A permanent delete needs a soft one first.
    public func delete(_ subject: SubjectName, version number: Int32? = nil, permanently: Bool = false) async throws {
        let path = ["subjects", subject.rawValue] + (number.map { ["versions", "\($0)"] } ?? [])
        _ = try await call("DELETE", path, query: [("permanent", "\(permanently)")])
    }

    /// Registers a version with its own id and number. Its subject has to be in the mode `IMPORT`.
    public func `import`(_ version: SchemaVersion) async throws {
        let numbers: JSONValue = ["id": JSONValue(version.id.rawValue), "version": JSONValue(version.number)]
        let path = ["subjects", version.subject.rawValue, "versions"]
        _ = try await call("POST", path, body: version.definition.json.adding(numbers))
    }
}

extension Collection where Element: Sendable {
    /// Maps in order, with up to eight requests to a registry under way at a time.
    package func mapConcurrently<Value: Sendable>(
        _ ask: @escaping @Sendable (Element) async throws -> Value
    ) async throws -> [Value] {
        try await withThrowingTaskGroup(of: (Int, Value).self) { group in
            var values = [Value?](repeating: nil, count: count)
            for (index, element) in enumerated() {
                if index >= 8, let (place, value) = try await group.next() { values[place] = value }
                try Task.checkCancellation()
                group.addTask { (index, try await ask(element)) }
            }
            for try await (place, value) in group { values[place] = value }
            return values.compactMap(\.self)
        }
    }
}
