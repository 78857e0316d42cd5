// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import StorageEngine
internal import Tiering

// MARK: In the tier

extension TierLeader {
    var isReviewDue: Bool {
        guard isVerified, isOutlineCurrent, requestedStart == nil, !needsFirstManifest else { return true }
        guard hasPieces else { return false }
        guard hasExpiredPiece else { return oldest == nil }
        // The commit of the next upload removes the piece without further requests. Records count towards
        // `retention.bytes` before they are stable, so those records also announce an upload.
        return uploadStart >= partition.log.logEndOffset || !pace.defersExpiry(under: policy, at: shard.now)
    }

    var hasExpiredPiece: Bool { oldest.map { start(afterExpiring: [$0]) != nil } ?? false }

    /// A flush leaves a manifest even for a partition without records, so that a restore finds the topic.
    private var needsFirstManifest: Bool {
        pointer == nil && requests.contains(where: \.isFlush) && uploadStart >= partition.lastStableOffset
    }

    private func start(afterExpiring pieces: [PieceEntry]) -> Offset? {
        guard let pointer else { return nil }
        let byteCount = pointer.byteCount + partition.log.byteCount(from: pointer.end).lowerBound
        return policy.start(afterExpiring: pieces, ofByteCount: byteCount, at: shard.expiryTime)
            .flatMap { shard.mirrors.mayRemove(below: $0, from: partition) ? $0 : nil }
    }

    func review() {
        guard isVerified else { return verifyFolder { [self] in review() } }
        withManifest { [self] manifest in
            withFirstPieces(of: manifest) { [self] in review(manifest, beginningWith: $0) }
        }
    }

    /// Goes on with the pieces that retention may take in one turn, which are at most one page.
    func withFirstPieces(of manifest: Manifest, _ body: @escaping ([PieceEntry]) -> Void) {
        guard let page = manifest.pages.first else { return body(manifest.pieces) }
        shard.manifests.pieces(of: page, in: folder, reply: then(body))
    }

    /// Where retention moves the start; nil if it keeps all of the first pieces.
    func expiredEnd(among pieces: [PieceEntry]) -> Offset? {
        // A mirror may be unable to drop all that has expired. The first piece has made this turn due, so it must go.
        start(afterExpiring: pieces) ?? start(afterExpiring: Array(pieces.prefix(1)))
    }

    /// Call this when a commit that may have moved the start is in effect.
    func startMoved(from first: Offset, to start: Offset) {
        oldest = nil
        pace.note(hasExpiredPiece: false, at: shard.now)
        guard start > first else { return }
        shard.logger.info(
            "retention removed offsets \(first) to \(start - 1) of \(partition.topic)-\(partition.id.index) "
                + "from the object store")
    }

    private func review(_ manifest: Manifest, beginningWith pieces: [PieceEntry]) {
        (oldest, isOutlineCurrent) = (pieces.first, true)
        let start = max(manifest.start, expiredEnd(among: pieces) ?? .zero, requestedStart ?? .zero)
        let isAdopted = pointer?.isAdopted == true
        guard start > manifest.start || manifest.topic != outline || isAdopted || needsFirstManifest else {
            return endTurn()
        }
        var draft = ManifestDraft(after: manifest)
        // The producer ids of a restored topic may be those of another cluster.
        if isAdopted || manifest.topic.clusterID != shard.image.life.name(in: shard.node.clusterID) {
            draft.manifest.forgetProducers()
        }
        // The first page is at hand, so its pieces need not be left to a sweep.
        if start > manifest.start, let page = manifest.pages.first { draft.open(page, with: pieces) }
        open(draft, at: start > manifest.start ? [start] : []) { [self] in
            var draft = $0
            draft.advanceStart(to: start)
            commit(draft) { [unowned self, first = manifest.start] in startMoved(from: first, to: start) }
        }
    }
}

// MARK: On the disk

extension TierLeader {
    /// How far retention may remove local segments.
    var retentionBound: Offset {
        // With uploads off and an empty tier, the log is all there is.
        guard policy.copies || hasPieces || isBusy else { return partition.highWatermark }
        guard isVerified, hasLease, dueReceipt == nil, let pointer else { return partition.log.logStartOffset }
        return min(pointer.end, partition.highWatermark)
    }

    /// Where the log must begin at the earliest, because retention or a client has deleted the records before.
    var logStartMin: Offset { min(pointer?.start ?? .zero, partition.highWatermark) }

    func freeDiskIfDue() {
        let isBehind = partition.log.logStartOffset < logStartMin
        guard isBehind || !partition.log.retention(at: shard.expiryTime, below: retentionBound).isEmpty else { return }
        shard.maintenance.maintainSoon([partition.id])
    }
}
