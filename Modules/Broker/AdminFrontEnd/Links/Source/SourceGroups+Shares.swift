// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Groups
internal import KafkaAdminProtocol
internal import KafkaClient
internal import KafkaProtocol
internal import Linking
internal import Primitives
internal import ShareGroups
internal import WireProtocol

extension SourceGroups {
    /// The share groups in one request. A state can have some kilobytes.
    private static let shareBatchCount = 50

    /// Reads whole states from Myelin, and start offsets from any other source.
    mutating func readShares(
        of ids: [GroupID], from broker: NodeID, of source: RemoteCluster, _ mirrorNames: [String: String]
    ) async {
        for batch in ids.batches(of: Self.shareBatchCount) {
            do throws(RemoteFault) {
                if try await maybeExport(batch, from: broker, of: source, mirrorNames) { continue }
                try await readStartOffsets(of: batch, from: broker, of: source, mirrorNames)
            } catch {
                for id in batch {
                    groupFaults[id] = RemoteFault(error.kind, "share group '\(id)' cannot be read: \(error.message)")
                }
            }
        }
    }

    private mutating func maybeExport(
        _ ids: [GroupID], from broker: NodeID, of source: RemoteCluster, _ mirrorNames: [String: String]
    ) async throws(RemoteFault) -> Bool {
        let response: Admin.ShareExportResponse
        do throws(RemoteFault) {
            response = try await source.call(Admin.shareExport, .with { $0.groupIDs = ids.map(\.rawValue) }, to: broker)
        } catch {
            guard error.kind == .unsupported else { throw error }
            return false
        }
        guard response.groups.count == ids.count else { throw RemoteFault(.malformed, "the answer lacks groups") }
        for (id, group) in zip(ids, response.groups) {
            guard group.errorCode == 0 else {
                groupFaults[id] = RemoteFault(code: group.errorCode, "the state of share group '\(id)'")
                continue
            }
            var states: [TopicPartition: ShareState] = [:]
            for share in group.shares {
                guard let state = try? ShareState(decoding: share.state) else {
                    throw RemoteFault(.malformed, "a state has an unknown format")
                }
                states[share.place] = state
            }
            add(states, of: id, mirrorNames)
        }
        return true
    }

    private mutating func readStartOffsets(
        of ids: [GroupID], from broker: NodeID, of source: RemoteCluster, _ mirrorNames: [String: String]
    ) async throws(RemoteFault) {
        let groups = try await source.send(DescribeShareGroupOffsetsRequest(allOf: ids), to: broker).groups
        guard Set(groups.map { GroupID($0.groupID) }) == Set(ids) else {
            throw RemoteFault(.malformed, "the answer lacks groups")
        }
        let mirrored = Set(groups.flatMap(\.partitions).map(\.place).filter { mirrorNames[$0.topic] != nil })
        let ends = try await source.offsets(of: mirrored.sorted(), .latest)
        let drained = await Self.drainedPartitions(of: groups, below: ends, from: broker, of: source)
        for group in groups where group.errorCode != ErrorCode.groupIDNotFound.rawValue {
            let id = GroupID(group.groupID)
            let codes = group.partitions.filter { mirrored.contains($0.place) }.map(\.answer.errorCode)
            if let code = ([group.errorCode] + codes).first(where: { $0 != 0 }) {
                groupFaults[id] = RemoteFault(code: code, "the offsets of share group '\(id)'")
                continue
            }
            var (states, doubt) = ([TopicPartition: ShareState](), Doubt())
            for (place, answer) in group.partitions {
                if answer.startOffset >= 0 { states[place] = ShareState(end: Offset(answer.startOffset)) }
                guard let end = ends[place], end > .zero else { continue }
                if drained[id]?.contains(place) == true {
                    states[place] = ShareState(end: max(end, Offset(answer.startOffset)))
                } else if answer.startOffset >= 0 {
                    // The lag leaves out the finished jobs above the start offset (KIP-1226). Unknown is -1.
                    let span = max(0, end.rawValue - answer.startOffset)
                    doubt.repeatCount = doubt.repeatCount.clampedPlus(max(0, span - max(0, answer.lag)))
                } else if active.contains(id) {
                    // Kafka stores the start with the first acknowledgement, and until then has it only in memory.
                    doubt.unstarted = min(doubt.unstarted ?? place, place)
                }
            }
            add(states, of: id, mirrorNames)
            if doubt.repeatCount > 0 || doubt.unstarted != nil { doubts[id] = doubt }
        }
    }

    /// The partitions in which a group has finished every job below `ends`, although its start offset trails.
    ///
    /// Kafka stores the start offset as it was before the last acknowledgement. A lag of 0 holds for the end at which
    /// it was computed, so only one that is read after `ends` proves anything about them.
    private static func drainedPartitions(
        of groups: [DescribeShareGroupOffsetsResponse.GroupData], below ends: [TopicPartition: Offset],
        from broker: NodeID, of source: RemoteCluster
    ) async -> [GroupID: Set<TopicPartition>] {
        func drained(in group: DescribeShareGroupOffsetsResponse.GroupData) -> Set<TopicPartition> {
            let found = group.partitions.filter { place, answer in
                answer.errorCode == 0 && answer.lag == 0 && answer.startOffset >= 0
                    && Offset(answer.startOffset) < ends[place] ?? .zero
            }
            return group.errorCode == 0 ? Set(found.map(\.place)) : []
        }
        let ids = groups.filter { !drained(in: $0).isEmpty }.map { GroupID($0.groupID) }
        // Without an answer the start offsets are copied, and the jobs that may repeat are named.
        guard !ids.isEmpty, let again = try? await source.send(DescribeShareGroupOffsetsRequest(allOf: ids), to: broker)
        else { return [:] }
        return Dictionary(again.groups.map { (GroupID($0.groupID), drained(in: $0)) }) { $0.intersection($1) }
    }

    private mutating func add(_ states: [TopicPartition: ShareState], of id: GroupID, _ mirrorNames: [String: String]) {
        let found = states.compactMap { place, state -> Admin.MirroredShare? in
            guard let name = mirrorNames[place.topic] else { return nil }
            // The source's leader epochs would mean nothing here.
            let bytes = ShareState(end: state.end, runs: state.runs).encoded()
            return .with { ($0.topic, $0.partition, $0.state) = (name, place.partition, bytes) }
        }
        for (place, state) in states where state.logEpoch != .none {
            guard let name = mirrorNames[place.topic] else { continue }
            let here = TopicPartition(topic: name, partition: place.partition)
            epochs[id, default: [:]][here] = Epoch(state.logEpoch, of: place)
        }
        if !found.isEmpty { shares[id] = found.sorted { $0.place < $1.place } }
        let others = Set(states.keys.map(\.topic)).filter { mirrorNames[$0] == nil }
        if !others.isEmpty { otherTopics[id] = others.sorted() }
    }
}

extension DescribeShareGroupOffsetsRequest {
    init(allOf ids: [GroupID]) {
        self.init()
        groups = ids.map { id in
            var group = RequestGroup()
            (group.groupID, group.topics) = (id.rawValue, nil)
            return group
        }
    }
}

extension DescribeShareGroupOffsetsResponse.GroupData {
    var partitions: [(place: TopicPartition, answer: DescribeShareGroupOffsetsResponse.PartitionData)] {
        topics.flatMap { topic in
            topic.partitions.map {
                (TopicPartition(topic: topic.topicName, partition: PartitionIndex($0.partitionIndex)), $0)
            }
        }
    }
}
