// SPDX-License-Identifier: Apache-2.0

package import ObjectStorage
package import Primitives
package import StorageEngine
package import Tiering

/// Why the tier of a partition cannot be read or changed.
package enum TierFault: Error, Equatable, Sendable {
    case noStore
    case store(ObjectStoreFault)
    case notOwner(StoreRefusal)
    /// The store lacks an object that the metadata leads to.
    case missing(String)
    case unreadable(String, TierFormatError)
    /// This object belongs to a commit that the metadata does not have.
    case overtaken(String)
    /// The local log does not continue where the tier ends.
    case gap(tierEnd: Offset, logStart: Offset)
    case log(ReadRefusal)
    /// The controller has not confirmed a commit, for this reason.
    case unconfirmed(String)
    case copyIsDisabled
    /// The partition has changed since the work began.
    case stale
    case notLeader
    case timedOut

    /// Whether only an operator can end the fault, so that a request need not wait for further attempts.
    var isLasting: Bool {
        switch self {
        case .noStore, .missing, .overtaken, .gap, .copyIsDisabled, .notLeader, .unreadable(_, .newer): true
        case .notOwner(let refusal): refusal != .noLease
        case .store, .unreadable, .log, .unconfirmed, .stale, .timedOut: false
        }
    }
}

extension TierFault: CustomStringConvertible {
    package var description: String {
        switch self {
        case .noStore: "this broker has no myelin.store.url"
        case .store(let fault): fault.sentence
        case .notOwner(let refusal): "\(refusal)"
        case .missing(let path): "the object \(path) is missing"
        case .unreadable(let path, let error): "the object \(path) \(error)"
        case .overtaken(let path):
            "the object \(path) is newer than the metadata: another cluster has written the topic, or the metadata "
                + "is from a backup"
        case .gap(let end, let start): "the remote log ends at offset \(end), but the local log continues at \(start)"
        case .log(.damaged(let damage)): "the local log is damaged at offset \(damage.offsets.lowerBound)"
        case .log(.disk(let fault)): "\(fault.operation) of \(fault.target) failed with error \(fault.errno)"
        case .log: "the local log cannot be read at present"
        case .unconfirmed(let reason): "the controller has not confirmed the commit: \(reason)"
        case .copyIsDisabled: "remote.log.copy.disable is true"
        case .stale: "the partition has changed meanwhile"
        case .notLeader: "this broker no longer leads the partition, or tiered storage is off for it"
        case .timedOut: "the time has run out"
        }
    }
}
