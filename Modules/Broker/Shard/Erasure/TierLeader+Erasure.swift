// SPDX-License-Identifier: Apache-2.0

internal import ObjectStorage
package import Primitives
package import StorageEngine
internal import Tiering

extension ShardEraser {
    /// Rewrites the pieces that have one of the rule's records, as the leader of a tiered partition.
    package func eraseTier(
        _ id: PartitionID, _ rule: ErasureRule, _ witness: ErasureWitness, reply: @escaping (ErasureOutcome) -> Void
    ) {
        guard let leader = shard.tierWriter[id] else {
            return reply(.init(obstacle: "a remote log has no leader yet"))
        }
        let partition = leader.partition
        let name = "the remote log of \(partition.folder)"
        guard !partition.scheduled.isRewriting else {
            return reply(ErasureOutcome(obstacle: "\(name) is being compacted"))
        }
        guard leader.mayRewrite else { return reply(ErasureOutcome(obstacle: leader.obstacle)) }
        // The upload may have read its records before the log was erased, and would commit them after this pass.
        guard !leader.isUploading || leader.uploadStart >= rule.end else {
            return reply(ErasureOutcome(obstacle: "\(name) has an upload under way"))
        }
        guard leader.hasPieces else { return reply(ErasureOutcome()) }
        partition.scheduled.isRewriting = true
        var outcome = ErasureOutcome()
        let (witness, observed) = witness.observing(partition, by: rule, in: shard.image)
        let compactor = TierCompactor(for: leader, .erasure(observed)) { ended in
            partition.scheduled.isRewriting = false
            switch ended {
            case .finished(let counts):
                (outcome.scannedCount, outcome.unreadCount) = (counts.readRecordCount, counts.unreadRecordCount)
            case .failed(let trouble): outcome.obstacle = "\(name) cannot be erased: \(trouble.erasureSentence)"
            case .storeFailed: outcome.obstacle = "\(name) cannot be erased, because the object store fails"
            case .nothing, .gone: outcome.obstacle = outcome.obstacle ?? leader.obstacle
            }
            reply(outcome)
        }
        compactor.willSwap = { [shard] counts, goOn in
            precondition(partition.scheduled.isRewriting, "\(name) swaps its pieces without the partition's lock")
            witness.record(counts, on: shard) { isRecorded in
                if !isRecorded { outcome.obstacle = "\(name) cannot be erased, because \(ErasureWitness.obstacle)" }
                goOn(isRecorded)
            }
        }
        compactor.swapped = { outcome.erasedCount = $0.removedRecordCount }
        compactor.start()
    }

    /// Looks for pieces before `end` that the manifest does not name, and has the leader delete them soon.
    ///
    /// - Parameter reply: Gets nil if the store has none, and else what to wait for.
    package func awaitReplacedPieces(of id: PartitionID, before end: Offset, reply: @escaping (String?) -> Void) {
        guard let leader = shard.tierWriter[id] else { return reply("a remote log has no leader yet") }
        guard leader.mayRewrite else { return reply(leader.obstacle) }
        leader.loadPieces { result in
            guard case .success(let (_, pieces)) = result else { return reply(leader.obstacle) }
            leader.findPiece(before: end, besides: Set(pieces.map(\.name)), after: nil) { result in
                guard case .success(let isFound) = result else { return reply(leader.obstacle) }
                guard isFound else { return reply(nil) }
                leader.hurryGarbage()
                let cause = leader.store.graceEnd == nil ? "" : ": \(StoreRefusal.inGracePeriod); see 'myelin doctor'"
                reply(
                    "the remote log of \(leader.partition.folder) has replaced objects that are not deleted yet" + cause
                )
            }
        }
    }
}

extension TierLeader {
    /// Long enough for the other replicas to learn of the new pointer.
    static let hurriedGraceMilliseconds: Int64 = 1_000
    private static let hurryMilliseconds: Int64 = 60_000

    fileprivate var obstacle: String {
        "the remote log of \(partition.folder) " + (fault.map { "has stopped: \($0)" } ?? "is busy, or its store fails")
    }

    fileprivate func hurryGarbage() {
        hurriesUntil = shard.now.advanced(byMilliseconds: Self.hurryMilliseconds)
        if sweepPosition == nil { garbage.suspectMore(at: shard.now) }
        tick()
    }

    fileprivate func findPiece(
        before end: Offset, besides named: Set<ObjectName>, after last: String?,
        reply: @escaping (Result<Bool, ObjectStoreFault>) -> Void
    ) {
        store.list(folder.prefix, after: last) { [self] result in
            guard case .success(let objects) = result, let last = objects.last?.name else {
                return reply(result.map { _ in false })
            }
            let isFound = objects.lazy.compactMap { ListedObject($0.name) }.contains {
                $0.name.kind == .piece && $0.name.offset < end && !($0.isWhole && named.contains($0.name))
            }
            isFound ? reply(.success(true)) : findPiece(before: end, besides: named, after: last, reply: reply)
        }
    }
}
