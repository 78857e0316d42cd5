// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// The last part of the name of a table's object. It begins with the version that the object was written for.
///
/// A version is committed only on the one before it. So an object of version V or earlier that V does not reach is
/// never used again, while one of a later version may belong to a commit that is under way.
public enum ObjectName {
    static func make(version: Int, using entropy: inout Entropy) -> String {
        "v\(version.zeroPadded(to: 10))-\(entropy.next().zeroPadded(to: 16, radix: 16))"
    }

    static func of(_ path: String) -> Substring {
        path[(path.utf8.lastIndex(of: UInt8(ascii: "/")).map(path.utf8.index(after:)) ?? path.startIndex)...]
    }

    /// The path of the copy of a metadata file that Glue points at. Trino takes no name that begins as ours do.
    public static func copy(of path: String) -> String { String(path.dropLast(of(path).count) + of(path).dropFirst()) }

    /// The name of the metadata file; nil unless `path` is its `copy`.
    static func original(ofCopy path: String) -> String? {
        let name = "v\(of(path))"
        let isCopy = name.hasSuffix(".metadata.json") && name.split(separator: "-").count == 2
        return isCopy && version(of: name) != nil ? name : nil
    }

    /// The bucket with which the name of an unpartitioned table's data file ends; nil for any other name.
    static func bucket(of path: String) -> Int? {
        guard let dash = path.utf8.lastIndex(of: UInt8(ascii: "-")), path[dash...].hasPrefix("-k") else { return nil }
        return Int(path[dash...].dropFirst(2).prefix { $0 != "." })
    }

    /// A path that sorts after all objects of this one's version in its folder, and before those of later versions.
    public static func endOfVersion(of path: String) -> String {
        "\(path.dropLast(of(path).count))\(of(path).prefix { $0 != "-" })."
    }

    /// Nil for an object of another program.
    public static func version(of path: String) -> Int? {
        let head = of(path).prefix { $0 != "-" }
        return head.hasPrefix("v") && head.utf8.count > 10 ? Int(head.dropFirst()) : nil
    }
}

/// The objects that one committed version of a table reaches, and so which others are garbage.
public struct ReachedObjects: Sendable {
    private let version: Int
    private var names: Set<Substring>
    /// By version, how the names of the manifests begin. All data files of these versions count as reached.
    private var stems: [Int: Substring] = [:]

    /// For a table of which no version is needed.
    public static let nothing = ReachedObjects()

    private init() {
        version = .max
        names = []
    }

    /// The caller then includes the manifests of every snapshot.
    public init(_ metadata: TableMetadata, at path: String) {
        version = metadata.version
        names = Set(([path] + metadata.log.map(\.path) + metadata.snapshots.map(\.manifestList)).map(ObjectName.of))
    }

    public mutating func include(_ manifest: Manifest) {
        names.insert(ObjectName.of(manifest.path))
        for entry in manifest.live { names.insert(ObjectName.of(entry.file.path)) }
    }

    /// Includes what a snapshot has added to its parent, without a look at its manifests.
    ///
    /// - Parameter storedFileCount: The number of data files of its version in the store.
    /// - Returns: False if a failed commit has left some of those, so that the caller has to include the manifests.
    public mutating func maybeInclude(additionsOf snapshot: Snapshot, storedFileCount: Int) -> Bool {
        guard snapshot.summary["added-data-files"] == "\(storedFileCount)" else { return false }
        stems[snapshot.sequenceNumber] = ObjectName.of(snapshot.manifestList).dropLast("list.avro".count)
        return true
    }

    public func contains(_ path: String) -> Bool { names.contains(ObjectName.of(path)) }

    /// Whether neither this version nor a later one needs an object in the table's folder.
    ///
    /// - Parameter isErasing: Also counts what other programs have written there, which can have copies of rows. The
    ///   metadata files of an outside catalog have none, and stay.
    public func isGarbage(_ path: String, isErasing: Bool) -> Bool {
        let path = ObjectName.original(ofCopy: path) ?? path
        guard let own = ObjectName.version(of: path) else {
            return isErasing && !path.hasSuffix(".metadata.json") && !path.hasSuffix(".metadata.json.gz")
        }
        if let stem = stems[own], path.hasSuffix(".parquet") || ObjectName.of(path).hasPrefix(stem) { return false }
        return own <= version && !contains(path)
    }
}
