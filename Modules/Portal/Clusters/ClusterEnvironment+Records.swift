// SPDX-License-Identifier: Apache-2.0

internal import Governance
internal import MyelinClient
internal import Primitives

extension ClusterEnvironment {
    private static let partitionCountMax = 64
    private static let readMilliseconds: Int64 = 3_000

    /// The latest records of a topic, newest first, as far as they can be read within `readMilliseconds`.
    func latestRecords(of topic: OwnedTopic, atMost count: Int) async throws -> [ConsumerRecord] {
        let partitionCount = min(try await client.partitionCount(of: topic.name), Self.partitionCountMax)
        let partitions = (0..<partitionCount).map {
            TopicPartition(topic: topic.name, partition: PartitionIndex(Int32($0)))
        }
        let starts = try await client.offsets(of: partitions, at: .earliest, withinMilliseconds: Self.readMilliseconds)
        let ends = try await client.offsets(of: partitions, at: .latest, withinMilliseconds: Self.readMilliseconds)
        var places: [TopicPartition: Offset?] = [:]
        for (partition, end) in ends {
            let start = max(starts[partition] ?? .zero, Offset(max(0, end.rawValue - Int64(count))))
            if start < end { places[partition] = start }
        }
        guard !places.isEmpty else { return [] }
        let records = try await read(places, upTo: ends)
        return Array(records.sorted { ($1.timestamp, $1.offset) < ($0.timestamp, $0.offset) }.prefix(count))
    }

    private func read(
        _ places: [TopicPartition: Offset?], upTo ends: [TopicPartition: Offset]
    ) async throws -> [ConsumerRecord] {
        var settings = ConsumerSettings()
        settings.fetchWaitMilliseconds = 200
        settings.fetchByteCountMax = 1 << 20
        settings.partitionByteCountMax = 256 << 10
        settings.requestMilliseconds = Self.readMilliseconds
        let consumer = Consumer(client, settings: settings)
        await consumer.assign(places, upTo: ends)
        var records: [ConsumerRecord] = []
        let deadline = ContinuousClock.now + .milliseconds(Self.readMilliseconds)
        do {
            while await !consumer.hasReachedEnd, ContinuousClock.now < deadline { records += try await consumer.poll() }
        } catch {
            try? await consumer.close()
            throw error
        }
        try await consumer.close()
        return records
    }
}
