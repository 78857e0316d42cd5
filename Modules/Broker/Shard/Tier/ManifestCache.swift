// SPDX-License-Identifier: Apache-2.0

package import Metadata
internal import ObjectStorage
internal import Primitives
package import Tiering

/// Loads manifests and their pages for the readers and leaders of one shard, and keeps the recently used ones.
///
/// Objects never change, so no entry can be out of date. A reply comes at once if the object is here.
package final class ManifestCache {
    private enum Value {
        case manifest(Manifest)
        case page([PieceEntry])
    }

    /// Shared out among the shards, and counted in the sizes of the objects.
    private static let brokerByteCountMax = 32 << 20
    /// Room for a few manifests of a million pieces, however many shards there are.
    private static let shardByteCountMin = 2 << 20

    private unowned let shard: BrokerShard
    private var entries: [String: (value: Value, byteCount: Int, lastUse: Int)] = [:]
    private var byteCount = 0
    private var useCount = 0
    private var loading: [String: [(Result<Value, TierFault>) -> Void]] = [:]

    init(shard: BrokerShard) { self.shard = shard }

    package func manifest(
        _ pointer: TierPointer, in folder: PartitionFolder, reply: @escaping (Result<Manifest, TierFault>) -> Void
    ) {
        let name = pointer.manifestName
        let decode = { (bytes: SharedBytes) throws(TierFormatError) in
            let manifest = try Manifest(decoding: bytes, named: name)
            if let checksum = pointer.manifestChecksum, checksum != Manifest.checksum(of: bytes) { throw .misplaced }
            return Value.manifest(manifest)
        }
        load(folder.path(of: name), byteCount: pointer.manifestByteCount, decode) { result in
            switch result {
            case .success(.manifest(let manifest)): reply(.success(manifest))
            case .success(.page): preconditionFailure("\(name) is a page")
            case .failure(let fault): reply(.failure(fault))
            }
        }
    }

    package func pieces(
        of page: PageEntry, in folder: PartitionFolder, reply: @escaping (Result<[PieceEntry], TierFault>) -> Void
    ) {
        let decode = { (bytes: SharedBytes) throws(TierFormatError) in
            Value.page(try ManifestPage(decoding: bytes, of: page).pieces)
        }
        load(folder.path(of: page.name), byteCount: page.objectByteCount, decode) { result in
            switch result {
            case .success(.page(let pieces)): reply(.success(pieces))
            case .success(.manifest): preconditionFailure("\(page.name) is a manifest")
            case .failure(let fault): reply(.failure(fault))
            }
        }
    }

    /// Keeps a manifest that this shard has just written, instead of the one before it.
    func replace(_ old: TierPointer?, by new: TierPointer, to manifest: Manifest, in folder: PartitionFolder) {
        if let old { remove(folder.path(of: old.manifestName)) }
        insert(.manifest(manifest), byteCount: new.manifestByteCount, at: folder.path(of: new.manifestName))
    }

    func abandon() { loading = [:] }

    private func load(
        _ path: String, byteCount: Int, _ decode: @escaping (SharedBytes) throws(TierFormatError) -> Value,
        reply: @escaping (Result<Value, TierFault>) -> Void
    ) {
        if let entry = entries[path] {
            useCount += 1
            entries[path]?.lastUse = useCount
            return reply(.success(entry.value))
        }
        guard let store = shard.store else { return reply(.failure(.noStore)) }
        loading[path, default: []].append(reply)
        guard loading[path]?.count == 1 else { return }
        store.get(path, 0..<byteCount) { [self] answer in
            let result: Result<Value, TierFault>
            switch answer {
            case .success(let bytes):
                do throws(TierFormatError) { result = .success(try decode(bytes)) } catch {
                    result = .failure(.unreadable(path, error))
                }
            case .failure(let fault): result = .failure(fault.kind == .missing ? .missing(path) : .store(fault))
            }
            switch result {
            case .success(let value): insert(value, byteCount: byteCount, at: path)
            case .failure(.store): break
            // The store's owner deletes what it has replaced.
            case .failure(.missing) where store.standing == .reader: break
            case .failure: shard.metrics.tier.damagedReadCount += 1
            }
            for reply in loading.removeValue(forKey: path) ?? [] { reply(result) }
        }
    }

    private func insert(_ value: Value, byteCount size: Int, at path: String) {
        remove(path)
        let limit = max(Self.brokerByteCountMax / shard.node.shardCount, Self.shardByteCountMin)
        if byteCount + size > limit {
            // Making room for many at once keeps the sorting rare.
            for (path, _) in entries.sorted(by: { $0.value.lastUse < $1.value.lastUse }) where byteCount > limit / 2 {
                remove(path)
            }
        }
        useCount += 1
        entries[path] = (value, size, useCount)
        byteCount += size
    }

    private func remove(_ path: String) { byteCount -= entries.removeValue(forKey: path)?.byteCount ?? 0 }
}
