// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import MaskedReading
internal import PortalService
internal import Primitives
internal import RecordBatch
internal import RecordText
internal import RegistryClient
internal import SchemaRegistry
internal import Settings
internal import Text
internal import Transport

/// Turns records into the JSON that `myelin topic consume --output json` prints.
///
/// It asks the registry as the subscription's application, because a record can name any team's schema.
final class RecordWriter {
    /// The settings of a topic that decide how its records are decoded.
    private struct Terms: Equatable {
        let keyFormat: KeyFormat
        /// The topic, and those whose records it holds.
        let topics: [String]
    }

    private let login: ApplicationLogin
    private let schemas: ClusterSchemas
    private var terms: Terms?
    private var session: DecodingSession?
    /// Whether the session remembers a schema as unknown, which may have arrived since.
    private var hasMissed = false
    /// Open only while schemas are looked up, because it takes a thread.
    private var admin: AdminClient?

    init(login: ApplicationLogin, schemas: ClusterSchemas) {
        self.login = login
        self.schemas = schemas
    }

    /// Call it before the first record, and from time to time.
    func follow(_ topic: Admin.TopicDescription) async {
        await close()
        let name = topic.name
        let new = Terms(
            keyFormat: KeyFormat(setting: topic.setting(KeyFormat.settingName)),
            topics: [name] + CopyOrigin.list(topic.setting(CopyOrigin.settingName)).map(\.topic))
        guard new != terms || hasMissed else { return }
        terms = new
        hasMissed = false
        session = DecodingSession(
            .standard, keys: new.keyFormat, limits: .record, tell: { _, _ in },
            isOfKeys: { [unowned self] id in
                let holders = try await ask { try await $0.uses(of: id, in: .key, ofTopic: name, isLenient: true) }
                return holders?.contains { $0.subject.describesKeys(ofAny: new.topics) } ?? false
            },
            lookUp: { [unowned self] tag, subject in
                guard let tag else { return .unknown }
                let part: RecordPart = subject == RecordPart.key.subject(of: name).rawValue ? .key : .value
                let answer = try await ask { try await Self.schema(tag, of: part, in: name, from: $0) }
                hasMissed = hasMissed || answer == nil
                return answer ?? .unknown
            })
    }

    /// - Throws: If the registry cannot answer. The record then waits, instead of going out without its decoded form.
    func json(of record: Record, in partition: TopicPartition, id: String) async throws -> String {
        let stored = FoundRecord(topic: partition.topic, partition: partition.partition, record: record)
        guard case .object(let members) = try await session?.decode(stored).document else {
            preconditionFailure("a record of \(partition) is written before its topic is known")
        }
        return JSONValue.object([JSONMember("id", .string(id))] + members).text(in: JSONStyle(.compact, .tool))
    }

    func close() async { await admin.take()?.close() }

    private static func schema(_ tag: SchemaTag, of part: RecordPart, in topic: String, from registry: RegistryClient)
        async throws -> DecodingSession.Answer?
    {
        var context = ContextName.default
        if case .id(let id) = tag {
            // Each context counts its own ids, and only a broker knows which one a topic's records mean.
            guard let holder = try await registry.uses(of: id, in: part, ofTopic: topic, isLenient: true).first else {
                return nil
            }
            context = holder.subject.context
        }
        let subject = SubjectName(part.subject(of: topic).rawValue, in: context)
        guard let definition = try await registry.definition(tag, for: subject) else { return nil }
        let schema = try await registry.parse(definition, in: context)
        return .schema(schema, EncryptedFields(of: schema, definition))
    }

    /// Nil if the registry has no such schema for this application.
    private func ask<Answer>(_ question: (RegistryClient) async throws -> Answer?) async throws -> Answer? {
        let client = try admin ?? login.admin()
        admin = client
        do {
            return try await question(RegistryClient(client))
        } catch {
            let isAnswer = error is ParseError || (error as? RegistryRefusal)?.status ?? 500 < 500
            guard !isAnswer, try await schemas.hasRegistry() else { return nil }
            throw error
        }
    }
}

extension Admin.TopicDescription {
    func setting(_ name: String) -> String? { configs.first { $0.name == name }?.value }
}
