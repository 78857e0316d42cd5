// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import PortalAPI
package import Primitives
package import Tenancy
internal import Usage
internal import WireProtocol

/// What a reset of a group's offsets has changed, or would change.
package struct Replay: Sendable {
    package struct Move: Sendable {
        package var topic: String
        package var partition: Int32
        /// Nil if the group had committed nothing here.
        package var from: Int64?
        package var to: Int64
        /// The offsets that it skips, or if negative repeats. Without a commit they count from the oldest record.
        package var distance: Int64
    }

    /// `earliest`, `latest`, or the time in milliseconds since 1970. It means the same whenever it is used again.
    package var target: String
    /// Nil for `earliest` and `latest`.
    package var time: Timestamp?
    package var moves: [Move]

    /// The offsets that the group reads once more, and those that it never reads.
    package var repeatedCount: Int64 { moves.clampedSum { max(0, -$0.distance) } }
    package var skippedCount: Int64 { moves.clampedSum { max(0, $0.distance) } }
}

extension GroupService {
    /// Moves the committed offsets of a group that has no members.
    ///
    /// - Parameters:
    ///   - topic: One that the group reads; nil for all of them.
    ///   - target: `earliest`, `latest`, or a time as people type it.
    package func reset(
        group name: String, topic: String?, to target: String, isDryRun: Bool, in environment: String? = nil,
        by account: Account
    ) async throws -> Replay {
        RequestTrail.note { $0.isDryRun = isDryRun }
        let group = try await editableGroup(name, in: environment, by: account)
        // The portal asks with its own rights, so any other topic would tell the group's team about others' offsets.
        if let topic, !group.topics.contains(where: { $0.name == topic }) {
            throw TenancyRefusal.invalid(
                field: "topic", "has to be a topic that the group reads", validValue: group.topics.first?.name ?? "")
        }
        let (goal, word) = try Admin.OffsetTarget.parse(target, at: clock.now)
        let selection = topic.map { name in [Admin.TopicPartitions.with { $0.topic = name }] } ?? []
        let environment = try self.environment(environment)
        var resets: [Admin.OffsetReset] = []
        // The cluster moves the partitions that it can. A trial first keeps it from moving only some.
        for validateOnly in isDryRun ? [true] : [true, false] {
            resets = try await environment.groups.changingStopped(name) {
                try await $0.resetOffsets(of: name, selection: selection, to: goal, validateOnly: validateOnly)
            }
            if let failed = resets.first(where: { $0.error != nil }), let error = failed.error {
                let rest = validateOnly ? "nothing was changed" : "other partitions may have moved, so try again"
                throw ClusterTrouble.unable(
                    environment: environment.name,
                    because: "partition \(failed.partition) of \(failed.topic) fails (\(error.message)); \(rest)")
            }
        }
        if !isDryRun { _ = try? await environment.groups.describe(name) }
        return Replay(
            target: word, time: goal.kind == .timestamp ? goal.timestamp : nil,
            moves: resets.map { reset in
                let (index, from, to) = (
                    reset.partition.rawValue, reset.previousOffset?.rawValue, reset.newOffset.rawValue
                )
                let origin =
                    reset.previousOffset?.asPosition.rawValue
                    ?? group.topics.first { $0.name == reset.topic }?.partitions.first { $0.index == index }?.start
                return Replay.Move(
                    topic: reset.topic, partition: index, from: from, to: to, distance: to - (origin ?? to))
            })
    }

    /// Deletes a group that has no members, with its offsets.
    package func delete(_ name: String, in environment: String? = nil, by account: Account) async throws {
        _ = try await editableGroup(name, in: environment, by: account)
        let environment = try self.environment(environment)
        try await environment.groups.changingStopped(name) { admin in
            if let error = try await admin.deleteGroups([name]).first?.error { throw error }
        }
        await environment.groups.memory.forget([name])
    }

    package func editableGroup(_ name: String, in environment: String?, by account: Account) async throws -> GroupStatus
    {
        let group = try await group(name, in: environment, for: account)
        guard group.mayEdit else {
            let owner = group.tenant.map { "the role 'developer' in tenant '\($0)'" }
            throw TenancyRefusal.forbidden(needs: owner ?? "a platform administrator, since nobody owns the group")
        }
        if let derived = try await derivedTopic(of: group) {
            let use = derived.definition.aggregate == nil ? "" : ", and only shows its progress"
            throw TenancyRefusal.conflict(
                .inUse,
                "the group '\(name)' belongs to the derived topic '\(derived.name)'\(use): replay or delete that")
        }
        try await store.read { try $0.checkWithFeatures(.editGroup(name, environment: group.status.environment)) }
        return group.status
    }

    /// The derived topic that reads with the group. Only that topic may move or delete the group's offsets.
    package func derivedTopic(of group: SeenGroup) async throws -> DerivedTopic? {
        try await store.read { try $0.derived.owner(ofGroup: group.status.name, in: group.status.environment) }
    }
}

extension ClusterGroups {
    /// Runs a change that the cluster refuses while a group has members.
    fileprivate func changingStopped<Value>(
        _ group: String, _ change: (AdminClient) async throws -> Value
    ) async throws -> Value {
        try cluster.requireAnswers()
        do {
            return try await change(admin)
        } catch let error as RPCError where error.reason == "NON_EMPTY_GROUP" {
            throw TenancyRefusal.conflict(.inUse, "the consumer group '\(group)' has members: stop its consumers first")
        } catch let error as RPCError where error.code == .notFound {
            throw TenancyRefusal.notFound("consumer group", name: group)
        }
    }
}

extension Admin.OffsetTarget {
    fileprivate static func parse(_ text: String, at now: Timestamp) throws -> (target: Self, word: String) {
        let word = text.lowercased().filter { !$0.isWhitespace }
        if word == "earliest" || word == "latest" {
            return (.with { $0.kind = word == "earliest" ? .earliest : .latest }, word)
        }
        guard let time = try ReplayTime.read(text, field: "to", at: now) else {
            throw TenancyRefusal.invalid(
                field: "to",
                "has to be earliest, latest, yesterday, an age such as 2h, or a time such as 2027-12-31T18:00",
                validValue: "yesterday")
        }
        return (.with { ($0.kind, $0.timestamp) = (.timestamp, time) }, "\(time.rawValue)")
    }
}
