// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import RowStore
internal import TopicLog

/// The topic `_portal_usage` in the portal's home cluster, which keeps the usage of all environments by day.
///
/// - SeeAlso: docs/contributing/formats/usage-archive.md
final class UsageArchive: Sendable {
    /// How long a caller waits for the index to catch up.
    private static let waitSeconds = 5
    private static let writeMilliseconds: Int64 = 30_000

    private let admin: AdminClient
    private let copy: ArchiveCopy
    private let follower: TopicFollower
    private let producer: Producer
    private let report: @Sendable (String) -> Void

    /// - Parameter report: Receives what cannot be read, and why.
    init(path: String, client: MyelinClient, admin: AdminClient, report: @escaping @Sendable (String) -> Void) {
        self.admin = admin
        self.report = report
        copy = ArchiveCopy(path: path, skipped: report)
        var following = FollowerSettings()
        following.needsTombstones = true
        following.relyOnMetadataChanges()
        following.pollMilliseconds = 5_000
        follower = TopicFollower(.portalUsage, into: copy, client: client, settings: following) {
            try await admin.id(of: .portalUsage)
        }
        var producing = ProducerSettings()
        (producing.codec, producing.deliveryMillisecondsMax) = (.zstd, Self.writeMilliseconds)
        producer = Producer(client, settings: producing)
    }

    func start() async {
        await follower.start { [report] in report("topic _portal_usage cannot be read: \(TableIndex.text(of: $0))") }
    }

    func noteMetadataChange() async { await follower.noteMetadataChange() }

    var changeCount: Int { follower.changeCount }

    func close() async throws {
        await follower.close()
        await producer.abandon()
        try await copy.close()
    }

    /// Reads a snapshot. An index that has once caught up can be read even while the cluster is unreachable.
    ///
    /// - Throws: `UsageUnavailable` while the index is being built.
    func read<Value: Sendable>(_ body: @escaping @Sendable (ArchiveRows) throws -> Value) async throws -> Value {
        if let value = try await snapshot(body) { return value }
        try await reach(.zero)
        guard let value = try await snapshot(body) else { throw unavailable(nil) }
        return value
    }

    /// Waits until the index has everything that the topic held when this was called.
    func catchUp() async throws {
        try await reach(try await exists() ? try await follower.offset(at: .latest) : .zero)
    }

    /// Appends records, and waits until the index has them. It creates the topic if that is missing.
    func write(_ records: [ArchiveRecord]) async throws {
        guard !records.isEmpty else { return }
        if try await !exists() { try await admin.createStateTopic(.portalUsage) }
        let target = InternalTopic.portalUsage.firstPartition
        let deliveries = try await producer.send(
            records.map {
                ProducerRecord(
                    topic: target.topic, partition: target.partition, key: SharedBytes($0.key), value: $0.value)
            })
        for delivery in deliveries { _ = try await delivery.position() }
        try await catchUp()
    }

    private func exists() async throws -> Bool {
        await follower.topicID != nil ? true : try await follower.lookUp() != nil
    }

    private func snapshot<Value: Sendable>(
        _ body: @escaping @Sendable (ArchiveRows) throws -> Value
    ) async throws -> Value? {
        do {
            return try await copy.index().read(body)
        } catch  where TableIndex.isDamage(error) {
            await follower.rebuild()
            return nil
        }
    }

    private func reach(_ offset: Offset) async throws {
        do {
            try await follower.reach(offset, until: .now + .seconds(Self.waitSeconds))
        } catch is FollowerRefusal {
            throw unavailable(await follower.trouble)
        }
    }

    private func unavailable(_ trouble: (any Error)?) -> UsageUnavailable {
        UsageUnavailable(reason: trouble.map(TableIndex.text) ?? "the topic _portal_usage is still being read")
    }
}
