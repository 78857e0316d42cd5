// SPDX-License-Identifier: Apache-2.0

import KafkaProtocol
import Primitives
import RecordBatch
import Shard
import StorageEngine

/// A consumer that reads one partition from its beginning, from the leader or a replica in its rack. With a
/// tier it also goes back now and then, to records that only the store has. So does a `read_committed` one of a focused
/// scene.
class KafkaReader: PartitionClient {
    fileprivate(set) var next = Offset.zero { didSet { frontier = max(frontier, next) } }
    /// The furthest that it has read.
    fileprivate var frontier = Offset.zero
    /// It returns to the frontier after so many fetches.
    private var backFetchCount = 0
    private var rewindsNext = false
    /// Tells the fetch that is under way from those before.
    private var fetchCount = 0
    private let rack: String
    /// Whether it has fetch sessions (KIP-227) like Java's consumer, or sends full fetches like librdkafka.
    private let isIncremental: Bool
    private var fetchSessions: [NodeID: SourceSession] = [:]
    /// A replica that the leader sent it to (KIP-392).
    private var preferred: NodeID?
    private static let passing: Set<ErrorCode> = [
        .notLeaderOrFollower, .unknownTopicOrPartition, .offsetNotAvailable, .fencedLeaderEpoch, .unknownLeaderEpoch,
        .kafkaStorageError, .leaderNotAvailable, .offsetOutOfRange, .corruptMessage,
    ]

    override init(number: Int64, partition: TopicPartition, scene: BrokersScene) {
        rack = scene.world.streams.workload.chance(1, in: 2) ? "rack\(scene.anyBroker())" : ""
        isIncremental = !number.isMultiple(of: 2)
        super.init(number: number, partition: partition, scene: scene)
    }

    fileprivate var readsCommitted: Bool { false }

    /// The records below this offset may be gone.
    fileprivate var deletableEnd: Offset { history.deletableEnd }

    var isRereading: Bool { rewindsNext || next < frontier }
    var isDone: Bool { next >= history.end && !isRereading }
    var missing: String { "\(process.address): \(next) of \(history.end) from \(preferred ?? leader ?? .none)" }

    func work() {
        let pause = world.streams.workload.span(.milliseconds(20), .milliseconds(300))
        world.after(isRereading && !world.isDisturbed ? pause / 20 : pause) { [weak self] in
            guard let self else { return }
            guard let leader else { return findLeader { [weak self] in self?.work() } }
            if scene.has(.tier) || readsCommitted && checker != nil { roam() }
            let asks = (!readsCommitted || checker != nil) && world.streams.workload.chance(1, in: 8)
            guard asks else { return fetch(from: preferred ?? leader) }
            if scene.has(.tier), world.streams.store.chance(1, in: 2) {
                askStart(of: leader)
            } else {
                askEnd(of: leader)
            }
        }
    }

    /// Has it read everything once more.
    func rewind() { rewindsNext = true }

    private func roam() {
        if rewindsNext {
            (next, backFetchCount, rewindsNext) = (deletableEnd, .max, false)
        } else if next < frontier {
            backFetchCount -= 1
            if backFetchCount <= 0 { next = frontier }
        } else if world.isDisturbed, deletableEnd < frontier, world.streams.store.chance(1, in: 10) {
            next = Offset(Int64(world.streams.store.number(in: Int(deletableEnd.rawValue)...Int(frontier.rawValue))))
            backFetchCount = 4
        }
    }

    fileprivate func log(at broker: NodeID) -> PartitionLog? {
        scene.id(of: partition).flatMap { scene.replica($0, at: broker) }?.log
    }

    private func failed() {
        if preferred == nil { leaderIsUnknown() }
        preferred = nil
        disconnect()
        work()
    }

    private func fetch(from broker: NodeID) {
        let sips = next < frontier && world.isDisturbed
        var request = FetchRequest(
            partition, from: next, byteCountMax: sips ? world.streams.store.pick([1, 3_000, 20_000]) : 100_000)
        request.rackID = rack
        request.isolationLevel = readsCommitted ? 1 : 0
        if isIncremental { fetchSessions[broker, default: SourceSession()].shorten(&request) }
        // A replica that is behind does not know of the offset yet.
        let held = log(at: broker).map { $0.logStartOffset..<$0.writtenOffset + 1 } ?? Offset.zero..<Offset.zero
        fetchCount += 1
        let number = fetchCount
        let session = session(to: broker)
        session.call(request, version: 12) { [weak self] response in
            guard let self else { return }
            guard let part = answer(in: response, of: broker) else { return failed() }
            took(part, at: broker, holding: held)
        }
        process.after(.seconds(3)) { [weak self] in
            if let self, number == fetchCount { session.end() }
        }
    }

    private func answer(in response: FetchResponse?, of broker: NodeID) -> FetchResponse.PartitionData? {
        guard isIncremental else { return response?.responses.first?.partitions.first }
        if let response, let answers = fetchSessions[broker]?.answers(in: response) { return answers.first ?? nil }
        fetchSessions[broker]?.restart()
        return nil
    }

    /// - Parameter held: The offsets that the broker's own log could serve when the fetch was sent.
    private func took(_ part: FetchResponse.PartitionData, at broker: NodeID, holding held: Range<Offset>) {
        fetchCount += 1
        let code = ErrorCode(rawValue: part.errorCode)
        guard code == ErrorCode.none else {
            world.check(
                code.map(Self.passing.contains) ?? false, "readers are refused for a reason",
                "\(process.address): code \(part.errorCode)")
            guard code == .offsetOutOfRange else { return failed() }
            world.check(
                next < deletableEnd || next >= held.upperBound || !scene.has(.tier),
                "no offset at or after the start is out of range", "\(partition): \(next) at broker \(broker), \(held)")
            // Only records that a client has asked to delete may be skipped.
            next = max(next, deletableEnd)
            return failed()
        }
        if part.preferredReadReplica >= 0 {
            preferred = NodeID(part.preferredReadReplica)
            return work()
        }
        if case .inline(let bytes) = part.records, !bytes.isEmpty {
            if next < held.lowerBound { world.tally.reach(.tierRead) }
            take(bytes, part, at: broker)
        }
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
                if checker?.isCompacted == false {
                    checker?.read((batch.header.nextOffset.rawValue, UInt64(batch.header.checksum)))
                }
                next = max(next, batch.header.nextOffset)
            }
        } catch { world.fail("readers get whole batches", "\(process.address): \(error)") }
    }

    /// ListOffsets: the end that is told covers all that this leader and those before have committed.
    fileprivate func askEnd(of broker: NodeID) {
        let floors = history.highWatermarks
        askOffset(at: -1, of: broker) { [unowned self] offset, epoch in
            history.told(end: offset, in: epoch, after: floors)
        }
    }

    /// Asks for the start, or for the first record by its time, which all records share.
    private func askStart(of broker: NodeID) {
        let isByTime = !scene.has(.compaction) && deletableEnd < frontier && world.streams.store.chance(1, in: 2)
        askOffset(at: isByTime ? 1_750_000_000_000 : -2, of: broker) { [unowned self] offset, _ in
            history.starts(at: offset, on: scene.address(broker))
        }
    }

    fileprivate func askOffset(at time: Int64, of broker: NodeID, found: @escaping (Offset, LeaderEpoch) -> Void) {
        var wanted = ListOffsetsRequest.ListOffsetsPartition()
        wanted.partitionIndex = partition.partition.rawValue
        wanted.timestamp = time
        var topic = ListOffsetsRequest.ListOffsetsTopic()
        topic.name = partition.topic
        topic.partitions = [wanted]
        var request = ListOffsetsRequest()
        (request.replicaID, request.isolationLevel) = (-1, readsCommitted ? 1 : 0)
        request.topics = [topic]
        ask(request, version: 7, of: broker) { [weak self] response in
            guard let self else { return }
            let part = response?.topics.first?.partitions.first
            if let part, part.errorCode == 0 {
                found(Offset(part.offset), LeaderEpoch(part.leaderEpoch))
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
    /// Where the batches begin that it has shown.
    private var shown: [Offset] = []

    init(output: PartitionIndex, ledger: TransactionLedger, scene: BrokersScene) {
        self.ledger = ledger
        super.init(number: 1500 + Int64(output.rawValue), partition: TransactionWorkload.output(output), scene: scene)
    }

    override fileprivate var readsCommitted: Bool { true }
    override fileprivate var deletableEnd: Offset { .zero }

    override fileprivate func askEnd(of broker: NodeID) {
        let floors = checker?.stableEnds ?? [:]
        askOffset(at: -1, of: broker) { [checker] in checker?.told(stable: $0, in: $1, after: floors) }
    }

    override fileprivate func take(_ bytes: SharedBytes, _ part: FetchResponse.PartitionData, at broker: NodeID) {
        let aborted = (part.abortedTransactions ?? []).map { (Offset($0.firstOffset), ProducerID($0.producerID)) }
        var visible: [Offset] = []
        let end = ledger.read(bytes, aborted: aborted, showingFrom: frontier) { header, isVisible in
            checker?.read(before: header.nextOffset.rawValue, isVisible: isVisible)
            guard !isVisible else { return visible.append(header.baseOffset) }
            let isTiered = header.baseOffset < log(at: broker)?.logStartOffset ?? .zero
            world.tally.reach(isTiered ? .abortedReadFromTier : .abortedBatchSkipped)
        }
        // The first batch may begin before the offset that was asked for.
        let again = next..<max(next, min(end, frontier))
        let (first, second) = (shown.filter(again.contains), visible.filter(again.contains))
        world.check(
            first == second && visible.allSatisfy { $0 >= next || shown.contains($0) },
            "a second reading shows the same transactions",
            "\(partition) from \(next) at broker \(broker): \(visible), not \(first)")
        shown += visible.filter { $0 >= frontier }
        next = max(next, end)
    }
}
