// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Metadata
internal import ObjectStorage
internal import Primitives
internal import Shard
internal import Tiering
internal import WireProtocol

/// Reads the tier's objects for the commands of operators, past all caches.
///
/// A missing or damaged object is thrown as an `Admin.TierFlaw`, and a store that fails as an `RPCError`.
struct TierObjects: Sendable {
    /// What a manifest names, compared with a listing of its folder.
    struct Inventory {
        let manifest: Manifest
        let pointer: TierPointer
        /// The paths of the manifest, its pages and its pieces.
        var paths: Set<String> = []
        var flaws: [Admin.TierFlaw] = []
    }

    /// A bit may flip on its way, so an object counts as damaged only after this many reads.
    private static let readCountMax = 3

    /// How long a request may be repeated for a command that an operator waits for.
    static let requestMilliseconds: Int64 = 60_000

    let store: RetryingStore

    func page(of prefix: String, after last: String?) async throws -> [StoredObject] {
        try await explaining(prefix) { try await store.list(prefix, after: last) }
    }

    /// The sizes of all objects below a prefix, by path.
    func listing(of prefix: String) async throws -> [String: Int] {
        var sizes: [String: Int] = [:]
        var last: String?
        repeat {
            let objects = try await page(of: prefix, after: last)
            for object in objects { sizes[object.name] = object.byteCount }
            last = objects.last?.name
        } while last != nil
        return sizes
    }

    func manifest(_ name: ObjectName, in folder: PartitionFolder) async throws -> (Manifest, TierPointer) {
        try await read(folder.path(of: name)) { bytes in
            let manifest = try Manifest(decoding: bytes, named: name)
            return (manifest, TierPointer(to: manifest, named: name, storedAs: bytes))
        }
    }

    func pieces(of page: PageEntry, in folder: PartitionFolder) async throws -> [PieceEntry] {
        try await read(folder.path(of: page.name)) { try ManifestPage(decoding: $0, of: page).pieces }
    }

    func verify(_ piece: PieceEntry, in folder: PartitionFolder) async throws {
        _ = try await read(folder.path(of: piece.name)) { try PieceFooter(verifying: $0, of: piece) }
    }

    func inventory(of name: ObjectName, in folder: PartitionFolder, _ listing: [String: Int]) async throws -> Inventory
    {
        let (manifest, pointer) = try await manifest(name, in: folder)
        var inventory = Inventory(manifest: manifest, pointer: pointer, paths: [folder.path(of: name)])
        func note(_ pieces: [PieceEntry]) {
            for piece in pieces {
                let path = folder.path(of: piece.name)
                inventory.paths.insert(path)
                guard listing[path] != piece.objectByteCount else { continue }
                let found = listing[path].map { "has \($0) bytes instead of \(piece.objectByteCount)" }
                inventory.flaws.append(Admin.TierFlaw(found == nil ? .missing : .damaged, path, found, piece.offsets))
            }
        }
        for page in manifest.pages {
            inventory.paths.insert(folder.path(of: page.name))
            do {
                note(try await pieces(of: page, in: folder))
            } catch let flaw as Admin.TierFlaw {
                inventory.flaws.append(Admin.TierFlaw(flaw.kind, flaw.object, flaw.detail, page.offsets))
            }
        }
        note(manifest.pieces)
        return inventory
    }

    func read<Value>(
        _ path: String, _ range: Range<Int>? = nil, _ decode: (SharedBytes) throws -> Value
    ) async throws -> Value {
        var readCount = 0
        while true {
            readCount += 1
            do {
                return try decode(try await explaining(path) { try await store.get(path, range) })
            } catch let error as TierFormatError {
                if case .newer = error { throw RPCError(.refused, "\(path) \(error)", remedy: "Upgrade the cluster.") }
                guard readCount < Self.readCountMax else { throw Admin.TierFlaw(.damaged, path, "\(error)") }
            }
        }
    }

    private func explaining<Value>(_ path: String, _ request: () async throws -> Value) async throws -> Value {
        do {
            return try await request()
        } catch let fault as ObjectStoreFault {
            throw fault.kind == .missing ? Admin.TierFlaw(.missing, path) : RPCError(fault)
        }
    }
}

extension Admin.TierFlaw: Error {
    init(_ kind: Admin.TierFlawKind, _ path: String, _ detail: String? = nil, _ offsets: Range<Offset>? = nil) {
        self.init()
        (self.kind, object) = (kind, path)
        self.detail = detail ?? "is missing"
        if let offsets { self.detail += ": offsets \(offsets.lowerBound) to \(offsets.upperBound - 1) cannot be read" }
    }
}

extension RPCError {
    init(_ fault: ObjectStoreFault) {
        self.init(
            .storageFault, "the object store fails: \(fault.sentence)",
            remedy: "'myelin tier check' tries it from every broker.", isRetryable: true)
    }

    static func noStore(on broker: NodeID) -> RPCError {
        RPCError(
            .refused, "broker \(broker) has no object store",
            remedy: "Set the same myelin.store.url on every broker, and restart them.")
    }
}

extension NodeHandle {
    /// - Parameter milliseconds: How long each request may be repeated.
    func tierObjects(
        withinMilliseconds milliseconds: Int64 = TierObjects.requestMilliseconds
    ) async throws -> TierObjects {
        guard let store = try await shards.objectStore() else { throw RPCError.noStore(on: identity.id) }
        return TierObjects(store: RetryingStore(store, milliseconds: milliseconds, retrier: runtime.retrier()))
    }
}
