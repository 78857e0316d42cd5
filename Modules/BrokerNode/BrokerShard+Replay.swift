// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
internal import Metadata
internal import Primitives
internal import RecordBatch
internal import StorageEngine
internal import Transport
internal import WireProtocol

extension BrokerShard {
    /// Before a piece that could not be read is tried again; doubles.
    private static let replayPauseMillisecondsMin: Int64 = 50
    private static let replayPauseMillisecondsMax: Int64 = 5_000
    /// How long another replica may take to give a piece.
    private static let replayAnswerMilliseconds: Int64 = 5_000

    /// Hands out the batches of a partition that this shard leads, from its log start to its end, a piece a turn of the loop:
    /// loading one partition must not hold up the shard. What cannot be read is tried again: the disk may give it later, or
    /// another replica has it. What none has is passed over: what it said of some keys must not stop all others.
    ///
    /// - Parameters:
    ///   - isWanted: Asked before each piece; the replay ends, without `done`, when it is not.
    ///   - take: Throws for a batch that makes no sense.
    ///   - done: All that was replayed is committed: what is not yet could be gone with this leader.
    func replay(
        _ partition: Partition, while isWanted: @escaping () -> Bool, _ take: @escaping (Batch) throws -> Void,
        then done: @escaping () -> Void
    ) {
        replayPiece(
            LogReplay(partition: partition, isWanted: isWanted, take: take, done: done),
            at: partition.log.logStartOffset)
    }

    private func replayPiece(
        _ replay: LogReplay, at offset: Offset, pauseMilliseconds: Int64 = replayPauseMillisecondsMin
    ) {
        let partition = replay.partition
        guard replay.isWanted() else { return }
        guard offset < partition.log.writtenOffset else { return finishWhenCommitted(replay) }
        readForReplay(partition, from: offset) { [weak self] result in
            guard let self, replay.isWanted() else { return }
            switch result {
            case .success(let bytes):
                let next = replay.replayBatches(bytes, from: offset, on: self)
                if next > offset {
                    schedule(afterMilliseconds: 0) { [weak self] in self?.replayPiece(replay, at: next) }
                    return
                }
            case .failure(.damaged(let damage)) where damage.offsets.contains(offset):
                return replayLost(LostRecords(offset..<damage.offsets.upperBound, of: replay, on: self)) {
                    [weak self] in
                    self?.replayLater(replay, at: offset, pauseMilliseconds)
                }
            case .failure(.disk(let fault)) where fault.isUnreadable:
                // How much, nobody knows; and the disk may give it yet.
                var lost = LostRecords(offset..<partition.log.writtenOffset, of: replay, on: self)
                lost.mayComeBack = true
                return replayLost(lost) { [weak self] in self?.replayLater(replay, at: offset, pauseMilliseconds) }
            case .failure(let failure):
                logger.error(
                    "\(partition.folder) cannot be replayed from offset \(offset): \(failure)", limitedBy: "replay")
            }
            replayLater(replay, at: offset, pauseMilliseconds)
        }
    }

    private func replayLater(_ replay: LogReplay, at offset: Offset, _ pauseMilliseconds: Int64) {
        schedule(afterMilliseconds: pauseMilliseconds) { [weak self] in
            self?.replayPiece(
                replay, at: offset, pauseMilliseconds: min(2 * pauseMilliseconds, Self.replayPauseMillisecondsMax))
        }
    }

    /// Goes on with what other replicas have in the place of records that this one cannot read; it need not fit there, as a mend
    /// has to. What none of them has is passed over.
    ///
    /// - Parameter retry: Called when the records may come back.
    private func replayLost(_ lost: LostRecords, retry: @escaping () -> Void) {
        let partition = lost.replay.partition
        guard let peer = lost.peers.first else {
            guard !lost.mayComeBack else { return retry() }
            logger.error("\(partition.folder): no replica has offsets \(lost.missing): what they said is forgotten")
            return replayPiece(lost.replay, at: lost.missing.upperBound)
        }
        fetchLog(
            of: partition.id, from: peer, lost.offsets, byteCountMax: RangeRepair.pieceByteCountMax,
            withinMilliseconds: Self.replayAnswerMilliseconds
        ) { [weak self] answer in
            guard let self, lost.replay.isWanted() else { return }
            var lost = lost
            if let run = lost.accept(answer) {
                let next = min(
                    lost.replay.replayBatches(run, from: lost.offsets.lowerBound, on: self), lost.offsets.upperBound)
                if next > lost.offsets.lowerBound { return replayPiece(lost.replay, at: next) }
            }
            replayLost(lost, retry: retry)
        }
    }

    private func finishWhenCommitted(_ replay: LogReplay) {
        replay.partition.awaitRecoveredEnd { isReached in
            if isReached, replay.isWanted() { replay.done() }
        }
        markAwaited(replay.partition)
    }
}

/// Records that a replay needs and this replica cannot read, and who may have them.
private struct LostRecords {
    let replay: LogReplay
    let offsets: Range<Offset>
    /// Those that have not been asked.
    private(set) var peers: ArraySlice<NodeID>
    /// What nobody has of them so far: from there on somebody can go on.
    private(set) var missing: Range<Offset>
    /// One that did not answer may have them.
    var mayComeBack = false

    init(_ offsets: Range<Offset>, of replay: LogReplay, on shard: BrokerShard) {
        (self.replay, self.offsets, missing) = (replay, offsets, offsets)
        let replicas = shard.image.partition(replay.partition.id)?.replicas ?? []
        peers = replicas.filter { $0 != shard.node.id }[...]
    }

    /// Takes what the next peer says: its batches, if they belong here.
    mutating func accept(_ answer: Result<ReplicaAnswerBytes, RPCError>) -> SharedBytes? {
        peers.removeFirst()
        guard case .success(let answer) = answer else {
            mayComeBack = true
            return nil
        }
        switch answer.response.outcome {
        case .given:
            let run = BatchRun(answer.batches).ending(before: offsets.upperBound).bytes
            return isHistory(run) ? run : nil
        case .damaged: end(at: answer.response.nextOffset)
        case .outOfRange: end(at: answer.response.logStartOffset)
        case .notHere, .unspecified: mayComeBack = true
        }
        return nil
    }

    private mutating func end(at offset: Offset) {
        guard offset > missing.lowerBound, offset < missing.upperBound else { return }
        missing = missing.lowerBound..<offset
    }

    /// Whether batches are whole, and of epochs that can stand here: then they are the same records. Where an epoch begins inside
    /// of what is damaged, this log need not know.
    private func isHistory(_ bytes: SharedBytes) -> Bool {
        let log = replay.partition.log
        var epoch = offsets.lowerBound > log.logStartOffset ? log.epoch(of: offsets.lowerBound - 1) : .none
        let last = offsets.upperBound < log.writtenOffset ? log.epoch(of: offsets.upperBound) : log.latestEpoch
        var batches = Batches(bytes)
        do {
            while let batch = try batches.next() {
                guard batch.header.partitionLeaderEpoch >= epoch, batch.header.partitionLeaderEpoch <= last else {
                    return false
                }
                epoch = batch.header.partitionLeaderEpoch
                try batch.verifyChecksum()
            }
            return true
        } catch { return false }
    }
}

/// A replay that is under way.
private struct LogReplay {
    let partition: Partition
    let isWanted: () -> Bool
    let take: (Batch) throws -> Void
    let done: () -> Void

    /// - Returns: the offset after what could be read.
    func replayBatches(_ bytes: SharedBytes, from offset: Offset, on shard: BrokerShard) -> Offset {
        var next = offset
        var batches = Batches(bytes)
        do {
            while let batch = try batches.next() {
                try take(batch)
                next = batch.header.nextOffset
            }
        } catch {
            shard.logger.error(
                "\(partition.folder) holds records that cannot be read at offset \(next): \(error)", limitedBy: "replay"
            )
        }
        return next
    }
}
