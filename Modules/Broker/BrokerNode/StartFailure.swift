// SPDX-License-Identifier: Apache-2.0

public import NodeRuntime
public import StorageEngine
public import Transport

/// Why a node did not start. The description is one sentence that says what to do.
public enum StartFailure: Error, CustomStringConvertible {
    case folderUnusable(path: String, DiskFault)
    case folderInUse(path: String, processID: Int32?)
    case folderRefused(path: String, DataFolderRefusal)
    case journal(String)
    /// The logs of a standalone node lack committed records. The id accepts that loss.
    case recordsLost(String, id: String)
    case metadataUnreadable(String)
    case registrationRefused(String)
    case listener(ListenerFault)
    case invalidListeners(String)
    case invalidStore(String)
    case tls(listener: String, TLSFault)

    public var description: String {
        switch self {
        case .folderUnusable(let path, let fault) where fault.isOutOfSpace,
            .folderRefused(let path, .disk(let fault)) where fault.isOutOfSpace:
            fault.fullDiskText(of: path)
        case .folderUnusable(let path, let fault):
            "the data folder \(path) cannot be used: \(fault.operation) of \(fault.target) failed with error \(fault.errno)"
        case .folderInUse(let path, let process):
            "the data folder \(path) is in use by \(process.map { "process \($0)" } ?? "another process"): stop it, or use another folder"
        case .folderRefused(_, let refusal): refusal.description
        case .recordsLost(let losses, let id):
            "the data folder has lost committed records: \(losses). Put the newest files of those partitions back. If "
                + "they are lost, start with myelin.journal.accept.loss=\(id), which gives their offsets to new records"
        case .metadataUnreadable(let reason): "the metadata log cannot be read: \(reason)"
        case .registrationRefused(let reason): "the broker could not be registered: \(reason)"
        case .listener(let fault): fault.description
        case .invalidListeners(let reason): "listeners: \(reason)"
        case .invalidStore(let reason), .journal(let reason): reason
        case .tls(let listener, let fault): "TLS of listener \(listener): \(fault)"
        }
    }
}
