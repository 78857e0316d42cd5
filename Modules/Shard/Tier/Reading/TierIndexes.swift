// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import Metadata
internal import ObjectStorage
internal import Primitives
internal import Tiering

/// Loads the manifests, pages and footers that lead a reader to its batches, and keeps the latest ones.
///
/// A reply comes in the same round if nothing has to be loaded. It gets nil, after a pause, if a load has failed.
final class TierIndexes {
    private enum Index: Sendable {
        case manifest(Manifest)
        case page(ManifestPage)
        case footer(PieceFooter)
    }

    private struct Key: Hashable {
        let folder: PartitionFolder
        let name: ObjectName
    }

    /// Of the stored forms.
    private static let byteCountMax = 16 << 20
    /// A busy partition commits several times a second. For this long, a reader stays with a manifest that has its
    /// offset.
    private static let staleMillisecondsMax: Int64 = 10_000

    private unowned let shard: BrokerShard
    private var indexes: [Key: Index] = [:]
    /// The keys of `indexes`, oldest first.
    private var arrivals = Deque<(key: Key, byteCount: Int)>()
    private var byteCount = 0
    private var waiters: [Key: [(Index?) -> Void]] = [:]
    /// The manifest that the readers of each partition last got from its pointer.
    private var recent: [PartitionID: (key: Key, until: Instant)] = [:]

    init(shard: BrokerShard) { self.shard = shard }

    var isEmpty: Bool { indexes.isEmpty && recent.isEmpty }

    /// Makes the next reader use the current manifest, because an earlier one may name objects that are gone.
    func distrustManifest(of id: PartitionID) { recent[id] = nil }

    /// Releases the memory of partitions that are no longer read.
    func expire(isIdle: Bool) {
        let now = shard.now
        recent = recent.filter { $0.value.until > now }
        if isIdle, recent.isEmpty { (indexes, arrivals, byteCount) = ([:], [], 0) }
    }

    func abandon() { waiters = [:] }

    // MARK: Indexes

    /// The manifest that the partition's pointer names.
    func manifest(of partition: Partition, reply: @escaping (Manifest?) -> Void) {
        guard let pointer = partition.tierPointer, let folder = partition.tierFolder?.partition(partition.id.index)
        else { return reply(nil) }
        let key = Key(folder: folder, name: pointer.manifestName)
        load(key, 0..<pointer.manifestByteCount, of: partition.id) { bytes throws(TierFormatError) in
            .manifest(try Manifest(decoding: bytes, named: key.name))
        } reply: { [self] index in
            guard case .manifest(let manifest)? = index else { return reply(nil) }
            recent[partition.id] = (key, shard.now.advanced(byMilliseconds: Self.staleMillisecondsMax))
            reply(manifest)
        }
    }

    /// The first piece that may answer `query`, or else the offset from which the search must go on.
    func find(
        _ query: TierQuery, of partition: Partition, in folder: PartitionFolder,
        reply: @escaping ((piece: PieceEntry?, skippedTo: Offset)?) -> Void
    ) {
        manifest(of: partition, in: folder, holding: query.offset) { [self] manifest in
            guard let manifest else { return reply(nil) }
            guard let page = query.first(of: manifest.pages) else {
                return reply((query.first(of: manifest.pieces), manifest.end))
            }
            load(Key(folder: folder, name: page.name), 0..<page.objectByteCount, of: partition.id) {
                bytes throws(TierFormatError) in
                .page(try ManifestPage(decoding: bytes, of: page))
            } reply: { index in
                guard case .page(let listed)? = index else { return reply(nil) }
                reply((query.first(of: listed.pieces), page.offsets.upperBound))
            }
        }
    }

    func footer(
        of piece: PieceEntry, of id: PartitionID, in folder: PartitionFolder, reply: @escaping (PieceFooter?) -> Void
    ) {
        load(Key(folder: folder, name: piece.name), piece.footerPositions, of: id) { bytes throws(TierFormatError) in
            .footer(try PieceFooter(decoding: bytes, of: piece))
        } reply: { index in
            guard case .footer(let footer)? = index else { return reply(nil) }
            reply(footer)
        }
    }

    private func manifest(
        of partition: Partition, in folder: PartitionFolder, holding offset: Offset,
        reply: @escaping (Manifest?) -> Void
    ) {
        guard let known = recent[partition.id], known.key.folder == folder, known.until > shard.now,
            case .manifest(let found)? = indexes[known.key], offset < found.end
        else { return manifest(of: partition, reply: reply) }
        reply(found)
    }

    // MARK: Loading

    private func load(
        _ key: Key, _ positions: Range<Int>, of id: PartitionID,
        decode: @escaping @Sendable (SharedBytes) throws(TierFormatError) -> Index, reply: @escaping (Index?) -> Void
    ) {
        if let known = indexes[key] { return reply(known) }
        waiters[key, default: []].append(reply)
        guard waiters[key]?.count == 1 else { return }
        shard.tierReader.get(key.name, positions, of: id, in: key.folder, decode: decode) { [self] index in
            if let index { keep(index, as: key, byteCount: positions.count) }
            for waiter in waiters.removeValue(forKey: key) ?? [] { waiter(index) }
        }
    }

    private func keep(_ index: Index, as key: Key, byteCount count: Int) {
        while byteCount + count > Self.byteCountMax, let oldest = arrivals.popFirst() {
            indexes[oldest.key] = nil
            byteCount -= oldest.byteCount
        }
        indexes[key] = index
        arrivals.append((key, count))
        byteCount += count
    }
}
