// SPDX-License-Identifier: Apache-2.0

package import ObjectStorage
package import Primitives

/// Does for the shards what they must not wait for: the object store's requests, and work on many bytes. Threads do it
/// in production, and events in the simulator. Shards use it through `ShardStore`.
///
/// Each method calls `then` exactly once, in a later round of `shard`, unless the process ends first.
package protocol StoreWorker: Sendable {
    /// Makes one try, within a deadline. Requests can overtake each other.
    func send(_ request: StoreRequest, for shard: Int, then: @escaping @Sendable (BrokerShard, StoreOutcome) -> Void)
    /// Runs `work`, which does no I/O, away from the shard's loop.
    func compute<Value: Sendable>(
        _ work: @escaping @Sendable () -> Value, for shard: Int,
        then: @escaping @Sendable (BrokerShard, Value) -> Void)
}

/// A call of `ObjectStore`, which says what each means.
package enum StoreRequest: Sendable {
    case put(String, ChecksummedBytes)
    case get(String, Range<Int>?)
    case list(prefix: String, after: String?)
    case delete(String)
    case oldVersions(prefix: String, after: String?)
    case deleteVersion(ObjectVersion)
    case hazards

    /// Nil for the requests that are not counted, and whose faults do not hinder the tier.
    var operation: TierCounters.Operation? {
        switch self {
        case .put(let name, _): name == StoredObject.ownerName ? .renew : .put
        case .get(let name, _): name == StoredObject.ownerName ? .watch : .get
        case .list: .list
        case .delete: .delete
        case .oldVersions, .deleteVersion, .hazards: nil
        }
    }

    var uploadByteCount: Int {
        guard case .put(_, let object) = self else { return 0 }
        return object.count
    }
}

/// What a request has returned. The fields of other requests are empty.
package struct StoreAnswer: Sendable {
    package let bytes: SharedBytes
    package let page: ObjectPage
    package let hazards: [String]
    package let versions: VersionPage

    package init(
        bytes: SharedBytes = .empty, objects: [StoredObject] = [], isLastPage: Bool = false, hazards: [String] = [],
        versions: VersionPage = .empty
    ) {
        self.bytes = bytes
        page = ObjectPage(objects, isLast: isLastPage)
        self.hazards = hazards
        self.versions = versions
    }

    package var objects: [StoredObject] { page.objects }
}

package typealias StoreOutcome = Result<StoreAnswer, ObjectStoreFault>
