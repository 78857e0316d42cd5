// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
internal import ObjectStorage
internal import Primitives
internal import Settings
internal import StorageEngine
internal import Tiering

extension TierLeader {
    /// A commit whose objects are all in the store.
    ///
    /// The leader never gives one up, because a command without an answer may still take effect. It sends the commit
    /// again until the metadata has it, or the leadership ends.
    struct Proposal {
        let commit: TierCommit
        let confirmed: () -> Void
        /// Whether the writer has the commit, or waits for its answer.
        var isUnderWay = true
        var refusal: String?
    }

    /// The topic as a restore would make it again. A throttle belongs to one move of replicas, so it is left out.
    var outline: TopicOutline {
        let replicas = shard.image.partition(partition.id).map { $0.replicas.count - $0.addingReplicas.count }
        return TopicOutline(
            clusterID: shard.image.life.name(in: shard.node.clusterID), name: partition.topic,
            partitionCount: shard.image.topic(partition.id.topic)?.partitions.count ?? 0, replicaCount: replicas ?? 0,
            settings: shard.image.ownConfigs(of: partition.topic).filter { !$0.key.hasSuffix(".throttled.replicas") })
    }

    /// Goes on with the committed manifest, or with an empty one before the first commit. If a failback has
    /// lowered the pointer's end, the turn cuts the manifest instead.
    func withManifest(_ body: @escaping (Manifest) -> Void) {
        guard let pointer else { return body(Manifest(of: outline, at: partition.log.logStartOffset)) }
        // The tier has only decided transactions. Their markers are in the log, or a failback copies them again.
        if markersEnd == nil, !partition.log.openTransactions.contains(where: { $0.firstOffset < pointer.end }) {
            markersEnd = max(partition.log.logEndOffset, shard.image.continuity(of: partition.id).markersEnd ?? .zero)
        }
        let loaded = then { [self] (manifest: Manifest) in
            if manifest.end > pointer.end { cut(manifest, at: pointer.end) } else { body(manifest) }
        }
        shard.manifests.manifest(pointer, in: folder, reply: loaded)
    }

    /// Goes on with a draft that can be edited at these offsets.
    func open(_ draft: ManifestDraft, at offsets: [Offset], _ body: @escaping (ManifestDraft) -> Void) {
        guard let page = offsets.lazy.compactMap(draft.page(cutBy:)).first else { return body(draft) }
        let opened = then { [self] (pieces: [PieceEntry]) in
            var draft = draft
            draft.open(page, with: pieces)
            open(draft, at: offsets, body)
        }
        shard.manifests.pieces(of: page, in: folder, reply: opened)
    }

    /// Stores the draft's new pages, then its manifest, and proposes that. The turn ends when the metadata has it.
    ///
    /// - Parameter confirmed: Runs just before the turn ends.
    func commit(_ draft: ManifestDraft, confirmed: @escaping () -> Void) {
        var draft = draft
        (draft.manifest.topic, draft.manifest.writtenAt) = (outline, shard.wallClock)
        let pages = draft.seal(pieceCountMax: shard.tierWriter.pagePieceCountMax) { newName(.page, at: $0) }
        lastSequence += 1
        let nonce = ObjectName.nonce(claim: claim, random: shard.entropy.next())
        let name = ObjectName.manifest(epoch: epoch, sequence: lastSequence, nonce: nonce)
        if let pointer { draft.inheritDoubt(from: pointer.manifestName, markersEnd: markersEnd) }
        let bytes = draft.manifest.encoded(as: name)
        let new = TierPointer(to: draft.manifest, named: name, storedAs: bytes)
        put(pages) { [self, draft] in put([(name, bytes)]) { [self] in propose(new, for: draft, confirmed) } }
    }

    private func put(_ objects: [(name: ObjectName, bytes: SharedBytes)], _ body: @escaping () -> Void) {
        let next = then { (_: Void) in body() }
        gather(objects, { store.put(folder.path(of: $0.name), [$0.bytes], reply: $1) }) { [self] result in
            if case .failure = result { garbage.suspectMore(at: shard.now) }
            next(result)
        }
    }

    private func propose(_ new: TierPointer, for draft: ManifestDraft, _ confirmed: @escaping () -> Void) {
        release()
        shard.manifests.replace(pointer, by: new, to: draft.manifest, in: folder)
        // The manifest goes first, so that a restore rarely meets one whose pieces are gone.
        let replaced = [pointer?.manifestName, pointer?.receipt?.name].compactMap(\.self) + draft.replaced
        let needsSweep = draft.needsSweep
        let commit = TierCommit(
            partition: partition.id, folder: folder.id, previousSequence: pointer?.sequence ?? 0, pointer: new)
        proposal = Proposal(commit: commit) { [unowned self] in
            garbage.add(replaced.map(folder.path(of:)), at: shard.now)
            if needsSweep { garbage.suspectMore(at: shard.now) }
            confirmed()
        }
        shard.tierWriter.send(proposalOf: self)
    }

    /// Notes the controller's answer. It proves nothing either way: only the metadata confirms a commit.
    func answered(_ commit: TierCommit, refusal: String?) {
        guard proposal?.commit == commit else { return }
        proposal?.isUnderWay = false
        proposal?.refusal = refusal
    }

    func resendProposal() {
        guard proposal?.isUnderWay == false else { return }
        proposal?.isUnderWay = true
        shard.tierWriter.send(proposalOf: self)
    }

    /// Takes note of the pointer in new metadata.
    ///
    /// - Returns: False if it is not this leader's, which must then make way for a new one.
    func follow(_ current: TierPointer?) -> Bool {
        guard current != pointer else { return true }
        guard let proposal, proposal.commit.pointer == current else { return false }
        (pointer, self.proposal) = (current, nil)
        proposal.confirmed()
        endTurn()
        return true
    }

    /// The receipt of the commit in effect, until the store has it. A restore's pointer needs none, because the leader
    /// replaces it at once.
    var dueReceipt: Receipt? {
        guard let pointer, !pointer.isAdopted, let receipt = pointer.receipt else { return nil }
        return receipt.name == storedReceipt ? nil : receipt
    }

    func storeReceipt() {
        guard let receipt = dueReceipt else { return endTurn() }
        put([(receipt.name, receipt.encoded)]) { [self] in
            storedReceipt = receipt.name
            endTurn()
        }
    }
}
