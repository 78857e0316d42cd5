// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import KafkaRouting
internal import Primitives
internal import RecordBatch

/// One member's side of a group: join, sync, heartbeat and leave of the classic protocol, and committed offsets.
///
/// This value only holds the member's state. Its owner decides when to send requests and when to retry.
struct Membership {
    let group: String
    let settings: ConsumerSettings
    let lane: Lane
    var topics: [String] = []
    private(set) var memberID = ""
    /// The generation of a classic group, or the member epoch of the consumer protocol.
    private(set) var generation: Int32 = -1
    private(set) var heartbeatMilliseconds: Int64
    /// The member id for the consumer protocol. The member chooses it, and keeps it when it joins again (KIP-1082).
    let chosenID = "myelin-" + (0..<2).map { _ in String(UInt64.random(in: .min ... .max), radix: 36) }.joined()
    /// Empty in the classic protocol.
    var reconciliation = Reconciliation()

    init(group: String, settings: ConsumerSettings, lane: Lane) {
        self.group = group
        self.settings = settings
        self.lane = lane
        heartbeatMilliseconds = settings.heartbeatMilliseconds
    }

    /// The result of one join and sync, or of one heartbeat of the consumer protocol.
    struct Joined: Sendable {
        let memberID: String
        let generation: Int32
        /// What the member reads at once, in the classic protocol.
        var assigned: [TopicPartition] = []
        /// What the coordinator wants the member to read, in the consumer protocol; nil if that has not changed.
        var target: Set<Reconciliation.Partition>?
        var heartbeatMilliseconds: Int64?
    }

    mutating func adopt(_ joined: Joined) {
        memberID = joined.memberID
        generation = joined.generation
        heartbeatMilliseconds = joined.heartbeatMilliseconds ?? heartbeatMilliseconds
        if let target = joined.target { reconciliation.target = target }
    }

    /// Resets a member that the coordinator no longer knows, so that it joins as a new one.
    mutating func forget() {
        memberID = ""
        generation = -1
        reconciliation = Reconciliation()
    }

    // MARK: Joining

    /// Joins and waits for the assignment. Other members may take up to `pollMillisecondsMax` to rejoin.
    func join(through cluster: Cluster) async throws(ClientError) -> Joined {
        guard settings.groupProtocol == .classic else { return try await heartbeat(epoch: 0, through: cluster) }
        let timeout = Int64(settings.pollMillisecondsMax) + 5_000
        var response = try await cluster.session(with: .groupCoordinator(group), lane).call(
            joinRequest(as: memberID), newest: 7, withinMilliseconds: timeout)
        // The coordinator first assigns a member id, and admits the member when it joins again with that id (KIP-394).
        if ErrorCode(rawValue: response.errorCode) == .memberIDRequired {
            response = try await cluster.session(with: .groupCoordinator(group), lane).call(
                joinRequest(as: response.memberID), newest: 7, withinMilliseconds: timeout)
        }
        guard response.errorCode == 0 else { throw ClientError(code: response.errorCode, "group \(group)") }
        var sync = SyncGroupRequest()
        sync.groupID = group
        sync.memberID = response.memberID
        sync.generationID = response.generationID
        sync.protocolType = "consumer"
        sync.protocolName = response.protocolName
        if response.leader == response.memberID {
            sync.assignments = try await assignments(for: response.members, through: cluster)
        }
        let synced = try await cluster.session(with: .groupCoordinator(group), lane).call(
            sync, newest: 5, withinMilliseconds: timeout)
        guard synced.errorCode == 0 else { throw ClientError(code: synced.errorCode, "group \(group)") }
        return Joined(
            memberID: response.memberID, generation: response.generationID,
            assigned: try Self.partitions(in: synced.assignment))
    }

    private func joinRequest(as memberID: String) -> JoinGroupRequest {
        var subscription = ConsumerProtocolSubscription()
        subscription.topics = topics.sorted()
        var offer = JoinGroupRequest.JoinGroupRequestProtocol()
        offer.name = RangeAssignor.name
        offer.metadata = subscription.versioned(1)
        var request = JoinGroupRequest()
        request.groupID = group
        request.sessionTimeoutMs = settings.sessionMilliseconds
        request.rebalanceTimeoutMs = settings.pollMillisecondsMax
        request.memberID = memberID
        request.protocolType = "consumer"
        request.protocols = [offer]
        return request
    }

    private func assignments(
        for members: [JoinGroupResponse.JoinGroupResponseMember], through cluster: Cluster
    ) async throws(ClientError) -> [SyncGroupRequest.SyncGroupRequestAssignment] {
        var wanted: [String: [String]] = [:]
        for member in members {
            do throws(DecodeError) {
                wanted[member.memberID] = try ConsumerProtocolSubscription(versioned: member.metadata).topics
            } catch {
                throw ClientError(.malformedAnswer, "member \(member.memberID) sent an invalid subscription: \(error)")
            }
        }
        var counts: [String: Int] = [:]
        for topic in Set(wanted.values.joined()).sorted() {
            await cluster.forget(topic)
            // A topic that does not exist yet is left unassigned.
            counts[topic] = try? await cluster.topic(topic).partitionCount
        }
        return RangeAssignor.assign(wanted, partitionCounts: counts).sorted { $0.key < $1.key }.map {
            member, partitions in
            var assignment = ConsumerProtocolAssignment()
            for (topic, group) in Dictionary(grouping: partitions, by: \.topic).sorted(by: { $0.key < $1.key }) {
                var entry = ConsumerProtocolAssignment.TopicPartition()
                entry.topic = topic
                entry.partitions = group.map(\.partition.rawValue)
                assignment.assignedPartitions.append(entry)
            }
            var entry = SyncGroupRequest.SyncGroupRequestAssignment()
            entry.memberID = member
            entry.assignment = assignment.versioned(1)
            return entry
        }
    }

    private static func partitions(in bytes: SharedBytes) throws(ClientError) -> [TopicPartition] {
        guard !bytes.isEmpty else { return [] }
        do throws(DecodeError) {
            return try ConsumerProtocolAssignment(versioned: bytes).assignedPartitions.flatMap { entry in
                entry.partitions.map { TopicPartition(topic: entry.topic, partition: PartitionIndex($0)) }
            }.sorted()
        } catch {
            throw ClientError(.malformedAnswer, "the assignment does not decode: \(error)")
        }
    }

    // MARK: Staying, committing, leaving

    /// Tells the coordinator that this member is alive.
    ///
    /// - Returns: The coordinator's answer in the consumer protocol; nil in the classic one.
    /// - Throws: `.refused("REBALANCE_IN_PROGRESS")` and others after which it must join again.
    func heartbeat(through cluster: Cluster) async throws(ClientError) -> Joined? {
        guard settings.groupProtocol == .classic else {
            return try await heartbeat(epoch: generation, through: cluster)
        }
        var request = HeartbeatRequest()
        request.groupID = group
        request.generationID = generation
        request.memberID = memberID
        let response = try await cluster.session(with: .groupCoordinator(group), lane).call(
            request, newest: 4, withinMilliseconds: settings.heartbeatMilliseconds)
        guard response.errorCode == 0 else { throw ClientError(code: response.errorCode, "group \(group)") }
        return nil
    }

    func commit(_ offsets: [TopicPartition: Offset], through cluster: Cluster) async throws(ClientError) {
        var request = OffsetCommitRequest(
            committing: offsets.mapValues { ReadPosition(offset: $0, epoch: .none) }, of: group)
        request.generationIDOrMemberEpoch = generation
        request.memberID = memberID
        let response = try await cluster.session(with: .groupCoordinator(group), lane).call(
            request, newest: 9, withinMilliseconds: settings.requestMilliseconds)
        for topic in response.topics {
            for partition in topic.partitions {
                try check(partition.errorCode, of: topic.name, partition.partitionIndex)
            }
        }
    }

    /// Adds offsets to a transaction. The coordinator rejects them unless this member is in the current generation
    /// (KIP-447).
    ///
    /// Version 5 adds the group to the transaction implicitly (KIP-890).
    func commit(
        _ offsets: [TopicPartition: Offset], in transactionalID: String, of producer: BatchProducer,
        through cluster: Cluster
    ) async throws(ClientError) {
        var request = TxnOffsetCommitRequest(adding: offsets, of: group, to: transactionalID, by: producer)
        request.generationID = generation
        request.memberID = memberID
        let response = try await cluster.session(with: .groupCoordinator(group), lane).call(
            request, newest: 5, withinMilliseconds: settings.requestMilliseconds)
        for topic in response.topics {
            for partition in topic.partitions {
                try check(partition.errorCode, of: topic.name, partition.partitionIndex)
            }
        }
    }

    private func check(_ code: Int16, of topic: String, _ partition: Int32) throws(ClientError) {
        guard code != 0 else { return }
        let error = ClientError(code: code, "group \(group), \(topic)-\(partition)")
        // A heartbeat has raised the epoch meanwhile, and the next attempt has the new one.
        let isStale = code == ErrorCode.staleMemberEpoch.rawValue
        throw isStale ? ClientError(error.reason, error.message, isRetriable: true) : error
    }

    /// The committed offsets of those partitions that have one.
    func committed(
        _ partitions: [TopicPartition], through cluster: Cluster
    ) async throws(ClientError) -> [TopicPartition: Offset] {
        guard !partitions.isEmpty else { return [:] }
        let request = OffsetFetchRequest(stableOffsetsOf: partitions, in: group)
        let response = try await cluster.session(with: .groupCoordinator(group), lane).call(
            request, newest: 7, withinMilliseconds: settings.requestMilliseconds)
        guard response.errorCode == 0 else { throw ClientError(code: response.errorCode, "group \(group)") }
        var found: [TopicPartition: Offset] = [:]
        for topic in response.topics {
            for partition in topic.partitions {
                try check(partition.errorCode, of: topic.name, partition.partitionIndex)
                guard partition.committedOffset >= 0 else { continue }
                found[TopicPartition(topic: topic.name, partition: PartitionIndex(partition.partitionIndex))] =
                    Offset(partition.committedOffset)
            }
        }
        return found
    }

    func leave(through cluster: Cluster) async throws(ClientError) {
        guard !memberID.isEmpty else { return }
        guard settings.groupProtocol == .classic else { return _ = try await heartbeat(epoch: -1, through: cluster) }
        var member = LeaveGroupRequest.MemberIdentity()
        member.memberID = memberID
        var request = LeaveGroupRequest()
        request.groupID = group
        request.members = [member]
        let response = try await cluster.session(with: .groupCoordinator(group), lane).call(
            request, newest: 4, withinMilliseconds: settings.heartbeatMilliseconds)
        guard response.errorCode == 0 else { throw ClientError(code: response.errorCode, "group \(group)") }
    }
}
