// SPDX-License-Identifier: Apache-2.0

import RecordText
import RegistryClient
import SchemaRegistry
import Text
import ToolRecords
import WireProtocol

extension RegistrySession {
    /// A decoder that takes its schemas from one context of this registry.
    func decoder(of keys: TopicKeys, in context: ContextName, as form: DecodingSession.Form, console: Console)
        -> DecodingSession
    {
        DecodingSession(form, keys: keys.format, limits: nil, tell: console.tell) { id in
            // A key is printed as it is stored unless the registry confirms its schema.
            let holders = try? await client.uses(of: id, in: context)
            return holders?.contains { $0.subject.describesKeys(ofAny: keys.topics) } ?? false
        } lookUp: {
            try await lookUp($0, for: SubjectName($1, in: context), in: context)
        }
    }

    private func definition(_ tag: SchemaTag?, for subject: SubjectName) async throws -> SchemaDefinition? {
        guard let tag else { return try await client.versions(of: subject, last: 1).last?.definition }
        return try await client.definition(tag, for: subject)
    }

    private func lookUp(
        _ tag: SchemaTag?, for subject: SubjectName, in context: ContextName
    ) async throws -> DecodingSession.Answer {
        do {
            guard let definition = try await definition(tag, for: subject) else { return .unknown }
            let schema = try await client.parse(definition, in: context)
            return .schema(schema, EncryptedFields(of: schema, definition))
        } catch {
            try Task.checkCancellation()
            // A registry that the user named has to answer. The cluster's own never keeps records from being read.
            guard url == nil || error is ParseError else { throw explained(error) }
            return .unavailable(reason: reason(error))
        }
    }
}
