// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ControllerNode
internal import Metadata
internal import Primitives
internal import RecordBatch
internal import Settings
internal import ShareGroups
internal import StorageEngine

/// Copies the committed records that a topic's successor lacks to `TOPIC.unmirrored`, before a failback cuts them off.
///
/// After a failure it goes on from the last piece that was acknowledged, and a new leader begins again. So a record can
/// be saved twice, with the same headers.
final class TailSaver {
    /// Small, because the shard decompresses what it reads.
    private static let readByteCountMax = 256 << 10
    private static let retryMilliseconds: Int64 = 250

    private unowned let shard: BrokerShard
    private let leader: MirrorLeader
    private let handover: Handover
    private let end: Offset
    /// A compacted partition with a tail is copied anew, and its successor cannot send the records below this offset.
    private let historyEnd: Offset
    /// The first offset that was saved from that history.
    private var historyStart: Offset?
    private var next: Offset
    private var recordCount: Int64 = 0
    private var account: ReplicaAccount?
    /// When the next piece may begin. It is the distant future while one is under way.
    private var readyAt = Instant(nanoseconds: 0)
    private var partition: Partition { leader.partition }
    private var topic: String { Mirror.unmirroredName(of: partition.topic) }

    init(_ leader: MirrorLeader, after handover: Handover, on shard: BrokerShard) {
        // The cut would drop any record whose outcome is decided after this.
        let (stable, logEnd) = (leader.partition.lastStableOffset, leader.partition.log.logEndOffset)
        precondition(
            stable == logEnd, "\(leader.partition.folder) saves a tail that is final up to \(stable) of \(logEnd)")
        (self.leader, self.handover, self.shard) = (leader, handover, shard)
        (next, end) = (.zero, leader.partition.highWatermark)
        let compacts = leader.mirror.wasCompacted ?? leader.partition.settings.compacts
        let savesHistory = compacts && end > handover.stableEnd
        historyEnd = savesHistory ? min(handover.start ?? .zero, handover.stableEnd) : .zero
    }

    /// Starts on the next piece, unless one is under way.
    ///
    /// - Returns: What was saved, once that is all.
    func advance() -> ReplicaAccount? {
        guard account == nil, leader.isCurrent, shard.now >= readyAt else { return account }
        next = max(next, partition.startOffset)
        if next >= historyEnd { next = max(next, handover.stableEnd) }
        guard next < end else {
            do { account = try makeAccount() } catch { pause(because: "the log cannot be read: \(error)") }
            return account
        }
        readyAt = .distantFuture
        ReadBatches.read(of: partition, from: next, byteCountMax: Self.readByteCountMax, committed: true, on: shard) {
            [self] in
            guard leader.isCurrent else { return }
            switch $0 {
            case .success(let read): save(read)
            case .failure(let failure): pause(because: "the log cannot be read: \(failure)")
            }
        }
        return nil
    }

    private func save(_ read: ReadBatches) {
        guard let readEnd = read.spans.last?.offsets.upperBound else {
            return pause(because: "the records from offset \(next) on are not readable yet")
        }
        let records: [Record]
        do {
            records = try read.batches.filter { isUnmirrored($0) || $0.header.baseOffset < historyEnd }.flatMap {
                batch in
                try shard.codecs.records(of: batch).filter {
                    $0.offset >= next && ($0.offset < historyEnd || isUnmirrored(batch))
                }
            }
        } catch {
            return pause(because: "a batch after offset \(next) cannot be decoded")
        }
        guard let first = records.first else { return saved(0, upTo: readEnd) }
        if first.offset < historyEnd { historyStart = historyStart ?? first.offset }
        guard shard.image.topic(named: topic) != nil else { return createTopic() }
        var batches = DeadLetterBatches(at: shard.wallClock)
        for record in records { batches.add(labelled(record), using: shard.codecs.compressor) }
        shard.deadLetters.store(
            batches.finish(using: shard.codecs.compressor), in: topic, from: partition.id, along: .unmirrored, for: nil,
            as: leader.principal
        ) { [self] failure in
            if let failure {
                pause(because: "topic '\(topic)' \(failure.reason)")
            } else {
                saved(records.count, upTo: readEnd)
            }
        }
    }

    private func isUnmirrored(_ batch: Batch) -> Bool {
        let header = batch.header
        return !handover.includes(batchAt: header.baseOffset, of: header.isTransactional ? header.producerID : nil)
    }

    private func labelled(_ record: Record) -> Record {
        let fields = [
            ("partition", "\(partition.id.index)"), ("offset", "\(record.offset)"),
            ("timestamp", "\(record.timestamp.rawValue)"), ("generation", "\(leader.mirror.generation)"),
        ]
        var copy = record
        copy.headers += fields.map { RecordHeader(key: SharedBytes("__unmirrored.\($0)"), value: SharedBytes($1)) }
        return copy
    }

    private func saved(_ count: Int, upTo offset: Offset) {
        precondition(readyAt == .distantFuture, "\(partition.folder) has saved a piece up to \(offset) twice")
        (next, recordCount, readyAt) = (offset, recordCount + Int64(count), shard.now)
        leader.note(nil)
        shard.schedule(afterMilliseconds: 0) { [self] in _ = advance() }
    }

    private func pause(because reason: String) {
        readyAt = shard.now.advanced(byMilliseconds: Self.retryMilliseconds)
        leader.note(MirrorFault(.notWritable, "the failback cannot save the unmirrored records: \(reason)"))
    }

    /// The topic keeps its records until somebody deletes them, and personal data in it stays under the same rules.
    private func createTopic() {
        guard let original = shard.image.topic(partition.id.topic) else { return }
        var configs = shard.image.protection(of: original.name).settings
        configs["cleanup.policy"] = "delete"
        (configs["retention.ms"], configs["retention.bytes"]) = ("-1", "-1")
        // The broker that saves and the one that stores may disagree about the time.
        configs["message.timestamp.before.max.ms"] = "\(Int64.max)"
        configs["message.timestamp.after.max.ms"] = "\(Int64.max)"
        configs["max.message.bytes"] = "\(DeadLetterWriter.deadLetterByteCountMax)"
        let replicaCount = original.partitions[0].replicas.count
        let new = NewTopic(
            name: topic, partitionCount: 1,
            replicationFactor: Int16(min(replicaCount, shard.image.brokers().count(where: \.isActive))),
            configs: configs.sorted { $0.key < $1.key }.map { NewTopic.Config(name: $0.key, value: $0.value) })
        shard.command(CreateTopics([new], ignoresPolicies: true)) { [self] result in
            switch result.map(\.first) {
            case .success(.failure(let refusal)) where shard.image.topic(named: topic) == nil:
                pause(because: "topic '\(topic)' cannot be created: \(refusal)")
            case .failure(let refusal): pause(because: "topic '\(topic)' cannot be created: \(refusal)")
            case .success: readyAt = shard.now
            }
        }
    }

    private func makeAccount() throws(DiskFault) -> ReplicaAccount {
        let start = min(handover.stableEnd, end)
        var account = try partition.account(from: max(start, partition.log.logStartOffset), on: shard.disk)
        (account.from, account.end, account.recordCount) = (historyStart ?? start, end, recordCount)
        return account
    }
}
