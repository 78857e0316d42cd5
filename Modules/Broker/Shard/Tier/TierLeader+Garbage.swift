// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import ObjectStorage
internal import Primitives
internal import Tiering

extension TierLeader {
    private static let deletionCountMax = 64

    /// Goes on if the store has the pointer's manifest and no sign of a later commit. Otherwise the metadata does not
    /// describe the folder, and what looks like garbage may be the only copy of some records.
    func verifyFolder(_ body: @escaping () -> Void) {
        let from = pointer.map { folder.path(before: $0.manifestName) }
        verifyFolder(after: from, hasManifest: pointer == nil, later: [], body)
    }

    private func verifyFolder(after last: String?, hasManifest: Bool, later: [ObjectName], _ body: @escaping () -> Void)
    {
        list(after: last) { [self] listed, last in
            let horizon = CommitHorizon(at: pointer, epoch: epoch, claim: claim)
            if let ahead = listed.first(where: { horizon.isExceeded(by: $0.name) }) {
                return endTurn(.overtaken(ahead.path))
            }
            // Epochs repeat after a backup of the metadata is restored, and a name must not.
            for object in listed where object.name.kind == .manifest && object.name.epoch == epoch {
                lastSequence = max(lastSequence, object.name.sequence)
            }
            if let receipt = dueReceipt, listed.contains(where: { $0.isWhole && $0.name == receipt.name }) {
                storedReceipt = receipt.name
            }
            let hasManifest = hasManifest || listed.contains { $0.isWhole && $0.name == pointer?.manifestName }
            // A manifest that lands after the first check is a failed attempt, because the cluster has had the lease.
            let later = later + listed.filter { !isVerified && $0.isWhole }.map(\.name).filter(horizon.isInDoubt)
            if let last { return verifyFolder(after: last, hasManifest: hasManifest, later: later, body) }
            if let pointer, !hasManifest {
                shard.metrics.tier.damagedReadCount += 1
                return endTurn(.missing(folder.path(of: pointer.manifestName)))
            }
            RollbackCheck(leader: self).run(on: later[...]) { [self] in
                isVerified = true
                body()
            }
        }
    }

    /// Goes on with one page of the folder's listing, and with the path after which the next one begins, if any.
    private func list(after last: String?, _ body: @escaping ([ListedObject], _ last: String?) -> Void) {
        guard let store = shard.store else { return endTurn(.noStore) }
        let next = then { (page: ([ListedObject], String?)) in body(page.0, page.1) }
        store.page(folder.prefix, after: last) { result in
            switch result {
            case .failure(let fault): next(.failure(.store(fault)))
            case .success(let page) where page.objects.isEmpty: next(.success(([], nil)))
            case .success(let page):
                store.compute({ page.objects.compactMap { ListedObject($0.name) } }) {
                    next(.success(($0, page.last)))
                }
            }
        }
    }

    /// Deletes objects whose grace has passed.
    func collectGarbage() {
        verifyFolder { [self] in
            let paths = garbage.takeDue(countMax: Self.deletionCountMax, at: shard.now)
            let done = then { [self] (_: Void) in endTurn() }
            gather(paths, { store.delete($0, reply: $1) }) { [self] result in
                if case .failure = result { garbage.forget(at: shard.now) }
                done(result)
            }
        }
    }

    /// Looks for garbage in the next page of the folder's listing.
    func sweep() {
        if sweepPosition == nil {
            garbage.beginSweep(at: shard.now)
            sweepPosition = folder.prefix
        }
        list(after: sweepPosition) { [self] listed, last in
            withManifest { [self] manifest in
                let committed = pointer.map { ($0.manifestName, manifest) }
                let spared = reserved.union(pendingSwap?.pieces.map(\.name) ?? [])
                    .union(firstUpload?.pieces.map(\.name) ?? [])
                finish(Sweep(of: listed, committed: committed, epoch: epoch, reserved: spared), upTo: last)
            }
        }
    }

    private func finish(_ sweep: Sweep, upTo last: String?) {
        guard let page = sweep.pagesLeft.last else {
            garbage.add(sweep.garbage.map(\.path), at: shard.now)
            sweepPosition = last
            return endTurn()
        }
        let loaded = then { [self] (pieces: [PieceEntry]) in
            var sweep = sweep
            sweep.check(pieces)
            finish(sweep, upTo: last)
        }
        shard.manifests.pieces(of: page, in: folder, reply: loaded)
    }
}
