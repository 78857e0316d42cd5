// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Replication
internal import StorageEngine
internal import WireProtocol

// Conversions between the types of the replication core and the frames of `Replicas.push`.

/// Builds a frame for a follower.
struct AppendFrameBuilder {
    private var frame = Replicas.AppendFrame()
    private var runs: [SharedBytes] = []
    /// Record bytes so far, including those that the frame only refers to.
    private(set) var byteCount = 0
    /// The number of truncation orders so far.
    private(set) var discardCount = 0

    var isEmpty: Bool { frame.partitions.isEmpty }
    var partitionCount: Int { frame.partitions.count }
    var payload: Payload { Payload(frame, attachments: runs) }

    mutating func add(_ header: AppendHeader, of partition: Partition, _ run: WrittenBatches.Run? = nil) {
        var append = Replicas.PartitionAppend(header, of: partition.id, byteCount: run?.byteCount ?? 0)
        append.compaction = partition.compactionState
        frame.partitions.append(append)
        if header.order.dropsRecords { discardCount += 1 }
        guard let run else { return }
        runs += run.pieces
        byteCount += run.byteCount
    }

    /// Adds batches whose objects the follower has loaded from the store.
    mutating func add(_ header: AppendHeader, of partition: Partition, _ pieces: [RelayBacklog.Piece]) {
        let place = frame.partitions.count
        add(header, of: partition)
        for piece in pieces {
            var splice = Replicas.Splice()
            splice.place = Int32(place)
            splice.attachedByteCount = Int32(piece.stamp.count)
            splice.object = piece.rest.object
            splice.position = Int32(piece.rest.position)
            splice.byteCount = Int32(piece.rest.byteCount)
            frame.splices.append(splice)
            frame.partitions[place].byteCount += splice.attachedByteCount
            if !piece.stamp.isEmpty { runs.append(piece.stamp) }
            byteCount += piece.byteCount
        }
    }

    /// Adds a snapshot of producers to the latest order.
    mutating func attach(producers: SharedBytes) {
        frame.partitions[frame.partitions.count - 1].producers = producers
        byteCount += producers.count
    }
}

/// One partition of a frame as it arrived.
struct ReceivedAppend: Sendable {
    let partition: PartitionID
    let header: AppendHeader
    let batches: SharedBytes
    /// With an order to restart in a tiered partition, the snapshot of the producers before the new start.
    let producers: SharedBytes?
    let compaction: Replicas.CompactionState?

    /// - Returns: Also the answers for the partitions whose relay objects this broker no longer has.
    /// - Throws: If the message is malformed or its byte counts do not match the attachment.
    static func decode(
        _ payload: Payload, on shard: BrokerShard
    ) throws(DecodeError) -> (appends: [ReceivedAppend], misses: [ReplicaAnswer]) {
        let frame: Replicas.AppendFrame = try payload.decoded()
        let runs = try frame.batches(in: payload.attachment)
        var appends: [ReceivedAppend] = []
        appends.reserveCapacity(frame.partitions.count)
        var misses: [ReplicaAnswer] = []
        var spliced = SplicedBatches(frame.splices)
        for (place, partition) in frame.partitions.enumerated() {
            let id = PartitionID(topic: partition.topicID, index: partition.partitionIndex)
            guard let batches = try spliced.batches(at: place, attached: runs[place], on: shard) else {
                misses.append(ReplicaAnswer(partition: id, leaderEpoch: partition.leaderEpoch, answer: .failed))
                continue
            }
            appends.append(
                ReceivedAppend(
                    partition: id, header: try AppendHeader(partition), batches: batches,
                    producers: partition.producers,
                    compaction: partition.compaction))
        }
        guard spliced.isFinished else { throw DecodeError(.invalidValue(Int64(frame.splices.count)), at: 0) }
        return (appends, misses)
    }
}

extension Offset {
    fileprivate var isPossible: Bool { self >= .zero && self <= PartitionLog.offsetMax }

    fileprivate func check() throws(DecodeError) {
        guard isPossible else { throw DecodeError(.invalidValue(rawValue), at: 0) }
    }
}

/// What a follower says about one partition.
struct ReplicaAnswer: Sendable {
    package let partition: PartitionID
    /// The leader epoch of the append being answered.
    let leaderEpoch: LeaderEpoch
    let answer: AppendAnswer
}

extension Replicas.PartitionAppend {
    fileprivate init(_ header: AppendHeader, of partition: PartitionID, byteCount: Int) {
        self.init()
        topicID = partition.topic
        partitionIndex = partition.index
        leaderEpoch = header.leaderEpoch
        previousOffset = header.previous.offset
        previousEpoch = header.previous.epoch
        highWatermark = header.highWatermark
        logStartOffset = header.logStart
        self.byteCount = Int32(byteCount)
        switch header.order {
        case .append: order = .append
        case .compare: order = .compare
        case .cut(let target, let ending):
            order = .cut
            (targetOffset, targetEpoch) = (target.offset, target.epoch)
            (endingOffset, endingEpoch) = (ending.offset, ending.epoch)
        case .restart(let offset, let ending):
            order = .restart
            targetOffset = offset
            (endingOffset, endingEpoch) = (ending.offset, ending.epoch)
        }
    }
}

extension AppendHeader {
    fileprivate init(_ append: Replicas.PartitionAppend) throws(DecodeError) {
        try append.previousOffset.check()
        try append.highWatermark.check()
        try append.logStartOffset.check()
        try append.targetOffset.check()
        try append.endingOffset.check()
        let ending = OffsetAndEpoch(append.endingOffset, append.endingEpoch)
        let order: AppendOrder
        switch append.order {
        case .append: order = .append
        case .compare: order = .compare
        case .cut: order = .cut(to: OffsetAndEpoch(append.targetOffset, append.targetEpoch), ifEnding: ending)
        case .restart: order = .restart(at: append.targetOffset, ifEnding: ending)
        case .unspecified: throw DecodeError(.invalidValue(Int64(append.order.rawValue)), at: 0)
        }
        self.init(
            leaderEpoch: append.leaderEpoch, previous: OffsetAndEpoch(append.previousOffset, append.previousEpoch),
            order: order, highWatermark: append.highWatermark, logStart: append.logStartOffset)
    }
}

extension Replicas.AppendFrameReply {
    init(_ answers: [ReplicaAnswer], brokerEpoch: BrokerEpochNumber) {
        self.init()
        self.brokerEpoch = brokerEpoch
        partitions = answers.map(Replicas.PartitionAnswer.init)
    }

    /// The follower's answer for each partition.
    var answers: [ReplicaAnswer] { partitions.map(ReplicaAnswer.init) }
}

/// A broker epoch as it is sent on the wire.
typealias BrokerEpochNumber = Int64

extension Replicas.PartitionAnswer {
    fileprivate init(_ answer: ReplicaAnswer) {
        self.init()
        topicID = answer.partition.topic
        partitionIndex = answer.partition.index
        leaderEpoch = answer.leaderEpoch
        switch answer.answer {
        case .accepted(let logEnd, let durableEnd, let logStart):
            outcome = .accepted
            logStartOffset = logStart
            (logEndOffset, durableEndOffset) = (logEnd, durableEnd)
        case .diverged(let status):
            outcome = .diverged
            logStartOffset = status.logStart
            (logEndOffset, durableEndOffset) = (status.logEnd, status.durableEnd)
            epoch = status.lastEpoch
        case .fenced(let current):
            outcome = .fenced
            epoch = current
        case .notHere: outcome = .notHere
        case .failed: outcome = .failed
        case .conflict(let offset): (outcome, logEndOffset) = (.conflict, offset)
        }
    }
}

extension ReplicaAnswer {
    fileprivate init(_ answer: Replicas.PartitionAnswer) {
        partition = PartitionID(topic: answer.topicID, index: answer.partitionIndex)
        leaderEpoch = answer.leaderEpoch
        guard answer.logStartOffset.isPossible, answer.logEndOffset.isPossible, answer.durableEndOffset.isPossible
        else {
            self.answer = .failed
            return
        }
        switch answer.outcome {
        case .accepted:
            self.answer = .accepted(
                logEnd: answer.logEndOffset, durableEnd: answer.durableEndOffset, logStart: answer.logStartOffset)
        case .diverged:
            self.answer = .diverged(
                ReplicaStatus(
                    logStart: answer.logStartOffset, logEnd: answer.logEndOffset,
                    durableEnd: answer.durableEndOffset, lastEpoch: answer.epoch))
        case .fenced: self.answer = .fenced(current: answer.epoch)
        case .notHere: self.answer = .notHere
        case .conflict: self.answer = .conflict(from: answer.logEndOffset)
        case .failed, .unspecified: self.answer = .failed
        }
    }
}
