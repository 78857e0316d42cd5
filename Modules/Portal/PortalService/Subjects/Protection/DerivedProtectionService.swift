// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import DerivedProtection
internal import DuckDBProcess
internal import MaskedReading
internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import Settings
internal import Tenancy
internal import WireProtocol

/// Gives the topics that derived topics write the protection of their sources.
///
/// - SeeAlso: docs/guides/derived-topics.md
package struct DerivedProtectionService: SubjectService {
    /// What saving a query would mean for its output.
    struct Plan: Sendable {
        let lineage: QueryLineage
        /// The columns that are masked, as a whole or in part.
        let maskedColumns: Set<String>
        let warnings: [String]
        /// Why erasures could not deal with the people of an aggregate, which a preview may still show.
        fileprivate let refusal: String?

        func requireErasableOrAnonymous() throws(TenancyRefusal) {
            if let refusal { throw .invalid(field: "query", refusal, validValue: "") }
        }
    }

    package let context: ServiceContext

    func plan(
        _ definition: DerivedDefinition, _ analysis: DerivedAnalysis, for topic: String,
        in environment: ClusterEnvironment
    ) async throws -> Plan {
        let info = try await environment.admin.clusterInfo()
        // The workers and portals of an earlier release would misread the definition.
        guard info.supports(.derivedJSON) else {
            let level = MetadataFeature.derivedJSON.level
            throw TenancyRefusal.conflict(
                .notConfigured, "saving a query needs metadata level \(level): run 'myelin cluster upgrade --finalize'")
        }
        let topics = try await facts(of: definition.sources.map(\.topic), in: environment)
        let protections = topics.mapValues(\.protection)
        let stamped = definition.aggregate == nil ? [:] : protections.filter { $1.subject == .stampHeader }
        let valueSubjects = try await store.read { [name = environment.name] rows in
            try stamped.keys.reduce(into: [String: String]()) {
                $0[$1] = try rows.derivedLineage.valueSubject(of: $1, in: name)?.description
            }
        }
        var query = try QueryLineage(analysis, of: definition, under: protections, valueSubjects: valueSubjects)
        query.life = info.lifeName
        query.isStamped = info.supports(.subjectStamps)
        let lineage = DerivedLineage(of: topic, in: environment.name, query)
        let protection = try OutputProtection(
            of: lineage, given: topics, await environment.registryCopy.latest(), isRunning: true)
        guard protection.barredFields.isEmpty else {
            throw DerivedRefusal.invalid(
                "an aggregate reads no masked field, and nothing that can hold one, such as a key, a map or a whole "
                    + "JSON text. Leave out \(protection.barredFields.joined(separator: ", "))")
        }
        let inherited = FieldMask(protection.sources.values.flatMap(\.maskedFields))
        let masked = query.columns.map(\.name).filter { name in
            inherited.hides(field: [name]) || protection.masks.contains { $0 == name || $0.hasPrefix("\(name).") }
        }
        let subject = lineage.bestSubject(given: protection.sources) ?? .unnamed
        let refusal = GroupPrivacy(of: query, under: protections)?.refusal
        return Plan(
            lineage: query, maskedColumns: Set(masked),
            warnings: refusal.map { ["It cannot be saved, because it \($0)."] }
                ?? lineage.warnings(given: protection.sources, subject: subject), refusal: refusal)
    }

    /// Throws if the cluster refuses, for example because the output cannot obey a source's residency.
    func protect(_ derived: DerivedTopic, in environment: ClusterEnvironment) async throws {
        try await shareStampSecret(with: environment)
        try await protect(derived.topic, in: environment)
    }

    /// Gives the brokers the secret with which their erasures find people in derived topics.
    func shareStampSecret(with environment: ClusterEnvironment) async throws {
        guard try await environment.admin.clusterInfo().supports(.subjectStamps) else { return }
        let drawn = UInt128.random(in: 0...UInt128.max)
        try await store.changeIfNeeded { try $0.derivedLineage.offer(stampSecret: drawn) }
        guard let secret = try await store.read({ try $0.derivedLineage.stampSecret() }) else { return }
        let setting = Admin.ConfigAlteration.with {
            ($0.name, $0.operation, $0.value) = (BrokerSetting.stampSecret.name, .set, String(secret, radix: 16))
        }
        let outcomes = try await environment.admin.alterConfigs([
            .with { ($0.resource, $0.alterations) = (.broker(nil), [setting]) }
        ])
        if let error = outcomes.first?.error { throw error }
    }

    func protect(_ topic: String, in environment: ClusterEnvironment) async throws {
        let id = OwnedTopic.id(environment.name, topic)
        let (lineage, isRunning) = try await store.read {
            (try $0.find(DerivedLineage.self, id), try $0.find(DerivedTopic.self, id) != nil)
        }
        guard let lineage else { return }
        let topics = try await facts(of: OutputProtection.topicNames(of: lineage), in: environment)
        let registry = try await environment.registryCopy.latest()
        let origins = topics[topic]?.origins.filter { $0 != .anyDeadLetters }.map(\.topic) ?? []
        let others = try await facts(
            of: origins.filter { topics[$0] == nil && !CopyOrigin.isAlias($0) }, in: environment)
        let ancestors = try await store.read {
            try $0.derivedLineage.lineages(ofAllNamed: origins, in: environment.name)
        }
        let bridged = try BridgedSources(
            of: lineage, origins: origins, existing: topics.merging(others) { $1 }, ancestors: ancestors, registry)
        let protection = try OutputProtection(
            of: lineage, given: topics, bridged: bridged, registry, isRunning: isRunning)
        if lineage.stateTopic != nil {
            try await store.changeIfNeeded {
                try $0.derivedLineage.note(maskedFields: protection.barredFields, in: lineage.current, of: id)
            }
        }
        // The row goes first, or the new subject would pass for the team's own choice.
        if let subject = protection.subject, "\(subject)" != lineage.subjects.last {
            try await provisioner.store.change { try $0.derivedLineage.note(subject, of: id) }
        }
        var additions = protection.additions
        if let review = try await review(of: topic, after: additions, topics.merging(others) { $1 }, in: environment) {
            // In one change with the masks, so readers go on only if the cluster has taken those.
            if !additions.contains(where: { $0.topic == topic }) { additions.append((topic, [:])) }
            for place in additions.indices where additions[place].topic == topic {
                additions[place].settings[Protection.knownColumnsName] = review
            }
        }
        let refusals = additions.isEmpty ? [:] : try await environment.protection.add(additions)
        try await provisioner.refresh(additions.map(\.topic), in: environment)
        try await maskClearSubjects(of: lineage, in: environment)
        guard let (name, reason) = refusals.min(by: <) else { return }
        throw TenancyRefusal.conflict(.protected, "topic '\(name)' cannot get the protection of its sources: \(reason)")
    }

    /// Follows new masks through the queries that fill these topics, so that the portal's own reads need not wait.
    func followNewMasks(into topics: [String], in environment: ClusterEnvironment, below: Set<String> = []) async throws
    {
        for topic in topics where !below.contains(topic) {
            let id = OwnedTopic.id(environment.name, topic)
            let origins = try await store.read { try $0.find(OwnedTopic.self, id)?.origins.map(\.topic) ?? [] }
            try await followNewMasks(into: origins, in: environment, below: below.union([topic]))
            guard !origins.isEmpty, try await store.read({ try $0.find(DerivedLineage.self, id) != nil }) else {
                continue
            }
            let names = origins.filter { $0 != CopyOrigin.anyDeadLetters.topic && !CopyOrigin.isAlias($0) }
            let found = try await environment.topics.sightings(of: Set(names + [topic]).sorted())
            let masks = origins.map { Protection(settings: found[$0]?.settings ?? [:]).maskedFields }
            let reviewed = ReviewedSources(in: found[topic]?.settings[Protection.knownColumnsName] ?? "")
            if reviewed?.covers(ReviewedSources(masks: masks)) != true { try await protect(topic, in: environment) }
        }
    }

    /// The output's `myelin.masked.columns` with the masks that its origins have in `topics`; nil if it has them.
    private func review(
        of topic: String, after additions: [(topic: String, settings: [String: String])],
        _ topics: [String: ProtectedTopic], in environment: ClusterEnvironment
    ) async throws -> String? {
        let added = CopyOrigin.list(additions.first { $0.topic == topic }?.settings[CopyOrigin.settingName])
        let origins = (topics[topic]?.origins ?? []) + added
        // A later topic of the same name has nothing to do with a deleted query.
        guard !origins.isEmpty, let own = try await environment.protection.ownSettings(of: topic) else { return nil }
        let present = ReviewedSources(masks: origins.map { topics[$0.topic]?.protection.maskedFields ?? [] })
        let setting = own[Protection.knownColumnsName] ?? ""
        return ReviewedSources(in: setting) == present ? nil : present.written(into: setting)
    }

    /// Masks the header in which an output's records name people in clear text, and with it the grants on that output.
    func maskClearSubjects(of lineage: DerivedLineage, in environment: ClusterEnvironment) async throws {
        // After a downgrade of the metadata level, the present query has no stamps either.
        var unstamped = lineage.current
        unstamped.isStamped = nil
        let revealsNow =
            unstamped.revealsSubjects ? try await !environment.admin.clusterInfo().supports(.subjectStamps) : false
        guard revealsNow || lineage.queries.contains(where: \.revealsSubjects),
            let output = try await store.read({ try $0.find(OwnedTopic.self, lineage.id) }),
            // A later topic of the same name has nothing to do with a deleted query.
            !output.origins.isEmpty, !output.maskedFields.contains(QueryLineage.subjectHeader)
        else { return }
        let mask = [Protection.maskedFieldsName: QueryLineage.subjectHeader]
        if let reason = try await environment.protection.add([(output.name, mask)])[output.name] {
            throw TenancyRefusal.conflict(.protected, "topic '\(output.name)' cannot mask its subjects: \(reason)")
        }
        try await provisioner.refresh([output.name], in: environment)
        try await provisioner.settleAccess(
            AccessScope(environment: environment.name, topic: output.name), in: environment)
    }

    private func facts(of names: [String], in environment: ClusterEnvironment) async throws -> [String: ProtectedTopic]
    {
        guard !names.isEmpty else { return [:] }
        return try await environment.topics.sightings(of: Set(names).sorted()).mapValues {
            ProtectedTopic(settings: $0.settings)
        }
    }
}
