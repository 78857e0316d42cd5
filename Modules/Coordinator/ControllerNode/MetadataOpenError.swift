// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import NodeRuntime
public import Primitives
public import RecordBatch
public import StorageEngine

/// Why the metadata could not be loaded from disk or accepted from another controller. Nothing was changed.
public enum MetadataOpenError: Error, Equatable, Sendable {
    case log(OpenFault)
    case disk(DiskFault)
    /// The folder is not this node's.
    case folder(DataFolderRefusal)
    /// The log belongs to a quorum of other or several controllers, so this node cannot run it alone.
    case memberOfQuorum([NodeID])
    /// Bytes inside the log are not what was written.
    case damaged(LogDamage)
    /// A batch has a valid checksum, but its records cannot be decoded.
    case unreadable(at: Offset, RecordsError)
    /// A record is malformed, or has a type or version that this program does not know.
    case undecodable(at: Offset, DecodeError)
    /// A record contradicts the ones before it.
    case contradiction(at: Offset, ReplayError)
    /// A snapshot is corrupt, and the log before it is gone.
    case snapshotDamaged(file: String, DecodeError)
    /// The file with the term and vote is corrupt. Replace this controller as if its disk were lost.
    case stateDamaged(file: String, DecodeError)
    /// The log begins after the newest snapshot.
    case gap(snapshotEnd: Offset, logStart: Offset)
    /// A later version wrote this: a feature's level is above what this one understands.
    case unsupportedFeature(name: String, level: Int16)

    /// The cause, if it is a full disk.
    package var fullDisk: DiskFault? {
        switch self {
        case .disk(let fault), .log(.disk(let fault)), .folder(.disk(let fault)): fault.isOutOfSpace ? fault : nil
        default: nil
        }
    }
}
