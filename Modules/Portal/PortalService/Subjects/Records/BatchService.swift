// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
package import PortalAPI
internal import Primitives
internal import RecordBatch
internal import RecordUploads
internal import Synchronization
package import Tenancy
internal import Text

/// Writes records byte for byte, as an application of the account's tenant could. The brokers validate them.
package struct BatchService: SubjectService {
    package let context: ServiceContext
    @Given var recordService: RecordService
    let quotas: ProduceQuotas
    let confirmed = ConfirmedTopics()

    /// - Throws: `TooManyUses` while the tenant is over its quota. Nothing is stored then.
    package func send(
        _ batch: NewBatch, to name: String, in environment: String?, by account: Account
    ) async throws -> SentBatch {
        guard batch.records.count <= NewBatch.recordCountMax else {
            throw TenancyRefusal.invalid(
                field: "records", "has to list at most \(NewBatch.recordCountMax) records", validValue: "")
        }
        let upload = Upload(try batch.records.map { try ProducerRecord($0, to: name) })
        return try await send(upload, to: name, in: environment, by: account)
    }

    /// The same for the tool's compact body.
    package func send(
        frames: [UInt8], to name: String, in environment: String?, by account: Account
    ) async throws -> SentBatch {
        guard let upload = try? Upload(decoding: SharedBytes(frames), to: name) else {
            throw TenancyRefusal.invalid(field: "records", "cannot be read in this portal's format", validValue: "")
        }
        return try await send(upload, to: name, in: environment, by: account)
    }

    private func send(_ upload: Upload, to name: String, in environment: String?, by account: Account) async throws
        -> SentBatch
    {
        let cluster = try self.environment(environment)
        let (key, now) = ([cluster.name, name, account.email], clock.uptime)
        let topic: OwnedTopic
        if upload.continues, let known = confirmed.topic(for: key, at: now) {
            topic = known
        } else {
            topic = try await recordService.currentEntry(of: name, in: environment, for: account).topic
            confirmed.note(topic, for: key, at: now)
        }
        let sender = try await recordService.requireSender(to: topic, account)
        guard !upload.hasTimeBefore1970 else {
            throw TenancyRefusal.invalid(field: "records", "takes no timestamp before 1970", validValue: "")
        }
        return try await write(upload, to: topic, as: sender)
    }

    /// - Parameter sender: The tenant whose quota the records count against.
    func write(_ upload: Upload, to topic: OwnedTopic, as sender: String) async throws -> SentBatch {
        let cluster = try environment(topic.environment)
        if let rate = try await store.read({ try $0.find(Tenant.self, sender)?.effectiveQuota.produced }) {
            try quotas.spend(
                upload.storedByteCount, of: sender, in: topic.environment, bytesPerSecond: rate, at: clock.instant)
        }
        let settings = try await cluster.producerSettings(for: topic.name, partitions: upload.partitions)
        return SentBatch(try await upload.store(with: cluster.client, settings: settings))
    }
}

/// The topics that the cluster has just confirmed for a sender. The further requests of a load ask the cluster again
/// once a second. The token, the role and the quota are checked for each.
final class ConfirmedTopics: Sendable {
    private static let validity = Duration.seconds(1)
    /// All are forgotten at this number, which only causes further questions.
    private static let countMax = 1_024

    private let topics = Mutex<[[String]: (topic: OwnedTopic, uptime: Duration)]>([:])

    fileprivate func topic(for key: [String], at uptime: Duration) -> OwnedTopic? {
        topics.withLock { $0[key] }.flatMap { uptime < $0.uptime + Self.validity ? $0.topic : nil }
    }

    fileprivate func note(_ topic: OwnedTopic, for key: [String], at uptime: Duration) {
        topics.withLock { topics in
            if topics.count >= Self.countMax { topics = [:] }
            topics[key] = (topic, uptime)
        }
    }
}

extension ClusterEnvironment {
    /// The settings of a producer that sends for one request, once the topic is known to have `partitions`.
    func producerSettings(for topic: String, partitions: [PartitionIndex]) async throws -> ProducerSettings {
        try await monitor.awaitTime()
        var settings = ProducerSettings()
        settings.deliveryMillisecondsMax = clock.milliseconds(of: .call)
        settings.requestMilliseconds = clock.milliseconds(of: .question)
        // The key's partition depends on how many the topic has now.
        let count = try await client.partitions(of: topic, withinMilliseconds: settings.requestMilliseconds).count
        guard partitions.allSatisfy({ (0..<count).contains(Int($0.rawValue)) }) else {
            throw TenancyRefusal.invalid(
                field: "partition", "has to be a number from 0 to \(count - 1)", validValue: "0")
        }
        return settings
    }
}

extension SentBatch {
    fileprivate init(_ outcome: Upload.Outcome) {
        let spans = outcome.spans.sorted { $0.partition < $1.partition }.map {
            Span(partition: $0.partition.rawValue, firstOffset: $0.first.rawValue, lastOffset: $0.last.rawValue)
        }
        self.init(sizeBytes: outcome.byteCount, partitions: spans, failures: [])
        var places: [[String?]: Int] = [:]
        for (record, error) in outcome.failures {
            let invalid = error.invalidRecords[0]
            if let index = places[[error.message, invalid]] {
                failures[index].records.append(record)
                continue
            }
            let code: String? =
                if case .refused(let name) = error.reason, error.provesNothingStored { name } else { nil }
            places[[error.message, invalid]] = failures.count
            failures.append(Failure(records: [record], message: error.message, code: code, invalid: invalid))
        }
    }
}

extension ProducerRecord {
    fileprivate init(_ record: NewBatch.Record, to topic: String) throws {
        func bytes(_ text: String?) throws -> SharedBytes? {
            guard let text else { return nil }
            guard let bytes = Base64.decode(text) else {
                throw TenancyRefusal.invalid(field: "records", "needs its keys and values in base64", validValue: "")
            }
            return SharedBytes(bytes)
        }
        let headers = try (record.headers ?? []).map {
            RecordHeader(key: SharedBytes($0.name), value: try bytes($0.value))
        }
        self.init(
            topic: topic, partition: record.partition.map { PartitionIndex($0) }, key: try bytes(record.key),
            value: try bytes(record.value), headers: headers,
            timestamp: record.timestampMilliseconds.map { Timestamp($0) })
    }
}
