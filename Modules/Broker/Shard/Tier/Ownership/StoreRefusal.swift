// SPDX-License-Identifier: Apache-2.0

package import ObjectStorage
internal import Tiering

/// Why a cluster may not write to its object store.
package enum StoreRefusal: Error, Equatable, Sendable, CustomStringConvertible {
    /// Another cluster owns the store. The id is nil if the store has that cluster's objects, but no readable record.
    case owned(by: String?)
    /// The owner has written during the claim.
    case ownerIsAlive(String?)
    /// The metadata level has no owner record, so the cluster cannot claim a store that has one.
    case levelTooLow
    case noLease
    case store(ObjectStoreFault)

    /// nil if the broker may write.
    init?(_ standing: StoreStanding, _ sighting: Sighting?) {
        guard !standing.mayWrite else { return nil }
        self = standing == .reader ? .owned(by: sighting?.record?.clusterID) : .noLease
    }

    package var description: String {
        switch self {
        case .owned(let owner): "this cluster may only read the object store, which belongs to \(Self.name(owner))"
        case .ownerIsAlive(let owner): "the object store belongs to \(Self.name(owner)), which is running"
        case .levelTooLow: "the object store has an owner, and a cluster below metadata level 12 cannot claim it"
        case .noLease: "this broker is waiting for the lease of the object store"
        case .store(let fault): "the object store fails: \(fault.sentence)"
        }
    }

    private static func name(_ clusterID: String?) -> String {
        clusterID.map { "another cluster (id \($0))" } ?? "another cluster (it has left objects, but no owner record)"
    }
}

/// What a caller wants of the store's ownership. Each is answered within a few leases.
package enum StoreIntent: Sendable {
    /// Reads the owner record once. It fails only if the store does.
    case look
    /// Waits until the cluster may write, and begins to use a vacant store. It takes the store from no other owner.
    case use
    /// Says whether `claim` would go ahead, and changes nothing.
    case rehearseClaim
    /// Like `use`, but takes the store from another owner whose record stands still for a lease.
    case claim
}
