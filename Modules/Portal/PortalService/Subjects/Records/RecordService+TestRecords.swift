// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
package import PortalAPI
internal import Primitives
internal import RecordBatch
package import SchemaRegistry
package import Tenancy
package import Text
internal import Transport
internal import WireProtocol

/// The latest schema of a topic's keys or values, by which new records are written.
package struct WritingSchema: Sendable {
    package let version: SchemaVersion
    package let schema: ParsedSchema
    fileprivate let readAt: Timestamp

    package var example: JSONValue { schema.example(at: readAt) }

    /// Whether only a client with a login at the KMS can write its records.
    package var encrypts: Bool { !version.definition.ruleSet.encryptingRules.isEmpty }

    /// The bytes of a value that is written as JSON, as Confluent's serializers make them.
    func encoded(_ text: String, as part: RecordPart, _ budget: WorkBudget) throws(TenancyRefusal) -> SharedBytes {
        guard !encrypts else {
            let rule = "has encrypted fields, and the portal has no key. Send it with a sample program of the topic"
            throw .invalid(field: part.rawValue, rule, validValue: "")
        }
        let value: JSONValue
        do {
            value = try JSONValue(parsing: text.utf8.trimmingPrefix([0xef, 0xbb, 0xbf]), budget: budget)
        } catch {
            // A key is mostly a plain string, which people write without quotation marks.
            guard part == .key else { throw .invalid(field: "value", "is not valid JSON: \(error)", validValue: "") }
            value = .string(text)
        }
        do {
            return try encoded(value, budget)
        } catch {
            if part == .key, let bytes = try? encoded(.string(text), budget) { return bytes }
            throw .invalid(
                field: part.rawValue, "does not fit version \(version.number) of the schema: \(error)", validValue: "")
        }
    }

    private func encoded(_ value: JSONValue, _ budget: WorkBudget) throws(ParseError) -> SharedBytes {
        try budget.require(steps: version.definition.text.utf8.count)
        var decimalStrings = DecimalStrings.numbers
        let payload = try schema.payload(ofPlain: value, decimalStrings: &decimalStrings, budget: budget)
        return SharedBytes(SchemaTag.id(version.id).bytes + payload)
    }
}

extension RecordService {
    /// The latest schemas of a topic. A part without one is left out.
    package func writingSchemas(of topic: OwnedTopic, for account: Account) async throws -> [RecordPart: WritingSchema]
    {
        let registry = try schemaService.registry(of: topic, for: account)
        return try await registry.environment.schemas.askRegistry(within: .question) {
            var schemas: [RecordPart: WritingSchema] = [:]
            guard try await registry.environment.schemas.hasRegistry() else { return schemas }
            for part in RecordPart.allCases {
                guard let version = try await registry.latest(part, of: topic.name) else { continue }
                schemas[part] = WritingSchema(
                    version: version, schema: try await registry.parseOwn(version), readAt: clock.now)
            }
            return schemas
        }
    }

    /// Refuses unless the account may send records to the topic.
    ///
    /// - Returns: The tenant with whose right it sends.
    @discardableResult
    package func requireSender(to topic: OwnedTopic, _ account: Account) async throws -> String {
        try await store.read { try $0.requireSender(to: topic, account) }
    }

    package func maySend(to topic: OwnedTopic, _ account: Account) async throws -> Bool {
        do {
            try await requireSender(to: topic, account)
            return true
        } catch is TenancyRefusal {
            return false
        }
    }

    /// Writes one record, encoded by the topic's latest schemas.
    package func send(
        _ new: NewRecord, to name: String, in environment: String? = nil, by account: Account
    ) async throws -> SentRecord {
        let view = try await currentEntry(of: name, in: environment, for: account)
        let topic = view.topic
        try await requireSender(to: topic, account)
        guard (new.value == nil) == (new.isTombstone == true) else {
            let rule = new.value == nil ? "is needed, unless the record is a tombstone" : "cannot be in a tombstone"
            throw TenancyRefusal.invalid(field: "value", rule, validValue: "")
        }
        let schemas = try await writingSchemas(of: topic, for: account)
        let cluster = try self.environment(topic.environment)
        func bytes(_ text: String?, _ part: RecordPart) async throws -> SharedBytes? {
            guard let text else { return nil }
            return try await encoded(text, as: part, of: topic, by: schemas[part])
        }
        let headers = (new.headers ?? [:]).sorted { $0.key < $1.key }
        let record = ProducerRecord(
            topic: name,
            partition: try await partition(new.partition, ofKey: new.key, in: view, by: account).map {
                PartitionIndex($0)
            },
            key: try await bytes(new.key, .key), value: try await bytes(new.value, .value),
            headers: headers.map { RecordHeader(key: SharedBytes($0), value: SharedBytes($1)) })
        let position = try await cluster.singleSender.send(record, in: cluster)
        return SentRecord(partition: position.partition.partition.rawValue, offset: position.offset?.rawValue ?? -1)
    }

    /// The bytes of a typed key or value.
    func encoded(_ text: String, as part: RecordPart, of topic: OwnedTopic, by schema: WritingSchema?) async throws
        -> SharedBytes
    {
        if part == .key, case let format = try await environment(topic.environment).keyFormat(of: topic),
            format.isBinary
        {
            guard let key = format.key(from: text) else {
                throw TenancyRefusal.invalid(field: "key", "is not in the topic's format '\(format)'", validValue: "")
            }
            return key
        }
        guard let schema else { return SharedBytes(text) }
        return try await WorkLane.run { try schema.encoded(text, as: part, $0) }
    }

    /// Kafka's clients hash keys in different ways, so a record follows the latest one of its key.
    ///
    /// - Returns: Nil if one scan does not find the key, or the account may not read the topic.
    func partition(_ chosen: Int32?, ofKey key: String?, in view: TopicView, by account: Account) async throws -> Int32?
    {
        guard chosen == nil, let key, view.showsRecords else { return chosen }
        var query = RecordQuery()
        (query.key, query.count) = (key, 1)
        let scan = RecordScan(
            of: view.topic, query, registry: try schemaService.registry(of: view.topic, for: account))
        return try await scan.run().records.first?.partition
    }
}

extension StoredRows {
    /// A developer may send what an application of the same tenant may. The portal writes with its own rights, so the
    /// rules that stop applications during a retirement do not stop it.
    fileprivate func requireSender(to topic: OwnedTopic, _ account: Account) throws -> String {
        let writers = try access(to: topic).filter { $0.operation == .write && $0.state == .ready }
        let tenants = [topic.tenant] + writers.map(\.application.tenantPrefix)
        guard let sender = try tenants.first(where: { try role(of: account, in: $0) ?? .viewer >= .developer }) else {
            throw TenancyRefusal.forbidden(needs: "the role 'developer' in a tenant that may write to '\(topic.name)'")
        }
        try workers.requireNoStorage(topic)
        try regions.requireNoMirror(topic, so: "it takes records only from there")
        let step = try retirements.list(of: topic.name, in: topic.environment).last?.step ?? .kept
        guard topic.state != .removing, ![.readOnly, .hidden, .archiving, .restoring].contains(step) else {
            throw TenancyRefusal.conflict(
                .wrongState, "topic '\(topic.name)' takes no records, because it is being retired or deleted")
        }
        return sender
    }
}
