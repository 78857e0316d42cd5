// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Settings

// The two topics that have the groups of an aggregate. A worker reads both at each takeover.
extension DerivedTopics {
    /// The aggregate whose output or state the topic is.
    func aggregate(reading topic: OwnedTopic) throws -> DerivedTopic? {
        try writer(of: topic.name, in: topic.environment).flatMap { $0.restoredTopics.contains(topic.name) ? $0 : nil }
    }

    /// Keeps both topics with the query's team, because only an owner reads a topic without masks.
    func requireNoAggregate(reading topic: OwnedTopic) throws {
        guard let derived = try aggregate(reading: topic), derived.tenant == topic.tenant else { return }
        throw TenancyRefusal.conflict(
            .inUse,
            "topic '\(topic.name)' has the groups of the aggregate '\(derived.topic)', so it stays with team "
                + "\(derived.tenant): grant access to the output, or create the aggregate in the other team")
    }

    /// Refuses a cleanup policy under which groups would vanish with their age, or pile up, and keeps the output's
    /// mark.
    func check(_ edit: TopicEdit, ofGroupsIn topic: OwnedTopic) throws {
        if edit.removesAggregateMark, try aggregate(reading: topic)?.topic == topic.name {
            throw TenancyRefusal.invalid(
                field: TopicSetting.isAggregate.name,
                "has to stay true while the query exists, or SQL would add up each group's history. Delete the derived "
                    + "topic first", validValue: "true")
        }
        let name = TopicSetting.cleanupPolicy.name
        guard edit.settings[name] ?? "compact" != "compact", let derived = try aggregate(reading: topic) else { return }
        throw TenancyRefusal.invalid(
            field: name,
            "has to stay compact, because the topic has the groups of an aggregate. To delete old groups, edit "
                + "'\(derived.topic)' with --keep", validValue: "compact")
    }
}

extension DerivedTopics<Draft> {
    /// Creates the state topic, and closes it to everybody but the query.
    mutating func createState(_ plan: TopicPlan, of derived: DerivedTopic, by account: Account) throws {
        var reservation = WorkerTopic(plan.name, in: derived.environment, of: derived.user)
        reservation.isOfAggregate = true
        // That of a deleted aggregate stays for as long as its topic could be restored.
        if let earlier = try find(WorkerTopic.self, reservation.id), !earlier.isOfConnect { delete(earlier) }
        _ = try draft.topics.create(plan, of: derived.tenant, in: derived.environment, by: account)
        put(reservation)
    }

    /// Starts deleting the state topic, unless another topic has taken its name.
    mutating func removeState(of derived: DerivedTopic, by account: Account) throws {
        guard let name = derived.stateTopic,
            let state = try topic(name, withID: derived.writtenIDs[name], in: derived.environment)
        else { return }
        _ = try draft.topics.remove(state, by: account)
    }

    /// A restore from the object store brings back only tiered topics, so the state is tiered whenever the output is.
    mutating func passTiering(of output: OwnedTopic, after old: OwnedTopic) throws {
        let changes = output.settings.filter { $0.key.hasPrefix("remote.") && old.settings[$0.key] != $0.value }
        guard !changes.isEmpty, let derived = try find(DerivedTopic.self, output.id), let name = derived.stateTopic,
            var state = try topic(name, withID: derived.writtenIDs[name], in: derived.environment)
        else { return }
        state.settings.merge(changes) { $1 }
        state.ask(for: .requested)
        put(state)
    }

    /// Gives a new aggregate's output a table with its current state and a day of history, if the lake allows that.
    ///
    /// - Parameter region: That of the lake.
    public mutating func offerTable(for derived: DerivedTopic, inRegion region: String?) throws {
        guard try find(DerivedTopic.self, derived.id)?.writtenIDs.isEmpty == true,
            let output = try topic(derived.topic, withID: nil, in: derived.environment), let id = output.topicID,
            output.obstacle(toLakeIn: region) == nil, try draft.lake.table(of: output) == nil,
            // SQL would take the table for the current state of another topic.
            !LakeName.standardFullName(for: output).hasSuffix(LakeCurrent.nameSuffix)
        else { return }
        var trial = draft
        do { try trial.lake.keepCurrentState(of: output, id, by: derived.createdBy) } catch is TenancyRefusal { return }
        draft = trial
        guard var table = try draft.lake.table(of: output) else { return }
        table.infersColumns = derived.definition.hasSchema ? nil : true
        table.inheritsRetention = nil
        try draft.lake.changeRetention(of: &table, toDays: 1)
        put(table)
    }
}
