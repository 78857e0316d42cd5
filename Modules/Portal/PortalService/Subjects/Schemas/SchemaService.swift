// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import Ledger
internal import Metering
internal import PortalAPI
internal import Primitives
internal import RegistryClient
package import SchemaRegistry
internal import Settings
package import Tenancy
internal import Text
internal import Transport
internal import Usage
internal import UsageStore

// MARK: Reading schemas

/// The schemas of topics, in each environment's registry.
package struct SchemaService: SubjectService {
    package let context: ServiceContext
    @Given var termsService: TermsService
    @Given var topicService: TopicService
    @Given var usageService: UsageService
    /// Nil in a cluster without tables.
    let lake: LakeAccess?

    /// The registry of a topic's environment, as far as the account may read it.
    package func registry(of topic: OwnedTopic, for account: Account) throws -> VisibleRegistry {
        try registry(in: topic.environment, for: account)
    }

    package func registry(in environment: String?, for account: Account) throws -> VisibleRegistry {
        VisibleRegistry(environment: try self.environment(environment), store: store, account: account)
    }

    /// The masked fields of a topic that match no field of its latest schemas. Empty also if the account cannot read
    /// these now.
    package func unmatchedMasks(of topic: OwnedTopic, for account: Account) async -> [String] {
        guard !topic.maskedFields.isEmpty, let registry = try? registry(of: topic, for: account) else { return [] }
        return (try? await registry.environment.schemas.askRegistry { try await registry.unmatchedMasks(of: topic) })
            ?? []
    }

    /// The topic's row, if the account may change its schemas and its cluster answers.
    package func topicForSchemaChange(_ name: String, in environment: String?, by account: Account) async throws
        -> OwnedTopic
    {
        let environment = try self.environment(environment).name
        let topic = try await store.read { rows in
            let topic = try rows.topics.ownedTopic(name, in: environment, for: account, as: .developer)
            try rows.regions.requireNoMirror(topic, so: "its schemas are changed there")
            return topic
        }
        guard topic.state != .removing else { throw TenancyRefusal.conflict(.busy, "topic '\(name)' is being deleted") }
        try self.environment(environment).requireAnswers()
        return topic
    }
}

// MARK: Changing schemas

extension SchemaService {
    /// How far back a check looks for the version that a transitive level objects to.
    private static let comparedVersionCountMax = 100

    /// Tells whether the subject's level allows a schema, and whom it would break. Changes nothing.
    ///
    /// - Parameter masks: Those that the topic gets before the schema is registered; nil if it keeps its own.
    package func check(
        _ proposal: SchemaDefinition, as part: RecordPart, of name: String, in environment: String?,
        masking masks: [String]? = nil, by account: Account
    ) async throws -> SchemaCheck {
        var topic = try await topicForSchemaChange(name, in: environment, by: account)
        topic.maskedFields = masks ?? topic.maskedFields
        let registry = try registry(of: topic, for: account)
        let client = registry.environment.schemas.registry
        return try await translatingRefusals {
            try await client.requireNoAlias(part.subject(of: name))
            let schema = try await registry.parse(proposal)
            let subject = try await registry.subject(part, of: name, recent: 1)
            let verdict = try await client.check(proposal, in: subject.name)
            var latest: ParsedSchema?
            if let version = subject.recent.first { latest = try await registry.parseOwn(version) }
            let size = proposal.text.utf8.count + (subject.recent.first?.definition.text.utf8.count ?? 0)
            let diff = try await WorkLane.run { [latest] budget in
                try budget.require(steps: size)
                let old = subject.recent.first?.definition.ruleSet ?? RuleSet()
                let new = proposal.ruleSet == RuleSet() ? old : proposal.ruleSet
                return SchemaDiff(
                    from: (latest?.readableText ?? "") + old.appendix, to: schema.readableText + new.appendix,
                    budget: budget)
            }
            var check = SchemaCheck(
                level: subject.level, latestNumber: subject.numbers.last,
                existingNumber: verdict.isCompatible
                    ? try await client.version(of: proposal, in: subject.name)?.number : nil,
                diff: diff)
            let rules = subject.recent.first?.definition.ruleSet.rules ?? []
            check.addsRules = !proposal.ruleSet.rules.allSatisfy(rules.contains)
            check.warnings = schema.warnings.map(\.description)
            if !verdict.isCompatible {
                check.objection = try await objection(to: schema, in: subject, verdict, registry)
            }
            if check.existingNumber == nil {
                let review = try await SchemaReview.of(
                    proposal, after: subject.recent.first, under: topic.protection, in: registry.environment)
                (check.exposure, check.raise) = (review.objection, review.consequence(for: topic.protection))
                if let change = review.encryption {
                    let released = change.before.filter { !change.after.contains($0) }.joined(separator: ", ")
                    if !released.isEmpty { check.warnings.append("it no longer encrypts \(released)") }
                }
                if !review.isComplete, topic.isSensitive { check.warnings.append(SchemaReview.incompleteWarning) }
            }
            if let latest, check.existingNumber == nil {
                check.readers = try await breakage(.read, of: topic, latest.reasons(againstReading: schema))
                check.writers = try await breakage(.write, of: topic, schema.reasons(againstReading: latest))
            }
            if part == .value, check.existingNumber == nil {
                check.queries = try await brokenQueries(of: topic, from: latest, to: schema, proposal, for: account)
                check.tableLosses = try await tableLosses(
                    of: topic, isFirst: latest == nil, to: schema, proposal, for: account)
            }
            return check
        }
    }

    /// Registers a schema, unless the subject has it already, and returns its version.
    package func register(
        _ proposal: SchemaDefinition, as part: RecordPart, of name: String, in environment: String?, by account: Account
    ) async throws -> SchemaVersion {
        let topic = try await topicForSchemaChange(name, in: environment, by: account)
        let registry = try registry(of: topic, for: account)
        let (client, subject) = (registry.environment.schemas.registry, part.subject(of: name))
        return try await translatingRefusals {
            try await client.requireNoAlias(subject)
            _ = try await registry.parse(proposal)
            let known = try await client.versionNumbers(of: subject)
            // A schema that the registry has, or refuses, must not change the topic.
            if try await client.version(of: proposal, in: subject) == nil,
                try await client.check(proposal, in: subject).isCompatible
            {
                var latest: SchemaVersion?
                if let number = known.last { latest = try await client.version(VersionKey(subject, number)) }
                // The masks that a schema asks for do not wait with it for the readers' notice.
                try await protect(topic, for: proposal, after: latest, by: account)
                try await termsService.admit(proposal, as: part, of: topic, by: account)
            }
            _ = try await client.register(proposal, in: subject)
            let number = try await client.version(of: proposal, in: subject)?.number ?? SchemaVersion.latest
            let version = try await registry.version(VersionKey(subject, number))
            let author = SchemaAuthor(
                environment: topic.environment, subject: subject.rawValue, version: version.number,
                registeredAt: version.timestamp, name: account.name)
            if !known.contains(version.number) { try await store.change { $0.put(author) } }
            return version
        }
    }

    /// The names of the people who registered these versions in the portal, by the numbers of the versions.
    package func authors(of versions: [SchemaVersion], in environment: String) async throws -> [Int32: String] {
        try await store.read { rows in
            var names: [Int32: String] = [:]
            for version in versions {
                let id = SchemaAuthor.id(environment, version.subject.rawValue, version.number)
                let author = try rows.find(SchemaAuthor.self, id)
                if author?.registeredAt == version.timestamp { names[version.number] = author?.name }
            }
            return names
        }
    }

    package func editRules(
        _ edit: SchemaRulesEdit, for part: RecordPart, of name: String, in environment: String?, by account: Account
    ) async throws {
        let topic = try await topicForSchemaChange(name, in: environment, by: account)
        let cluster = try self.environment(topic.environment)
        let (client, subject) = (cluster.schemas.registry, part.subject(of: name))
        let current = try await cluster.topics.describe(name, readers: false).settings
        var change = TopicEdit()
        change.settings = try await settings(for: edit, to: part, of: topic, having: current)
        if let target = edit.deadLetterTopic, target != current[SchemaValidation.deadLetterSetting, default: ""] {
            change.settings[SchemaValidation.deadLetterSetting] = target
        }
        let action = TermsAction.setLevel(topic: name, part: part.rawValue, level: edit.level?.rawValue, change)
        try await termsService.admit(action, in: topic.environment, by: account)
        if !change.settings.isEmpty { _ = try await topicService.update(name, in: environment, change, by: account) }
        // Setting the level that the subject inherits would detach it from the registry's default.
        guard let level = edit.level, try await client.config(of: subject).level != level else { return }
        try await translatingRefusals { try await client.setConfig(of: subject, to: SubjectConfig(level: level)) }
    }

    /// The topic settings that an edit changes about validation. A trial applies the same ones.
    func settings(
        for edit: SchemaRulesEdit, to part: RecordPart, of topic: OwnedTopic, having current: [String: String]
    )
        async throws -> [String: String]
    {
        let present = SchemaValidation(of: part, in: current)
        guard let validation = edit.validation, validation != present else { return [:] }
        let settings = validation.settings(for: part)
        let result = SchemaValidation(of: part, in: current.merging(settings) { $1 })
        guard result == validation else {
            throw TenancyRefusal.invalid(
                field: "validation", "cannot differ in depth from that of the values", validValue: result.rawValue)
        }
        let client = try environment(topic.environment).schemas.registry
        if validation != .off, try await client.versionNumbers(of: part.subject(of: topic.name)).isEmpty {
            throw TenancyRefusal.invalid(
                field: "validation", "needs a schema first: without one, no record would pass", validValue: "")
        }
        return settings
    }

    /// The registry's messages carry paths only as prose, so the reasons are computed again from the versions.
    private func objection(
        to schema: ParsedSchema, in subject: TopicSubject, _ verdict: RegistryClient.Verdict,
        _ registry: VisibleRegistry
    ) async throws -> SchemaCheck.Objection {
        for number in subject.numbers.suffix(subject.level.isTransitive ? Self.comparedVersionCountMax : 1).reversed() {
            let earlier = try await registry.parseOwn(
                registry.version(VersionKey(subject.name, number)))
            let reasons = try await WorkLane.run {
                subject.level.incompatibilities(of: schema, after: earlier, budget: $0)
            }
            if !reasons.isEmpty { return SchemaCheck.Objection(version: number, reasons: reasons) }
        }
        return SchemaCheck.Objection(
            version: nil, reasons: verdict.messages.map { Incompatibility(kind: "REFUSED", path: "", message: $0) })
    }

    /// The readers or the writers of a topic; nil if there are no reasons for them to break.
    private func breakage(
        _ operation: TopicAccess.Operation, of topic: OwnedTopic, _ reasons: [Incompatibility]
    ) async throws -> SchemaCheck.Breakage? {
        guard !reasons.isEmpty else { return nil }
        let environment = try self.environment(topic.environment)
        let (readers, writers, groupUsers) = await observedUsers(of: topic, in: environment)
        // The owner's applications may do both. One that has only been seen doing the other thing is not affected.
        let unaffected = operation == .read ? writers.subtracting(readers) : readers.subtracting(writers)
        var applications = try await store.read { try $0.users(of: topic, thatMay: operation) }
            .filter { $0.tenant != topic.tenant || !unaffected.contains($0.application) }
        guard operation == .read else { return SchemaCheck.Breakage(reasons: reasons, applications: applications) }
        let groups = try await environment.topics.describe(topic.name, readers: true).readers.map(\.group)
        for group in groups {
            // Until the brokers have reported its application, a group belongs to its tenant's only reading one.
            let own = applications.indices.filter { group.hasPrefix("\(applications[$0].tenant).") }
            let seen = applications.indices.filter {
                groupUsers[group]?.contains(applications[$0].application) ?? false
            }
            for index in seen.isEmpty && own.count == 1 ? own : seen { applications[index].groups.append(group) }
        }
        return SchemaCheck.Breakage(reasons: reasons, applications: applications, groups: groups)
    }

    /// The users that have read and written a topic in the last 30 days, and the users of each of its groups. All are
    /// empty while the usage is not known, so that every application with access counts.
    private func observedUsers(of topic: OwnedTopic, in environment: ClusterEnvironment) async -> (
        readers: Set<String>, writers: Set<String>, groupUsers: [String: [String]]
    ) {
        let today = clock.today
        let flows = try? await usageService.flows(
            of: .topic(topic.name), in: today.advanced(by: -29)...today, of: environment)
        let contacts = try? await environment.usage.read { try $0.contacts(of: .topic(topic.name)) }
        func users(_ traffic: (Consumption) -> Traffic) -> Set<String> {
            Set((flows ?? []).filter { traffic($0.flow.use) != Traffic() }.map(\.flow.principal))
        }
        let groupUsers = Dictionary(grouping: contacts ?? [], by: \.group).mapValues { $0.map(\.principal) }
        return (users(\.read), users(\.written), groupUsers)
    }

    /// Reports what is wrong with a proposal as the portal's own refusals, which forms show beside their fields.
    func translatingRefusals<Answer>(_ body: () async throws -> Answer) async throws -> Answer {
        do {
            return try await body()
        } catch let error as ParseError {
            throw TenancyRefusal.invalid(field: "schema", "is not a valid schema: \(error)", validValue: "")
        } catch let refusal as RegistryRefusal where [409, 422].contains(refusal.status) {
            throw TenancyRefusal.conflict(.upstreamRefused, refusal.message)
        }
    }
}

extension RegistryClient {
    /// The registry would apply a change to the subject that the alias names, which may be another tenant's.
    func requireNoAlias(_ subject: SubjectName) async throws {
        guard let alias = try await config(of: subject).alias, !alias.isEmpty else { return }
        throw TenancyRefusal.conflict(
            .wrongState, "subject '\(subject)' is an alias of '\(alias)': change the schema there")
    }
}

extension StoredRows {
    /// The applications with granted access, then the owner's own, which may use every topic of their tenant.
    func users(of topic: OwnedTopic, thatMay operation: TopicAccess.Operation) throws -> [TopicUser] {
        let granted = try Set(access(to: topic).filter { $0.operation == operation }.map(\.application)).sorted()
            .compactMap { try find(ClientApplication.self, ClientApplication.id(topic.environment, $0)) }
        let own = try all(ClientApplication.self, where: "tenant", is: topic.tenant).filter {
            $0.environment == topic.environment && !granted.contains($0) && !$0.isBarred(from: operation, topic.name)
        }
        return try (granted + own).filter {
            try $0.state != .removing && !derived.bars($0, from: operation, topic.name)
        }.map {
            TopicUser(application: $0.user, tenant: $0.tenant, contact: try find(Tenant.self, $0.tenant)?.contact ?? "")
        }
    }

    /// The brokers write dead letters with their own rights, so a tenant may direct them only to a topic of its own.
    func checkDeadLetterTopic(in settings: [String: String], of topic: OwnedTopic) throws {
        guard let name = settings[SchemaValidation.deadLetterSetting], !name.isEmpty else { return }
        let owner = try find(OwnedTopic.self, OwnedTopic.id(topic.environment, name))?.tenant
        // A topic that does not exist yet can be named, so that pipelines may create the two in any order.
        guard owner.map({ $0 == topic.tenant }) ?? name.hasPrefix("\(topic.tenant).") else {
            throw TenancyRefusal.invalid(
                field: SchemaValidation.deadLetterSetting, "has to be a topic of tenant '\(topic.tenant)'",
                validValue: "")
        }
    }
}
