// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import SchemaRegistry
internal import Text

extension RegistryClient {
    /// Whether a schema may become the next version of a subject.
    public struct Verdict: Hashable, Sendable {
        public var isCompatible: Bool
        /// The registry's reasons as it words them. For an invalid schema they say why it is invalid.
        public var messages: [String]
    }

    /// Sorted, of all contexts.
    ///
    /// - Parameter prefix: Only subjects that begin with it. Without a context of its own it means the default one.
    public func subjects(prefix: String? = nil, includingDeleted: Bool = false) async throws -> [SubjectName] {
        let query = [("subjectPrefix", prefix), ("deleted", "\(includingDeleted)")].compactMap { name, value in
            value.map { (name, $0) }
        }
        return try await list(["subjects"], query: query).map { SubjectName(try JSONFields.text($0)) }.sorted()
    }

    /// Adds a version, unless the subject has this schema already.
    ///
    /// - Parameter isForced: Skips the compatibility check.
    /// - Returns: The id of the schema. `version(of:in:normalizing:)` tells the number of the version.
    public func register(
        _ definition: SchemaDefinition, in subject: SubjectName, normalizing: Bool = false, isForced: Bool = false
    ) async throws -> SchemaID {
        let path = ["subjects", subject.rawValue, "versions"]
        let query = [("normalize", "\(normalizing)")] + (isForced ? [("force", "true")] : [])
        let answer = try await call("POST", path, query: query, body: definition.json)
        guard let id: Int32 = try JSONFields(answer).integer("id") else {
            throw ParseError("The registry answered a registration without an id.")
        }
        return SchemaID(id)
    }

    /// The version of a subject that has this schema; nil when there is none, or no such subject.
    public func version(
        of definition: SchemaDefinition, in subject: SubjectName, normalizing: Bool = false
    ) async throws -> SchemaVersion? {
        let query = [("normalize", "\(normalizing)")]
        return try await find("POST", ["subjects", subject.rawValue], query: query, body: definition.json)
            .map { try SchemaVersion($0) }
    }

    /// Asks what a registration would say, by the subject's level. Every valid schema fits a subject without versions.
    ///
    /// - Parameter number: Compares with this version only.
    public func check(
        _ definition: SchemaDefinition, in subject: SubjectName, against number: Int32? = nil, normalizing: Bool = false
    ) async throws -> Verdict {
        let path = ["compatibility", "subjects", subject.rawValue, "versions"] + (number.map { ["\($0)"] } ?? [])
        let query = [("verbose", "true"), ("normalize", "\(normalizing)")]
        let fields = try JSONFields(await call("POST", path, query: query, body: definition.json))
        return Verdict(
            isCompatible: try fields.boolean("is_compatible") ?? false,
            messages: try fields.list("messages", JSONFields.text))
    }

    /// As `call`, but nil where the registry answers with one of its own codes for "not found".
    func find(
        _ method: String, _ path: [String], query: [(String, String)] = [], body: JSONValue? = nil
    ) async throws -> JSONValue? {
        do {
            return try await call(method, path, query: query, body: body)
        } catch let refusal as RegistryRefusal where refusal.status == 404 && refusal.code != 404 {
            return nil
        }
    }
}
