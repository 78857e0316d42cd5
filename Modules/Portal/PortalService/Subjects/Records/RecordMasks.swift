// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import MaskedReading
internal import Primitives
internal import RecordBatch
internal import RecordPrivacy
internal import RecordSearch
internal import SchemaRegistry
internal import Tenancy

/// The masks of the records of one topic. A dead letter is a record of another topic, so that topic's masks hold too.
struct RecordMasks: Sendable {
    private let topic: OwnedTopic
    /// The topic's masked fields, and those that the schemas of the records so far ask for.
    private var fields: [String]
    private var own: FieldMask
    /// The masked fields of the topics that dead letters have named so far.
    private var originFields: [String: [String]] = [:]
    private var originColumns: [String: String] = [:]
    private let masking: TopicMasking
    private let reader: MaskedReader
    /// The sieve holds this one while it has its candidates confirmed.
    private let sievesReader: MaskedReader
    private let cluster: ClusterEnvironment

    init(of topic: OwnedTopic, in cluster: ClusterEnvironment) {
        (self.topic, fields, own) = (topic, topic.maskedFields, FieldMask(topic.maskedFields))
        masking = TopicMasking(of: topic.name, cluster.registryCopy)
        reader = MaskedReader(masking)
        sievesReader = MaskedReader(masking)
        self.cluster = cluster
    }

    mutating func add(_ tagged: [String]) {
        guard case let new = Set(tagged).subtracting(fields), !new.isEmpty else { return }
        fields += new.sorted()
        own = FieldMask(fields)
    }

    /// Finds the schema that a record names, and takes the masks that it asks for.
    ///
    /// - Returns: Nil if there is none that the account may see.
    mutating func lookUp(_ missing: RecordSchemas.Missing, in registry: VisibleRegistry, until deadline: Duration)
        async throws -> VisibleRegistry.TaggedSchema?
    {
        let known = try await cluster.schemas.askRegistry(until: deadline) { [topic] in
            try await registry.knownSchema(missing.tag, of: missing.part, in: topic)
        }
        guard let known else { return nil }
        add(known.masks)
        masking.expect(missing.tag)
        try await prepare(until: deadline)
        return known
    }

    /// Reads the registry if there are masks. The scan's end has to be fixed by then, so that no record has a newer
    /// schema. Until this has succeeded, a masked record that names a schema is withheld.
    func prepare(until deadline: Duration? = nil) async throws {
        let masking = masking
        guard hasOwn || originFields.values.contains(where: { !$0.isEmpty }),
            masking.registry == nil || masking.hasQuestions
        else { return }
        try await cluster.schemas.askRegistry(until: deadline ?? cluster.clock.end(of: .pagePart)) {
            if masking.registry == nil { try await masking.refresh() }
            try await masking.resolve()
        }
    }

    /// Complete only for a record whose origins have been looked up.
    func mask(of record: Record) -> FieldMask {
        let more = fieldsOfOrigins(of: record)
        return more.isEmpty ? own : FieldMask(fields + more)
    }

    /// Runs `work` with the masks of a record; with nil if it has none.
    func viewing<Value: Sendable>(_ record: Record, _ work: (MaskedView?) -> Value) -> Value {
        let origins = Self.origins(in: record.headers).compactMap { originColumns[$0] }
        let columns = ([topic.knownColumns] + origins).joined(separator: ",")
        return reader.viewing(masking: fields + fieldsOfOrigins(of: record), knownColumns: columns, work)
    }

    /// Runs `work` with the topic's own masks. It may call `viewing`.
    func sifting(_ work: (MaskedView?) -> Void) {
        sievesReader.viewing(masking: fields, knownColumns: topic.knownColumns, work)
    }

    private func fieldsOfOrigins(of record: Record) -> [String] {
        Set(Self.origins(in: record.headers)).sorted().flatMap { originFields[$0] ?? [] }
    }

    func knowsOrigins(of record: Record) -> Bool {
        Self.origins(in: record.headers).allSatisfy { originFields[$0] != nil }
    }

    /// Whether the topic itself has masked fields.
    var hasOwn: Bool { !own.isEmpty }

    static func namesOrigin(_ headers: [RecordHeader]) -> Bool { !origins(in: headers).isEmpty }

    mutating func lookUpOrigins(of records: [Record], in store: TenancyStore) async throws {
        let letters = RecordSieve.possibleDeadLetters(among: records)
        let unknown = Set(letters.flatMap { Self.origins(in: $0.headers) }).filter { originFields[$0] == nil }
        guard !unknown.isEmpty else { return }
        let found = try await store.read { [topic] rows in
            try unknown.map { name in
                let origin = try rows.find(OwnedTopic.self, OwnedTopic.id(topic.environment, name))
                return (
                    name, try rows.topics.masksOfDeadLetters(from: name, in: topic.environment), origin?.knownColumns
                )
            }
        }
        for (name, fields, columns) in found {
            originFields[name] = fields
            // An origin's columns were reviewed under the origin's masks alone.
            if Set(fields).isSuperset(of: topic.maskedFields) { originColumns[name] = columns }
        }
        try? await prepare()
    }

    /// A record that has failed several times names a topic for each failure.
    private static func origins(in headers: [RecordHeader]) -> [String] {
        headers.compactMap { header in
            let name = String(decoding: header.key.array, as: UTF8.self)
            guard name.hasSuffix(RecordSieve.originHeaderSuffix) else { return nil }
            return DeadLetter(headers: [(name, header.value?.array ?? [])])?.topic
        }
    }
}
