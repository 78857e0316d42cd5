// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import PortalAPI
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
internal import Settings
internal import Tenancy
internal import Text
internal import Transport
internal import WireProtocol

/// The terms of topics, as their cluster and its registry have them.
struct ClusterTerms: ClusterPart {
    let cluster: ClusterEnvironment

    private var registry: RegistryClient { cluster.schemas.registry }

    /// A topic that the cluster lacks is left out.
    ///
    /// - Parameters:
    ///   - terms: A schema is breaking if the one that these promise cannot read its records.
    ///   - asksRegistry: False leaves out the schemas and their compatibility.
    func inForce(of topics: [String], against terms: PublishedTerms?, asksRegistry: Bool) async throws -> [Promise] {
        guard !topics.isEmpty else { return [] }
        try cluster.requireAnswers()
        return try await cluster.within(cluster.ifHealthy(.topicFacts)) {
            let hasRegistry = try await asksRegistry ? cluster.schemas.hasRegistry() : false
            let promises = try await configs(of: topics).mapConcurrently { topic, entries in
                var promises = Self.promises(of: topic, in: entries.mapValues { $0.value ?? "" })
                for part in RecordPart.allCases where asksRegistry {
                    promises += try await schema(part, of: topic, against: terms, hasRegistry: hasRegistry)
                }
                return promises
            }
            return promises.flatMap(\.self)
        }
    }

    /// The terms in the cluster that an action would change, with their new values.
    func changed(by action: TermsAction, against terms: [PublishedTerms]) async throws -> [Promise] {
        switch action {
        case .editTopic(let topic, let edit): return try await changed(by: edit, of: topic)
        case .setLevel(let topic, let name, let level, let edit):
            let (part, settings) = (RecordPart(rawValue: name) ?? .value, try await changed(by: edit, of: topic))
            guard let level, try await registry.config(of: part.subject(of: topic)).level?.rawValue != level
            else { return settings }
            return settings + [Promise(part.terms.level, of: topic, level)]
        case .register(let topic, let name, let text):
            let part = RecordPart(rawValue: name) ?? .value
            var definition = try SchemaDefinition(JSONValue(parsing: text))
            // A version that is sent without a rule set inherits the latest one.
            if definition.ruleSet == RuleSet(),
                let latest = try await version(SchemaVersion.latest, of: part.subject(of: topic))
            {
                definition.ruleSet = latest.definition.ruleSet
            }
            let promised = Set(terms.compactMap { $0.value(of: part.terms.schema, of: topic) })
            return [try await promise("next", definition, as: part, of: topic, after: promised)]
        case .setObjectives, .setTable, .setTables, .setTableRetention, .deleteTopic, .editProduct, .retire, .accept,
            .restrict:
            return []
        }
    }

    private func changed(by edit: TopicEdit, of topic: String) async throws -> [Promise] {
        guard !edit.settings.isEmpty, let entries = try await configs(of: [topic])[topic] else { return [] }
        let before = entries.mapValues { $0.value ?? "" }
        var after = before
        for (name, value) in edit.settings { after[name] = value.isEmpty ? entries[name]?.inherited : value }
        let unchanged = Self.promises(of: topic, in: before)
        return Self.promises(of: topic, in: after).filter { !unchanged.contains($0) }
    }

    /// By topic and by name.
    private func configs(of topics: [String]) async throws -> [String: [String: Admin.ConfigEntry]] {
        let resources = topics.map { name in Admin.ConfigResource.with { ($0.type, $0.name) = (.topic, name) } }
        var found: [String: [String: Admin.ConfigEntry]] = [:]
        for topic in try await admin.describeConfigs(resources, includingSynonyms: true)
        where topic.error?.code != .notFound {
            if let error = topic.error { throw error }
            found[topic.resource.name] = Dictionary(topic.entries.map { ($0.name, $0) }) { $1 }
        }
        return found
    }

    private static func promises(of topic: String, in given: [String: String]) -> [Promise] {
        let terms = TopicTerms(settings: given)
        let settings = terms.settings
        return terms.promises(of: topic) + [
            Promise(.validation, of: topic, SchemaValidation(of: .value, in: settings).rawValue),
            Promise(.keyValidation, of: topic, SchemaValidation(of: .key, in: settings).rawValue),
        ]
    }

    private func schema(_ part: RecordPart, of topic: String, against terms: PublishedTerms?, hasRegistry: Bool)
        async throws -> [Promise]
    {
        let (subject, (schema, level)) = (part.subject(of: topic), part.terms)
        guard hasRegistry, let latest = try await version(SchemaVersion.latest, of: subject) else {
            return [Promise(schema, of: topic, ""), Promise(level, of: topic, "")]
        }
        let promised = Set([terms?.value(of: schema, of: topic)].compactMap(\.self)).subtracting([latest.promisedValue])
        return [
            try await promise(latest.promisedValue, latest.definition, as: part, of: topic, after: promised),
            Promise(level, of: topic, try await registry.config(of: subject).level?.rawValue ?? ""),
        ]
    }

    /// The term for a version, with what it takes from the readers of the promised ones.
    private func promise(
        _ value: String, _ definition: SchemaDefinition, as part: RecordPart, of topic: String,
        after promised: Set<String>
    ) async throws -> Promise {
        let subject = part.subject(of: topic)
        var (isBreaking, dropsRules) = (false, false)
        for promised in promised {
            guard let number = Int32(promised.prefix { $0 != " " }) else { continue }
            guard let old = try await version(number, of: subject), old.promisedValue == promised else {
                isBreaking = true
                continue
            }
            if !definition.ruleSet.keepsConditions(of: old.definition.ruleSet) { dropsRules = true }
            // A deserializer without a login at the KMS fails on the first encrypted record.
            if !definition.ruleSet.encryptingRules.isEmpty, old.definition.ruleSet.encryptingRules.isEmpty {
                isBreaking = true
            }
            if try await breaks(old.definition, in: subject, by: definition) { isBreaking = true }
        }
        return Promise(part.terms.schema, of: topic, value, isBreaking: isBreaking, dropsRules: dropsRules)
    }

    /// Whether a reader of `old` cannot read the records of `definition`, or nobody can tell.
    private func breaks(_ old: SchemaDefinition, in subject: SubjectName, by definition: SchemaDefinition) async throws
        -> Bool
    {
        do {
            let reader = try await registry.parse(old, in: subject.context)
            return try await !reader.reasons(againstReading: registry.parse(definition, in: subject.context)).isEmpty
        } catch let refusal as WorkRefusal where refusal.isPermanent {
            return true
        } catch is ParseError {
            return true
        }
    }

    private func version(_ number: Int32, of subject: SubjectName) async throws -> SchemaVersion? {
        do {
            return try await registry.version(
                VersionKey(subject, number), includingDeleted: number != SchemaVersion.latest)
        } catch let refusal as RegistryRefusal where refusal.status == 404 {
            return nil
        }
    }
}

extension RecordPart {
    fileprivate var terms: (schema: TermKind, level: TermKind) {
        self == .key ? (.keySchema, .keyCompatibility) : (.schema, .compatibility)
    }
}

extension RuleSet {
    /// Whether all conditions of `old` still apply. The portal cannot tell if a changed one is stricter, so it is gone.
    fileprivate func keepsConditions(of old: RuleSet) -> Bool {
        old.conditions.isEmpty
            || old.conditions.isSubset(of: conditions) && ["ALL", old.enableAt].contains(enableAt ?? "ALL")
    }

    /// The enabled ones, without their names and descriptions.
    private var conditions: Set<Rule> {
        let enabled = domainRules.filter { $0.kind == .condition && !$0.isDisabled && enableAt != "NONE" }
        return Set(
            enabled.map {
                var rule = $0
                (rule.name, rule.doc) = ("", nil)
                return rule
            })
    }
}

extension SchemaVersion {
    fileprivate var promisedValue: String { "\(number) (id \(id.rawValue))" }
}

extension Admin.ConfigEntry {
    /// The value that a topic has without one of its own. The brokers may count a retention in minutes or hours.
    fileprivate var inherited: String? {
        guard let next = synonyms.first(where: { $0.origin != .topic && $0.value != nil }) else { return defaultValue }
        let synonym = SettingsTable.topic[name]?.brokerSettings.first { $0.name == next.name }
        return next.value.map { synonym?.converted($0) ?? $0 }
    }
}
