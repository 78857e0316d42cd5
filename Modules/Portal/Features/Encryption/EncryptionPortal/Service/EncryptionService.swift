// SPDX-License-Identifier: Apache-2.0

internal import EncryptionModel
internal import PortalService
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
internal import Tenancy
internal import Text

/// Changes which fields of a topic's values are encrypted, by a new version of their schema.
struct EncryptionService: SubjectService {
    let context: ServiceContext
    @Given var schemaService: SchemaService
    @Given var topicService: TopicService

    private struct Plan {
        /// Nil if the schema stays as it is.
        var definition: SchemaDefinition?
        var outcome: EncryptionOutcome
    }

    func encryption(of name: String, in environment: String?, for account: Account) async throws -> TopicEncryption {
        let topic = try await topicService.entry(of: name, in: environment, for: account).topic
        return try await latest(of: topic, for: account).view
    }

    func check(_ wish: EncryptionChoice, for name: String, in environment: String?, by account: Account) async throws
        -> EncryptionOutcome
    {
        try await plan(wish, for: name, in: environment, by: account).outcome
    }

    func encrypt(_ wish: EncryptionChoice, of name: String, in environment: String?, by account: Account) async throws
        -> EncryptionOutcome
    {
        var plan = try await plan(wish, for: name, in: environment, by: account)
        if let definition = plan.definition {
            let version = try await schemaService.register(
                definition, as: .value, of: name, in: environment, by: account)
            plan.outcome.version = version.number
        }
        return plan.outcome
    }

    private func plan(_ wish: EncryptionChoice, for name: String, in environment: String?, by account: Account)
        async throws -> Plan
    {
        let topic = try await schemaService.topicForSchemaChange(name, in: environment, by: account)
        let latest = try await latest(of: topic, for: account)
        let old = latest.choice
        var new = try latest.completing(wish)
        if let key = new.key { new.key = try await spelling(of: key, replacing: old.key, for: topic) }
        var plan = Plan(outcome: EncryptionOutcome(version: latest.version.number, consequences: []))
        if new != old {
            if new.key != nil { try await requireProducers(of: topic) }
            let definition = try latest.definition(for: new)
            let check = try await schemaService.check(definition, as: .value, of: name, in: environment, by: account)
            if let exposure = check.exposure {
                throw TenancyRefusal.conflict(.protected, "the new schema is not allowed: \(exposure)")
            }
            plan.definition = definition
        }
        plan.outcome.consequences = try await uses(of: topic).consequences(from: old, to: new, among: latest.fields)
        return plan
    }

    /// What the rule calls a key.
    ///
    /// - Parameter present: The key that the topic has. After a handover it is another team's.
    private func spelling(of key: String, replacing present: String?, for topic: OwnedTopic) async throws -> String {
        let (registry, name) = (try environment(topic.environment).schemas.registry, KEKName(key))
        guard name == present.map(KEKName.init) || name.team == topic.tenant, let kek = try await registry.kek(name)
        else {
            let rule =
                "has to be the full name of a key that '\(topic.tenant)' has registered in '\(topic.environment)'"
            throw TenancyRefusal.invalid(field: "key", rule, validValue: "")
        }
        guard kek.name != key else { return key }
        // Two stored keys whose names differ only in spelling stay two.
        let stored = try await registry.kekNames(includingDeleted: true)
        return stored.contains(key) && stored.contains(kek.name) ? key : kek.name
    }

    private func requireProducers(of topic: OwnedTopic) async throws {
        guard try await store.read({ try $0.derived.writer(of: topic.name, in: topic.environment) }) == nil else {
            throw TenancyRefusal.conflict(
                .wrongState, "a query writes '\(topic.name)', and it has no key to encrypt with")
        }
    }

    private func latest(of topic: OwnedTopic, for account: Account) async throws -> SchemaEncryption {
        let visible = try schemaService.registry(of: topic, for: account)
        guard let version = try await visible.latest(.value, of: topic.name) else {
            throw TenancyRefusal.conflict(.wrongState, "the values of '\(topic.name)' need a schema first")
        }
        do {
            return try await visible.environment.schemas.registry.parse(version.definition, in: version.subject.context)
            { [now = clock.now] in
                try SchemaEncryption(of: version, $0, at: now, budget: $1)
            }
        } catch let error as ParseError {
            throw TenancyRefusal.conflict(.wrongState, "the fields of '\(topic.name)' cannot be listed: \(error)")
        }
    }

    private func uses(of topic: OwnedTopic) async throws -> TopicUses {
        var uses = try await store.read { rows in
            var uses = TopicUses()
            uses.maskedFields = topic.maskedFields
            uses.hasTable = try rows.lake.table(of: topic) != nil
            for derived in try rows.derived.readers(of: topic.name, in: topic.environment) {
                let used = try rows.derivedLineage.current(of: derived)?.usedFields
                uses.queries.updateValue(used?.filter { $0.topic == topic.name }.map(\.steps), forKey: derived.topic)
            }
            return uses
        }
        let registry = try environment(topic.environment).schemas.registry
        if let key = try await registry.versions(of: RecordPart.key.subject(of: topic.name), last: 1).first {
            uses.keyFields = try await registry.parse(key.definition, in: key.subject.context) { schema, _ in
                Set(SchemaOutline(of: schema).places?.compactMap(\.path.last) ?? [])
            }
        }
        return uses
    }
}
