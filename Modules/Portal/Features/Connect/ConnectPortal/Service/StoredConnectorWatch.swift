// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import ConnectModel
internal import MyelinClient
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import WireProtocol

/// Follows the config and status topics of the workers of one cluster that are not registered.
struct StoredConnectorWatch {
    /// A worker costs a round about as much as this many topics cost other jobs.
    private static let weightOfWorker = 10

    let portal: PortalWorker
    let environment: ClusterEnvironment
    private var readers: [WorkerStorage: StorageReader] = [:]

    init(portal: PortalWorker, environment: ClusterEnvironment) {
        self.portal = portal
        self.environment = environment
    }

    mutating func round() async throws -> Duration {
        guard environment.health.answers else { return .zero }
        let askedAt = portal.clock.now
        let (workers, lost, registeredCount) = try await portal.store.read { [name = environment.name] rows in
            let workers = try rows.connectors.storageTopics(in: name)
            return (
                workers, try rows.connectors.statuses(in: name, besides: Set(workers.keys)),
                try rows.all(ConnectWorker.self, where: "environment", is: name).count
            )
        }
        readers = readers.filter { workers[$0.key] != nil }
        if !lost.isEmpty {
            try await portal.store.change { try $0.connectors.forget(Array(lost.prefix(PortalWorker.batchCount))) }
        }
        let topics = try await summaries(of: workers.values.flatMap(\.self))
        var failure: (any Error)?
        for (storage, names) in workers where names.allSatisfy({ topics[$0] != nil }) {
            try Task.checkCancellation()
            do {
                try await follow(storage, names.compactMap { topics[$0] }, askedAt: askedAt)
            } catch {
                failure = error
            }
        }
        if let failure { throw failure }
        return Job.rest(afterHandling: Self.weightOfWorker * (workers.count + registeredCount))
    }

    private mutating func follow(_ storage: WorkerStorage, _ topics: [Admin.TopicSummary], askedAt: Timestamp)
        async throws
    {
        let ids = Set(topics.map(\.topicID))
        var reader = readers[storage].flatMap { $0.ids == ids ? $0 : nil } ?? StorageReader(ids: ids)
        defer { readers[storage] = reader }
        guard try await reader.catchUp(with: topics, in: environment) else { return }
        try await portal.store.changeIfNeeded { [seen = reader.connectors.statuses(in: storage)] in
            try $0.connectors.record(seen, in: storage, askedAt: askedAt)
        }
    }

    /// Leaves out the topics that are gone or lack a leader.
    private func summaries(of names: [String]) async throws -> [String: Admin.TopicSummary] {
        var found: [String: Admin.TopicSummary] = [:]
        for start in stride(from: 0, to: names.count, by: PortalWorker.batchCount) {
            let topics = try await environment.admin.topics(Array(names[start...].prefix(PortalWorker.batchCount)))
            for topic in topics where topic.partitionCount > 0 && topic.recordCount >= 0 { found[topic.name] = topic }
        }
        return found
    }
}

/// Reads what is new in the storage topics of one worker.
private struct StorageReader {
    private enum Interruption: Error { case timeIsUp, topicHasOffsets }

    let ids: Set<TopicID>
    private(set) var connectors = StoredConnectors()
    private var positions: [TopicPartition: Offset] = [:]
    /// The counts of records and bytes with which each topic was last read to its end.
    private var sizes: [String: [Int64]] = [:]
    /// If a worker has chosen its own names, only the records tell which topic has its offsets.
    private var offsetTopics: Set<String> = []

    init(ids: Set<TopicID>) { self.ids = ids }

    /// - Returns: False if the next round has to go on, so that a long topic does not delay other workers.
    mutating func catchUp(with topics: [Admin.TopicSummary], in environment: ClusterEnvironment) async throws -> Bool {
        let topics = topics.filter { !offsetTopics.contains($0.name) }
        guard topics.contains(where: { sizes[$0.name] != [$0.recordCount, $0.byteCount] }) else { return true }
        let end = environment.clock.end(of: .recordScan)
        // The config topic has one partition. It comes last, so that every secret that a trace can quote is known.
        for topic in topics.sorted(by: { ($0.partitionCount, $0.name) > ($1.partitionCount, $1.name) }) {
            do {
                try await read(topic.name, in: environment, until: end)
            } catch Interruption.topicHasOffsets {
                offsetTopics.insert(topic.name)
            } catch Interruption.timeIsUp {
                return false
            }
        }
        for topic in topics { sizes[topic.name] = [topic.recordCount, topic.byteCount] }
        return true
    }

    private mutating func read(_ topic: String, in environment: ClusterEnvironment, until end: Duration) async throws {
        for (partition, offsets) in try await ScanBounds(of: topic, RecordQuery(), in: environment).ranges {
            // A log is shorter than before only after a restore or an unclean election.
            let position = positions[partition].flatMap { $0 <= offsets.upperBound ? $0 : nil } ?? .zero
            try await environment.read(partition, max(position, offsets.lowerBound)..<offsets.upperBound) { records in
                for record in records {
                    let key = String(decoding: record.key?.array ?? [], as: UTF8.self)
                    guard !key.hasPrefix("[") else { throw Interruption.topicHasOffsets }
                    connectors.apply(key: key, value: record.value?.array)
                    positions[partition] = record.offset.next
                    guard environment.clock.uptime < end else { throw Interruption.timeIsUp }
                }
            }
            positions[partition] = offsets.upperBound
        }
    }
}
