// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Governance
internal import Metering
internal import MyelinClient
internal import PortalAPI
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
internal import Synchronization
internal import Tenancy
internal import Text
internal import Transport
internal import UsageStore
internal import WireProtocol

extension Job {
    /// Keeps the activity of all topics in memory, after each report of usage.
    package static let topicActivity = Job.following("activity", sumsUsage: true) { worker, environment in
        // The job that follows the usage logs why it cannot be read.
        await worker.orLater { try await environment.usage.read { try $0.span()?.upperBound.rawValue } }
    } update: { _, environment, _ in
        try await environment.topics.measureActivity()
    }
    .woken(by: [.usage, .cluster])

    /// Copies the names and the documentation of schemas' fields into rows, after each change in the registry.
    package static let topicFields = Job.following("fields") { _, environment in
        try await environment.admin.describeTopics([RegistryRecord.topic]).first?.partitions.first?.highWatermark
            .rawValue
    } update: { worker, environment, offsets in
        try await worker.copyFields(of: environment.topics.topics(withSchemasChangedIn: offsets), from: environment)
    }
    .woken(by: [.registry, .cluster])

    /// Copies a topic's fields again when its masks have changed, so that no search finds the keys in a masked object.
    package static let maskedTopicFields = Job("masked fields", seconds: 2, in: .eachEnvironment, needs: .account) {
        worker, environment in
        var catalogue = RowFollower(of: [OwnedTopic.kind])
        return { _ in
            guard environment.health.answers else { return .zero }
            let (names, follower) = try await worker.store.read { [catalogue, name = environment.name] rows in
                let news = try catalogue.news(in: rows)
                let outdated = try rows.catalogue.topics(named: news.names(in: name), in: name).filter { topic in
                    try rows.find(TopicFields.self, topic.id).map { $0.masks ?? [] != topic.maskedFields } ?? false
                }
                return (Set(outdated.map(\.name)), news.follower)
            }
            if !names.isEmpty { try await worker.copyFields(of: names, from: environment) }
            catalogue = follower
            return .zero
        }
    }
    .woken(by: [.rows, .cluster])

    /// A job that runs `update` whenever `position` has changed. After a run it rests twenty times as long, up to a
    /// minute.
    ///
    /// - Parameters:
    ///   - position: Nil while there is nothing to follow.
    ///   - update: Gets the positions since its last run; nil at first, and if the position has gone back.
    private static func following(
        _ name: String, sumsUsage: Bool = false,
        position: @escaping @Sendable (PortalWorker, ClusterEnvironment) async throws -> Int64?,
        update: @escaping @Sendable (PortalWorker, ClusterEnvironment, Range<Int64>?) async throws -> Void
    ) -> Job {
        Job(name, seconds: 2, in: .eachEnvironment, needs: .account) { worker, environment in
            var done: Int64?
            var quiet = QuietUsage()
            return { _ in
                if sumsUsage, try await quiet.maySkipRound(of: worker) { return QuietUsage.rest }
                guard environment.health.answers, let now = try await position(worker, environment), now != done else {
                    return .zero
                }
                let start = worker.clock.uptime
                try await update(worker, environment, done.flatMap { $0 < now ? $0..<now : nil })
                done = now
                quiet.noteRound(of: worker.service)
                return min((worker.clock.uptime - start) * 20, .seconds(60))
            }
        }
    }
}

extension ClusterTopics {
    fileprivate func measureActivity() async throws {
        let topics = try await admin.topics().filter { !TopicNamespace.isPlatform($0.name) }
        let measured = try await cluster.usage.read { [name = cluster.name, now = clock.now] rows in
            var measured: [String: (id: TopicID, activity: TopicActivity)] = [:]
            for topic in topics {
                var activity = try rows.activity(of: MeteredTopic(topic.name, topic.topicID), at: now)
                activity.byteCount = topic.byteCount < 0 ? nil : topic.byteCount
                activity.partitionCount = Int(topic.partitionCount)
                activity.tieredByteCount = topic.tier?.byteCount
                measured[OwnedTopic.id(name, topic.name)] = (topic.topicID, activity)
            }
            return measured
        }
        activity.topics.withLock { $0 = measured }
    }

    /// The topics whose schemas these records of the registry have changed; nil if it is cheaper to list all schemas.
    fileprivate func topics(withSchemasChangedIn offsets: Range<Int64>?) async throws -> Set<String>? {
        guard let offsets, offsets.count <= PortalWorker.batchCount else { return nil }
        var subjects: [SubjectName] = []
        let partition = TopicPartition(topic: RegistryRecord.topic, partition: PartitionIndex(0))
        try await cluster.read(partition, Offset(offsets.lowerBound)..<Offset(offsets.upperBound)) { records in
            for record in records {
                // The registry reports the records that it cannot read.
                switch try? RegistryRecord.read(
                    key: record.key?.array ?? [], value: record.value?.array, writtenAt: record.timestamp)
                {
                case .version(let version)?: subjects.append(version.subject)
                case .versionRemoved(let key)?: subjects.append(key.subject)
                case .subjectDeleted(let subject, _)?: subjects.append(subject)
                case .subjectCleared?, .config?, .mode?, .context?, .association?, .lastID?, nil: break
                }
            }
        }
        return Set(subjects.filter(\.isOfRecordPart).map { $0.topic() })
    }

    /// The latest versions of the subjects of keys and values, by the name of their topic.
    ///
    /// - Parameter topics: Nil for all.
    fileprivate func latestSchemas(of topics: Set<String>?) async throws -> [String: [SchemaVersion]] {
        guard let topics else { return try await latestSchemas() }
        var found: [String: [SchemaVersion]] = [:]
        for topic in topics {
            for part in RecordPart.allCases {
                do {
                    let latest = try await cluster.schemas.registry.versions(of: part.subject(of: topic), last: 1)
                    for version in latest { found[topic, default: []].append(version) }
                } catch let refusal as RegistryRefusal where refusal.status == 404 {
                    continue
                }
            }
        }
        return found
    }

    private func latestSchemas() async throws -> [String: [SchemaVersion]] {
        let versions = try await cluster.schemas.registry.versions(isLatestOnly: true)
            .filter { $0.subject.isOfRecordPart && $0.subject.context == .default }
        return Dictionary(grouping: versions) { $0.subject.topic() }
    }

    /// The names of the fields, each with its documentation, as far as a schema has them in its own text. Those of its
    /// references may be hidden from its readers.
    fileprivate func fields(of version: SchemaVersion, under masks: [String]) async throws -> [String: String] {
        let definition = try await WorkLane.run { version.definition.withoutKeys(maskedBy: masks, $0) }
        do {
            return try await cluster.schemas.registry.parse(definition, in: version.subject.context) { schema, budget in
                func isOwn(_ text: String, _ budget: WorkBudget) -> Bool {
                    definition.references.isEmpty
                        || budget.spend(steps: 1 + definition.text.utf8.count / 16) && definition.text.contains(text)
                }
                let names = Set((SchemaOutline(of: schema).paths ?? []).joined()).filter { isOwn($0, budget) }
                var fields = Dictionary(uniqueKeysWithValues: names.map { ($0, "") })
                // A schema whose documentation is too costly to read is still found by its names.
                let further = WorkBudget()
                let tree = FieldTree(of: schema, budget: further)
                guard tree.pay(from: further) else { return fields }
                for (_, field) in tree.fields where fields[field.name] == "" && !field.documentation.isEmpty {
                    if isOwn(field.documentation, further) { fields[field.name] = field.documentation }
                }
                return fields
            }
        } catch is ParseError {
            // An import can store such a schema. Its page says what is wrong with it.
            return [:]
        }
    }
}

extension PortalWorker {
    /// - Parameter topics: Nil for all.
    fileprivate func copyFields(of topics: Set<String>?, from environment: ClusterEnvironment) async throws {
        let rows = try await store.read { [name = environment.name] rows in
            try topics?.compactMap { try rows.find(TopicFields.self, OwnedTopic.id(name, $0)) }
                ?? rows.all(TopicFields.self, where: "environment", is: name)
        }
        var outdated = Dictionary(rows.map { ($0.id, $0) }) { $1 }
        var changed: [TopicFields] = []
        for (topic, versions) in try await environment.topics.latestSchemas(of: topics) {
            let schemas = versions.map(\.id.rawValue).sorted()
            let id = OwnedTopic.id(environment.name, topic)
            let old = outdated.removeValue(forKey: id)
            let masks = try await store.read { try $0.find(OwnedTopic.self, id)?.maskedFields ?? [] }
            guard old?.schemas != schemas || old?.documentation == nil || old?.masks ?? [] != masks else { continue }
            var fields: [String: String] = [:]
            for version in versions {
                fields.merge(try await environment.topics.fields(of: version, under: masks)) { $1.isEmpty ? $0 : $1 }
            }
            var row = TopicFields(
                of: topic, in: environment.name, schemas: schemas, names: Set(fields.keys), documentation: fields)
            row.masks = masks.isEmpty ? nil : masks
            changed.append(row)
        }
        var edits = (changed.map { (row: $0, isGone: false) } + outdated.values.map { ($0, true) })[...]
        while !edits.isEmpty {
            // A row can have tens of kilobytes, so the batches are small.
            let batch = Array(edits.prefix(20))
            edits = edits.dropFirst(batch.count)
            try await store.change { draft in
                for (row, isGone) in batch { if isGone { draft.delete(row) } else { draft.put(row) } }
            }
        }
    }
}
