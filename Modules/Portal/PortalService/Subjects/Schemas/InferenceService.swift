// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import SchemaRegistry
internal import ShapeInference
package import Tenancy
internal import Text
internal import Transport

/// The schema of a topic's values, with its fields.
package struct ValueSchema: Sendable {
    package struct Field: Sendable {
        package let path: [String]
        /// As the schema's own language names it; empty if the field may have any value.
        package let typeName: String
        package let isDocumented: Bool
    }

    package let definition: SchemaDefinition
    /// False if the schema is only inferred.
    package let isRegistered: Bool
    /// Each field comes before those within it. Empty if the schema is too large to list them.
    package let fields: [Field]
}

/// Proposes a JSON Schema for a topic of plain JSON.
///
/// It reads records through the same search as the page Records, and so learns only what the account may see there.
/// - SeeAlso: docs/guides/schemas.md
package struct InferenceService: SubjectService {
    private static let recordCountMax = 1_000

    package let context: ServiceContext
    @Given var recordService: RecordService
    @Given var schemaService: SchemaService

    /// A schema that accepts the JSON objects among a topic's latest records. A masked field may have any value.
    ///
    /// - Parameter host: The address of the client, for the audit log.
    /// - Throws: `.forbidden` unless the account may read the records; `.conflict` if none of them is a JSON object.
    package func inferredSchema(of topic: String, in environment: String?, for account: Account, from host: String)
        async throws -> SchemaDefinition
    {
        var query = RecordQuery()
        query.count = Self.recordCountMax
        query.isWhole = true
        let records = try await recordService.records(
            of: topic, in: environment, matching: query, for: account, from: host
        ).records
        let shape = try await ScanWorker.searching.admitting(in: self.environment(environment)) {
            try await ScanWorker.searching.run { budget in Self.shape(of: records, budget) }
        }
        guard shape.objectCount > 0 else {
            let cause = records.isEmpty ? "it has no records yet" : "none of its latest records is a JSON object"
            throw TenancyRefusal.conflict(
                .wrongState, "no schema can be inferred for topic '\(topic)', because \(cause)")
        }
        return SchemaDefinition(.json, shape.jsonSchema(title: topic).indentedText)
    }

    /// The latest registered schema of a topic's values, or else the inferred one. Nil if there is neither.
    package func valueSchema(of topic: OwnedTopic, for account: Account, from host: String) async throws -> ValueSchema?
    {
        if let latest = try await recordService.writingSchemas(of: topic, for: account)[.value] {
            let fields = try await Self.fields(of: latest.schema)
            return ValueSchema(definition: latest.version.definition, isRegistered: true, fields: fields)
        }
        let definition: SchemaDefinition
        do {
            definition = try await inferredSchema(of: topic.name, in: topic.environment, for: account, from: host)
        } catch TenancyRefusal.conflict(.wrongState, _) {
            return nil
        }
        let schema = try await schemaService.registry(of: topic, for: account).parse(definition)
        return ValueSchema(definition: definition, isRegistered: false, fields: try await Self.fields(of: schema))
    }

    /// - Parameter records: The newest first. One scan bounds their size.
    private static func shape(of records: [SeenRecord], _ budget: WorkBudget) -> InferredShape {
        var shape = InferredShape()
        // Fields keep the order in which they first appeared.
        for record in records.reversed() where ["text", "json"].contains(record.format) && !record.isTooLarge {
            guard let value = record.value else { continue }
            if !record.hasMasks {
                shape.add(SharedBytes(value))
            } else if let document = try? JSONValue(record: SharedBytes(value), budget: budget) {
                shape.add(SharedBytes(withNullForMasked(document).text))
            }
            budget.renew()
        }
        return shape
    }

    /// The search shows a placeholder for a masked value of any type, which must not make its field a string.
    private static func withNullForMasked(_ value: JSONValue) -> JSONValue {
        switch value {
        case .string(FieldMask.placeholder): .null
        case .array(let elements): .array(elements.map(withNullForMasked))
        case .object(let members): .object(members.map { JSONMember($0.name, withNullForMasked($0.value)) })
        case .null, .boolean, .number, .string: value
        }
    }

    private static func fields(of schema: ParsedSchema) async throws -> [ValueSchema.Field] {
        try await WorkLane.run { budget in
            let tree = FieldTree(of: schema, budget: budget)
            guard tree.pay(from: budget) else { return [] }
            return tree.dataFields.map {
                ValueSchema.Field(path: $0.path, typeName: $0.field.typeName, isDocumented: $0.field.isDocumented)
            }
        }
    }
}
