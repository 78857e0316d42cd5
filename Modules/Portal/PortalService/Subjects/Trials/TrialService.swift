// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
package import PortalAPI
internal import Primitives
internal import RecordBatch
internal import RegistryClient
package import SchemaRegistry
package import Tenancy
internal import Text
internal import Transport
internal import Usage
internal import UsageStore

/// Tries a change of a schema or of validation on a topic's recent records. It changes nothing.
///
/// - SeeAlso: docs/guides/schemas.md
package struct TrialService: SubjectService {
    package enum Change: Sendable {
        /// The data of each record is tried as if its writer had used this version.
        case schema(SchemaDefinition)
        /// Each record is tried as it is stored.
        case validation(SchemaRulesEdit)
    }

    package let context: ServiceContext
    @Given var recordService: RecordService
    @Given var schemaService: SchemaService

    package static let usualCount = 10_000
    private static let countMax = 1_000_000
    private static let writerCountMax = 50
    /// The scans that share the worker take turns.
    private static let turnDuration = Duration.milliseconds(100)

    /// On a topic with personal data, the reading is written to the audit log.
    ///
    /// - Parameters:
    ///   - start: A time as people type it; nil for the newest records.
    ///   - host: The address of the client, for the audit log.
    package func trial(
        of change: Change, to part: RecordPart, of name: String, in environment: String?, since start: String?,
        atMost limit: Int? = nil, by account: Account, from host: String
    ) async throws -> TrialBody {
        _ = try await schemaService.topicForSchemaChange(name, in: environment, by: account)
        let view = try await recordService.currentEntry(of: name, in: environment, for: account)
        guard view.showsRecords, view.role ?? .viewer >= .developer else {
            throw TenancyRefusal.forbidden(needs: "the role 'developer' in the tenant of '\(name)'")
        }
        let topic = view.topic
        // The examples would end up in the log of a pipeline.
        if topic.classification.isRestricted { try account.checkIsPerson() }
        let time = try start.map { try TypedTime($0, field: "from", at: clock.now).start }
        guard (1...Self.countMax).contains(limit ?? 1) else {
            throw TenancyRefusal.invalid(
                field: "limit", "has to be a number from 1 to \(Self.countMax)", validValue: "\(Self.usualCount)")
        }
        let registry = try schemaService.registry(of: topic, for: account)
        let cluster = registry.environment
        let settings = try await cluster.topics.describe(name, readers: false).settings
        var (judge, renamed) = try await schemaService.translatingRefusals {
            try await self.judge(of: change, to: part, of: topic, settings, registry)
        }
        let body = try await RecentRecords.worker.admitting(in: cluster) {
            var records = try await RecentRecords(
                of: topic, from: time, atMost: limit ?? (time == nil ? Self.usualCount : .max), masking: renamed,
                registry)
            let tally = try await self.tally(of: &records, by: &judge, in: cluster)
            for clause in judge.proposal?.untried.sorted() ?? [] { records.note(clause) }
            let leftOut = Self.leftOut(of: records, judge.proposal?.schema, settings)
            var body = try await RecentRecords.worker.run { [gaps = records.gaps, display = records.display] in
                tally.body(gaps: gaps, leftOut: leftOut, display, $0)
            }
            if body.failed > 0 { try await addWriters(of: topic, to: &body, transactional: tally.transactional) }
            return body
        }
        if topic.classification == .personal, body.records > 0 {
            var action = PortalAction(host: host, action: "ReadRecords", outcome: .done)
            (action.person, action.personID) = (account.email, "\(account.email)/\(account.createdAt.rawValue)")
            action.resources = ["topic:\(name)"]
            action.detail = "environment=\(topic.environment), records=\(body.records), trial"
            await context.auditLog.write(action)
        }
        return body
    }

    /// - Returns: Also the masks for the fields of a proposal that may be masked ones under a new name.
    private func judge(
        of change: Change, to part: RecordPart, of topic: OwnedTopic, _ settings: [String: String],
        _ registry: VisibleRegistry
    ) async throws -> (RecordJudge, renamed: [String]) {
        let (cluster, subject) = (registry.environment, part.subject(of: topic.name))
        let client = cluster.schemas.registry
        switch change {
        case .validation(let edit):
            let changed = try await schemaService.settings(for: edit, to: part, of: topic, having: settings)
            guard let requirements = RecordRequirements(ofTopic: topic.name, settings.merging(changed) { $1 }) else {
                throw TenancyRefusal.invalid(
                    field: "validation", "lets every record in, so there is nothing to try", validValue: "")
            }
            return (RecordJudge(requirements, try await RegistryExcerpt(client, for: requirements)), [])
        case .schema(let proposal):
            try await client.requireNoAlias(subject)
            // This refuses references that the account may not see.
            _ = try await registry.parse(proposal)
            let latest = VersionKey(subject, SchemaVersion.latest)
            var excerpt = RegistryExcerpt(client)
            try await excerpt.add(subject)
            try await excerpt.add([latest] + proposal.references.map { $0.key(in: .default) })
            let tried = try await WorkLane.run { [image = excerpt.image] in
                try TriedSchema(proposal, under: subject, in: image, $0)
            }
            var requirements = RecordRequirements(
                topic: topic.name, level: .payload, keyStrategy: part == .key ? .topicName : nil,
                valueStrategy: part == .value ? .topicName : nil)
            requirements.checksEncryption = false
            let renamed = try await registry.suspects(in: proposal, after: excerpt.image.version(latest), of: topic)
            return (RecordJudge(requirements, excerpt, proposal: tried), renamed)
        }
    }

    private func tally(of records: inout RecentRecords, by judge: inout RecordJudge, in cluster: ClusterEnvironment)
        async throws -> TrialTally
    {
        var (tally, pending) = (TrialTally(), try await records.next()[...])
        while !pending.isEmpty {
            let parts = judge.proposal == nil ? judge.parts : []
            let tags = Set(pending.flatMap { sample in parts.compactMap { TaggedPart($0, of: sample.record)?.tag } })
            do {
                for tag in tags where judge.excerpt.lacks(tag) {
                    let end = records.end + clock.duration(of: .question)
                    judge.excerpt = try await cluster.schemas.askRegistry(until: end) { [judge] in
                        var excerpt = judge.excerpt
                        try await excerpt.add(tag, for: judge.requirements)
                        return excerpt
                    }
                }
                (judge, tally, pending) = try await RecentRecords.worker.run {
                    [judge, tally, pending, clock, schemas = records.schemas, masks = records.masks] budget in
                    var (judge, tally, pending) = (judge, tally, pending)
                    judge.learn(schemas, masks)
                    let end = clock.uptime + Self.turnDuration
                    while let sample = pending.popFirst() {
                        tally.add(judge.outcome(of: sample.record, masks, budget), of: sample)
                        if clock.uptime > end { break }
                    }
                    return (judge, tally, pending)
                }
            } catch {
                try Task.checkCancellation()
                records.note("the trial ended early (\(error))")
                break
            }
            if pending.isEmpty {
                pending = try await records.next()[...]
            } else if clock.uptime > records.end {
                records.note(TrialTally.timeIsUp)
                break
            }
        }
        return tally
    }

    private static func leftOut(of records: RecentRecords, _ proposal: ParsedSchema?, _ settings: [String: String])
        -> [Admin.Flaw]
    {
        var flaws = (proposal?.warnings ?? []).prefix(10).map { Admin.Flaw("schema", $0.description) }
        if proposal != nil, records.masks.hasOwn {
            flaws.append(.init("masked fields", "a proposal is tried without the values of masked fields"))
        }
        if settings["cleanup.policy"]?.contains("compact") == true {
            flaws.append(.init("compaction", "the topic is compacted, so records that were overwritten may be gone"))
        }
        if records.undecidedCount > 0 {
            let problem = "the newest \(records.undecidedCount) offsets are in or behind an open transaction"
            flaws.append(.init("open transactions", problem))
        }
        return flaws
    }
}

// MARK: Writers

extension TrialService {
    /// A batch names its producer id and no user, and brokers report the users of a topic but not of an offset.
    private func addWriters(of topic: OwnedTopic, to body: inout TrialBody, transactional: Set<Int64>) async throws {
        let cluster = try environment(topic.environment)
        let users = try await store.read { try $0.users(of: topic, thatMay: .write) }
        var writers: [String: TrialBody.Writer] = [:]
        for user in users {
            var writer = TrialBody.Writer(name: user.application)
            (writer.tenant, writer.contact) = (user.tenant, user.contact)
            writers[user.application] = writer
        }
        for contact in (try? await cluster.usage.read { try $0.contacts(of: .topic(topic.name)) }) ?? [] {
            // An earlier topic of the name had its own writers. A discovered topic has no known time of creation.
            guard let time = contact.writtenAt, !contact.principal.isEmpty,
                topic.createdBy.isEmpty || time >= topic.createdAt
            else { continue }
            writers[contact.principal, default: .init(name: contact.principal)].lastWrittenAt = Moment(time)
        }
        func time(_ writer: TrialBody.Writer) -> Timestamp { writer.lastWrittenAt?.timestamp ?? .none }
        body.writers = Array(
            writers.values.sorted { (time($1), $0.name) < (time($0), $1.name) }.prefix(Self.writerCountMax))
        guard !transactional.isEmpty else { return }
        // After a takeover or a restore, an id of the records may belong to a stranger to this topic.
        let tenants = Set(users.map(\.tenant) + [topic.tenant])
        for held in (try? await cluster.ask(within: .pagePart) { try await $0.transactions() }) ?? []
        where transactional.contains(held.producerID.rawValue) && tenants.contains(held.transactionalID.tenantPrefix) {
            guard let index = body.producers.firstIndex(where: { $0.id == held.producerID.rawValue }) else { continue }
            body.producers[index].transactionalID = held.transactionalID
        }
    }
}
