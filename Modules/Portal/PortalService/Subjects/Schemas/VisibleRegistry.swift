// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import MaskedReading
package import PortalAPI
internal import Primitives
internal import RegistryClient
package import SchemaRegistry
package import Tenancy
internal import Settings
internal import Text
internal import Transport

/// The part of an environment's schema registry that one account may read.
///
/// The registry lets the portal read everything. So every path by which a user can choose a subject is checked here:
/// its name, an alias, a reference, and the schema id in a record.
package struct VisibleRegistry: Sendable {
    package let environment: ClusterEnvironment
    let store: TenancyStore
    let account: Account

    private var client: RegistryClient { environment.schemas.registry }

    private func requireVisible(_ subject: SubjectName) async throws {
        try await store.read { rows in
            guard try isVisible(subject, in: rows) else {
                throw TenancyRefusal.forbidden(needs: "access to topic '\(try topic(of: subject, in: rows))'")
            }
        }
    }

    func isVisible(_ subject: SubjectName, in rows: StoredRows) throws -> Bool {
        try rows.showsSchemas(of: topic(of: subject, in: rows), in: environment.name, to: account)
    }

    /// `orders-com.example.Order` follows the topic `orders` if there is one, as it does in the registry.
    func topic(of subject: SubjectName, in rows: StoredRows) throws -> String {
        let named = subject.topic { _ in true }
        let exists = try rows.find(OwnedTopic.self, OwnedTopic.id(environment.name, named)) != nil
        return subject.topic { _ in exists }
    }

    /// The topic that a subject belongs to; nil if there is none.
    package func topic(of subject: SubjectName) async throws -> OwnedTopic? {
        try await store.read {
            try $0.find(OwnedTopic.self, OwnedTopic.id(environment.name, topic(of: subject, in: $0)))
        }
    }

    /// - Parameter count: How many of the most recent versions to fetch.
    package func subject(_ part: RecordPart, of topic: String, recent count: Int) async throws -> TopicSubject {
        let name = part.subject(of: topic)
        try await requireVisible(name)
        try environment.requireAnswers()
        let numbers = try await client.versionNumbers(of: name)
        var recent: [SchemaVersion] = []
        for number in numbers.suffix(count).reversed() { recent.append(try await version(VersionKey(name, number))) }
        let level = try await client.config(of: name).level ?? .backward
        return TopicSubject(part: part, name: name, level: level, numbers: numbers, recent: recent)
    }

    /// Nil if the part has no schema.
    package func latest(_ part: RecordPart, of topic: String) async throws -> SchemaVersion? {
        try environment.requireAnswers()
        let key = VersionKey(part.subject(of: topic), SchemaVersion.latest)
        let stored: SchemaVersion
        do {
            stored = try await storedVersion(key, includingDeleted: false)
        } catch let refusal as RegistryRefusal where refusal.status == 404 {
            return nil
        }
        return try await shown(stored)
    }

    /// The subjects whose names begin with that of a tenant of the account; all for a platform administrator.
    package func ownSubjects() async throws -> [SubjectName] {
        try environment.requireAnswers()
        guard !account.isPlatformAdmin else { return try await client.subjects() }
        var subjects: [SubjectName] = []
        for tenant in try await store.read({ try $0.tenantNames(of: account) }) {
            subjects += try await client.subjects(prefix: "\(tenant).")
        }
        // A topic with such a name may have been handed over to another tenant.
        return try await store.read { [subjects] rows in try subjects.filter { try isVisible($0, in: rows) } }.sorted()
    }

    package func state(of subject: SubjectName) async throws -> SubjectState {
        try await requireVisible(subject)
        try environment.requireAnswers()
        let config = try await client.config(of: subject)
        if let alias = config.alias, !alias.isEmpty {
            try await requireVisible(SubjectName(alias, in: subject.context))
        }
        return SubjectState(
            versions: try await client.versionNumbers(of: subject), level: config.level ?? .backward,
            isInherited: try await client.ownConfig(of: subject) == nil)
    }

    /// A version as the account may see it. Only the topic's team, and teams that write it or read it in full, get the
    /// keys inside masked objects.
    package func version(_ key: VersionKey, includingDeleted: Bool = false) async throws -> SchemaVersion {
        try await shown(storedVersion(key, includingDeleted: includingDeleted))
    }

    private func shown(_ version: SchemaVersion) async throws -> SchemaVersion {
        SchemaVersion(
            version.key, id: version.id, try await shownDefinition(of: version), isDeleted: version.isDeleted,
            timestamp: version.timestamp)
    }

    private func storedVersion(_ key: VersionKey, includingDeleted: Bool) async throws -> SchemaVersion {
        try await requireVisible(key.subject)
        let version = try await client.version(key, includingDeleted: includingDeleted)
        // If the subject is an alias, the registry has answered with a version of another one.
        if version.subject != key.subject { try await requireVisible(version.subject) }
        return version
    }

    /// Parses a schema if the account may read all that it refers to, directly or not. Comparing a schema, or decoding
    /// with it, reveals the contents of its references.
    ///
    /// - Throws: The same refusal for a hidden reference and for a missing one.
    func parse(_ definition: SchemaDefinition, in context: ContextName = .default) async throws -> ParsedSchema {
        var pending = definition.references.map { $0.key(in: context) }
        var checked: Set<VersionKey> = []
        while let key = pending.popLast() {
            guard checked.insert(key).inserted else { continue }
            guard checked.count <= SchemaLimits().referenceCountMax else {
                throw ParseError("The schema refers to more than \(SchemaLimits().referenceCountMax) others.")
            }
            guard let version = try await visibleVersion(key),
                try await shownDefinition(of: version) == version.definition
            else {
                throw TenancyRefusal.invalid(
                    field: "references",
                    "needs version \(key.number) of '\(key.subject)', which does not exist or which you may not see",
                    validValue: "")
            }
            pending += version.referencedKeys
        }
        return try await client.parse(definition, in: context)
    }

    /// Parses a version for the owner or a reader of its own topic. As in the registry itself, they may read what it
    /// refers to: the author's right to the references was checked when it was registered.
    func parseOwn(_ version: SchemaVersion) async throws -> ParsedSchema {
        try await client.parse(version.definition, in: version.subject.context)
    }

    /// The masks that a derived topic has whether or not its query selects such a field.
    private func inheritedMasks(of topic: OwnedTopic) async throws -> [String] {
        try await store.read { rows in
            guard let derived = try rows.derived.writer(of: topic.name, in: topic.environment) else { return [] }
            let sources = try derived.definition.sources.compactMap {
                try rows.find(OwnedTopic.self, OwnedTopic.id(topic.environment, $0.topic))
            }
            return sources.flatMap(\.maskedFields) + [QueryLineage.subjectHeader, QueryLineage.keyHeader]
        }
    }

    /// The masked fields of a topic that match no field of its latest schemas; none if its values have no schema.
    package func unmatchedMasks(of topic: OwnedTopic) async throws -> [String] {
        guard !topic.maskedFields.isEmpty else { return [] }
        var fields: [[String]] = []
        for part in RecordPart.allCases {
            guard let latest = try await latest(part, of: topic.name) else {
                if part == .value { return [] }
                continue
            }
            let paths = try? await client.parse(latest.definition, in: latest.subject.context) { schema, _ in
                SchemaOutline(of: schema).paths
            }
            guard let paths else { return [] }
            fields += paths
        }
        let inherited = try await inheritedMasks(of: topic)
        let unmatched = try? await WorkLane.run { [fields] budget in
            let byteCount = fields.joined().reduce(0) { $0 + $1.utf8.count }
            try budget.require(steps: byteCount * (4 + topic.maskedFields.count / 4))
            return FieldMask(topic.maskedFields).unmatched(among: fields).filter { !inherited.contains($0) }
        }
        return unmatched ?? []
    }

    /// The latest Avro or Protobuf schema of a topic's values. Nil if it tags fields as sensitive, because masks cannot
    /// rely on an assumed schema.
    func schemaForUntaggedValues(of topic: OwnedTopic) async throws -> ParsedSchema? {
        let subject = RecordPart.value.subject(of: topic.name)
        guard let number = try await client.versionNumbers(of: subject).last,
            let version = try await visibleVersion(VersionKey(subject, number)), version.subject == subject,
            version.definition.format != .json
        else { return nil }
        let schema = try await parseOwn(version)
        return SensitiveTag.masks(of: schema, version.definition).isEmpty ? schema : nil
    }

    /// A schema with the masks for the fields that it tags as sensitive or may have renamed, and whether a subject
    /// connects it with the topic's keys.
    typealias TaggedSchema = (schema: ParsedSchema, masks: [String], encrypted: EncryptedFields?, isOfKeys: Bool)

    /// The schema that a record of `topic` names; nil unless it is under a subject that the account may read.
    ///
    /// - Throws: Only if the registry cannot answer.
    func knownSchema(_ tag: SchemaTag, of part: RecordPart, in topic: OwnedTopic) async throws -> TaggedSchema? {
        do {
            return try await schema(tag, of: part, in: topic)
        } catch {
            let isAnswer =
                error is TenancyRefusal || error is ParseError || (error as? RegistryRefusal)?.status ?? 500 < 500
            if isAnswer { return nil }
            guard try await environment.schemas.hasRegistry() else { return nil }
            throw error
        }
    }

    private func schema(_ tag: SchemaTag, of part: RecordPart, in topic: OwnedTopic) async throws -> TaggedSchema? {
        let holders = try await versions(tagged: tag, of: part, in: topic)
        let isOfKeys = holders.contains { $0.subject.describesKeys(ofAny: [topic.name] + topic.origins.map(\.topic)) }
        for key in holders {
            // An alias can lead to another subject's version.
            guard let version = try await visibleVersion(key), version.subject == key.subject else { continue }
            let schema =
                version.subject.topic() == topic.name
                ? try await parseOwn(version) : try await parse(version.definition, in: version.subject.context)
            let renamed = try await suspects(in: version, of: topic)
            let masks = SensitiveTag.masks(of: schema, version.definition) + renamed
            return (schema, masks, EncryptedFields(of: schema, version.definition), isOfKeys)
        }
        return nil
    }

    /// The dotted paths of the fields that a version encrypts; empty if it cannot be parsed for the account.
    package func encryptedNames(in version: SchemaVersion) async -> [String] {
        guard !version.definition.ruleSet.encryptingRules.isEmpty, let schema = try? await parseOwn(version) else {
            return []
        }
        return EncryptedFields(of: schema, version.definition)?.names ?? []
    }

    /// The masks for the fields of a version that may be masked ones under a new name.
    private func suspects(in version: SchemaVersion, of topic: OwnedTopic) async throws -> [String] {
        guard !topic.maskedFields.isEmpty, version.number > 1,
            let number = try await client.versionNumbers(of: version.subject).last(where: { $0 < version.number })
        else { return [] }
        let earlier = try await client.version(VersionKey(version.subject, number))
        return try await suspects(in: version.definition, after: earlier, of: topic, context: version.subject.context)
    }

    func suspects(
        in definition: SchemaDefinition, after earlier: SchemaVersion?, of topic: OwnedTopic,
        context: ContextName = .default
    ) async throws -> [String] {
        guard !topic.maskedFields.isEmpty else { return [] }
        return try await SchemaReview.of(
            definition, after: earlier, under: topic.protection, in: environment, context: context
        ).suspects
    }

    private func versions(tagged tag: SchemaTag, of part: RecordPart, in topic: OwnedTopic) async throws -> [VersionKey]
    {
        switch tag {
        case .id(let id):
            return try await client.uses(of: id, in: part, ofTopic: topic.name, isLenient: topic.maskedFields.isEmpty)
        case .guid(let guid):
            // A GUID follows from the schema's text, so it means the same in every registry.
            let ids = try JSONFields.elements(of: await client.call("GET", ["schemas", "guids", "\(guid)", "ids"]))
            let found = ids.first { $0["context"]?.stringValue == ContextName.default.rawValue }
            guard let id = found?["id"].flatMap({ Int32($0.text) }) else { return [] }
            return try await client.uses(of: SchemaID(rawValue: id), in: .default)
        }
    }

    private func visibleVersion(_ key: VersionKey) async throws -> SchemaVersion? {
        do {
            return try await storedVersion(key, includingDeleted: true)
        } catch is TenancyRefusal {
            return nil
        } catch let refusal as RegistryRefusal where refusal.status < 500 {
            return nil
        }
    }
}

extension StoredRows {
    /// Like the catalogue, the schemas of open and internal topics are for every account. Those of other topics are
    /// for the owner and for tenants with access. A subject without a topic belongs to the tenant of its prefix.
    func showsSchemas(of name: String, in environment: String, to account: Account) throws -> Bool {
        guard let topic = try find(OwnedTopic.self, OwnedTopic.id(environment, name)) else {
            return try name.contains(".") ? isMember(account, of: name) : account.isPlatformAdmin
        }
        if [.open, .internal].contains(topic.classification) { return true }
        return try role(of: account, in: topic.tenant) != nil
            || access(to: topic).contains { try $0.isInEffect && grants.isHeld($0, by: account) }
    }
}
