// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
package import PortalAPI
internal import Primitives
internal import RecordBatch
internal import Synchronization
package import Tenancy
internal import Text

/// Writes records byte for byte, as an application of the account's tenant could. The brokers validate them.
package struct BatchService: SubjectService {
    package let context: ServiceContext
    @Given var recordService: RecordService
    let quotas: ProduceQuotas

    /// - Throws: `TooManyUses` while the tenant is over its quota. Nothing is stored then.
    package func send(
        _ batch: NewBatch, to name: String, in environment: String?, by account: Account
    ) async throws -> SentBatch {
        let topic = try await recordService.currentEntry(of: name, in: environment, for: account).topic
        let sender = try await recordService.requireSender(to: topic, account)
        guard batch.records.count <= NewBatch.recordCountMax else {
            throw TenancyRefusal.invalid(
                field: "records", "has to list at most \(NewBatch.recordCountMax) records", validValue: "")
        }
        let records = try batch.records.map { try ProducerRecord($0, to: name) }
        if let rate = try await store.read({ try $0.find(Tenant.self, sender)?.effectiveQuota.produced }) {
            let byteCount = records.reduce(0) { $0 + $1.storedByteCount }
            try quotas.spend(byteCount, of: sender, in: topic.environment, bytesPerSecond: rate, at: clock.instant)
        }
        return try await self.environment(topic.environment).produce(batch: records, to: name)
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

    fileprivate func produce(batch records: [ProducerRecord], to topic: String) async throws -> SentBatch {
        let settings = try await producerSettings(for: topic, partitions: records.compactMap(\.partition))
        let stored = StoredBytes()
        let producer = Producer(client, settings: settings) { stored.note($0) }
        var sent = SentBatch(sizeBytes: 0, partitions: [], failures: [])
        do {
            for (index, delivery) in try await producer.send(records).enumerated() {
                do throws(ClientError) {
                    sent.note(try await delivery.position())
                } catch {
                    sent.note(error, ofRecordAt: index)
                }
            }
        } catch {
            await producer.abandon()
            throw error
        }
        await producer.close()
        sent.sizeBytes = stored.count.load(ordering: .relaxed)
        return sent
    }
}

private final class StoredBytes: Sendable {
    let count = Atomic<Int64>(0)

    func note(_ batch: BatchOutcome) {
        if case .success = batch.result { count.add(Int64(batch.byteCount), ordering: .relaxed) }
    }
}

extension SentBatch {
    fileprivate mutating func note(_ position: RecordPosition) {
        guard let offset = position.offset?.rawValue else { return }
        let partition = position.partition.partition.rawValue
        if let index = partitions.firstIndex(where: { $0.partition == partition }) {
            partitions[index].lastOffset = offset
        } else {
            partitions.append(Span(partition: partition, firstOffset: offset, lastOffset: offset))
        }
    }

    fileprivate mutating func note(_ error: ClientError, ofRecordAt record: Int) {
        let invalid = error.invalidRecords[0]
        if let index = failures.lastIndex(where: { $0.message == error.message && $0.invalid == invalid }) {
            failures[index].records.append(record)
        } else {
            let code: String? =
                if case .refused(let name) = error.reason, error.provesNothingStored { name } else { nil }
            failures.append(Failure(records: [record], message: error.message, code: code, invalid: invalid))
        }
    }
}

extension ProducerRecord {
    /// About what the record takes in a batch, where its lengths, offset and time need 8 bytes.
    fileprivate var storedByteCount: Int {
        let parts: [SharedBytes?] = [key, value] + headers.flatMap { [$0.key, $0.value] }
        return parts.reduce(8) { $0 + ($1?.count ?? 0) }
    }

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
        guard record.timestampMilliseconds ?? 0 >= 0 else {
            throw TenancyRefusal.invalid(field: "records", "takes no timestamp before 1970", validValue: "")
        }
        self.init(
            topic: topic, partition: record.partition.map { PartitionIndex($0) }, key: try bytes(record.key),
            value: try bytes(record.value), headers: headers,
            timestamp: record.timestampMilliseconds.map { Timestamp($0) })
    }
}
