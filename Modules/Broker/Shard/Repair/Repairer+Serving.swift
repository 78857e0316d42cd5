// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch
internal import StorageEngine
package import WireProtocol

extension Repairer {
    /// Answers from the log of a partition, wherever it lives on this broker.
    package func serve(_ request: Replicas.FetchLogRequest, reply: @escaping (ReplicaAnswerBytes) -> Void) {
        let id = PartitionID(topic: request.topicID, index: request.partitionIndex)
        shard.askPartitions(
            [(id: id, item: request)],
            { shard, partition, request, reply in shard.repairer.serve(request, of: partition, reply: reply) }
        ) { (answers: [ReplicaAnswerBytes]) in
            guard let answer = answers.first else { preconditionFailure("one question has no answer") }
            self.addEnds(of: request.others, to: answer, reply: reply)
        }
    }

    private func addEnds(
        of others: [Replicas.OtherLog], to answer: ReplicaAnswerBytes, reply: @escaping (ReplicaAnswerBytes) -> Void
    ) {
        shard.askPartitions(
            others.map { (id: PartitionID(topic: $0.topicID, index: $0.partitionIndex), item: ()) },
            { shard, partition, _, reply in
                var end = Replicas.OtherLogEnd()
                if let partition, shard.repairer.serves(partition) {
                    (end.logEndOffset, end.latestEpoch) = partition.inspectLog { ($0.writtenOffset, $0.latestEpoch) }
                }
                reply(end)
            }
        ) { (ends: [Replicas.OtherLogEnd]) in
            var response = answer.response
            response.others = ends
            reply(ReplicaAnswerBytes(response, answer.batches))
        }
    }

    private func serves(_ partition: Partition) -> Bool {
        !shard.isDraining && partition.inspectLog { $0.state == .open }
    }

    /// Most bytes in one answer, a first batch that is larger excepted.
    static let fetchLogByteCountMax = 4 << 20

    /// Returns batches as they are stored. Each is verified first, so that damage does not spread to other replicas.
    ///
    /// Any replica may answer, whatever its role, because an offset and a leader epoch identify the same record in
    /// every log.
    private func serve(
        _ request: Replicas.FetchLogRequest, of partition: Partition?, reply: @escaping (ReplicaAnswerBytes) -> Void
    ) {
        var response = Replicas.FetchLogResponse()
        response.outcome = .notHere
        guard let partition, serves(partition) else {
            return reply(ReplicaAnswerBytes(response, .empty))
        }
        response.logStartOffset = partition.log.logStartOffset
        response.highWatermark = partition.highWatermark
        response.logEndOffset = partition.log.writtenOffset
        response.latestEpoch = partition.log.latestEpoch
        response.isWhole = partition.log.damages.isEmpty
        response.compaction = partition.compactionState
        let bounds = partition.log.compactionBounds
        guard request.startOffset >= partition.log.logStartOffset, request.startOffset < partition.log.writtenOffset,
            request.endOffset > request.startOffset
        else {
            response.outcome = .outOfRange
            if request.startOffset < response.logStartOffset {
                response.producers = partition.producersBeforeLog(on: shard)
            }
            return reply(ReplicaAnswerBytes(response, .empty))
        }
        let byteCountMax = min(max(1, Int(request.byteCountMax)), Self.fetchLogByteCountMax)
        shard.readChecked(partition, from: request.startOffset, byteCountMax: byteCountMax) { result in
            switch result {
            // The batches may be from before or after an exchange. The caller asks again.
            case .success where partition.log.compactionBounds != bounds: reply(ReplicaAnswerBytes(response, .empty))
            case .success(let read):
                let given = BatchRun(read.bytes).ending(before: request.endOffset)
                response.outcome = .given
                response.nextOffset = given.nextOffset ?? read.nextOffset
                reply(ReplicaAnswerBytes(response, given.bytes))
            case .failure(let refusal):
                response.outcome = refusal.fetchLogOutcome
                if case .damaged(let damage) = refusal { response.nextOffset = damage.offsets.upperBound }
                reply(ReplicaAnswerBytes(response, .empty))
            }
        }
    }
}

extension ReadRefusal {
    fileprivate var fetchLogOutcome: Replicas.FetchLogOutcome {
        switch self {
        case .damaged: .damaged
        case .offsetOutOfRange: .outOfRange
        case .cold, .disk, .closed: .notHere
        }
    }
}

/// Consecutive whole batches, from another broker or from the local log.
package struct BatchRun: Sendable {
    package let bytes: SharedBytes

    package init(_ bytes: SharedBytes) { self.bytes = bytes }

    /// The header of the first batch, or nil if it cannot be parsed.
    package var first: BatchHeader? {
        do throws(DecodeError) { return try BatchHeader(parsing: bytes) } catch { return nil }
    }

    /// Whether the first batch holds the last record of a log that ends at `end` in `epoch`. If compaction removed that
    /// record, the filler batch that replaces it may extend beyond `end`.
    package func beginsWithEnd(of epoch: LeaderEpoch, at end: Offset) -> Bool {
        guard let first, first.partitionLeaderEpoch == epoch else { return false }
        return first.nextOffset == end || first.isFiller && first.baseOffset < end && first.nextOffset > end
    }

    /// The offset after the last batch that can be parsed.
    package var nextOffset: Offset? {
        var next: Offset?
        walk { header, _ in
            next = header.nextOffset
            return true
        }
        return next
    }

    /// Whether a batch that overlaps these offsets has fewer records than offsets.
    func lacksRecords(from start: Offset, below end: Offset) -> Bool {
        var isFound = false
        walk { header, _ in
            isFound =
                header.baseOffset < end && header.nextOffset > start && header.recordCount <= header.lastOffsetDelta
            return !isFound
        }
        return isFound
    }

    /// Without the batches that begin at `end` or later.
    package func ending(before end: Offset) -> BatchRun {
        var count = 0
        walk { header, position in
            guard header.baseOffset < end else { return false }
            count = position + header.totalByteCount
            return true
        }
        return BatchRun(bytes.slice(from: 0, count: count))
    }

    /// Without the batches that begin before `start`.
    package func beginning(at start: Offset) -> BatchRun {
        var skipped = 0
        walk { header, position in
            guard header.baseOffset < start else { return false }
            skipped = position + header.totalByteCount
            return true
        }
        return BatchRun(bytes.slice(from: skipped, count: bytes.count - skipped))
    }

    private func walk(_ visit: (BatchHeader, _ position: Int) -> Bool) {
        var position = 0
        do throws(DecodeError) {
            while position < bytes.count {
                let header = try BatchHeader(parsing: bytes, at: position)
                guard header.totalByteCount <= bytes.count - position, header.lastOffsetDelta >= 0,
                    visit(header, position)
                else { return }
                position += header.totalByteCount
            }
        } catch { return }
    }
}
