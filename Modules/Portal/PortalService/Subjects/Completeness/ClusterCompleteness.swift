// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Metering
internal import MyelinClient
package import Primitives
package import Tenancy
package import Usage
internal import UsageStore
internal import WireProtocol

/// The completeness and freshness of one topic.
package struct TopicAudit: Sendable {
    package var topic: String
    package var times: ClosedRange<Timestamp>
    package var evidence: TopicEvidence
    package var completeness: Completeness
    package var freshness: Freshness
    /// What the topic's partitions lack now; nil if all replicas are in sync.
    package var impairment: TopicHealth?
    /// Nil if the topic has none, and in the audits of the job that measures them.
    package var objectives: TopicObjectives?

    /// Whether no figure rests on an estimate of how many offsets are transaction markers.
    package var isExact: Bool { completeness.estimated.isEmpty }
}

/// Gathers from one cluster the evidence that a topic's events have arrived.
package struct ClusterCompleteness: ClusterPart {
    let cluster: ClusterEnvironment
    let memory: AuditMemory

    private static let intervalSetting = "myelin.usage.interval.ms"
    private static let intervalMillisecondsMax: Int64 = 60_000
    /// How long a report may take from the end of its interval into `__usage`.
    private static let reportMilliseconds: Int64 = 3_000
    /// The most offsets that one audit looks up in the log.
    private static let examinedCountMax: Int64 = 50_000

    /// Audits the hours that overlap `times`.
    ///
    /// - Parameters:
    ///   - named: Groups to audit even if they are not among the topic's most active readers.
    ///   - shows: Chooses among the groups those to include.
    func audit(
        _ topic: String, in times: ClosedRange<Timestamp>, including named: Set<String> = [],
        groups shows: ([GroupEvidence]) async throws -> [GroupEvidence] = { $0 }
    ) async throws -> TopicAudit {
        try cluster.requireAnswers()
        guard let description = try await admin.describeTopics([topic]).first, description.error?.code != .notFound
        else { throw TenancyRefusal.notFound("topic", name: topic) }
        if let error = description.error { throw error }
        let brokers = Set(description.partitions.flatMap(\.inSyncReplicas).map(\.rawValue))
        let reportedUntil = clock.now.advanced(byMilliseconds: -(await reportDelay(of: brokers)))
        var evidence = try await evidence(of: description, since: times.lowerBound)
        // The positions are fetched after the logs' starts. Otherwise records could seem to have expired unread that
        // the group read in between.
        evidence.groups = try await readers(of: topic, including: named)
        evidence = await memory.settle(evidence, of: description.topicID, reportedUntil: reportedUntil, at: clock.now)
        if evidence.hasSharedUsers, let first = evidence.firstReportedAt {
            let days = min(Day(first), clock.today).advanced(by: -1)...clock.today
            evidence.noteSharedReads(in: try await cluster.usage.read { try $0.flows(of: .topic(topic), in: days) })
        }
        evidence.groups = try await shows(evidence.groups)
        var completeness = Completeness(of: evidence, in: times)
        // In a compacted log, an offset without a record need not be a marker.
        let isCompacted = description.configs.contains { $0.name == "cleanup.policy" && $0.value != "delete" }
        if !completeness.estimated.isEmpty, !isCompacted {
            await examine(completeness.estimated, of: topic, into: &evidence)
            completeness = Completeness(of: evidence, in: times)
        }
        return TopicAudit(
            topic: topic, times: times, evidence: evidence, completeness: completeness,
            freshness: Freshness(of: evidence, at: clock.now), impairment: health.impairment(of: topic))
    }

    /// The milliseconds within which these brokers report a read or a write.
    func reportDelay(of brokers: some Sequence<Int32>) async -> Int64 {
        let configs = try? await admin.describeConfigs(brokers.map { .broker($0) }, names: [Self.intervalSetting])
        let intervals = configs?.map { $0.entries.first?.value.flatMap { Int64($0) } ?? Self.intervalMillisecondsMax }
        return (intervals?.max() ?? Self.intervalMillisecondsMax) + Self.reportMilliseconds
    }

    private func evidence(of topic: Admin.TopicDescription, since start: Timestamp) async throws -> TopicEvidence {
        try await cluster.usage.catchUp()
        let metered = MeteredTopic(topic.name, topic.topicID)
        let (count, windows, contacts) = try await cluster.usage.read { rows in
            (
                try rows.count(of: metered), try rows.windows(of: metered, in: start...Timestamp(.max)),
                try rows.contacts(of: .topic(metered.name))
            )
        }
        let losses = try await losses().filter { $0.topicId == "\(topic.topicID)" }
        var evidence = TopicEvidence()
        evidence.firstReportedAt = count?.seen.lowerBound
        // Contacts outlive a topic, so those from before its first report belong to an earlier topic of its name.
        evidence.contacts = contacts.filter { contact in
            count.map { max(contact.writtenAt ?? .none, contact.readAt ?? .none) >= $0.seen.lowerBound } ?? false
        }
        for info in topic.partitions {
            var partition = PartitionEvidence()
            partition.count = count?.partitions[info.partition] ?? PartitionCount()
            partition.log = LogState(info)
            partition.manifests = losses.filter { $0.partition == info.partition.rawValue }.compactMap(\.loss)
            evidence.partitions[info.partition] = partition
        }
        for window in windows { evidence.partitions[window.partition]?.windows.append(window) }
        return evidence
    }

    private func readers(of topic: String, including named: Set<String>) async throws -> [GroupEvidence] {
        var lags = try await admin.groupLag(topics: [topic], memberlessCountMax: ClusterGroups.readerCountMax)
        let others = named.subtracting(lags.map(\.groupID))
        if !others.isEmpty { lags += try await admin.groupLag(others.sorted(), topics: [topic]) }
        return lags.compactMap(GroupEvidence.init)
    }

    /// Looks up which offsets hold records, the shortest ranges first. What it cannot read remains an estimate.
    private func examine(
        _ offsets: [PartitionIndex: OffsetSet], of topic: String, into evidence: inout TopicEvidence
    ) async {
        let ranges = offsets.flatMap { index, set in
            let log = evidence.partitions[index]?.log?.offsets ?? .zero..<Offset.zero
            return set.ranges.map { (index: index, offsets: $0.clamped(to: log)) }
        }
        let deadline = clock.end(of: .markerSearch)
        var room = Self.examinedCountMax
        for (index, offsets) in ranges.sorted(by: { $0.offsets.offsetCount < $1.offsets.offsetCount }) {
            room -= offsets.offsetCount
            guard room >= 0, clock.uptime < deadline else { return }
            var records: [Offset] = []
            let partition = TopicPartition(topic: topic, partition: index)
            guard
                let end = try? await scan(offsets, of: partition, until: deadline, visit: { records.append($0.offset) })
            else { continue }
            evidence.partitions[index]?.examine(offsets.lowerBound..<end, finding: records)
        }
    }
}

extension LogState {
    /// Nil while the leader does not answer.
    init?(_ info: Admin.PartitionInfo) {
        guard info.error == nil else { return nil }
        self.init(
            offsets: min(info.logStartOffset, info.highWatermark)..<info.highWatermark, leaderEpoch: info.leaderEpoch)
    }
}

extension GroupEvidence {
    /// Nil if the group has committed nothing in the topic.
    fileprivate init?(_ lag: Admin.GroupLag) {
        var positions: [PartitionIndex: GroupPosition] = [:]
        var lags: [Int64?] = []
        for partition in lag.partitions {
            guard let committed = partition.committedOffset?.asPosition else { continue }
            // A share group's lag leaves out finished records beyond its start, so it does not locate the first unread.
            let unreadCount = partition.inFlightCount == nil ? partition.recordLag : nil
            positions[partition.partition] = GroupPosition(
                committed: committed,
                firstUnread: unreadCount.map { partition.highWatermark - $0 } ?? committed,
                isAssigned: !partition.memberID.isEmpty)
            lags.append(partition.timeLagMilliseconds)
        }
        guard !positions.isEmpty else { return nil }
        self.init(
            name: lag.groupID, positions: positions,
            lagMilliseconds: lags.contains(nil) ? nil : lags.compactMap { $0 }.max())
    }
}
