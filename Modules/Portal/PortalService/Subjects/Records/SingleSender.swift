// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import MyelinClient
internal import Primitives
internal import Synchronization
internal import Tenancy

/// Writes single records to a cluster, and keeps the last producer for the next record of the same topic.
///
/// A new producer costs three more calls, and the partition's leader has to remember its id. A producer serves one
/// request at a time, so that no invalid record can fail the batch of another request.
final class SingleSender: Sendable {
    private struct Kept {
        let producer: Producer
        /// Nil if the controller has not described the topic to the request.
        let topicID: TopicID?
        let partitionCount: Int
        var usedAt: Duration
    }

    private static let idleTimeMax = Duration.seconds(10)
    /// The leader has lost what it knew of the producer, and has stored nothing.
    private static let lostStates = ["OUT_OF_ORDER_SEQUENCE_NUMBER", "UNKNOWN_PRODUCER_ID"]

    private let idle = Mutex<Kept?>(nil)

    func close() async { await idle.withLock { $0.take() }?.producer.close() }

    func send(_ record: ProducerRecord, in cluster: ClusterEnvironment) async throws -> RecordPosition {
        var record = record
        // A producer would take turns, and the records of one person would lose their order.
        if record.key == nil, record.partition == nil { record.partition = PartitionIndex(0) }
        let topic = RequestScope.current?.confirmedTopic(record.topic, in: cluster)
        try await cluster.monitor.awaitTime()
        let reused = topic.flatMap { takeProducer(for: record, of: $0, at: cluster.clock.uptime) }
        var kept = if let reused { reused } else { try await newProducer(for: record, of: topic, in: cluster) }
        do throws(ClientError) {
            let position = try await kept.producer.produce(record)
            kept.usedAt = cluster.clock.uptime
            await idle.withLock { [kept] in exchange(&$0, with: kept) }?.producer.close()
            return position
        } catch {
            await kept.producer.abandon()
            guard case .refused(let code) = error.reason, !error.isRetriable else { throw error }
            if reused != nil, Self.lostStates.contains(code) { return try await send(record, in: cluster) }
            throw TenancyRefusal.invalid(
                field: "value", "was refused by the broker: \(error.invalidRecords[0] ?? error.message)", validValue: ""
            )
        }
    }

    /// The key's partition depends on how many the topic has now.
    private func takeProducer(for record: ProducerRecord, of topic: Admin.TopicOutcome, at now: Duration) -> Kept? {
        idle.withLock { idle in
            guard let kept = idle, kept.topicID == topic.topicID, kept.partitionCount == topic.partitionCount,
                (0..<topic.partitionCount).contains(record.partition?.rawValue ?? 0),
                now < kept.usedAt + Self.idleTimeMax
            else { return nil }
            return idle.take()
        }
    }

    private func newProducer(for record: ProducerRecord, of topic: Admin.TopicOutcome?, in cluster: ClusterEnvironment)
        async throws -> Kept
    {
        let settings = try await cluster.producerSettings(
            for: record.topic, partitions: record.partition.map { [$0] } ?? [])
        let count = try await cluster.client.partitionCount(of: record.topic)
        return Kept(
            producer: Producer(cluster.client, settings: settings), topicID: topic?.topicID, partitionCount: count,
            usedAt: .zero)
    }
}
