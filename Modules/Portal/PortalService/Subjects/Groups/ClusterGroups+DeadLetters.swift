// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import LakeRows
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import Tenancy
internal import Usage

extension ClusterGroups {
    /// The offsets that each partition of a topic has, without the partitions whose leader does not answer.
    func logs(of topic: String) async throws -> [Int32: Range<Offset>] {
        try cluster.requireAnswers()
        let logs = try await admin.describeTopic(topic).partitions.compactMap { info in
            LogState(info).map { (info.partition.rawValue, $0.offsets) }
        }
        return Dictionary(logs) { $1 }
    }

    /// The committed records in some short ranges of a topic's partitions.
    func records(of topic: String, in ranges: [(partition: Int32, offsets: Range<Offset>)]) async throws
        -> [ConsumerRecord]
    {
        try await cluster.within(.call) {
            var records: [ConsumerRecord] = []
            for (index, offsets) in ranges {
                try await cluster.read(TopicPartition(topic: topic, partition: PartitionIndex(index)), offsets) {
                    records += $0
                }
            }
            return records
        }
    }

    /// The marks of the resent records among the newest that a dead-letter topic has gained since it had `earlier`.
    /// A broker stores the letter of an invalid record before it acknowledges the record.
    func resentMarks(in topic: String, after earlier: [Int32: Range<Offset>]) async throws -> Set<String> {
        var ranges: [(partition: Int32, offsets: Range<Offset>)] = []
        for (partition, log) in try await logs(of: topic) {
            guard let end = earlier[partition]?.upperBound, end < log.upperBound else { continue }
            let start = max(end, Offset(log.upperBound.rawValue - 2 * Int64(GroupService.letterCountMax)))
            ranges.append((partition, start..<log.upperBound))
        }
        let name = SharedBytes(DeadLetter.resentHeader)
        let headers = try await records(of: topic, in: ranges).flatMap(\.headers).filter { $0.key == name }
        return Set(headers.map { String(decoding: $0.value?.array ?? [], as: UTF8.self) })
    }

    /// Writes records in order.
    ///
    /// - Returns: For each record, why it was not acknowledged; nil if it was.
    func send(_ records: [ProducerRecord]) async -> [ClientError?] {
        var settings = ProducerSettings()
        settings.deliveryMillisecondsMax = clock.milliseconds(of: .call)
        settings.requestMilliseconds = clock.milliseconds(of: .question)
        let producer = Producer(client, settings: settings)
        var errors: [ClientError?] = []
        for record in records {
            // One at a time, since a broker refuses a whole batch for one invalid record.
            do throws(ClientError) {
                _ = try await producer.produce(record)
                errors.append(nil)
            } catch {
                errors.append(error)
                if !error.provesNothingStored { break }
            }
        }
        await producer.abandon()
        let skipped = ClientError(.closed, "it was not sent, since the cluster did not confirm an earlier record")
        return errors + repeatElement(Optional(skipped), count: records.count - errors.count)
    }
}

extension ClientError {
    var provesNothingStored: Bool {
        switch reason {
        case .refused: !isRetriable
        case .invalidArgument, .closed: true
        default: false
        }
    }
}

extension ConsumerRecord {
    /// The value of `DeadLetter.resentHeader` when this letter is sent again.
    var resentMark: String { "\(partition.topic)/\(partition.partition.rawValue)/\(offset.rawValue)" }
}

extension DeadLetter {
    init?(_ record: Record) {
        self.init(
            headers: record.headers.map { (String(decoding: $0.key.array, as: UTF8.self), $0.value?.array ?? []) })
    }

    /// The record that failed, with a header that says where its letter is, and one that keeps it from counting twice.
    func original(in record: ConsumerRecord, edited: Record?, for target: ResendTarget) -> ProducerRecord {
        let content = edited ?? record.record
        let mark = SharedBytes(Self.resentHeader)
        var headers = content.headers.filter {
            $0.key != mark && !Self.isAdded(header: String(decoding: $0.key.array, as: UTF8.self))
        }
        headers.append(RecordHeader(key: mark, value: SharedBytes(record.resentMark)))
        // In a compacted topic it takes the place of the earlier record, so it has to count.
        if wasStored, !target.isCompacted, target.topic?.isNewer(than: record.timestamp) != true,
            !content.isRepeat, content.key == record.key, content.value == record.value
        {
            headers.append(RecordHeader(key: Record.repeatHeader, value: SharedBytes("true")))
        }
        return ProducerRecord(
            topic: topic,
            partition: partition.flatMap {
                $0 < target.partitionCount && content.key == record.key ? PartitionIndex($0) : nil
            },
            key: content.key, value: content.value, headers: headers)
    }
}

/// The original topic of some dead letters.
struct ResendTarget {
    /// The key chooses a partition if the original one is not there.
    var partitionCount = 0
    var isCompacted = false
    var topic: OwnedTopic?
}

extension OwnedTopic {
    /// Whether a record of that time belongs to an earlier topic of this name.
    func isNewer(than time: Timestamp) -> Bool { !createdBy.isEmpty && time < createdAt }
}
