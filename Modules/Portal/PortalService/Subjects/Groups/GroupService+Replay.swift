// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
package import PortalAPI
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

    /// The target, in which an age has become a time, so that it means the same whenever it is used again.
    package var target: String
    /// Nil unless the target is a time.
    package var time: Timestamp?
    package var moves: [Move]
    /// The type of the group, if the reset creates it.
    package var newGroupType: String?

    /// A digest of the offsets from which the group moves.
    package var origin: String {
        Secret.hash(moves.map { "\($0.topic) \($0.partition) \($0.from ?? -1)" }.joined(separator: ","))
    }

    /// The offsets that the group reads once more, and those that it never reads.
    package var repeatedCount: Int64 { moves.clampedSum { max(0, -$0.distance) } }
    package var skippedCount: Int64 { moves.clampedSum { max(0, $0.distance) } }
}

extension GroupService {
    /// The most partitions that a reset can name one by one, and the most topics.
    package static let resetPartitionCountMax = 10_000
    private static let resetTopicCountMax = 100

    /// Moves the committed offsets of a group that has no members. A request that names topics can create the group.
    ///
    /// - Parameter origin: `Replay.origin` of a preview. The reset is refused if the group has moved since.
    package func reset(
        group name: String, _ wish: NewOffsets, origin: String? = nil, in environment: String? = nil,
        by account: Account
    ) async throws -> Replay {
        let isDryRun = wish.dryRun ?? false
        RequestTrail.note { $0.isDryRun = isDryRun }
        let choices = (wish.topic.map { [NewOffsets.Choice(topic: $0)] } ?? []) + (wish.selection ?? [])
        let seen = try await editable(name, in: environment, mayBeNew: !choices.isEmpty, by: account)
        try Self.check(wish)
        for topic in Set(choices.map(\.topic)).sorted() {
            try await requireReader(seen, of: topic, field: topic == wish.topic ? "topic" : "selection", by: account)
        }
        let target = try Admin.OffsetTarget.parse(wish.to, at: clock.now)
        var request = Admin.GroupOffsetResetRequest()
        (request.groupID, request.target, request.groupType) = (name, target, wish.type ?? "")
        request.selection = choices.map { choice in
            .with { ($0.topic, $0.partitions) = (choice.topic, (choice.partitions ?? []).map { PartitionIndex($0) }) }
        }
        // The cluster moves the partitions that it can. A trial first keeps it from moving only some.
        request.validateOnly = true
        let groups = try self.environment(environment).groups
        let plan = Replay(try await groups.reset(request), to: target, of: seen.status)
        try plan.check(against: choices, origin: origin)
        if let doubt = target.doubt(typedAs: wish.to, reaching: plan.moves.map(\.to), at: clock.now) {
            throw TenancyRefusal.invalid(field: "to", doubt, validValue: "")
        }
        guard !isDryRun else { return plan }
        request.validateOnly = false
        // Of two requests that have both passed the checks, the second would shift the group once more.
        if target.kind == .shiftBy, plan.moves.count == 1, let move = plan.moves.first {
            request.target = .with { ($0.kind, $0.offset) = (.offset, Offset(move.to)) }
            // Unlike a shift, an offset would also reach the partitions in which nothing is committed.
            request.selection = [.with { ($0.topic, $0.partitions) = (move.topic, [PartitionIndex(move.partition)]) }]
        }
        await groups.memory.noteReset(of: name)
        let done = try await groups.reset(request)
        _ = try? await groups.describe(name)
        return Replay(done, to: target, of: seen.status)
    }

    private static func check(_ wish: NewOffsets) throws {
        if let type = wish.type, !["consumer", "share"].contains(type) {
            throw TenancyRefusal.invalid(field: "type", "has to be consumer or share", validValue: "consumer")
        }
        guard let selection = wish.selection else { return }
        // An empty list must not widen the reset to everything.
        guard !selection.isEmpty, selection.allSatisfy({ $0.partitions?.isEmpty != true }) else {
            throw TenancyRefusal.invalid(field: "selection", "cannot have an empty list", validValue: "")
        }
        let partitions = selection.flatMap { $0.partitions ?? [] }
        guard selection.count <= resetTopicCountMax, partitions.count <= resetPartitionCountMax,
            partitions.allSatisfy({ $0 >= 0 })
        else {
            throw TenancyRefusal.invalid(
                field: "selection",
                "can name up to \(resetTopicCountMax) topics and \(resetPartitionCountMax) partitions, counted from 0",
                validValue: "")
        }
    }

    /// The portal asks with its own rights, so any other topic would tell the group's team about others' offsets.
    private func requireReader(_ group: SeenGroup, of topic: String, field: String, by account: Account) async throws {
        guard !group.status.topics.contains(where: { $0.name == topic }) else { return }
        do {
            let view = try await topicService.entry(of: topic, in: group.status.environment, for: account)
            let isGranted = view.ownAccess.contains {
                $0.operation == .read && $0.isInEffect && $0.application.tenantPrefix == group.tenant
            }
            if view.showsRecords, account.isPlatformAdmin || view.topic.tenant == group.tenant || isGranted { return }
        } catch TenancyRefusal.notFound {
            // The refusal below covers it.
        }
        throw TenancyRefusal.invalid(
            field: field, "has to be a topic that the group reads, or that its team may read",
            validValue: group.status.topics.first?.name ?? "")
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
        try await editable(name, in: environment, mayBeNew: false, by: account).status
    }

    private func editable(_ name: String, in environment: String?, mayBeNew: Bool, by account: Account) async throws
        -> SeenGroup
    {
        let group = try await group(name, in: environment, mayBeNew: mayBeNew, for: account)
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
        return group
    }

    /// The derived topic that reads with the group. Only that topic may move or delete the group's offsets.
    package func derivedTopic(of group: SeenGroup) async throws -> DerivedTopic? {
        try await store.read { try $0.derived.owner(ofGroup: group.status.name, in: group.status.environment) }
    }
}

extension Replay {
    fileprivate init(_ response: Admin.GroupOffsetResetResponse, to target: Admin.OffsetTarget, of group: GroupStatus) {
        let moves = response.partitions.map { reset in
            let (index, to) = (reset.partition.rawValue, reset.newOffset.rawValue)
            let origin =
                reset.previousOffset?.asPosition.rawValue
                ?? group.topics.first { $0.name == reset.topic }?.partitions.first { $0.index == index }?.start
            return Move(
                topic: reset.topic, partition: index, from: reset.previousOffset?.rawValue, to: to,
                distance: to - (origin ?? to))
        }
        self.init(
            target: target.text, time: target.kind == .timestamp ? target.timestamp : nil, moves: moves,
            newGroupType: response.isNew ? response.groupType : nil)
    }

    /// Refuses a plan that does not begin where the caller has seen the group.
    fileprivate func check(against choices: [NewOffsets.Choice], origin expected: String?) throws {
        for choice in choices {
            guard let from = choice.from else { continue }
            let partitions = choice.partitions.map { Set($0) }
            let moved = moves.first {
                $0.topic == choice.topic && partitions?.contains($0.partition) != false && $0.from != from
            }
            guard let moved else { continue }
            throw TenancyRefusal.conflict(
                .outdated,
                "the group has committed \(moved.from.map { "offset \($0)" } ?? "nothing") in partition "
                    + "\(moved.partition) of \(moved.topic), and not offset \(from), so nothing was changed")
        }
        if let expected, expected != origin {
            throw TenancyRefusal.conflict(.outdated, "the group has moved since the preview, so nothing was changed")
        }
    }
}

extension ClusterGroups {
    /// Asks the cluster for a reset, and throws if it fails in any partition.
    fileprivate func reset(_ request: Admin.GroupOffsetResetRequest) async throws -> Admin.GroupOffsetResetResponse {
        let response = try await changingStopped(request.groupID) { try await $0.call(Admin.groupOffsetReset, request) }
        guard let failed = response.partitions.first(where: { $0.error != nil }), let error = failed.error else {
            return response
        }
        let place = "partition \(failed.partition) of \(failed.topic)"
        if request.validateOnly, error.code == .notFound {
            throw TenancyRefusal.invalid(field: "selection", "names \(place), which does not exist", validValue: "")
        }
        if request.validateOnly, error.code == .refused, failed.previousOffset == nil {
            throw TenancyRefusal.conflict(
                .wrongState, "nothing is committed in \(place): use earliest, latest, an offset or a time")
        }
        let rest = request.validateOnly ? "nothing was changed" : "other partitions may have moved, so try again"
        throw ClusterTrouble.unable(environment: cluster.name, because: "\(place) fails (\(error.message)); \(rest)")
    }

    /// Runs a change that the cluster refuses while a group has members.
    fileprivate func changingStopped<Value>(
        _ group: String, _ change: (AdminClient) async throws -> Value
    ) async throws -> Value {
        try cluster.requireAnswers()
        do {
            return try await change(admin)
        } catch let error as RPCError where error.reason == "NON_EMPTY_GROUP" {
            throw TenancyRefusal.conflict(
                .hasMembers, "the consumer group '\(group)' has members: stop its consumers first")
        } catch let error as RPCError where error.code == .notFound {
            throw TenancyRefusal.notFound("consumer group", name: group)
        } catch let error as RPCError where [.refused, .invalidRequest].contains(error.code) && !error.isRetryable {
            throw TenancyRefusal.conflict(.upstreamRefused, error.message)
        }
    }
}

extension Admin.OffsetTarget {
    fileprivate static func parse(_ text: String, at now: Timestamp) throws -> Self {
        if let position = Self(position: text.filter { !$0.isWhitespace }) { return position }
        guard let time = try ReplayTime.read(text, field: "to", at: now) else {
            throw TenancyRefusal.invalid(
                field: "to",
                "has to be earliest, latest, an offset, +N or -N, yesterday, an age such as 2h, or a time such as "
                    + "2027-12-31T18:00", validValue: "yesterday")
        }
        return .with { ($0.kind, $0.timestamp) = (.timestamp, time) }
    }
}
