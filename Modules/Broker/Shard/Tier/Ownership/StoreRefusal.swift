// SPDX-License-Identifier: Apache-2.0

package import ObjectStorage

/// Why a cluster may not write to its object store.
package enum StoreRefusal: Error, Equatable, Sendable, CustomStringConvertible {
    /// The store's owner, as seen from a cluster that may only read.
    package enum Owner: Equatable, Sendable, CustomStringConvertible {
        case other(id: String)
        /// It has this cluster's id: one runs on a copy of the other's data folders, or was rebuilt after its loss.
        case twin
        /// The store has its objects, but no readable record.
        case unrecorded

        package init(id: String?, isSame: Bool) { self = isSame ? .twin : id.map(Owner.other) ?? .unrecorded }

        package var description: String {
            switch self {
            case .other(let id): "another cluster (id \(id))"
            case .twin: "another copy of this cluster's data folders, or an earlier life of this cluster"
            case .unrecorded: "another cluster (it has left objects, but no owner record)"
            }
        }
    }

    case owned(by: Owner)
    /// The owner has written during the claim.
    case ownerIsAlive(Owner)
    case noLease
    /// Refuses only deletions.
    case inGracePeriod
    case store(ObjectStoreFault)

    package var description: String {
        switch self {
        case .owned(let owner): "this cluster may only read the object store, which belongs to \(owner)"
        case .ownerIsAlive(let owner): "the object store belongs to \(owner), which is running"
        case .noLease: "this broker is waiting for the lease of the object store"
        case .inGracePeriod:
            "this cluster deletes nothing in the object store for now, because it has restarted on machines or volumes "
                + "that may be clones of the owner's"
        case .store(let fault): "the object store fails: \(fault.sentence)"
        }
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
