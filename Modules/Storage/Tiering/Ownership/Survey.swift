// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// Judges from a listing whether a store without an owner record is this cluster's.
///
/// Releases before the record leave such stores, and one of their clusters may still be writing.
public struct Survey: Sendable {
    /// What the metadata has of a partition's folder.
    public enum Knowledge: Sendable {
        case unknownFolder
        /// The topic is deleted, so the folder's objects show neither who owns the store nor who does not.
        case retired
        case live(CommitHorizon)
    }

    /// The path after which the next page begins.
    public private(set) var position: String?
    private var digest: UInt32 = 0
    private var (hasObjects, hasOwn, hasNewer) = (false, false, false)

    public init() {}

    public mutating func add(_ paths: [String], knowledge: (PartitionFolder) -> Knowledge) {
        position = paths.last ?? position
        for path in paths {
            guard let (folder, name) = PartitionFolder.parse(path) else { continue }
            hasObjects = true
            switch knowledge(folder) {
            case .unknownFolder: break
            case .retired: hasOwn = true
            case .live(let horizon):
                hasOwn = true
                hasNewer = hasNewer || horizon.isExceeded(by: name)
                // What precedes the pointer's manifest says nothing, and is most of the store.
                if let manifest = horizon.manifest, path < folder.path(before: manifest) {
                    if path == position { position = folder.path(before: manifest) }
                    continue
                }
            }
            digest = CRC32C.checksum(of: Array("\(digest)\(path)".utf8))
        }
    }

    public var sighting: Sighting { hasObjects ? .unrecorded(digest: digest, isOwn: hasOwn && !hasNewer) : .vacant }
}
