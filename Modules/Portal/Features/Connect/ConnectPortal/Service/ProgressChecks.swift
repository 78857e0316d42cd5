// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import ConnectModel
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import WireProtocol

/// Measures whether the running connectors of one environment get their work done.
struct ProgressChecks {
    /// What the last look at a connector has seen.
    private struct Sample: Sendable {
        /// When the connector began to run, or was saved. An earlier sample says nothing about it.
        let start: Timestamp
        var dueAt = Timestamp(0)
        /// Of a source: a text that changes with any progress, or nil if the worker does not tell it.
        var position: String?
        /// When the position was first seen.
        var since: Timestamp
        /// Of a sink: the sum of its offsets, and the end of its dead letters.
        var counts: (records: Int64, letters: Int64)?
    }

    private static let callCountMax = 8
    /// Connect reads a source's whole offsets topic for each answer.
    private static let intervalMilliseconds: Int64 = 120_000
    /// During the first interval, so that a new connector soon has a health.
    private static let firstIntervalMilliseconds: Int64 = 10_000

    private let portal: PortalWorker
    private let cluster: ClusterEnvironment
    private var samples: [String: Sample] = [:]

    init(portal: PortalWorker, cluster: ClusterEnvironment) {
        self.portal = portal
        self.cluster = cluster
    }

    mutating func round() async throws -> Duration {
        let all = try await portal.store.read { [name = cluster.name] rows in
            try rows.all(ConnectWorker.self, where: "environment", is: name).flatMap { worker in
                try rows.connectors.connectorsToMeasure(on: worker).map { ($0, $1, worker) }
            }
        }
        let now = portal.clock.now
        let earlier = exchange(&samples, with: [:])
        for (connector, status, _) in all {
            let start = max(status.since, connector.changedAt)
            samples[connector.id] =
                earlier[connector.id].flatMap { $0.start == start ? $0 : nil } ?? Sample(start: start, since: now)
            // A restart or a save does not move a sink's offsets.
            samples[connector.id]?.counts = earlier[connector.id]?.counts
        }
        let due = all.compactMap { one in samples[one.0.id].flatMap { $0.dueAt <= now ? (one, $0) : nil } }
        try await withThrowingTaskGroup(of: (String, Sample).self) { [checks = self] group in
            for (place, ((connector, status, worker), sample)) in due.enumerated() {
                if place >= Self.callCountMax, let (id, next) = try await group.next() { samples[id] = next }
                group.addTask { (connector.id, try await checks.measure(connector, status, on: worker, after: sample)) }
            }
            for try await (id, next) in group { samples[id] = next }
        }
        return Job.rest(afterHandling: all.count)
    }

    private func measure(
        _ connector: Connector, _ status: ConnectorStatus, on worker: ConnectWorker, after earlier: Sample
    )
        async throws -> Sample
    {
        var sample = earlier
        let measurement =
            connector.direction == .sink
            ? await measure(sink: connector, &sample) : await measure(source: connector, status, on: worker, &sample)
        try await portal.store.changeIfNeeded { try $0.connectors.record(measurement, of: connector) }
        let now = portal.clock.now
        let isNew = now < sample.start.advanced(byMilliseconds: Self.intervalMilliseconds)
        sample.dueAt = now.advanced(byMilliseconds: isNew ? Self.firstIntervalMilliseconds : Self.intervalMilliseconds)
        return sample
    }

    // MARK: Sinks

    private func measure(sink: Connector, _ sample: inout Sample) async -> ConnectorMeasurement {
        var measurement = ConnectorMeasurement()
        // The cluster's health tells of brokers that do not answer.
        guard let group = try? await cluster.groups.describe(sink.user), !group.isStale else { return measurement }
        measurement.progress = FlowProgress(of: group, runningSince: sample.start)
        guard let letters = try? await endOffsetSum(of: [sink.deadLetterTopic].compactMap(\.self)) else {
            return measurement
        }
        let records = group.partitions.clampedSum { $0.committed ?? 0 }
        let isNew = portal.clock.now < sink.createdAt.advanced(byMilliseconds: FlowProgress.patienceMilliseconds)
        if isNew, sample.counts == nil { sample.counts = (records: 0, letters: 0) }
        if let before = sample.counts {
            // Dead letters are written before the commit that counts their records.
            guard records != before.records else { return measurement }
            measurement.recordCount = records - before.records
            measurement.letterCount = letters - before.letters
        }
        sample.counts = (records, letters)
        return measurement
    }

    // MARK: Sources

    private func measure(source: Connector, _ status: ConnectorStatus, on worker: ConnectWorker, _ sample: inout Sample)
        async -> ConnectorMeasurement
    {
        var measurement = ConnectorMeasurement()
        var position: String?
        // The worker's state tells why it does not answer. Here that only makes the progress unknown.
        if let client = try? ConnectClient(worker, clock: portal.clock, within: .call),
            let copy = try? await client.config(of: source.name)
        {
            measurement.risks = try? await risks(of: source, in: copy, from: client)
            guard let heartbeat = SourceHeartbeat(of: source, in: copy) else {
                measurement.progress = .unmeasured
                return measurement
            }
            position = try? await self.position(of: source, status, heartbeat, from: client)
        }
        let now = portal.clock.now
        if position != sample.position {
            if position != nil, sample.position != nil { measurement.progress = .steady }
            sample.position = position
            sample.since = now
        } else if let stall = FlowProgress(standingSince: sample.since, at: now) {
            measurement.progress = position == nil ? .unmeasured : stall
        }
        return measurement
    }

    private func risks(of source: Connector, in copy: [String: String], from client: ConnectClient) async throws
        -> [String]
    {
        let version = try await client.plugins().first { $0.className == source.className }?.version
        var history: [String: String]?
        if let topic = source.historyTopic {
            history = try await cluster.topics.describe(topic, readers: false).settings
        }
        return source.risks(in: copy, version: version, history: history)
    }

    private func position(
        of source: Connector, _ status: ConnectorStatus, _ heartbeat: SourceHeartbeat, from client: ConnectClient
    )
        async throws -> String
    {
        let offsets = try await client.offsets(of: source.name).offsets.map(\.offset)
        let end = try await endOffsetSum(of: heartbeat.witnesses(among: status.topics, at: offsets))
        return "\(offsets.flatMap { $0.map { "\($0)=\($1)" } }.sorted()) \(end)"
    }

    /// Of those among the topics that exist.
    private func endOffsetSum(of topics: [String]) async throws -> Int64 {
        let existing = try await portal.store.read { [name = cluster.name] rows in
            try topics.filter { try rows.find(OwnedTopic.self, OwnedTopic.id(name, $0)) != nil }
        }
        guard !existing.isEmpty else { return 0 }
        let partitions = try await cluster.ask { try await $0.partitions(of: existing) }
        if let error = partitions.compactMap(\.error).first { throw error }
        return partitions.clampedSum(\.highWatermark.rawValue)
    }
}
