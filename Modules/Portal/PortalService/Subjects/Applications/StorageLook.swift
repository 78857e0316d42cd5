// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Metering
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import RecordSearch
internal import Tenancy
internal import Usage
internal import UsageStore

/// Whether the oldest or the newest records of a topic's longest partition are those of Kafka Connect.
struct StorageLook: Sendable {
    private static let fetchByteCount = 256 << 10
    /// Offsets that a report lacks after this time were lost in an unclean election.
    private static let reportMilliseconds: Int64 = 300_000

    private let topic: MeteredTopic
    private let size: (recordCount: Int64, byteCount: Int64)
    private(set) var time: Timestamp
    /// Nil until records were read.
    private var end: (partition: PartitionIndex, offset: Offset)?
    private(set) var isSettings = false
    private(set) var isState = false

    init(at topic: Admin.TopicSummary, _ time: Timestamp) {
        self.topic = MeteredTopic(topic.name, topic.topicID)
        self.time = time
        size = (topic.recordCount, topic.byteCount)
    }

    func isCurrent(for topic: Admin.TopicSummary) -> Bool { end != nil && size == (topic.recordCount, topic.byteCount) }

    mutating func read(in environment: ClusterEnvironment) async throws {
        let ranges = try await ScanBounds(of: topic.name, RecordQuery(), in: environment).ranges
        guard let (partition, offsets) = ranges.max(by: { $0.offsets.length < $1.offsets.length }), !offsets.isEmpty
        else { return }
        let tail = offsets.lowerBound + max(0, offsets.length - Int64(StorageSample.recordCountMax))
        var samples: [StorageSample] = []
        for start in Set([offsets.lowerBound, tail]) {
            let fetched = try await environment.client.committedBatches(
                of: partition, from: start, byteCountMax: Self.fetchByteCount,
                withinMilliseconds: environment.clock.milliseconds(of: .question))
            let batches = fetched.batches.filter { $0.header.baseOffset < offsets.upperBound }
            samples.append(try await ScanWorker.privacy.run { _ in StorageSample(batches, from: start) })
        }
        time = environment.clock.now
        end = (partition.partition, offsets.upperBound)
        isSettings = samples.contains(where: \.isSettings)
        isState = samples.contains(where: \.isState)
    }

    /// Nil until the brokers have reported the records that were read. Before that, the worker would be locked out.
    func users(in rows: UsageRows) throws -> StorageUsers? {
        guard let end, let count = try rows.count(of: topic), let partition = count.partitions[end.partition],
            partition.end >= end.offset
                || count.seen.upperBound > time.advanced(byMilliseconds: Self.reportMilliseconds)
        else { return nil }
        // Earlier contacts are those of a deleted topic with the same name.
        let start = count.seen.lowerBound
        let contacts = try rows.contacts(of: .topic(topic.name))
        let writers = contacts.filter { $0.writtenAt ?? .none >= start }.map(\.principal)
        return StorageUsers(
            writers: Set(writers + (partition.gaps.isEmpty ? [] : [""])),
            readers: Set(contacts.filter { $0.readAt ?? .none >= start }.map(\.principal)))
    }
}
