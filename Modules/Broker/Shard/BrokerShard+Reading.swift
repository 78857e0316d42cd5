// SPDX-License-Identifier: Apache-2.0

internal import Metadata
package import Primitives
internal import Replication
internal import Settings
package import StorageEngine
internal import Tiering
internal import Transport

/// What one shard has read from its logs.
package struct ReadCounters: Sendable {
    /// Record bytes that were copied from the page cache, left in it for `sendfile`, and read from the device.
    package internal(set) var cachedByteCount: UInt64 = 0
    package internal(set) var sendfileByteCount: UInt64 = 0
    package internal(set) var coldByteCount: UInt64 = 0
    package internal(set) var failureCount: UInt64 = 0
}

extension BrokerShard {
    /// Reads below this size are copied from the page cache: a `sendfile` of its own would cost more.
    static let copiedByteCountMax = 16 << 10
    /// Most bytes that one read from the device asks for; more come with the next fetch.
    static let coldByteCountMax = 1 << 20
    /// The pause before a read is retried that failed because the memory for reads was used up.
    private static let busyDiskMilliseconds: Int64 = 5
    /// The retry limit for reads without a deadline. It is below the clients' request timeout.
    private static let busyDiskMillisecondsMax: Int64 = 10_000

    /// Reads the batches of one partition from `target.fetchOffset` on.
    ///
    /// The reply comes in this round when all is in the page cache, else when the device has answered. It never waits
    /// for the object store: the result is empty, and the partition's watchers are woken when the batches have arrived.
    func read(
        _ partition: Partition, _ target: FetchTarget, for reader: RecordReader = .ofLeader, byteCountMax: Int,
        minOneBatch: Bool, reply: @escaping (Result<PartitionRead, ReadFailure>) -> Void
    ) {
        // Until its log is known to be a prefix of the leader's, a follower may hold records that an unclean election
        // discarded.
        guard partition.isLeader || partition.isMatched && !isFaulty else { return reply(.failure(.notLeader)) }
        if let failure = partition.readFailure(in: target.currentLeaderEpoch, mustLead: !reader.mayReadFollower) {
            return reply(.failure(failure))
        }
        var read = PartitionRead(
            highWatermark: partition.highWatermark, lastStableOffset: partition.lastStableOffset,
            logStartOffset: partition.startOffset)
        if let divergence = divergence(of: target, in: partition) {
            read.divergence = divergence
            return reply(.success(read))
        }
        if let replica = nearerReplica(of: partition, holding: target.fetchOffset, to: reader) {
            read.preferredReplica = replica
            replicator.hasFollowerReaders = true
            return reply(.success(read))
        }
        // A follower learns of commits after the leader, so an offset that it has above its high watermark is not an
        // error.
        if !partition.isLeader, target.fetchOffset > partition.highWatermark {
            let isHeld = target.fetchOffset <= partition.log.logEndOffset
            return reply(isHeld ? .success(read) : .failure(.offsetNotAvailable))
        }
        if let start = partition.tier.pointer?.start {
            // The start can pass records that the log still has.
            guard target.fetchOffset >= start else {
                return reply(.failure(.log(.offsetOutOfRange(logStart: start, logEnd: partition.log.writtenOffset))))
            }
            if target.fetchOffset >= partition.log.logStartOffset {
                tierReader.leave(at: target.fetchOffset, of: partition.id)
            }
        }
        // A consumer that waits has read to the end of most of its partitions, and a full response takes no more.
        if target.fetchOffset == read.highWatermark || byteCountMax == 0 && !minOneBatch,
            partition.inspectLog({ $0.isReadable(at: target.fetchOffset) })
        {
            return reply(.success(read))
        }
        guard !erasureHold.withholds(partition.id.topic) else { return reply(.failure(.offsetNotAvailable)) }
        let filter = erasureFilter.isEmpty ? nil : erasureFilter.filter(of: partition.id, from: target.fetchOffset)
        if filter == nil,
            maybeAddTail(to: &read, of: partition, target.fetchOffset, reader, room: byteCountMax, minOneBatch)
        {
            return reply(.success(read))
        }
        var request = LocatedRead(
            partition: partition, target: target, reader: reader, byteCountMax: byteCountMax, minOneBatch: minOneBatch,
            read: read)
        guard let filter else { return locate(request, reply: reply) }
        (request.reader.needsBytes, request.byteCountMax) = (true, min(byteCountMax, ErasureFilter.byteCountMax))
        locate(request) { reply($0.flatMap(filter)) }
    }

    /// Serves a consumer that lacks only the latest appends, from the journal's memory or the log's write buffer.
    private func maybeAddTail(
        to read: inout PartitionRead, of partition: Partition, _ start: Offset, _ reader: RecordReader, room: Int,
        _ minOneBatch: Bool
    ) -> Bool {
        let end = reader.readsCommitted ? read.lastStableOffset : read.highWatermark
        let found = partition.inspectLog { log -> (bytes: SharedBytes, nextOffset: Offset)? in
            guard let bytes = log.tailBatches(from: start, to: end), bytes.count <= room,
                !reader.takesFiles || bytes.count <= Self.copiedByteCountMax
            else { return log.bufferedBatches(from: start, byteCountMax: room, below: end, minOneBatch: minOneBatch) }
            return (bytes, end)
        }
        guard let (bytes, next) = found else { return false }
        guard !bytes.isEmpty else { return true }
        if reader.readsCommitted {
            // After a refusal, the ordinary lookup meets it again and reports it.
            let aborted = partition.withLog { log in
                log.decidedEnd(from: start, below: next) == next
                    ? try? log.abortedTransactions(from: start, to: next, on: disk) : nil
            }
            guard let aborted else { return false }
            read.abortedTransactions = aborted
        }
        (read.records, read.nextOffset) = (.bytes(bytes), next)
        count(read.records, from: start, to: next, of: partition)
        return true
    }

    private struct LocatedRead {
        let partition: Partition
        let target: FetchTarget
        var reader: RecordReader
        var byteCountMax: Int
        let minOneBatch: Bool
        var read: PartitionRead
        /// How many more times the read is retried after it finds damaged bytes.
        var attemptsLeft = 8

        var bound: Offset { reader.readsCommitted ? read.lastStableOffset : read.highWatermark }
    }

    private func locate(_ request: LocatedRead, reply: @escaping (Result<PartitionRead, ReadFailure>) -> Void) {
        let lookUp = { [self] (disk: any Disk) throws(ReadRefusal) in try located(request, on: disk) }
        warming(request.partition, until: request.reader.deadline, lookUp) { [self] found in
            switch found {
            case .success(.here(let records, let nextOffset, let aborted)):
                var read = request.read
                (read.records, read.nextOffset, read.abortedTransactions) = (records, nextOffset, aborted)
                count(records, from: request.target.fetchOffset, to: nextOffset, of: request.partition)
                reply(.success(read))
            case .success(.cold(let slice, let aborted)):
                var request = request
                request.read.abortedTransactions = aborted
                readCold(slice, for: request, reply: reply)
            case .failure(let refusal): fail(request, refusal, reply: reply)
            }
        }
    }

    private func fail(
        _ request: LocatedRead, _ refusal: ReadRefusal, reply: (Result<PartitionRead, ReadFailure>) -> Void
    ) {
        if request.partition.isTiered, let read = readTier(request, after: refusal) { return reply(.success(read)) }
        guard case .disk(let fault) = refusal, fault.isTemporary else { return reply(.failure(.log(refusal))) }
        // The disk is busy, not broken. The client gets an empty result and fetches again.
        var read = request.read
        read.abortedTransactions = []
        reply(.success(read))
    }

    /// Serves from the tier what the log has freed or cannot read. Returns nil if the log's refusal stands.
    private func readTier(_ request: LocatedRead, after refusal: ReadRefusal) -> PartitionRead? {
        let (partition, offset) = (request.partition, request.target.fetchOffset)
        var read = request.read
        read.abortedTransactions = []
        guard partition.tierHolds(offset) else {
            // A follower can learn of a new local start before it gets the pointer that has allowed it.
            let isPastPointer = offset >= partition.tier.pointer?.end ?? .zero && offset < partition.log.logStartOffset
            return isPastPointer && (!partition.isLeader || offset >= partition.startOffset) ? read : nil
        }
        if case .closed = refusal { return nil }
        if case .disk(let fault) = refusal, fault.isTemporary { return nil }
        guard let batches = tierReader.batches(at: offset, of: partition, isConsumer: true) else { return read }
        let run = batches.read(
            from: offset, below: request.bound, byteCountMax: request.byteCountMax, minOneBatch: request.minOneBatch)
        guard let run else { return read }
        (read.records, read.nextOffset) = (.bytes(run.bytes), run.nextOffset)
        if request.reader.readsCommitted { read.abortedTransactions = run.aborted }
        partition.traffic.fetchedByteCount += UInt64(run.bytes.count)
        return read
    }

    private func count(_ records: FetchedRecords, from start: Offset, to next: Offset, of partition: Partition) {
        let byteCount = UInt64(records.byteCount)
        if byteCount > 0 {
            let fetch = ServedBatches.Fetch(start: start, next: next, byteCount: records.byteCount)
            partition.damage.lastServed = ServedBatches(fetch, after: partition.damage.lastServed)
        }
        partition.traffic.fetchedByteCount += byteCount
        switch records {
        case .none: break
        case .bytes: metrics.reads.cachedByteCount += byteCount
        case .file: metrics.reads.sendfileByteCount += byteCount
        }
    }

    private enum Located {
        case here(FetchedRecords, nextOffset: Offset, [AbortedTransaction])
        case cold(LogSlice, [AbortedTransaction])

        static let nothing = here(.none, nextOffset: .zero, [])
    }

    private func located(_ request: LocatedRead, on disk: any Disk) throws(ReadRefusal) -> Located {
        guard let slice = try slice(for: request, byteCountMax: request.byteCountMax, on: disk) else { return .nothing }
        // Bytes that this process has neither written nor verified are read into memory and verified there.
        if request.partition.inspectLog({ $0.isVerified(slice) }),
            let records = try cachedRecords(slice, for: request.reader)
        {
            return .here(records, nextOffset: slice.nextOffset, try aborted(in: slice, for: request, on: disk))
        }
        let byteCountMax = min(request.byteCountMax, Self.coldByteCountMax)
        guard let slice = try self.slice(for: request, byteCountMax: byteCountMax, on: disk) else { return .nothing }
        return .cold(slice, try aborted(in: slice, for: request, on: disk))
    }

    private func aborted(
        in slice: LogSlice, for request: LocatedRead, on disk: any Disk
    ) throws(ReadRefusal) -> [AbortedTransaction] {
        guard request.reader.readsCommitted else { return [] }
        return try request.partition.withLog { log throws(ReadRefusal) in
            try log.abortedTransactions(from: request.target.fetchOffset, to: slice.nextOffset, on: disk)
        }
    }

    /// Reads from the device.
    ///
    /// - Parameters:
    ///   - deadline: After this, a busy disk is reported like any other fault.
    ///   - retry: Called after a short pause, instead of `reply`, if other reads hold all the memory for reads. The
    ///     file may be closed by then, so the caller must locate the bytes again.
    func readDevice(
        _ file: FileID, of partition: Partition, at position: Int64, count: Int, until deadline: Instant,
        retry: @escaping () -> Void,
        reply: @escaping (Result<SharedBytes, ReadRefusal>) -> Void
    ) {
        let ticket = nextTicket()
        awaitDisk(ticket) { [self] outcome in
            switch outcome {
            case .read(let bytes): reply(.success(bytes))
            case .failed(let fault) where fault.isTemporary && now < deadline:
                _ = schedule(afterMilliseconds: Self.busyDiskMilliseconds, retry)
            case .failed(let fault): reply(.failure(noted(.disk(fault), of: partition)))
            case .synchronized, .removed: preconditionFailure("a read completed as \(outcome)")
            }
        }
        disk.submitRead(file, at: position, count: count, ticket: ticket)
    }

    /// Until when a read that begins now may wait for a busy disk.
    var busyDiskDeadline: Instant { now.advanced(byMilliseconds: Self.busyDiskMillisecondsMax) }

    /// Runs `lookUp` on the disk that it is given, and repeats it after each device read that it asks for. If it needs
    /// none, the reply comes in this round. `WarmedDisk` bounds the repeats.
    ///
    /// - Parameter deadline: How long to wait for a busy disk. Nil means `busyDiskDeadline`.
    package func warming<Value>(
        _ partition: Partition, after warmed: WarmedDisk? = nil, until deadline: Instant? = nil,
        _ lookUp: @escaping (any Disk) throws(ReadRefusal) -> Value,
        reply: @escaping (Result<Value, ReadRefusal>) -> Void
    ) {
        do throws(ReadRefusal) {
            reply(.success(try lookUp(warmed ?? disk)))
        } catch {
            guard case .cold(let file, let position, let count) = error else {
                return reply(.failure(noted(error, of: partition)))
            }
            let (warmed, deadline) = (warmed ?? WarmedDisk(disk), deadline ?? busyDiskDeadline)
            if let refusal = warmed.refusal(toRead: file, at: position, count: count, in: partition.folder) {
                return reply(.failure(noted(refusal, of: partition)))
            }
            let goOn = { [self] in warming(partition, after: warmed, until: deadline, lookUp, reply: reply) }
            readDevice(file, of: partition, at: position, count: count, until: deadline, retry: goOn) { read in
                if case .failure(let refusal) = read { return reply(.failure(refusal)) }
                warmed.noteRead(file, at: position, count: count)
                goOn()
            }
        }
    }

    private func slice(for request: LocatedRead, byteCountMax: Int, on disk: any Disk) throws(ReadRefusal) -> LogSlice?
    {
        let start = request.target.fetchOffset
        return try request.partition.withLog { log throws(ReadRefusal) in
            let bound =
                request.reader.readsCommitted
                ? log.decidedEnd(from: start, below: request.bound) : request.bound
            return try log.locate(
                from: start, byteCountMax: byteCountMax, below: bound,
                minOneBatch: request.minOneBatch, on: disk)
        }
    }

    /// The slice's records if they are in the page cache, otherwise nil.
    private func cachedRecords(_ slice: LogSlice, for reader: RecordReader) throws(ReadRefusal) -> FetchedRecords? {
        if slice.byteCount > Self.copiedByteCountMax, !reader.needsBytes,
            let descriptor = disk.descriptor(of: slice.file),
            disk.isCached(slice.file, at: slice.position, count: slice.byteCount)
        {
            if let lease = try? DescriptorLease(duplicating: descriptor) {
                return .file(FileSlice(lease: lease, position: slice.position, byteCount: slice.byteCount))
            }
        }
        guard slice.byteCount <= Self.coldByteCountMax else { return nil }
        do {
            let bytes = try disk.readIfCached(slice.file, at: slice.position, count: slice.byteCount)
            guard let bytes, bytes.count == slice.byteCount else { return nil }
            return .bytes(bytes)
        } catch {
            throw .disk(error)
        }
    }

    /// Reads whole batches from the device: at most `coldByteCountMax`, or one batch that is larger.
    private func readCold(
        _ slice: LogSlice, for request: LocatedRead, reply: @escaping (Result<PartitionRead, ReadFailure>) -> Void
    ) {
        request.partition.withLog { $0.doubt(slice) }
        // Start the whole read again, because another broker may lead by then.
        let retry = { [self] in
            read(
                request.partition, request.target, for: request.reader, byteCountMax: request.byteCountMax,
                minOneBatch: request.minOneBatch, reply: reply)
        }
        let deadline = request.reader.deadline
        readDevice(
            slice.file, of: request.partition, at: slice.position, count: slice.byteCount, until: deadline, retry: retry
        ) { [self] found in
            switch found {
            case .success(let bytes):
                metrics.reads.coldByteCount += UInt64(bytes.count)
                checked(bytes, of: slice, for: request, reply: reply)
            case .failure(let refusal): fail(request, refusal, reply: reply)
            }
        }
    }

    /// Replies with the bytes from the device if they are intact. Otherwise it repeats the lookup, which now knows of
    /// the damage.
    private func checked(
        _ bytes: SharedBytes, of slice: LogSlice, for request: LocatedRead,
        reply: @escaping (Result<PartitionRead, ReadFailure>) -> Void
    ) {
        do throws(ReadRefusal) {
            if try verify(bytes, of: slice, in: request.partition) {
                var read = request.read
                (read.records, read.nextOffset) = (.bytes(bytes), slice.nextOffset)
                request.partition.traffic.fetchedByteCount += UInt64(bytes.count)
                return reply(.success(read))
            }
            guard request.attemptsLeft > 0 else {
                throw noted(.disk(.unreadable(request.partition.folder)), of: request.partition)
            }
        } catch { return fail(request, error, reply: reply) }
        var next = request
        next.attemptsLeft -= 1
        locate(next, reply: reply)
    }

    /// Whether the bytes of a slice are intact. If not, the damage is recorded and its repair begins.
    func verify(_ bytes: SharedBytes, of slice: LogSlice, in partition: Partition) throws(ReadRefusal) -> Bool {
        do throws(ReadRefusal) {
            return try partition.withLog { log throws(ReadRefusal) in try log.verify(bytes, of: slice, on: disk) }
        } catch { throw noted(error, of: partition) }
    }

    /// A live in-sync follower in the reader's rack that has `offset`. Nil if there is none or the leader is in that
    /// rack.
    private func nearerReplica(of partition: Partition, holding offset: Offset, to reader: RecordReader) -> NodeID? {
        guard let rack = reader.rack, rack != node.rack, let leader = partition.leadership?.replica,
            node.settings[.fetchesFromNearestReplica]
        else { return nil }
        return leader.views.first { follower in
            guard follower.isInSync, follower.logStart <= offset || partition.tierHolds(offset),
                follower.logEnd >= offset,
                let broker = image.broker(follower.node)
            else { return false }
            return !broker.isFenced && broker.rack == rack && !image.isFaulty(broker.id)
        }?.node
    }

    private func divergence(of target: FetchTarget, in partition: Partition) -> EpochEnd? {
        guard target.lastFetchedEpoch != .none else { return nil }
        guard let end = lookup.endBound(of: target.lastFetchedEpoch, in: partition) else {
            return lookup.end(ofAbsent: target.lastFetchedEpoch, in: partition)
        }
        let diverges = end.epoch < target.lastFetchedEpoch || end.endOffset < target.fetchOffset
        return diverges ? end : nil
    }

    /// Reads whole batches into memory and verifies them, including those above the high watermark. The result is empty
    /// at the end of the log.
    ///
    /// - Parameter byteCountMax: The first batch is returned even if it is larger.
    func readChecked(
        _ partition: Partition, from offset: Offset, byteCountMax: Int, attemptsLeft: Int = 8,
        until deadline: Instant? = nil,
        reply: @escaping (Result<(bytes: SharedBytes, nextOffset: Offset), ReadRefusal>) -> Void
    ) {
        let deadline = deadline ?? busyDiskDeadline
        let goOn = { [self] (attemptsLeft: Int) in
            readChecked(
                partition, from: offset, byteCountMax: byteCountMax, attemptsLeft: attemptsLeft, until: deadline,
                reply: reply)
        }
        warming(partition) { disk throws(ReadRefusal) in
            try partition.withLog { log throws(ReadRefusal) in
                try log.locate(
                    from: offset, byteCountMax: byteCountMax, below: log.writtenOffset, minOneBatch: true, on: disk)
            }
        } reply: { [self] result in
            switch result {
            case .failure(let refusal): reply(.failure(refusal))
            case .success(nil): reply(.success((.empty, offset)))
            case .success(let slice?):
                if !disk.isCached(slice.file, at: slice.position, count: slice.byteCount) {
                    partition.withLog { $0.doubt(slice) }
                }
                let retry = { goOn(attemptsLeft) }
                readDevice(
                    slice.file, of: partition, at: slice.position, count: slice.byteCount, until: deadline, retry: retry
                ) {
                    [self] read in
                    do throws(ReadRefusal) {
                        let bytes = try read.get()
                        if try verify(bytes, of: slice, in: partition) {
                            return reply(.success((bytes, slice.nextOffset)))
                        }
                        guard attemptsLeft > 0 else {
                            throw noted(.disk(.unreadable(partition.folder)), of: partition)
                        }
                    } catch { return reply(.failure(error)) }
                    goOn(attemptsLeft - 1)
                }
            }
        }
    }
}
