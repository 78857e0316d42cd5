// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Foundation
import PortalAPI
import Primitives
import Tenancy
import WireProtocol

extension TeamSession {
    func listGroups(states: [String], types: [String]) async throws -> Admin.GroupListResponse {
        let known = [
            "Empty", "PreparingRebalance", "CompletingRebalance", "Stable", "Dead", "Assigning", "Reconciling",
        ]
        let hasState = try Self.filter(states, among: known, "state")
        let hasType = try Self.filter(types, among: ["classic", "consumer", "share"], "type")
        let groups = try await groups(reading: nil).filter { hasState($0.state) && hasType($0.type) }
        return .with { $0.groups = groups.map { Admin.GroupSummary($0) } }
    }

    func describeGroups(_ ids: [String]) async throws -> [Admin.GroupDescription] {
        try await each(of: ids) { id in
            Admin.GroupDescription(try await group(id))
        } failed: { id, error in
            .with { ($0.groupID, $0.error) = (id, error) }
        }
    }

    func groupLag(_ ids: [String], topics: [String]) async throws -> [Admin.GroupLag] {
        guard ids.isEmpty else {
            return try await each(of: ids) { id in
                Admin.GroupLag(try await group(id), in: topics)
            } failed: { id, error in
                .with { ($0.groupID, $0.error) = (id, error) }
            }
        }
        guard !topics.isEmpty else { return try await groups(reading: nil).map { Admin.GroupLag($0, in: []) } }
        var readers: [String: GroupBody] = [:]
        for topic in Set(topics).sorted() {
            for var group in try await groups(reading: topic) {
                group.partitions = (readers[group.name]?.partitions ?? []) + group.partitions
                readers[group.name] = group
            }
        }
        return readers.values.sorted { $0.name < $1.name }.map { Admin.GroupLag($0, in: []) }
    }

    func resetOffsets(_ request: Admin.GroupOffsetResetRequest) async throws -> Admin.GroupOffsetResetResponse {
        let selection = request.selection.map {
            NewOffsets.Choice(topic: $0.topic, partitions: $0.partitions.isEmpty ? nil : $0.partitions.map(\.rawValue))
        }
        let topic = selection.count == 1 && selection[0].partitions == nil ? selection[0].topic : nil
        let new = NewOffsets(
            topic: topic, selection: selection.isEmpty || topic != nil ? nil : selection, to: request.target.text,
            type: request.groupType.isEmpty ? nil : request.groupType, dryRun: request.validateOnly)
        do {
            let moved = try await portal.ask(call(GroupEndpoints.reset, request.groupID, body: new))
            return .with {
                $0.partitions = moved.partitions.map { Admin.OffsetReset($0) }
                ($0.isNew, $0.groupType) = (moved.newGroupType != nil, moved.newGroupType ?? "")
            }
        } catch let refusal as PortalRefusal {
            guard refusal.problem.code == ProblemCode(.hasMembers) else { throw refusal.error }
            throw RPCError(.refused, refusal.problem.detail, reason: GroupWaitOptions.membersReason)
        }
    }

    func deleteGroups(_ ids: [String], validateOnly: Bool) async throws -> [Admin.GroupOutcome] {
        try await each(of: ids) { id in
            if !validateOnly {
                _ = try await portal.attempt(call(GroupEndpoints.delete, id))
            } else if try await !group(id).members.isEmpty {
                throw RPCError(.refused, "group '\(id)' has members", remedy: "Stop its consumers first.")
            }
            return Admin.GroupOutcome.with { $0.groupID = id }
        } failed: { id, error in
            .with { ($0.groupID, $0.error) = (id, error) }
        }
    }

    private func group(_ id: String) async throws -> GroupBody {
        let group = try await portal.ask(call(GroupEndpoints.group, id))
        if let error = group.staleness { throw error }
        return group
    }

    /// - Parameter topic: Nil for the groups of the account's tenants.
    private func groups(reading topic: String?) async throws -> [GroupBody] {
        try await portal.items(of: call(GroupEndpoints.groups).adding("topic", topic))
    }

    private static func filter(_ wanted: [String], among known: [String], _ noun: String) throws -> (String) -> Bool {
        let words = Set(wanted.map { $0.lowercased() })
        if let unknown = words.subtracting(known.map { $0.lowercased() }).min() {
            throw Failure(
                "'\(unknown)' is not a \(noun) of groups", advice: ["There are: \(known.joined(separator: ", "))."])
        }
        return { words.isEmpty || words.contains($0.lowercased()) }
    }
}

extension GroupBody {
    /// The portal's pages show the last reading with its time. A script would take it for the present.
    fileprivate var staleness: RPCError? {
        isStale == true
            ? RPCError(.unavailable, "the cluster has not reported group '\(name)' since \(seenAt.text)") : nil
    }
}

extension Admin.GroupSummary {
    fileprivate init(_ group: GroupBody) {
        self.init()
        (groupID, groupType) = (group.name, group.type)
        state = group.isStale == true ? "Unknown" : group.state
        (memberCount, coordinatorID) = (Int32(clamping: group.members.count), NodeID(-1))
    }
}

extension Admin.GroupDescription {
    fileprivate init(_ group: GroupBody) {
        self.init()
        (groupID, state, groupType) = (group.name, group.state, group.type)
        (coordinatorID, generation) = (NodeID(-1), -1)
        configs = group.settings.map { Admin.ConfigEntry($0.name, value: $0.value, origin: .group) }
        members = group.members.map { Admin.GroupMember($0) }
    }
}

extension Admin.GroupMember {
    fileprivate init(_ member: GroupBody.Member) {
        self.init()
        (memberID, clientID, clientHost) = (member.id, member.clientId, member.host)
        assignment = member.assignment.map { part in
            .with { ($0.topic, $0.partitions) = (part.topic, part.partitions.map { PartitionIndex($0) }) }
        }
    }
}

extension Admin.GroupLag {
    /// - Parameter topics: Empty for all.
    fileprivate init(_ group: GroupBody, in topics: [String]) {
        self.init()
        (groupID, state, groupType, error) = (group.name, group.state, group.type, group.staleness)
        guard error == nil else { return }
        partitions = group.partitions.filter { topics.isEmpty || topics.contains($0.topic) }.map { partition in
            let reader = group.members.first { member in
                member.assignment.contains {
                    $0.topic == partition.topic && $0.partitions.contains(partition.partition)
                }
            }
            return Admin.PartitionLag(partition, readBy: group.type == "share" ? nil : reader)
        }
        sumUp()
    }
}

extension Admin.PartitionLag {
    fileprivate init(_ view: GroupBody.Partition, readBy member: GroupBody.Member?) {
        self.init()
        (topic, partition) = (view.topic, PartitionIndex(view.partition))
        committedOffset = view.committed.map { Offset($0) }
        (logStartOffset, highWatermark) = (Offset(view.start ?? 0), Offset(view.end ?? 0))
        (recordLag, timeLagMilliseconds, inFlightCount) = (view.lag, view.lagMilliseconds, view.inFlight)
        (memberID, clientID, clientHost) = (member?.id ?? "", member?.clientId ?? "", member?.host ?? "")
        if view.end == nil { error = TeamSession.leaderIsSilent }
    }
}

extension Admin.OffsetReset {
    fileprivate init(_ move: MovedOffsets.Partition) {
        self.init()
        (topic, partition) = (move.topic, PartitionIndex(move.partition))
        (previousOffset, newOffset) = (move.from.map { Offset($0) }, Offset(move.to))
    }
}
