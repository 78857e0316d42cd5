// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import Metadata
internal import ObjectStorage
internal import Primitives
internal import Restoring
internal import Settings
internal import Shard
internal import Tiering

/// Ends remote logs that a restore is about to adopt with one more piece and a new manifest.
///
/// The seal is part of the remote log from the topic's first moment, so every replica, mirror and later restore has it.
/// Its objects keep the folder's last epoch, so a restore that fails afterwards changes nothing for the janitor.
struct LogSealer {
    let objects: TierObjects
    let runtime: any TaskRuntime
    let image: MetadataImage

    func seal(_ topics: [RemoteTopic]) async throws -> [RemoteTopic] {
        var (topics, numbers) = (topics, runtime.randomNumbers())
        var jobs: [(topic: Int, folder: PartitionFolder, remains: PartitionRemains, nonce: UInt64)] = []
        for (place, topic) in topics.enumerated() where topic.isSealed {
            guard let folder = topic.folder else { continue }
            for (index, remains) in topic.partitions.enumerated() where remains.tail?.needsSeal == true {
                jobs.append((place, folder.partition(PartitionIndex(Int32(index))), remains, numbers.next()))
            }
        }
        let pointers = try await objects.each(jobs) { try await seal($0.remains, in: $0.folder, nonce: $0.nonce) }
        for (job, pointer) in zip(jobs, pointers) {
            topics[job.topic].partitions[Int(job.folder.index.rawValue)].adopted?.pointer = pointer
        }
        return topics
    }

    private func seal(_ remains: PartitionRemains, in folder: PartitionFolder, nonce: UInt64) async throws
        -> TierPointer
    {
        guard let pointer = remains.adopted?.pointer, let tail = remains.tail else {
            preconditionFailure("\(folder.prefix) has a tail and no manifest")
        }
        func name(_ kind: ObjectName.Kind, at offset: Offset) -> ObjectName {
            ObjectName(kind, epoch: remains.lastEpoch, sequence: pointer.sequence + 1, offset: offset, nonce: nonce)
        }
        var draft = ManifestDraft(after: try await objects.manifest(pointer.manifestName, in: folder).0)
        let piece = tail.seal(as: name(.piece, at: pointer.end), in: pointer.lastEpoch, at: runtime.wallClock)
        draft.append([piece.entry], epochs: [])
        (draft.manifest.producers, draft.manifest.isListIncomplete) = (.empty, false)
        try await objects.store.put(folder.path(of: piece.entry.name), piece.object)
        for page in draft.seal(name: { name(.page, at: $0) }) {
            try await objects.store.put(folder.path(of: page.name), [page.bytes])
        }
        let manifest = ObjectName.manifest(
            epoch: remains.lastEpoch, sequence: remains.lastSequence + 1,
            nonce: ObjectName.nonce(claim: image.storeClaim, random: nonce))
        let bytes = draft.manifest.encoded(as: manifest)
        try await objects.store.put(folder.path(of: manifest), [bytes])
        return TierPointer(to: draft.manifest, named: manifest, storedAs: bytes)
    }
}

extension TierObjects {
    /// Reads a remote log backward from its end, as far as `LogTail` asks.
    ///
    /// - Returns: No tail if the last piece cannot be read, and a flaw for a piece that is damaged.
    func tail(of manifest: Manifest, in folder: PartitionFolder) async throws -> (LogTail?, Admin.TierFlaw?) {
        guard !manifest.isEmpty else { return (LogTail(of: manifest.start..<manifest.end), nil) }
        var (tail, pages, pieces) = (LogTail?.none, manifest.pages, manifest.pieces)
        var budget = LogTail.byteCountMax
        do {
            while budget > 0, tail?.isComplete != true {
                if pieces.isEmpty, let page = pages.popLast() { pieces = try await self.pieces(of: page, in: folder) }
                guard let piece = pieces.popLast() else { break }
                let path = folder.path(of: piece.name)
                let footer = try await read(path, piece.footerPositions) { try PieceFooter(decoding: $0, of: piece) }
                tail = tail ?? LogTail(of: manifest.start..<manifest.end, aborted: footer.aborted)
                let first =
                    footer.blocks.last { piece.byteCount - $0.positions.lowerBound >= budget } ?? footer.blocks[0]
                let start = first.positions.lowerBound
                let bytes = try await read(path, start..<piece.byteCount) { bytes in
                    for block in footer.blocks where block.positions.lowerBound >= start {
                        try block.verify(
                            bytes.slice(from: block.positions.lowerBound - start, count: block.positions.count))
                    }
                    return bytes
                }
                tail?.precede(by: bytes)
                // A request costs about as much as this many bytes.
                budget -= max(bytes.count, 64 << 10)
            }
            return (tail, nil)
        } catch let flaw as Admin.TierFlaw {
            return (tail, flaw)
        }
    }
}
