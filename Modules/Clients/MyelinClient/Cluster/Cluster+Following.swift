// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
internal import KafkaRouting
package import Primitives
package import RecordBatch
internal import WireProtocol

/// How far a reader has come in one history of a partition.
package struct ReadPosition: Hashable, Sendable {
    /// The next offset to read.
    package var offset: Offset
    /// The leader epoch of the batch before `offset`; `.none` if the reader has not seen it.
    package var epoch: LeaderEpoch

    package init(offset: Offset, epoch: LeaderEpoch) { (self.offset, self.epoch) = (offset, epoch) }
}

/// What a partition has after a `ReadPosition`.
package enum Continuation: Sendable {
    /// The committed batches, with checksums that were found right. The first may begin before the position. `next`
    /// is the position itself if the broker has sent nothing.
    case batches([Batch], next: ReadPosition)
    /// The log has lost records that the reader has had (KIP-320). It ends the latest epoch that the two can share at
    /// this position.
    case diverged(ReadPosition)
    case refused(ClientError)
}

extension MyelinClient {
    /// Fetches from all leaders at once, for a read_committed reader that stores its own positions.
    ///
    /// It asks by the topic's id, so it never gets the records of a later topic of the same name.
    /// - Parameters:
    ///   - positions: Of partitions of one topic. The first ones get the bytes.
    ///   - byteCountMax: For all partitions. The first batch of each leader is returned even if it is larger. With 0,
    ///     the brokers answer at once.
    ///   - rack: If set, the records come from in-sync replicas in this rack.
    ///   - waits: Whether a leader without records waits a moment for some.
    package func continuations(
        of positions: [(TopicPartition, ReadPosition)], in topic: TopicID, byteCountMax: Int, rack: String?,
        waits: Bool = true, withinMilliseconds milliseconds: Int64
    ) async -> [TopicPartition: Continuation] {
        var found: [TopicPartition: Continuation] = [:]
        var byLeader: [NodeID: [(TopicPartition, ReadPosition)]] = [:]
        for (partition, position) in positions {
            do {
                byLeader[try await cluster.broker(for: .leader(partition)), default: []].append((partition, position))
            } catch {
                found[partition] = .refused(error)
            }
        }
        await withTaskGroup(of: [TopicPartition: Continuation].self) { group in
            let share = Int32(byteCountMax / max(1, byLeader.count))
            for (leader, positions) in byLeader {
                var request = FetchRequest(after: positions, in: topic, byteCountMax: share)
                if let rack, byteCountMax > 0 { request.rackID = rack }
                if !waits { request.maxWaitMs = 0 }
                group.addTask { [request] in await fetch(request, after: positions, from: leader, milliseconds) }
            }
            for await answers in group { found.merge(answers) { $1 } }
        }
        for case (let partition, .refused) in found { await cluster.forget(partition.topic) }
        return found
    }

    private func fetch(
        _ request: FetchRequest, after positions: [(TopicPartition, ReadPosition)], from leader: NodeID,
        _ milliseconds: Int64
    ) async -> [TopicPartition: Continuation] {
        var found: [TopicPartition: Continuation] = [:]
        do {
            let answers = try await cluster.fetch(request, from: leader, withinMilliseconds: milliseconds)
            for (partition, position) in positions {
                found[partition] =
                    answers[partition.partition.rawValue].map { Continuation($0, of: partition, after: position) }
                    ?? .refused(ClientError(.malformedAnswer, "the response lacks \(partition)"))
            }
        } catch {
            for (partition, _) in positions { found[partition] = .refused(error) }
        }
        return found
    }
}

extension FetchRequest {
    package init(after positions: [(TopicPartition, ReadPosition)], in id: TopicID, byteCountMax: Int32) {
        var topic = FetchTopic()
        topic.topicID = id
        topic.topic = positions.first?.0.topic ?? ""
        topic.partitions = positions.map { partition, position in
            var place = FetchPartition()
            (place.partition, place.fetchOffset) = (partition.partition.rawValue, position.offset.rawValue)
            (place.lastFetchedEpoch, place.partitionMaxBytes) = (position.epoch.rawValue, byteCountMax)
            return place
        }
        self.init()
        // The broker waits only if it has nothing yet, as when the records have to come from the object store.
        (maxWaitMs, minBytes, maxBytes, topics) = (500, min(1, byteCountMax), byteCountMax, [topic])
        isolationLevel = IsolationLevel.readCommitted.rawValue
    }
}

extension Continuation {
    package init(_ answer: FetchResponse.PartitionData, of partition: TopicPartition, after position: ReadPosition) {
        guard answer.errorCode == 0 else {
            self = .refused(ClientError(code: answer.errorCode, "\(partition)"))
            return
        }
        guard answer.divergingEpoch.endOffset < 0 else {
            let end = answer.divergingEpoch
            self = .diverged(ReadPosition(offset: Offset(end.endOffset), epoch: LeaderEpoch(end.epoch)))
            return
        }
        var (batches, next) = ([Batch](), position)
        if case .inline(let bytes) = answer.records {
            var (all, filter) = (Batches(bytes), AbortFilter(answer.abortedTransactions ?? []))
            // The size limit may have cut the last batch short.
            while let batch = try? all.next() {
                let header = batch.header
                guard batch.computedChecksum == header.checksum else {
                    guard next == position else { break }
                    self = .refused(
                        ClientError(
                            .damaged(partition, next: header.nextOffset),
                            "the batch at offset \(header.baseOffset) of \(partition) has a wrong checksum"))
                    return
                }
                let isTaken = filter.takes(batch)
                guard header.nextOffset > next.offset else { continue }
                if isTaken { batches.append(batch) }
                next = ReadPosition(offset: header.nextOffset, epoch: header.partitionLeaderEpoch)
            }
        }
        self = .batches(batches, next: next)
    }
}
