// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import ObjectStorage
internal import Primitives
internal import Settings
internal import StorageEngine
internal import Tiering

/// Drives one `TierCompaction` for the leader of a partition: fetches old pieces, stores new ones and has them swapped
/// in. Uploads and retention go on meanwhile.
final class TierCompactor {
    /// The pass, which is handed back and forth between the shard and the store's worker.
    private final class Job: @unchecked Sendable {
        // Proof of @unchecked: the shard does not touch the job between `compute` and its reply.
        var pass: TierCompaction

        init(_ pass: TierCompaction) { self.pass = pass }

        func step() -> Result<TierCompaction.Progress, TierCompaction.Fault> {
            do throws(TierCompaction.Fault) { return .success(try pass.step()) } catch { return .failure(error) }
        }
    }

    /// A pass with more new pieces commits in parts, which bounds what the store holds twice.
    private static let pieceCountPerSwapMax = 64

    private let leader: TierLeader
    private let limits: CompactionLimits
    private let reply: (CompactionOutcome) -> Void
    private var cleanedOffset = Offset.zero
    /// The pieces of the next swap, from its first new piece to its last, and the unchanged ones after those.
    private var unswapped: [PieceEntry] = []
    private var unchanged: [PieceEntry] = []
    private var newPieceCount = 0

    init(for leader: TierLeader, limits: CompactionLimits, reply: @escaping (CompactionOutcome) -> Void) {
        (self.leader, self.limits, self.reply) = (leader, limits, reply)
    }

    private var shard: BrokerShard { leader.shard }

    func start() {
        // A swap that commits late would replace pieces that this pass takes for unchanged, and would list again.
        guard leader.mayCompact, !leader.isSwapping, let pointer = leader.pointer else { return reply(.nothing) }
        let loaded = then { [self] (manifest: Manifest) in load(manifest.pages[...], of: manifest, after: []) }
        shard.manifests.manifest(pointer, in: leader.folder, reply: loaded)
    }

    private func load(_ pages: ArraySlice<PageEntry>, of manifest: Manifest, after pieces: [PieceEntry]) {
        guard let page = pages.first else { return begin(manifest, pieces + manifest.pieces) }
        let loaded = then { [self] (more: [PieceEntry]) in
            // The cache may answer at once, and there may be a thousand pages.
            shard.schedule(afterMilliseconds: 0) { [self] in load(pages.dropFirst(), of: manifest, after: pieces + more)
            }
        }
        shard.manifests.pieces(of: page, in: leader.folder, reply: loaded)
    }

    private func begin(_ manifest: Manifest, _ pieces: [PieceEntry]) {
        guard let configuration = leader.partition.settings.log.compaction else { return end(.nothing) }
        var generator = SystemRandomNumberGenerator()
        let terms = TierCompaction.Terms(
            configuration, policy: leader.policy, limits: limits, localStart: leader.partition.log.logStartOffset,
            secret: (generator.next(), generator.next()), at: shard.wallClock)
        guard let pass = TierCompaction(of: manifest, pieces: pieces, terms) else { return end(.nothing) }
        cleanedOffset = manifest.cleanedOffset
        advance(Job(pass))
    }

    private func advance(_ job: Job) {
        leader.store.compute({ job.step() }) { [self] result in
            guard leader.mayCompact else { return end(.gone) }
            switch result {
            case .success(.working): advance(job)
            case .success(.needs(let piece)): fetch(piece, for: job)
            case .success(.rewrote(.unchanged(let piece))):
                if !unswapped.isEmpty { unchanged.append(piece) }
                advance(job)
            case .success(.rewrote(.new(let builder, let storedAt))): store(builder, at: storedAt, for: job)
            case .success(.finished): swap(cleaning: job.pass.end) { [self] in end(.finished(job.pass.counts)) }
            case .failure(.piece(let piece, let error)): fail(.unreadable(leader.folder.path(of: piece.name), error))
            case .failure(.records(let fault)): end(.failed(.pass(fault)))
            }
        }
    }

    private func fetch(_ piece: PieceEntry, for job: Job) {
        let path = leader.folder.path(of: piece.name)
        leader.store.get(path, 0..<piece.objectByteCount) { [self] result in
            switch result {
            case .success(let object):
                job.pass.receive(object)
                pause(forByteCount: object.count) { [self] in advance(job) }
            case .failure(let fault) where fault.kind != .missing: fail(.store(fault))
            // Retention may have deleted the piece since the pass began.
            case .failure: fail(piece.offsets.upperBound <= leader.pointer?.start ?? .zero ? .stale : .missing(path))
            }
        }
    }

    private func store(_ builder: PieceBuilder, at storedAt: Timestamp, for job: Job) {
        var builder = builder
        let name = leader.nameForPiece(at: builder.offsets?.lowerBound ?? .zero)
        let (piece, object) = builder.finish(as: name, aborted: [], at: storedAt)
        let stored = then { [self] (_: Void) in
            unswapped += unchanged + [piece]
            (unchanged, newPieceCount) = ([], newPieceCount + 1)
            pause(forByteCount: piece.objectByteCount) { [self] in
                guard newPieceCount == Self.pieceCountPerSwapMax else { return advance(job) }
                swap(cleaning: cleanedOffset) { [self] in advance(job) }
            }
        }
        leader.store.put(leader.folder.path(of: name), object) { stored($0.mapError(TierFault.store)) }
    }

    private func swap(cleaning offset: Offset, _ body: @escaping () -> Void) {
        leader.swap(in: unswapped, cleanedOffset: offset, reply: then { (_: Void) in body() })
        (unswapped, unchanged, newPieceCount) = ([], [], 0)
    }

    /// Keeps to `log.cleaner.io.max.bytes.per.second`.
    private func pause(forByteCount byteCount: Int, _ body: @escaping () -> Void) {
        let perSecond = shard.node.settings[.cleanerBytesPerSecondMax]
        let milliseconds = perSecond > 0 ? min(Double(byteCount) * 1_000 / perSecond, 3_600_000) : 0
        shard.schedule(afterMilliseconds: Int64(milliseconds)) { [self] in leader.mayCompact ? body() : end(.gone) }
    }

    /// Makes a callback that goes on with `body`, or ends the pass if the step has failed.
    private func then<Value>(_ body: @escaping (Value) -> Void) -> (Result<Value, TierFault>) -> Void {
        { [self] result in
            switch result {
            case .success(let value): body(value)
            case .failure(let fault): fail(fault)
            }
        }
    }

    private func fail(_ fault: TierFault) {
        guard leader.mayCompact else { return end(.gone) }
        switch fault {
        case .store: end(.storeFailed)
        case .missing, .unreadable:
            shard.metrics.tier.damagedReadCount += 1
            end(.failed(.tier(fault)))
        // The leader reports what keeps it from committing.
        default: end(.nothing)
        }
    }

    private func end(_ outcome: CompactionOutcome) {
        leader.discardRewrite()
        reply(outcome)
    }
}

extension TierLeader {
    /// With `remote.log.copy.disable`, the tier is not rewritten either.
    var mayCompact: Bool {
        isActive && isVerified && hasPieces && policy.copies && partition.settings.compacts && !shard.isDraining
    }

    /// Nil if the tier is not compacted at present, or while its manifest is being loaded.
    func compactionStatus(at wall: Timestamp) -> CompactionStatus? {
        guard mayCompact, let pointer, let configuration = partition.settings.log.compaction else { return nil }
        if compactionBacklog?.sequence != pointer.sequence, shard.store?.outage == nil {
            shard.manifests.manifest(pointer, in: folder) { [self] result in
                // After a fault the next call tries again.
                if case .success(let manifest) = result {
                    compactionBacklog = (pointer.sequence, TierBacklog(of: manifest))
                }
            }
        }
        guard let known = compactionBacklog, known.sequence == pointer.sequence else { return nil }
        return known.backlog.status(at: wall, configuration)
    }
}
