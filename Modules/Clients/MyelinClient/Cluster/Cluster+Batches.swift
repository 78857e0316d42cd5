// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import KafkaRouting
package import Primitives
package import RecordBatch
internal import WireProtocol

/// What one fetch has brought, without control batches.
package struct CommittedBatches: Sendable {
    /// Their checksums have not been checked. The first may begin before the offset that was asked for.
    package var batches: [Batch] = []
    /// Those of aborted transactions, which are not among `batches`.
    package var aborted: [Batch] = []
    /// Where the next fetch begins.
    package var nextOffset: Offset
    package var byteCount = 0
}

extension MyelinClient {
    /// The partitions that a topic has now, whatever the client knew of it before.
    package func partitions(
        of topic: String, withinMilliseconds milliseconds: Int64
    ) async throws(ClientError) -> [TopicPartition] {
        await cluster.forget(topic)
        let count = try await retrying("asking for topic \(topic)", until: Deadline(afterMilliseconds: milliseconds)) {
            [cluster] () async throws(ClientError) in try await cluster.topic(topic).partitionCount
        }
        return (0..<count).map { TopicPartition(topic: topic, partition: PartitionIndex(Int32($0))) }
    }

    /// Fetches once, for a reader that jumps about in a partition and needs few of its records.
    ///
    /// - Parameters:
    ///   - offset: Below the partition's last stable offset.
    ///   - byteCountMax: The first batch is returned even if it is larger.
    package func committedBatches(
        of partition: TopicPartition, from offset: Offset, byteCountMax: Int, withinMilliseconds milliseconds: Int64
    ) async throws(ClientError) -> CommittedBatches {
        let (cluster, deadline) = (cluster, Deadline(afterMilliseconds: milliseconds))
        // The broker waits only if the records have to come from the object store.
        var request = FetchRequest(at: [partition: offset], byteCountMax: Int32(byteCountMax), waitMilliseconds: 500)
        request.isolationLevel = IsolationLevel.readCommitted.rawValue
        return try await retrying(
            "reading \(partition)", until: deadline, afterFailure: { _ in await cluster.forget(partition.topic) }
        ) { () async throws(ClientError) in
            let response = try await cluster.session(with: .leader(partition), .scan).call(
                request, newest: 12, withinMilliseconds: deadline.remainingMilliseconds)
            return try CommittedBatches(response, of: partition, from: offset)
        }
    }
}

extension CommittedBatches {
    fileprivate init(_ response: FetchResponse, of partition: TopicPartition, from offset: Offset) throws(ClientError) {
        let answer = response.responses.first?.partitions.first
        let code = answer?.errorCode ?? response.errorCode
        guard code == 0 else { throw ClientError(code: code, "\(partition)") }
        nextOffset = offset
        if case .inline(let bytes)? = answer?.records {
            var (all, filter) = (Batches(bytes), AbortFilter(answer?.abortedTransactions ?? []))
            // The size limit may have cut the last batch short.
            while let batch = try? all.next() {
                if filter.takes(batch) {
                    batches.append(batch)
                } else if !batch.header.isControl {
                    aborted.append(batch)
                }
                nextOffset = max(nextOffset, batch.header.nextOffset)
            }
            byteCount = bytes.count
        }
        // Compaction leaves a batch for every offset, so an empty answer means that a disk or the store is slow.
        guard nextOffset > offset else {
            throw ClientError(
                .rpc(.unavailable), "\(partition) has not supplied offset \(offset) yet", isRetriable: true)
        }
    }
}
