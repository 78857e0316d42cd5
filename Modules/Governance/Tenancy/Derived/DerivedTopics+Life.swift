// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension DerivedTopics<Draft> {
    /// Of one tenant in one environment.
    static var countMax: Int { 200 }
    /// Leaves room for the suffix of the dead letter topic.
    private static var nameLengthMax: Int { 40 }
    /// The row, and a copy of it for a retry, have to fit into one record of the portal's topic.
    private static var definitionByteCountMax: Int { 256 << 10 }

    /// Stores a derived topic with its application, key and topics, so that any portal can finish preparing it.
    ///
    /// - Parameter topics: Its `writtenTopics`.
    public mutating func create(_ derived: DerivedTopic, topics: [TopicPlan], password: String, by account: Account)
        throws -> DerivedTopic
    {
        precondition(topics.map(\.name) == derived.writtenTopics, "\(derived.user) with \(topics.map(\.name))")
        try checkName(of: derived, by: account)
        guard try list(of: derived.tenant, in: derived.environment).count < Self.countMax else {
            throw TenancyRefusal.conflict(.limitReached, "a team can have \(Self.countMax) derived topics")
        }
        var application = try draft.applications.create(
            derived.name, of: derived.tenant, in: derived.environment, by: account)
        application.declaredProgram = .derived
        put(application)
        for plan in topics {
            if plan.name == derived.stateTopic {
                try createState(plan, of: derived, by: account)
            } else {
                _ = try draft.topics.create(plan, of: derived.tenant, in: derived.environment, by: account)
            }
        }
        put(DerivedKey(id: derived.id, password: password))
        try noteSources(of: derived)
        put(derived)
        return derived
    }

    /// Replaces the query from the next record on. A new topic under the input's name is read from its start.
    ///
    /// - Parameters:
    ///   - restart: Set if an aggregate cannot continue with its states, and has to read its inputs again.
    ///   - accepted: The name of the `RestartLoss` by that.
    public mutating func edit(
        _ seen: DerivedTopic, to definition: DerivedDefinition, startingAt restart: RunStart? = nil,
        accepting accepted: String? = nil, by account: Account
    ) throws -> DerivedTopic {
        var derived = try named(seen.name, of: seen.tenant, in: seen.environment, for: account, as: .developer)
        guard derived.createdAt == seen.createdAt, derived.definition == seen.definition else {
            throw TenancyRefusal.conflict(.outdated, "derived topic '\(seen.name)' was edited meanwhile: save it again")
        }
        if let change = definition.forbiddenChange(from: derived.definition) {
            throw Self.refusal("\(change): create another derived topic")
        }
        for name in derived.writtenTopics
        where try topic(name, withID: derived.writtenIDs[name], in: derived.environment)?.tenant != derived.tenant {
            throw TenancyRefusal.conflict(
                .wrongState, "topic '\(name)' was deleted or handed over, so the query cannot be edited")
        }
        _ = try changeStatus(of: derived) { $0.outcomes = nil }
        let hasNewInput = definition.inputs.map(\.topicID) != seen.definition.inputs.map(\.topicID)
        if let start = restart ?? (hasNewInput ? RunStart() : nil) {
            let loss = derived.loss(byStartingAt: start, reading: definition.inputs)
            try requireAcceptance(accepted, of: loss, from: nil, in: derived, by: account)
            derived.beginRun(at: start, now)
        }
        for reading in derived.readings { delete(reading) }
        derived.definition = definition
        derived.prepareAgain()
        try noteSources(of: derived)
        try requireNoFurtherReaders(of: derived, since: seen.definition)
        return revise(derived, by: account)
    }

    /// Binds a running query to wider columns of its sources, unless it has been changed meanwhile.
    ///
    /// The lineage comes with it, so workers write no new column before the output has that column's masks.
    /// - Parameter lineage: Nil if no column has another type.
    public mutating func widen(_ seen: DerivedTopic, to definition: DerivedDefinition, lineage: QueryLineage?) throws {
        guard var derived = try find(DerivedTopic.self, seen.id), derived == seen else { return }
        if definition.schema != derived.definition.schema { derived.prepareAgain() }
        derived.definition = definition
        derived.revision += 1
        try noteSources(of: derived)
        if let lineage { try draft.derivedLineage.widenCurrent(of: derived, to: lineage) }
        put(derived)
    }

    public mutating func setPaused(
        _ isPaused: Bool, _ name: String, of tenant: String, in environment: String, by account: Account
    ) throws -> DerivedTopic {
        var derived = try named(name, of: tenant, in: environment, for: account, as: .developer)
        guard derived.isPaused != isPaused else { return derived }
        derived.isPaused = isPaused
        return revise(derived, by: account)
    }

    /// Has the input processed again. The output keeps what it has, unless an aggregate replaces its rows.
    ///
    /// - Parameter accepted: The name of an aggregate's `RestartLoss`.
    public mutating func replay(
        _ name: String, from start: RunStart, accepting accepted: String? = nil, of tenant: String,
        in environment: String, by account: Account
    ) throws -> DerivedTopic {
        var derived = try named(name, of: tenant, in: environment, for: account, as: .developer)
        if let time = start.time, time > now {
            throw TenancyRefusal.invalid(field: "from", "is in the future", validValue: "earliest")
        }
        let loss = derived.loss(byStartingAt: start, reading: derived.definition.inputs)
        try requireAcceptance(accepted, of: loss, from: start.time, in: derived, by: account)
        derived.beginRun(at: start, now)
        return revise(derived, by: account)
    }

    /// Deletes a derived topic, and starts deleting its application and its state. Its other topics stay, because
    /// others may read them.
    public mutating func delete(_ name: String, of tenant: String, in environment: String, by account: Account) throws
        -> ClientApplication?
    {
        let derived = try named(name, of: tenant, in: environment, for: account, as: .admin)
        delete(derived)
        for reading in derived.readings { delete(reading) }
        if let key = try find(DerivedKey.self, derived.id) { delete(key) }
        for key in [derived.noticeKey, derived.healthNoticeKey] { try draft.notices.end(key) }
        try forgetStatuses(of: derived)
        try removeState(of: derived, by: account)
        for retry in try retries(of: derived) { delete(retry) }
        guard var application = try find(ClientApplication.self, derived.id) else { return nil }
        application.ask(for: .removing)
        put(application)
        try draft.access.endAccess(of: application, by: account)
        return application
    }

    private func checkName(of derived: DerivedTopic, by account: Account) throws {
        try draft.tenant(derived.tenant, for: account, as: .developer)
        try Draft.check(name: derived.name, "name", example: "large-orders")
        let suffixes = [DerivedTopic.deadLetterSuffix, DerivedTopic.stateSuffix]
        guard derived.name.utf8.count <= Self.nameLengthMax, !suffixes.contains(where: derived.name.hasSuffix) else {
            throw TenancyRefusal.invalid(
                field: "name",
                "has to have at most \(Self.nameLengthMax) characters, and not to end in \(suffixes.joined(separator: " or "))",
                validValue: "large-orders")
        }
        guard try find(DerivedTopic.self, derived.id) == nil else {
            throw TenancyRefusal.alreadyExists("derived topic", name: derived.name)
        }
        var taken = try derived.writtenTopics
            .filter { try find(OwnedTopic.self, OwnedTopic.id(derived.environment, $0)) != nil }
            .map { "topic '\($0)'" }
        if try find(ClientApplication.self, derived.id) != nil { taken.append("application '\(derived.user)'") }
        guard !taken.isEmpty else { return }
        throw TenancyRefusal.conflict(
            .nameTaken, "the name is taken by \(listing(taken)), and a derived topic needs its own: choose another")
    }

    /// The output's readers were approved for its earlier sources, and not for a confidential or personal new one.
    private func requireNoFurtherReaders(of derived: DerivedTopic, since earlier: DerivedDefinition) throws {
        let known = Set(earlier.sources.map(\.topicID))
        for source in derived.definition.sources where !known.contains(source.topicID) {
            guard let origin = try topic(source.topic, withID: source.topicID, in: derived.environment),
                origin.classification.isRestricted,
                case let readers = try draft.protections.furtherReaders(of: derived.topic, beyond: origin),
                !readers.isEmpty
            else { continue }
            throw TenancyRefusal.conflict(
                .protected,
                "'\(derived.topic)' would show data of '\(origin.name)' to \(listing(readers)): "
                    + "revoke that access, or create another derived topic")
        }
    }

    private mutating func noteSources(of derived: DerivedTopic) throws {
        let definition = derived.definition
        let texts =
            [definition.query, definition.schema] + definition.sources.map(\.schema) + definition.columns.map(\.type)
        guard texts.reduce(0, { $0 + $1.utf8.count }) <= Self.definitionByteCountMax else {
            throw Self.refusal("has more than \(Self.definitionByteCountMax >> 10) KiB with the schemas of its tables")
        }
        try checkSources(of: derived, at: now)
        for reading in derived.readings { put(reading) }
    }

    mutating func revise(_ changed: DerivedTopic, by account: Account) -> DerivedTopic {
        var derived = changed
        derived.revision += 1
        derived.changedBy = account.email
        derived.changedAt = now
        put(derived)
        return derived
    }
}

extension DerivedTopic {
    fileprivate var readings: [DerivedReading] {
        definition.sources.map { DerivedReading(environment: environment, topic: $0.topic, application: user) }
    }
}

extension DerivedDefinition {
    /// What an edit cannot do, because the output's records or the stored positions would lose their meaning.
    fileprivate func forbiddenChange(from present: DerivedDefinition) -> String? {
        guard (aggregate == nil) == (present.aggregate == nil) else {
            return aggregate == nil ? "has to stay an aggregate" : "cannot become an aggregate"
        }
        let topics = present.inputs.map(\.topic)
        guard inputs.map(\.topic) == topics else {
            return "has to keep its input\(topics.count > 1 ? "s" : "") \(listing(topics.map { "'\($0)'" }))"
        }
        guard let keys = present.aggregate?.keyColumns, keys != aggregate?.keyColumns else { return nil }
        return keys.isEmpty
            ? "has to stay without GROUP BY" : "has to keep the columns of its key, \(keys.joined(separator: "/"))"
    }
}
