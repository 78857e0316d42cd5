// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Metering
internal import PortalAPI
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
internal import Tenancy
internal import Text
internal import Usage
internal import UsageStore
internal import WireProtocol

/// What the brokers have reported of some topics in the last 30 days.
struct TopicTraffic: Sendable {
    var activities: [String: TopicActivity] = [:]
    var reads: LastReads = [:]
    /// When the 30 days began.
    var start: Timestamp
}

/// What one cluster knows about a product's topics.
struct ClusterProducts: ClusterPart {
    let cluster: ClusterEnvironment

    /// Nil while the usage cannot be read, which the job that follows it logs.
    func traffic(of topics: [OwnedTopic], at now: Timestamp) async -> TopicTraffic? {
        try? await cluster.within(cluster.ifHealthy(.topicFacts)) {
            try await cluster.usage.read { [present = cluster.topics.activitySnapshot] rows in
                var traffic = TopicTraffic(
                    start: now.advanced(byMilliseconds: -ProductFacts.dayCount * Day.milliseconds))
                for topic in topics {
                    guard let metered = topic.topicID.map({ MeteredTopic(topic.name, $0) }),
                        let firstReport = try rows.count(of: metered)?.seen.lowerBound
                    else { continue }
                    traffic.activities[topic.name] = try rows.activity(of: metered, at: now)
                    traffic.activities[topic.name]?.recordsPerSecond = present.recordsPerSecond(of: metered)
                    // A commit is no read, and an earlier read was of an earlier topic of the name.
                    for contact in try rows.contacts(of: .topic(topic.name)) where contact.group.isEmpty {
                        guard let time = contact.readAt, time >= max(firstReport, traffic.start) else { continue }
                        traffic.reads[topic.name, default: [:]][contact.principal] = time
                    }
                }
                return traffic
            }
        }
    }

    /// What the brokers and the registry know about each topic, by name. A topic that they lack is left out.
    func facts(of topics: [OwnedTopic]) async throws -> [String: ProductFacts.Topic] {
        guard !topics.isEmpty else { return [:] }
        try cluster.requireAnswers()
        return try await cluster.within(cluster.ifHealthy(.topicFacts)) {
            async let hasRegistry = cluster.schemas.hasRegistry()
            let described = try await admin.describeTopics(topics.map(\.name)).filter { $0.error?.code != .notFound }
            let found = try await described.mapConcurrently { [hasSchemas = try await hasRegistry] live in
                let isExempt = topics.contains { $0.name == live.name && $0.exception != nil }
                return try await facts(of: live, isExempt: isExempt, hasSchemas: hasSchemas)
            }
            return found.reduce(into: [:]) { $0[$1.name] = $1 }
        }
    }

    private func facts(of live: Admin.TopicDescription, isExempt: Bool, hasSchemas: Bool) async throws
        -> ProductFacts.Topic
    {
        if let error = live.error { throw error }
        async let violations = isExempt ? [] : violations(of: live)
        var facts = ProductFacts.Topic(live.name)
        let settings = Dictionary(live.configs.map { ($0.name, $0.value ?? "") }) { $1 }
        facts.isValidated = SchemaValidation(of: .value, in: settings) != .off
        if hasSchemas {
            let subject = RecordPart.value.subject(of: live.name)
            async let keys = undocumentedFields(of: RecordPart.key.subject(of: live.name))
            async let level = cluster.schemas.registry.config(of: subject).level
            let values = try await undocumentedFields(of: subject)
            facts.hasValueSchema = values?.paths != nil
            facts.hasUnreadableSchema = try await [values, keys].contains { $0 != nil && $0?.paths == nil }
            facts.noteUndocumented(
                values?.paths ?? [], inKey: try await keys?.paths ?? [], isChangeStream: values?.isChangeStream == true)
            // A schema may refer to one that not all of its own readers may see.
            facts.showsFields = try await [values, keys].allSatisfy { $0?.hasReferences != true }
            facts.staysCompatible = try await level != CompatibilityLevel.none
        }
        facts.violations = try await violations
        return facts
    }

    private func violations(of live: Admin.TopicDescription) async throws -> [String] {
        let own = live.configs.filter { $0.origin == .topic }.map { config in
            Admin.ConfigSetting.with { ($0.name, $0.value) = (config.name, config.value ?? "") }
        }
        return try await admin.testTopic(
            name: live.name, partitions: Int32(clamping: live.partitions.count), replication: live.replicationFactor,
            settings: own
        ).map(\.message)
    }

    private struct Undocumented {
        /// Nil if the latest version is faulty or too large to read.
        var paths: [String]?
        var hasReferences = false
        var isChangeStream = false
    }

    /// Nil if the subject has no version.
    private func undocumentedFields(of subject: SubjectName) async throws -> Undocumented? {
        do {
            let latest = try await cluster.schemas.registry.version(VersionKey(subject, SchemaVersion.latest))
            var found: Undocumented = try await cluster.schemas.registry.parse(
                latest.definition, in: latest.subject.context
            ) {
                schema, budget in
                let tree = FieldTree(of: schema, budget: budget)
                guard tree.pay(from: budget) else { return Undocumented() }
                // The paths outlive the budget, and a gap shows only their beginnings.
                let paths = tree.undocumented.map { String($0.unicodeScalars.prefix(100)) }
                return Undocumented(paths: paths, isChangeStream: tree.columns != nil)
            }
            found.hasReferences = !latest.definition.references.isEmpty
            return found
        } catch let refusal as RegistryRefusal where refusal.status == 404 {
            return nil
        } catch is ParseError {
            return Undocumented()
        }
    }
}
