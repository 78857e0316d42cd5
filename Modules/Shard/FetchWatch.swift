// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// The part of a long poll that runs on one shard. It reads that shard's partitions and reports the result. If that is
/// too little for a response, it reads and reports again whenever one of them moves.
///
/// So a record costs a waiting consumer one message between shards, and the other shards' results stay valid.
package final class FetchWatch {
    package typealias Outcome = Result<PartitionRead, ReadFailure>

    package struct Terms: Sendable {
        package let asked: [(address: ResolvedPartition, target: FetchTarget)]
        let reader: RecordReader
        let byteCountMin: Int
        let byteCountMax: Int
        /// The client's quota of processing time, if the caller does not charge the work itself.
        let rate: SharedRate?

        package init(
            asked: [(address: ResolvedPartition, target: FetchTarget)], reader: RecordReader, byteCountMin: Int,
            byteCountMax: Int, rate: SharedRate?
        ) {
            (self.asked, self.reader, self.rate) = (asked, reader, rate)
            (self.byteCountMin, self.byteCountMax) = (byteCountMin, byteCountMax)
        }
    }

    package struct Report: Sendable {
        /// In the order of `Terms.asked`.
        package let outcomes: [Outcome]
        /// Whether the response must be sent without waiting for more records.
        package let isFinal: Bool
        /// The id for `BrokerShard.unwatch`, while more reports may follow.
        package let watch: UInt64?
    }

    private let shard: BrokerShard
    private let terms: Terms
    private let report: (Report) -> Void
    private var watch: UInt64?
    /// Whether a read is scheduled or in progress.
    private var isBusy = false
    private var mustReadAgain = false
    private var isOver = false

    package init(on shard: BrokerShard, _ terms: Terms, report: @escaping (Report) -> Void) {
        self.shard = shard
        self.terms = terms
        self.report = report
    }

    package func read() {
        (isBusy, mustReadAgain) = (true, false)
        shard.charging(terms.rate) {
            shard.readAll(terms.asked, for: terms.reader, byteCountMax: terms.byteCountMax) { [self] in decide($0) }
        }
    }

    private func decide(_ outcomes: [Outcome]) {
        isBusy = false
        let isFinal =
            shard.isDraining || shard.now >= terms.reader.deadline || outcomes.contains(where: \.endsLongPoll)
            || outcomes.reduce(0) { $0 + $1.recordByteCount } >= terms.byteCountMin
        if isFinal {
            isOver = true
            if let watch = watch.take() { shard.unwatch(watch, terms.asked.compactMap(\.address.id)) }
        } else if watch == nil {
            begin(after: outcomes)
        } else if mustReadAgain {
            wake()
        }
        report(Report(outcomes: outcomes, isFinal: isFinal, watch: watch))
    }

    private func begin(after outcomes: [Outcome]) {
        let (id, readsCommitted) = (shard.nextWatch(), terms.reader.readsCommitted)
        watch = id
        let wake = { [self] in self.wake() }
        for (asked, outcome) in zip(terms.asked, outcomes) {
            // The partitions may have changed while the device was read.
            guard let partition = asked.address.id.flatMap({ shard.partitions[$0] }), case .success(let read) = outcome
            else {
                wake()
                continue
            }
            partition.watch(id, readsCommitted: readsCommitted, wake: wake)
            let hasMoved =
                readsCommitted
                ? partition.lastStableOffset > read.lastStableOffset : partition.highWatermark > read.highWatermark
            let hasArrived = read.awaitsStore && shard.tierReader.isLoaded(asked.target.fetchOffset, of: partition.id)
            if hasMoved || hasArrived { wake() } else { shard.markAwaited(partition) }
        }
    }

    /// Reads at the end of the round, when the other partitions that one durable write has moved are readable too.
    private func wake() {
        guard !isOver else { return }
        guard !isBusy else { return mustReadAgain = true }
        isBusy = true
        shard.wokenWatches.append(self)
    }
}

extension BrokerShard {
    package func unwatch(_ watch: UInt64, _ watched: [PartitionID]) {
        for id in watched { partitions[id]?.unwatch(watch) }
    }

    /// Reads the partitions in order until `byteCountMax` is used up. The remaining ones report only their offsets.
    fileprivate func readAll(
        _ asked: [(address: ResolvedPartition, target: FetchTarget)], for reader: RecordReader, byteCountMax: Int,
        reply: @escaping ([FetchWatch.Outcome]) -> Void
    ) {
        var outcomes: [FetchWatch.Outcome] = []
        outcomes.reserveCapacity(asked.count)
        readNext(asked, for: reader, byteCountLeft: byteCountMax, isFirst: true, outcomes, reply: reply)
    }

    private func readNext(
        _ asked: [(address: ResolvedPartition, target: FetchTarget)], for reader: RecordReader, byteCountLeft: Int,
        isFirst: Bool, _ outcomes: [FetchWatch.Outcome], reply: @escaping ([FetchWatch.Outcome]) -> Void
    ) {
        var outcomes = outcomes
        var byteCountLeft = byteCountLeft
        var isFirst = isFirst
        while outcomes.count < asked.count {
            let (address, target) = asked[outcomes.count]
            guard case .known(let id) = address else {
                outcomes.append(.failure(ReadFailure(address)))
                continue
            }
            guard let partition = partitions[id] else {
                // The partition exists, but this broker no longer has a replica of it.
                outcomes.append(.failure(.notLeader))
                continue
            }
            var immediate: FetchWatch.Outcome?
            var isImmediate = true
            read(
                partition, target, for: reader, byteCountMax: min(target.byteCountMax, byteCountLeft),
                minOneBatch: isFirst
            ) { [self] outcome in
                if isImmediate {
                    immediate = outcome
                } else {
                    // The read had to wait for the device, so resume the loop from here.
                    let found = outcome.recordByteCount
                    readNext(
                        asked, for: reader, byteCountLeft: max(0, byteCountLeft - found),
                        isFirst: isFirst && found == 0, outcomes + [outcome], reply: reply)
                }
            }
            isImmediate = false
            guard let outcome = immediate else { return }
            byteCountLeft = max(0, byteCountLeft - outcome.recordByteCount)
            isFirst = isFirst && outcome.recordByteCount == 0
            outcomes.append(outcome)
        }
        reply(outcomes)
    }
}

extension ReadFailure {
    /// The failure for a partition that could not be resolved.
    fileprivate init(_ address: ResolvedPartition) {
        switch address {
        case .known(let id): preconditionFailure("partition \(id) can be read")
        case .unknownPartition: self = .unknownPartition
        case .unknownTopicID: self = .unknownTopicID
        case .refused(let code): self = .unauthorized(code)
        }
    }
}

extension Result where Success == PartitionRead, Failure == ReadFailure {
    package var recordByteCount: Int {
        if case .success(let read) = self { return read.records.byteCount }
        return 0
    }

    /// Whether the client must learn of this outcome at once: a failure, a divergence or a nearer replica.
    fileprivate var endsLongPoll: Bool {
        guard case .success(let read) = self else { return true }
        return read.divergence != nil || read.preferredReplica != nil
    }
}
