// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import ObjectStorage
internal import Primitives
internal import StorageEngine
internal import Tiering

/// What one turn uploads.
struct UploadPlan {
    /// The turn stops earlier if its pieces are full.
    let offsets: Range<Offset>
    let pieceCount: Int
    let pieceByteCount: Int
    /// The memory that the pieces need at most, unless a single batch is larger than a piece.
    let byteCount: Int
}

extension TierLeader {
    /// The first offset that is neither in the tier nor deleted.
    var uploadStart: Offset {
        let end = pointer?.end ?? .zero
        return hasPieces ? end : max(end, partition.log.logStartOffset)
    }

    /// The local bytes after the tier's end, or slightly more.
    package var pendingByteCount: Int64 { partition.log.byteCount(from: uploadStart).upperBound }

    /// Decides which records no longer wait for a piece to fill: those that have waited for the upload interval, and
    /// those that local retention would remove, as far as the pace allows.
    func watchBacklog() {
        let (start, stable, now) = (uploadStart, partition.lastStableOffset, shard.now)
        guard start < stable, policy.copies else { return (waitingSince, uploadDueSince) = (nil, nil) }
        let since = waitingSince ?? now
        waitingSince = since
        if since.advanced(byMilliseconds: policy.uploadIntervalMilliseconds) <= now {
            (urgentEnd, waitingSince) = (max(urgentEnd, stable), nil)
        } else if urgentEnd <= start {
            let removable = partition.log.retention(at: shard.expiryTime, below: stable).newLogStart
            if removable > start, pace.maybeUploadEarly(at: now) { urgentEnd = removable }
        }
        uploadDueSince = plannedUpload(byteCountMax: 0) == nil ? nil : uploadDueSince ?? now
    }

    /// - Parameter byteCountMax: The memory that the turn may use. It gets one piece in any case.
    func dueUpload(byteCountMax: Int = 0) -> UploadPlan? {
        // A new leader's last stable offset may still lie below what another replica has compacted.
        guard isVerified, !needsFirstUpload || partition.hasReachedRecoveredEnd else { return nil }
        return plannedUpload(byteCountMax: byteCountMax)
    }

    private func plannedUpload(byteCountMax: Int) -> UploadPlan? {
        let (start, stable, size) = (nextUploadOffset, partition.lastStableOffset, policy.pieceByteCount)
        guard start < stable else { return nil }
        let isUrgent = start < urgentEnd || firstUpload != nil
        let backlog = max(
            1, partition.log.byteCount(from: start).upperBound - partition.log.byteCount(from: stable).lowerBound)
        let count = min(
            policy.pieceCount(forBacklog: backlog, isUrgent: isUrgent), max(1, byteCountMax / size))
        guard count > 0 else { return nil }
        return UploadPlan(
            offsets: start..<stable, pieceCount: count, pieceByteCount: size, byteCount: min(Int(backlog), count * size)
        )
    }

    func upload(_ plan: UploadPlan) {
        let logStart = partition.log.logStartOffset
        guard logStart <= plan.offsets.lowerBound else {
            return endTurn(.gap(tierEnd: plan.offsets.lowerBound, logStart: logStart))
        }
        pruneFirstUpload()
        if needsFirstUpload, firstUpload == nil { firstUpload = FirstUpload(end: plan.offsets.upperBound) }
        let start = uploadStart
        withManifestAndExpiring { [self] manifest, expiring in
            let stored = then { [self] (upload: PieceUpload.Stored) in
                append(upload, to: manifest, from: start, as: plan, expiring: expiring)
            }
            let open = firstUpload?.open ?? manifest.openTransactions
            let early = open.filter { $0.firstOffset < logStart }
            findMarkers(of: early, from: plan.offsets.lowerBound) { [self] search in
                // A producer's later marker would otherwise count for a transaction that has lost its own.
                let kept = open.filter { listed in !search.pending.contains { $0.firstOffset == listed.firstOffset } }
                PieceUpload(plan, after: kept, aborted: search.aborted, by: self, reply: stored).read()
            }
        }
    }

    /// Goes on with the manifest, and with its first pieces if any of them has expired.
    private func withManifestAndExpiring(_ body: @escaping (Manifest, [PieceEntry]) -> Void) {
        withManifest { [self] manifest in
            guard hasExpiredPiece else { return body(manifest, []) }
            withFirstPieces(of: manifest) { body(manifest, $0) }
        }
    }

    private func append(
        _ upload: PieceUpload.Stored, to manifest: Manifest, from start: Offset, as plan: UploadPlan,
        expiring: [PieceEntry]
    ) {
        if let end = firstUpload?.end, let last = upload.pieces.last, last.offsets.upperBound < end {
            firstUpload?.pieces += upload.pieces
            firstUpload?.open = upload.open
            return endTurn()
        }
        var draft = ManifestDraft(after: manifest)
        // While uploads were off, retention may have moved the log's start past the end of an empty tier.
        if manifest.isEmpty { draft.advanceStart(to: start) }
        draft.append((firstUpload?.pieces ?? []) + upload.pieces, epochs: partition.log.epochStarts)
        draft.manifest.producers = partition.log.producerSnapshot(before: draft.manifest.end, open: upload.open)
        let isComplete = draft.manifest.end == plan.offsets.upperBound
        let newStart = expiredEnd(among: expiring)
        if let newStart {
            if let page = manifest.pages.first { draft.open(page, with: expiring) }
            draft.advanceStart(to: newStart)
        }
        commit(draft) { [unowned self, first = manifest.start] in
            if let newStart { startMoved(from: first, to: newStart) }
            firstUpload = nil
            waitingSince = nil
            // A partition that stays behind is overdue, even though its uploads succeed.
            if isComplete || plannedUpload(byteCountMax: 0) == nil { uploadDueSince = nil }
        }
    }
}

/// Reads the pieces of one turn from the log, and stores each while it reads the next.
private final class PieceUpload {
    /// The pieces, and the transactions that are open after them.
    typealias Stored = (pieces: [PieceEntry], open: [OpenTransaction])

    private let plan: UploadPlan
    private let leader: TierLeader
    private let reply: (Result<Stored, TierFault>) -> Void
    private var transactions: TransactionTracker
    /// Those that began before the log, which may not know of them.
    private let abortedEarlier: [AbortedTransaction]
    private var builder = PieceBuilder()
    private var pieces: [PieceEntry] = []
    /// The reading counts as one, and so does each PUT under way.
    private var openCount = 1
    private var fault: TierFault?

    init(
        _ plan: UploadPlan, after open: [OpenTransaction], aborted: [AbortedTransaction], by leader: TierLeader,
        reply: @escaping (Result<Stored, TierFault>) -> Void
    ) {
        (self.plan, self.leader, self.reply, transactions) = (plan, leader, reply, TransactionTracker(after: open))
        abortedEarlier = aborted
    }

    private var shard: BrokerShard { leader.shard }
    private var next: Offset { (builder.offsets ?? pieces.last?.offsets)?.upperBound ?? plan.offsets.lowerBound }

    func read() {
        let (from, end) = (next, plan.offsets.upperBound)
        // One block stays in the processor's cache while it is checked, and holds up the shard's clients only briefly.
        let byteCountMax = min(plan.pieceByteCount, PieceBuilder.blockByteCountMax)
        shard.readChecked(leader.partition, from: from, byteCountMax: byteCountMax) { [self] result in
            guard let read = value(of: result) else { return }
            let hasRoom = builder.append(read.bytes, from: from, to: end, byteCountMax: plan.pieceByteCount)
            transactions.follow(read.bytes, upTo: next)
            guard hasRoom, from < next, next < end else { return finishPiece() }
            self.read()
        }
    }

    private func finishPiece() {
        guard let offsets = builder.offsets else { return close(pieces.isEmpty ? .stale : nil) }
        let continues = leader.hasPieces || leader.firstUpload?.pieces.isEmpty == false
        if pieces.isEmpty, continues, offsets.lowerBound != plan.offsets.lowerBound {
            return close(.gap(tierEnd: plan.offsets.lowerBound, logStart: offsets.lowerBound))
        }
        let partition = leader.partition
        let lookUp = { (disk: any Disk) throws(ReadRefusal) in
            try partition.withLog { log throws(ReadRefusal) in
                try log.abortedTransactions(from: offsets.lowerBound, to: offsets.upperBound, on: disk)
            }
        }
        shard.warming(partition, lookUp) { [self] result in
            guard let known = value(of: result) else { return }
            let aborted = transactions.completing(known, from: abortedEarlier, at: offsets.upperBound)
            let name = leader.newName(.piece, at: offsets.lowerBound)
            let (entry, object) = builder.finish(as: name, aborted: aborted, at: shard.wallClock)
            pieces.append(entry)
            put(object, as: name)
            if pieces.count < plan.pieceCount, next < plan.offsets.upperBound { read() } else { close(nil) }
        }
    }

    private func put(_ object: ChecksummedBytes, as name: ObjectName) {
        openCount += 1
        leader.store.put(leader.folder.path(of: name), object) { [self] result in
            if case .failure(let fault) = result { close(.store(fault)) } else { close(nil) }
        }
    }

    /// Returns nil, and ends the reading, if it cannot or need not go on.
    private func value<Value>(of result: Result<Value, ReadRefusal>) -> Value? {
        switch result {
        case .success(let value) where leader.isActive && fault == nil: return value
        case .success: close(.notLeader)
        case .failure(let refusal): close(.log(refusal))
        }
        return nil
    }

    private func close(_ cause: TierFault?) {
        fault = fault ?? cause
        openCount -= 1
        guard openCount == 0 else { return }
        guard let fault else { return reply(.success((pieces, transactions.open))) }
        if !pieces.isEmpty { leader.garbage.suspectMore(at: shard.now) }
        reply(.failure(fault))
    }
}
