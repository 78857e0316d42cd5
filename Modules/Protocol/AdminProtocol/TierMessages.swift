// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import WireProtocol

extension Admin {
    public static let tierStatus = UnaryMethod<TierStatusRequest, TierStatusResponse>(0x01a0, "TierStatus")
    public static let tierFlush = UnaryMethod<TierFlushRequest, TierStatusResponse>(0x01a1, "TierFlush")
    public static let tierCheck = UnaryMethod<TierCheckRequest, TierStatusResponse>(0x01a2, "TierCheck")
    public static let tierVerify = UnaryMethod<TierVerifyRequest, TierVerifyResponse>(0x01a3, "TierVerify")
    public static let tierClaim =
        UnaryMethod<TierClaimRequest, TierClaimResponse>(0x01a7, "TierClaim", isMutating: true)
    public static let lakeClaim =
        UnaryMethod<LakeClaimRequest, LakeClaimResponse>(0x01a8, "LakeClaim", isMutating: true)

    /// Asks how far tiered partitions are uploaded.
    public struct TierStatusRequest: Message {
        /// Empty means all tiered topics.
        public var topics: [String] = []  // field 1
        /// Whether the broker handles only its own part, without asking other brokers.
        public var localOnly = false  // field 2
        /// Whether the caller asks for the next page while the response has `hasMore`.
        public var isPaged = false  // field 3
        /// The last partition of the previous page.
        public var after: PartitionCursor?  // field 4
        public init() {}
    }

    /// The state of the object store and of the partitions asked for.
    public struct TierStatusResponse: Message {
        /// Ascending by id.
        public var brokers: [StoreState] = []  // field 1
        /// Ascending by topic name, then index.
        public var partitions: [TierPartition] = []  // field 2
        /// Whether another page follows.
        public var hasMore = false  // field 3
        public init() {}
    }

    /// The object store as one broker finds it.
    public struct StoreState: Message {
        public var nodeID = NodeID(0)  // field 1
        /// Empty if the broker has no store.
        public var url = ""  // field 2
        /// Why the store fails, or the broker did not answer.
        public var error: RPCError?  // field 3
        public var failingSince: Timestamp?  // field 4
        /// What is set on the store that keeps deleted records, or can remove live ones. Only a check finds these.
        public var hazards: [String] = []  // field 5
        /// How long a check took to write, read, list and delete an object.
        public var checkMilliseconds: Int64 = 0  // field 6
        public var owner = StoreOwner()  // field 7
        public init() {}
    }

    /// The cluster that owns the object store, as one broker finds it.
    public struct StoreOwner: Message {
        public enum Standing: UInt32, MessageEnum {
            /// The broker has not looked at the store.
            case unknown = 0
            /// Nothing shows another owner, but the broker has no lease at present.
            case waiting = 1
            case owner = 2
            /// Unused. It keeps its number from being taken.
            case unguarded = 3
            /// The cluster may only read.
            case reader = 4

            public static let unspecified = unknown
        }

        public var standing = Standing.unknown  // field 1
        /// The cluster in the owner record; empty if there is no record. A copy has the id of its original.
        public var clusterID = ""  // field 2
        /// Whether that is also the id of this cluster.
        public var hasSameID = false  // field 3
        /// Until then this cluster deletes nothing in the store, because it may be a clone of the owner.
        public var graceEnd: Timestamp?  // field 4
        public init() {}
    }

    /// Makes this cluster the owner of its object store, unless the lease of another lives. That takes about a lease.
    public struct TierClaimRequest: Message, StoreListingRequest {
        public var validateOnly = false  // field 1
        public init() {}
    }

    /// The claim has succeeded, or would.
    public struct TierClaimResponse: Message {
        /// Before the claim.
        public var former = StoreOwner()  // field 1
        /// Sentences on what the claim leads to.
        public var warnings: [String] = []  // field 2
        public init() {}
    }

    /// Asks the lake workers to make this cluster the owner of its lake. They refuse while another owner runs.
    public struct LakeClaimRequest: Message {
        public var validateOnly = false  // field 1
        public init() {}
    }

    /// What the cluster has that can be claimed.
    public struct LakeClaimResponse: Message {
        public var hasTables = false  // field 1
        /// Whether the broker has an object store for tiered storage.
        public var hasStore = false  // field 2
        public init() {}
    }

    /// What the tier has of one partition, and what it lacks.
    public struct TierPartition: Message {
        public var topic = ""  // field 1
        public var partition = PartitionIndex(0)  // field 2
        /// The tier has the offsets from `startOffset` to before `endOffset`.
        public var startOffset = Offset(0)  // field 3
        public var endOffset = Offset(0)  // field 4
        /// Bytes in the store.
        public var byteCount: Int64 = 0  // field 5
        /// The largest timestamp in the tier.
        public var newestTime: Timestamp?  // field 6
        /// The offset that a flush uploads up to; nil if no leader answered.
        public var stableOffset: Offset?  // field 7
        /// Size of the leader's log.
        public var localByteCount: Int64 = 0  // field 8
        /// The bytes of the leader's log that are not in the store.
        public var pendingByteCount: Int64 = 0  // field 9
        /// Since when an upload has been due.
        public var dueSince: Timestamp?  // field 10
        /// Whether `remote.log.copy.disable` stops uploads.
        public var isPaused = false  // field 11
        /// The leader's last fault, or why no leader answered.
        public var error: RPCError?  // field 12
        public init() {}
    }

    /// Has leaders upload all that is stable. They answer when that is done, or after a few seconds.
    public struct TierFlushRequest: Message {
        public var topic = ""  // field 1
        /// Empty means all.
        public var partitions: [PartitionIndex] = []  // field 2
        /// Whether the broker handles only its own part, without asking other brokers.
        public var localOnly = false  // field 3
        public init() {}
    }

    /// Has every broker write, read, list and delete an object.
    public struct TierCheckRequest: Message, StoreListingRequest {
        /// The id of an object that another broker has written, and that this one must find.
        public var probe: TopicID?  // field 1
        /// Whether the broker handles only its own part, without asking other brokers.
        public var localOnly = false  // field 2
        public init() {}
    }

    /// Reads and checks the objects of one partition, for a few seconds.
    public struct TierVerifyRequest: Message, StoreListingRequest {
        public var topic = ""  // field 1
        public var partition = PartitionIndex(0)  // field 2
        /// Where the previous answer stopped. nil begins, by comparing the manifest with a listing.
        public var fromOffset: Offset?  // field 3
        /// Ends with that comparison.
        public var skipsRecords = false  // field 4
        public init() {}
    }

    /// What was checked, and what is wrong with it.
    public struct TierVerifyResponse: Message {
        public var pieceCount: Int64 = 0  // field 1
        public var byteCount: Int64 = 0  // field 2
        /// At most 1,000 of each kind.
        public var flaws: [TierFlaw] = []  // field 3
        /// Where to go on; nil at the end.
        public var nextOffset: Offset?  // field 4
        /// Of what this call has checked.
        public var verdict = Verdict()  // field 5
        public init() {}
    }

    public enum TierFlawKind: UInt32, MessageEnum {
        case unspecified = 0
        /// The manifest names the object, and the store lacks it.
        case missing = 1
        case damaged = 2
        /// No manifest names the object. It costs money, and does no other harm.
        case garbage = 3
    }

    /// An object that is not as the manifest says.
    public struct TierFlaw: Message {
        public var kind = TierFlawKind.unspecified  // field 1
        /// Its name below the store's URL.
        public var object = ""  // field 2
        public var detail = ""  // field 3
        public init() {}
    }
}
