// SPDX-License-Identifier: Apache-2.0

public import Iceberg
public import ObjectStorage
public import Primitives
internal import Text

/// The files of Iceberg tables in an object store. Which version of a table is committed is the caller's business.
///
/// Calls throw `ObjectStoreFault`, `DamagedFileFault` or `ChangeRefusal`.
public struct LakeStore: Sendable {
    /// A table's folder is `ENVIRONMENT/NAMESPACE/NAME-UUID`.
    private static let folderDepth = 3

    public let store: any ObjectStore
    /// Asked before each upload, so that a worker that was paused for long adds nothing.
    public var mayUpload: @Sendable () -> Bool = { true }
    /// The source of the random parts of new names. A simulation replaces it.
    public var newSeed: @Sendable () -> UInt64 = { .random(in: 0 ... .max) }
    private let root: String

    public init(store: any ObjectStore, location: StoreLocation) { (self.store, root) = (store, "\(location)/") }

    public func url(of name: String) -> String { root + name }

    /// The name in the store of a table's file. Its URL may be from before the lake was moved to its present place.
    public func name(of url: String) throws(DamagedFileFault) -> String {
        try name(of: url, depth: Self.folderDepth + (StateFolder.contains(url) ? 3 : 2))
    }

    /// Whether the table's URLs name another place than this store's. Outside readers need a commit then, even an empty
    /// one, which corrects them.
    public func hasMoved(_ metadata: TableMetadata) -> Bool { !metadata.location.hasPrefix(root) }

    func folder(of metadata: TableMetadata) throws(DamagedFileFault) -> String {
        try name(of: metadata.location, depth: Self.folderDepth + (metadata.isPartitioned ? 0 : 1))
    }

    private func name(of url: String, depth: Int) throws(DamagedFileFault) -> String {
        let all = url.trimmingPrefix(root).split(separator: "/", omittingEmptySubsequences: false)
        let parts = url.hasPrefix(root) ? all[...] : all.suffix(depth)
        guard !parts.contains(where: { $0.isEmpty || $0 == "." || $0 == ".." }) else {
            throw DamagedFileFault(path: url, reason: "It is not a place in the lake.")
        }
        return parts.joined(separator: "/")
    }

    // MARK: Reading

    public func metadata(at url: String) async throws -> TableMetadata {
        try await read(url) { bytes throws(ParseError) in
            try TableMetadata(json: JSONValue(parsing: bytes.array, depthMax: TableMetadata.depthMax))
        }
    }

    /// - Parameter known: Another version of the table, whose manifests are not read again.
    public func table(at url: String, reusing known: IcebergTable? = nil) async throws -> IcebergTable {
        if let known, known.metadataPath == url { return known }
        let metadata = try await metadata(at: url)
        var manifests: [Manifest] = []
        for listing in try await listings(of: metadata.currentSnapshot) {
            manifests.append(try await manifest(listing, reusing: known))
        }
        return IcebergTable(metadata, at: url, manifests: manifests)
    }

    public func read(_ file: DataFile) async throws -> SharedBytes {
        try await store.get(name(of: file.path), 0..<file.byteCount)
    }

    /// The metadata files in a table's folder, the highest version first. Not all of them need have been committed.
    public func metadataFiles(inFolder name: String) async throws -> [(version: Int, url: String)] {
        var files: [(version: Int, url: String)] = []
        try await forEachObject(below: Self.prefix(of: name) + "metadata/") { name in
            guard name.hasSuffix(".metadata.json"), let version = ObjectName.version(of: name) else { return }
            files.append((version, url(of: name)))
        }
        return files.reversed()
    }

    /// The summary of the highest version in a table's folder.
    ///
    /// - Returns: Nil without a version; empty if that is damaged, or the store refuses to give it out.
    public func newestSummary(inFolder name: String) async throws -> [String: String]? {
        guard let newest = try await metadataFiles(inFolder: name).first else { return nil }
        do { return try await metadata(at: newest.url).currentSnapshot?.summary ?? [:] } catch is DamagedFileFault {
            return [:]
        } catch let fault as ObjectStoreFault where fault.kind == .refused {
            return [:]
        }
    }

    /// The folders at the depth of a table's.
    ///
    /// - Complexity: At most one request for each folder, and one more.
    public func folders(beginningWith stem: String = "") async throws -> [String] {
        var folders: [String] = []
        var last: String?
        while case let page = try await store.list(stem, after: last), !page.isEmpty {
            for object in page {
                let parts = object.name.split(separator: "/", omittingEmptySubsequences: false)
                let path = parts.prefix(Self.folderDepth).joined(separator: "/")
                if path != object.name, path + "/" != folders.last { folders.append(path + "/") }
                // This character follows the slash, so the next page begins after the folder.
                last = path == object.name ? path : path + "0"
            }
        }
        return folders
    }

    static func prefix(of folder: String) -> String { folder.hasSuffix("/") ? folder : folder + "/" }

    func forEachObject(below prefix: String, _ visit: (String) async throws -> Void) async throws {
        var page = try await store.list(prefix, after: nil)
        while let last = page.last {
            for object in page { try await visit(object.name) }
            page = try await store.list(prefix, after: last.name)
        }
    }

    func listings(of snapshot: Snapshot?) async throws -> [Manifest.Listing] {
        guard let snapshot else { return [] }
        return try await read(snapshot.manifestList, Manifest.listings)
    }

    func manifest(_ listing: Manifest.Listing, reusing known: IcebergTable?) async throws -> Manifest {
        if let manifest = known?.manifests.first(where: { $0.path == listing.path }) { return manifest }
        return try await read(listing.path) { bytes throws(ParseError) in try Manifest(listing, bytes: bytes) }
    }

    private func read<Value>(_ url: String, _ parse: (SharedBytes) throws(ParseError) -> Value) async throws -> Value {
        let bytes = try await store.get(name(of: url), nil)
        do { return try parse(bytes) } catch { throw DamagedFileFault(path: url, reason: error.description) }
    }

    // MARK: Writing

    /// Stores a data file, which only a change of this version of `table` can add.
    public func put(
        _ parquet: SharedBytes, day: Int, recordCount: Int, columns: [ColumnStatistics], for table: IcebergTable
    ) async throws -> DataFile {
        var entropy = Entropy(seed: newSeed())
        let path = table.newDataPath(day: day, using: &entropy)
        try await upload(parquet, to: path)
        return DataFile(path: path, day: day, recordCount: recordCount, byteCount: parquet.count, columns: columns)
    }

    /// Stores the next version. The caller commits it by moving the head from `base` to it, or drops it and its files.
    public func prepare(_ change: TableChange, on base: IcebergTable, at now: Timestamp) async throws -> IcebergTable {
        var entropy = Entropy(seed: newSeed())
        let location = url(of: try folder(of: base.metadata))
        let commit = try PreparedCommit(change, on: base, location: location, at: now, using: &entropy)
        for object in commit.objects { try await upload(object.bytes, to: object.path) }
        return commit.table
    }

    private func upload(_ bytes: SharedBytes, to url: String) async throws {
        let (name, object) = (try name(of: url), [bytes] as ChecksummedBytes)
        guard mayUpload() else {
            throw ObjectStoreFault(.slow, "it is too late to upload \(url)")
        }
        try await store.put(name, object)
    }
}

/// A table's file is not as Myelin wrote it.
public struct DamagedFileFault: Error, Hashable, Sendable, CustomStringConvertible {
    public let path: String
    public let reason: String

    public var description: String { "\(path) cannot be used. \(reason)" }
}
