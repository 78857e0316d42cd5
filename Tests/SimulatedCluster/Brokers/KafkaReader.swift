// SPDX-License-Identifier: Apache-2.0

import KafkaProtocol
import Primitives
import RecordBatch

/// A consumer that reads one partition from its beginning, from the leader or a replica in its rack.
class KafkaReader: PartitionClient {
    fileprivate(set) var next = Offset.zero
    /// Tells the fetch that is under way from those before.
    private var fetchCount = 0
    private let rack: String
    /// A replica that the leader sent it to (KIP-392).
    private var preferred: NodeID?
    private static let passing: Set<ErrorCode> = [
        .notLeaderOrFollower, .unknownTopicOrPartition, .offsetNotAvailable, .fencedLeaderEpoch, .unknownLeaderEpoch,
        .kafkaStorageError, .leaderNotAvailable, .offsetOutOfRange, .corruptMessage,
    ]

    override init(number: Int64, partition: TopicPartition, scene: BrokersScene) {
        rack = scene.world.streams.workload.chance(1, in: 2) ? "rack\(scene.anyBroker())" : ""
        super.init(number: number, partition: partition, scene: scene)
    }

    fileprivate var readsCommitted: Bool { false }

    var isDone: Bool { next >= history.end }
    var missing: String { "\(process.address): \(next) of \(history.end) from \(preferred ?? leader ?? .none)" }

    func work() {
        world.after(world.streams.workload.span(.milliseconds(20), .milliseconds(300))) { [weak self] in
            guard let self else { return }
            guard let leader else { return findLeader { [weak self] in self?.work() } }
            let asksEnd = !readsCommitted && world.streams.workload.chance(1, in: 8)
            if asksEnd { askEnd(of: leader) } else { fetch(from: preferred ?? leader) }
        }
    }

    private func failed() {
        if preferred == nil { leaderIsUnknown() }
        preferred = nil
        disconnect()
        work()
    }

    private func fetch(from broker: NodeID) {
        var wanted = FetchRequest.FetchPartition()
        wanted.partition = partition.partition.rawValue
        wanted.fetchOffset = next.rawValue
        wanted.partitionMaxBytes = 100_000
        var topic = FetchRequest.FetchTopic()
        topic.topic = partition.topic
        topic.partitions = [wanted]
        var request = FetchRequest()
        request.maxBytes = 1 << 20
        request.minBytes = 1
        request.maxWaitMs = 300
        request.rackID = rack
        request.isolationLevel = readsCommitted ? 1 : 0
        request.topics = [topic]
        fetchCount += 1
        let number = fetchCount
        let session = session(to: broker)
        session.call(request, version: 12) { [weak self] response in
            guard let self else { return }
            guard let part = response?.responses.first?.partitions.first else { return failed() }
            took(part, at: broker)
        }
        process.after(.seconds(3)) { [weak self] in
            if let self, number == fetchCount { session.end() }
        }
    }

    private func took(_ part: FetchResponse.PartitionData, at broker: NodeID) {
        fetchCount += 1
        let code = ErrorCode(rawValue: part.errorCode)
        guard code == ErrorCode.none else {
            world.check(
                code.map(Self.passing.contains) ?? false, "readers are refused for a reason",
                "\(process.address): code \(part.errorCode)")
            // Only records that a client has asked to delete may be skipped.
            if code == .offsetOutOfRange, !readsCommitted { next = max(next, history.deletableEnd) }
            return failed()
        }
        if part.preferredReadReplica >= 0 {
            preferred = NodeID(part.preferredReadReplica)
            return work()
        }
        if case .inline(let bytes) = part.records { take(bytes, part, at: broker) }
        work()
    }

    fileprivate func take(_ bytes: SharedBytes, _ part: FetchResponse.PartitionData, at broker: NodeID) {
        var batches = Batches(bytes)
        do throws(BatchesError) {
            while let batch = try batches.next() {
                world.check(
                    batch.header.baseOffset <= next, "a reader misses nothing",
                    "\(partition): \(batch.header.baseOffset) after \(next), from broker \(broker)")
                history.read(batch, by: "\(process.address) at broker \(broker)")
                next = max(next, batch.header.nextOffset)
            }
        } catch { world.fail("readers get whole batches", "\(process.address): \(error)") }
    }

    /// ListOffsets: the end that is told covers all that this leader and those before have told.
    private func askEnd(of broker: NodeID) {
        var wanted = ListOffsetsRequest.ListOffsetsPartition()
        wanted.partitionIndex = partition.partition.rawValue
        wanted.timestamp = -1
        var topic = ListOffsetsRequest.ListOffsetsTopic()
        topic.name = partition.topic
        topic.partitions = [wanted]
        var request = ListOffsetsRequest()
        request.replicaID = -1
        request.topics = [topic]
        let floors = history.toldEnds
        ask(request, version: 7, of: broker) { [weak self] response in
            guard let self else { return }
            let part = response?.topics.first?.partitions.first
            if let part, part.errorCode == 0 {
                history.told(end: Offset(part.offset), in: LeaderEpoch(part.leaderEpoch), after: floors)
            } else {
                leaderIsUnknown()
            }
            work()
        }
    }
}

/// A `read_committed` consumer of one partition of what the transactions write.
final class KafkaStableReader: KafkaReader {
    private let ledger: TransactionLedger

    init(output: PartitionIndex, ledger: TransactionLedger, scene: BrokersScene) {
        self.ledger = ledger
        super.init(number: 1500 + Int64(output.rawValue), partition: TransactionWorkload.output(output), scene: scene)
    }

    override fileprivate var readsCommitted: Bool { true }

    override fileprivate func take(_ bytes: SharedBytes, _ part: FetchResponse.PartitionData, at broker: NodeID) {
        let aborted = (part.abortedTransactions ?? []).map { (Offset($0.firstOffset), ProducerID($0.producerID)) }
        let end = ledger.read(bytes, aborted: aborted) { _, isVisible in
            if !isVisible { world.tally.reach(.abortedBatchSkipped) }
        }
        next = max(next, end)
    }
}
