// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
internal import Primitives
internal import RecordBatch
internal import Settings
package import Tenancy

extension TransferService {
    /// Writes a stopped group's next record to a dead-letter topic, and then moves the group past it.
    ///
    /// A team that has no dead-letter topic gets one under the usual name.
    /// - Returns: The request with its offset and its topic filled in.
    package func moveToDeadLetters(
        group name: String, _ wish: DeadLetterMove, in environment: String?, by account: Account, from host: String
    ) async throws -> DeadLetterMove {
        let (cluster, isDryRun) = (try self.environment(environment), wish.dryRun ?? false)
        RequestTrail.note { $0.isDryRun = isDryRun }
        let group = try await groupService.editableGroup(name, in: cluster.name, by: account)
        guard isDryRun || wish.offset != nil else {
            throw TenancyRefusal.invalid(field: "offset", "is needed, except in a dry run", validValue: "")
        }
        guard
            let next = await groupService.nextRecord(
                of: group, topic: wish.topic, partition: wish.partition, for: account, from: host)
        else {
            throw TenancyRefusal.conflict(
                .outdated,
                "the group stands at no record of partition \(wish.partition) of \(wish.topic), so nothing was changed")
        }
        guard wish.offset ?? next.offset == next.offset else {
            throw TenancyRefusal.conflict(
                .outdated, "the group's next record there has offset \(next.offset), so nothing was changed")
        }
        let choice = NewOffsets.Choice(topic: wish.topic, partitions: [next.partition], from: next.committed)
        var skip = NewOffsets(selection: [choice], to: "offset:\(next.offset + 1)", dryRun: true)
        let usual = try await deadLetterTopic(of: group, for: wish.topic, by: account)
        let target = wish.deadLetterTopic ?? usual.name
        let move = DeadLetterMove(
            topic: wish.topic, partition: next.partition, offset: next.offset, deadLetterTopic: target, dryRun: isDryRun
        )
        if usual.isNew, target == usual.name {
            let source = try await recordService.currentEntry(of: wish.topic, in: cluster.name, for: account)
            try recordService.requireReader(of: source)
            _ = try await requireAccess(of: group.claimant, to: source.topic, for: target)
            var plan = TopicPlan(name: target)
            plan.description = "The records of \(wish.topic) that consumers could not process."
            if let violation = try await topicService.violations(
                of: plan, of: group.claimant, in: cluster.name, by: account
            ).first {
                throw TenancyRefusal.invalid(
                    field: "deadLetterTopic",
                    "has to name an existing topic, because '\(target)' cannot simply be created: \(violation.message)",
                    validValue: "")
            }
            _ = try await groupService.reset(group: name, skip, in: cluster.name, by: account)
            guard !isDryRun else { return move }
            RequestTrail.note { $0.isDryRun = false }
            _ = try await topicService.create(plan, of: group.claimant, in: cluster.name, by: account)
        }
        var destination = try await destination(target, from: wish.topic, in: cluster, as: .headers, by: account)
        guard destination.kind != nil else {
            throw TenancyRefusal.invalid(field: "deadLetterTopic", "has to be another topic", validValue: "")
        }
        let place = LetterPlace(partition: next.partition, offset: next.offset)
        var item = try await record(at: place, of: wish.topic, in: cluster, for: account, from: host)
        let prefix = DeadLetter.Convention.myelin.headerPrefix
        let facts: KeyValuePairs = [
            "topic": wish.topic, "partition": "\(next.partition)", "offset": "\(next.offset)",
            "timestamp": "\(item.record.timestamp.rawValue)", "error": "skipped",
            "reason": "A person has moved the group \(name) past this record.",
        ]
        item.record.headers += facts.map { RecordHeader(key: SharedBytes(prefix + $0), value: SharedBytes($1)) }
        item.record.timestamp = clock.now
        item.partition = next.partition % Int32(max(1, destination.facts.partitionCount))
        // The group's consumers have to stop only if everything else can be done.
        try await send(item, to: &destination, isDryRun: true)
        _ = try await groupService.reset(group: name, skip, in: cluster.name, by: account)
        if !isDryRun {
            RequestTrail.note { $0.isDryRun = false }
            if try await !hasLetter(item, in: destination.topic, by: account, from: host) {
                try await send(item, to: &destination)
            }
            skip.dryRun = false
            _ = try await groupService.reset(group: name, skip, in: cluster.name, by: account)
        }
        return move
    }

    /// Whether an attempt that failed before it had moved the group has left the letter among the latest ones. A
    /// letter that has been sent again does not count, since the group may be failing on the record once more.
    private func hasLetter(_ item: Item, in topic: OwnedTopic, by account: Account, from host: String) async throws
        -> Bool
    {
        var query = RecordQuery()
        (query.partition, query.keepsBytes) = (item.partition, true)
        let found = try? await recordService.records(
            of: topic.name, in: topic.environment, matching: query, for: account, from: host)
        let twin = found?.records.first {
            $0.stored?.headers == item.record.headers && $0.stored?.value == item.record.value
        }
        guard let twin else { return false }
        let id = Resending.id(topic, partition: twin.partition, offset: twin.offset)
        return try await store.read { try $0.find(Resending.self, id) == nil }
    }

    /// The dead-letter topic that the group or the topic names, or else the one of the group's team for that topic.
    ///
    /// - Returns: With `isNew` and the usual name, if there is none.
    private func deadLetterTopic(of group: GroupStatus, for topic: String, by account: Account) async throws -> (
        name: String, isNew: Bool
    ) {
        if let named = group.deadLetterTopic { return (named, false) }
        let (team, cluster) = (group.claimant, try environment(group.environment))
        let stem = topic.tenantPrefix == team ? topic : group.name
        let named =
            try await cluster.topics.describe(topic, readers: false).settings[OwnedTopic.deadLetterSetting] ?? ""
        let names = try await groupService.deadLetterTopics(ofTenant: team, in: cluster.name, for: account)
        let found = try await store.read { rows in
            let own = try ([named] + names).compactMap {
                try rows.find(OwnedTopic.self, OwnedTopic.id(cluster.name, $0))
            }
            .filter { try $0.tenant == team && rows.derived.writer(of: $0.name, in: cluster.name) == nil }
            return own.first { letters in
                letters.name == named || letters.origins.contains { $0.kind.isDeadLetters && $0.topic == topic }
                    || [".dlt", "-dlt", ".dlq", "-dlq"].contains { letters.name.lowercased() == stem.lowercased() + $0 }
            }
        }
        return (found?.name ?? "\(stem).dlt", found == nil)
    }
}
