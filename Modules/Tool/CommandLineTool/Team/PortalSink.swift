// SPDX-License-Identifier: Apache-2.0

import HTTPCalls
import MyelinClient
import PortalAPI
import Primitives
import RecordBatch
import Synchronization
import Text
import ToolRecords

/// Sends records through the portal, one request at a time. The first request with a failure is the last.
final class PortalSink: RecordSink {
    private typealias Outcome = Result<RecordPosition?, any Error>

    /// How long one request may wait for the team's quota.
    private static let throttleSecondsMax = 600

    private let session: TeamSession
    private let topic: String
    private let partitionCount: Int
    private let state = Mutex((tally: ProduceTally(), hasFailed: false, partitioner: Partitioner()))

    /// The error of the records behind a failure.
    private static let notSent = ClientError(.refused("NOT_SENT"), "an earlier record has failed")

    init(session: TeamSession, topic: String, partitionCount: Int) {
        self.session = session
        self.topic = topic
        self.partitionCount = partitionCount
    }

    var tally: ProduceTally { state.withLock { $0.tally } }
    private var hasFailed: Bool { state.withLock { $0.hasFailed } }

    func send(batch: [ProducerRecord]) async throws -> Outcomes {
        guard !hasFailed else { throw Self.notSent }
        var outcomes: [Outcome] = []
        while outcomes.count < batch.count, !hasFailed {
            let records = Self.nextRequest(of: batch[outcomes.count...])
            do {
                outcomes += note(try await post(records), recordCount: records.count)
            } catch {
                state.withLock { $0.hasFailed = true }
                outcomes += records.map { _ in .failure(error) }
            }
        }
        outcomes += batch[outcomes.count...].map { _ in .failure(Self.notSent) }
        return { [outcomes] in try outcomes[$0].get() }
    }

    func append(_ records: [ProducerRecord], to partition: TopicPartition, ifEndsAt end: Offset) throws {
        throw Failure.notThroughPortal("--expect-end")
    }

    /// The first records that fit one request, and at least one.
    private static func nextRequest(of records: ArraySlice<ProducerRecord>) -> ArraySlice<ProducerRecord> {
        var room = NewBatch.byteCountMax / 2
        let fitting = records.prefix(NewBatch.recordCountMax).prefix { record in
            room -= record.requestByteCount
            return room >= 0
        }
        return fitting.isEmpty ? records.prefix(1) : fitting
    }

    private func post(_ records: ArraySlice<ProducerRecord>) async throws -> SentBatch {
        guard records.allSatisfy({ $0.requestByteCount < NewBatch.byteCountMax }) else {
            throw ClientError(
                .refused("MESSAGE_TOO_LARGE"), "a record is too large for the portal, which takes about 1.5 MiB")
        }
        let keylessPartition = nextKeylessPartition()
        let batch = NewBatch(records: records.map { NewBatch.Record($0, keylessPartition: keylessPartition) })
        do {
            return try await postWithinQuota(batch)
        } catch let refusal as PortalRefusal {
            let problem = refusal.problem
            let isCertain = problem.status < 500 && problem.code != .outcomeUnknown
            throw ClientError(isCertain ? .refused(problem.title) : .timedOut, problem.detail)
        }
    }

    /// The portal has a new producer for each request, which would put records without a key into partition 0.
    private func nextKeylessPartition() -> PartitionIndex {
        state.withLock { state in
            state.partitioner.turn(topic)
            return state.partitioner.partition(forKey: nil, of: topic, count: partitionCount)
        }
    }

    /// Repeats the request only after status 429, which proves that nothing was stored.
    private func postWithinQuota(_ batch: NewBatch) async throws -> SentBatch {
        var portal = session.portal
        // The client's own retries give up after a few seconds, and a low quota can need minutes.
        portal.client.retries = false
        var secondsLeft = Self.throttleSecondsMax
        while true {
            do {
                return try await portal.ask(session.call(RecordEndpoints.sendBatch, topic, body: batch))
            } catch let refusal as PortalRefusal where refusal.problem.status == 429 {
                let seconds = max(refusal.retryAfterSeconds ?? 1, 1)
                guard seconds <= secondsLeft else { throw refusal }
                secondsLeft -= seconds
                try await Task.sleep(for: .seconds(seconds))
            }
        }
    }

    private func note(_ sent: SentBatch, recordCount: Int) -> [Outcome] {
        // The answer has a span for each partition, which places a record only if it was sent alone.
        let position = (recordCount == 1 ? sent.partitions.first : nil).map {
            RecordPosition(
                partition: TopicPartition(topic: topic, partition: PartitionIndex($0.partition)),
                offset: Offset($0.firstOffset))
        }
        var outcomes = [Outcome](repeating: .success(position), count: recordCount)
        for failure in sent.failures {
            var error = ClientError(failure.code.map { .refused($0) } ?? .timedOut, failure.message)
            error.invalidRecords[0] = failure.invalid
            for index in failure.records where outcomes.indices.contains(index) { outcomes[index] = .failure(error) }
        }
        state.withLock { state in
            state.hasFailed = !sent.failures.isEmpty
            state.tally.recordCount += Int64(recordCount - sent.failures.reduce(0) { $0 + $1.records.count })
            state.tally.byteCount += sent.sizeBytes
            for span in sent.partitions {
                state.tally.add(
                    from: Offset(span.firstOffset), to: Offset(span.lastOffset), in: PartitionIndex(span.partition))
            }
        }
        return outcomes
    }
}

extension ProducerRecord {
    /// No less than the record takes in the JSON of a request.
    fileprivate var requestByteCount: Int {
        func encoded(_ bytes: SharedBytes?) -> Int { (bytes?.count ?? 0) * 4 / 3 + 4 }
        return headers.reduce(150 + encoded(key) + encoded(value)) { $0 + 40 + 6 * $1.key.count + encoded($1.value) }
    }
}

extension NewBatch.Record {
    fileprivate init(_ record: ProducerRecord, keylessPartition: PartitionIndex) {
        func text(_ bytes: SharedBytes?) -> String? { bytes.map { Base64.encode($0.array) } }
        let headers = record.headers.map {
            NewBatch.Header(name: String(decoding: $0.key.array, as: UTF8.self), value: text($0.value))
        }
        let partition = record.partition ?? (record.key == nil ? keylessPartition : nil)
        self.init(
            key: text(record.key), value: text(record.value), headers: headers.isEmpty ? nil : headers,
            partition: partition?.rawValue, timestampMilliseconds: record.timestamp?.rawValue)
    }
}
