// SPDX-License-Identifier: Apache-2.0

package import MyelinClient
package import Primitives
internal import RecordBatch
internal import RecordFrames
internal import Synchronization

/// The records that one request brings to the portal.
///
/// - SeeAlso: docs/contributing/formats/record-frames.md
package struct Upload: Sendable {
    package struct Writer: Sendable {
        private var writer = ByteWriter()
        package private(set) var recordCount = 0

        package init(continues: Bool) {
            writer.writeUInt8(RecordFrames.version)
            writer.writeBool(continues)
        }

        /// Adds a record if the body then has at most `byteCountMax` bytes. The first record is always added.
        package mutating func append(_ record: ProducerRecord, within byteCountMax: Int) -> Bool {
            guard recordCount < Upload.recordCountMax else { return false }
            let start = writer.count
            writer.writeVarint32(record.partition?.rawValue ?? -1)
            writer.writeBool(record.timestamp != nil)
            if let timestamp = record.timestamp { writer.writeVarint64(timestamp.rawValue) }
            writer.writeFrame(key: record.key, value: record.value, headers: record.headers)
            guard recordCount == 0 || writer.count <= byteCountMax else {
                writer.rewind(to: start)
                return false
            }
            recordCount += 1
            return true
        }

        package var body: [UInt8] { writer.bytes }
    }

    /// Each record that is not among the failures is stored.
    package struct Outcome: Sendable {
        /// The size of the batches that were stored.
        package var byteCount: Int64 = 0
        /// Other producers may have written between the two offsets.
        package var spans: [(partition: PartitionIndex, first: Offset, last: Offset)] = []
        package var failures: [(record: Int, error: ClientError)] = []

        package init() {}
    }

    private static let recordCountMax = 50_000

    package let records: [ProducerRecord]
    /// Whether the sender has sent earlier records of the same input.
    package private(set) var continues = false

    package init(_ records: [ProducerRecord]) { self.records = records }

    /// The records share `bytes`.
    package init(decoding bytes: SharedBytes, to topic: String) throws {
        var (reader, records) = (ByteReader(bytes), [ProducerRecord]())
        guard try reader.readUInt8() == RecordFrames.version else { throw MalformedFrames() }
        continues = try reader.readBool()
        while !reader.isAtEnd {
            guard records.count < Self.recordCountMax else { throw MalformedFrames() }
            let partition = try reader.readVarint32()
            let timestamp = try reader.readBool() ? Timestamp(try reader.readVarint64()) : nil
            let (key, value, headers) = try reader.readFrameContent()
            records.append(
                ProducerRecord(
                    topic: topic, partition: partition == -1 ? nil : PartitionIndex(partition), key: key, value: value,
                    headers: headers, timestamp: timestamp))
        }
        self.records = records
    }

    /// The partitions that records name.
    package var partitions: [PartitionIndex] { Array(Set(records.compactMap(\.partition))) }

    package var hasTimeBefore1970: Bool { records.contains { $0.timestamp?.rawValue ?? 0 < 0 } }

    /// About what the records take in batches, where the lengths, offset and time of each need 8 bytes.
    package var storedByteCount: Int {
        records.reduce(0) { sum, record in
            let content = (record.key?.count ?? 0) + (record.value?.count ?? 0)
            return record.headers.reduce(sum + 8 + content) { $0 + $1.key.count + ($1.value?.count ?? 0) }
        }
    }

    /// Sends the records with one producer, and waits for the outcome of each.
    package func store(with client: MyelinClient, settings: ProducerSettings) async throws -> Outcome {
        let stored = StoredBatches()
        let producer = Producer(client, settings: settings) { stored.note($0) }
        var failures: [(record: Int, error: ClientError)] = []
        do {
            for (index, delivery) in try await producer.send(records).enumerated() {
                do throws(ClientError) { _ = try await delivery.position() } catch { failures.append((index, error)) }
            }
        } catch {
            await producer.abandon()
            throw error
        }
        await producer.close()
        var outcome = stored.outcome.withLock { $0 }
        outcome.failures = failures
        return outcome
    }
}

private final class StoredBatches: Sendable {
    let outcome = Mutex(Upload.Outcome())

    func note(_ batch: BatchOutcome) {
        guard case .success(let first?) = batch.result else { return }
        let (partition, last) = (batch.partition.partition, first + Int64(batch.recordCount - 1))
        outcome.withLock { outcome in
            outcome.byteCount += Int64(batch.byteCount)
            if let index = outcome.spans.firstIndex(where: { $0.partition == partition }) {
                outcome.spans[index].last = last
            } else {
                outcome.spans.append((partition, first, last))
            }
        }
    }
}
