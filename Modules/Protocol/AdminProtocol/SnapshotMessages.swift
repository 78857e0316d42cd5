// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import WireProtocol

extension Admin {
    public static let clusterSnapshot =
        UnaryMethod<ClusterSnapshotRequest, ClusterSnapshotResponse>(0x01e0, "ClusterSnapshot", isMutating: true)
    public static let clusterRestore =
        UnaryMethod<ClusterRestoreRequest, ClusterRestoreResponse>(0x01e1, "ClusterRestore", isMutating: true)
    /// What a broker asks the leader of an internal topic, for a snapshot or a restore.
    public static let stateRead = UnaryMethod<StateReadRequest, StateReadResponse>(0x01e2, "StateRead")
    public static let stateAppend = UnaryMethod<StateAppendRequest, StateAppendResponse>(0x01e3, "StateAppend")
    /// What it asks the coordinators of groups for the same.
    public static let groupsRead = UnaryMethod<GroupsReadRequest, GroupsReadResponse>(0x01e4, "GroupsRead")
    public static let groupsPlace = UnaryMethod<GroupsPlaceRequest, GroupsPlaceResponse>(0x01e5, "GroupsPlace")
    public static let clusterLives =
        UnaryMethod<ClusterLivesRequest, ClusterLivesResponse>(0x01e6, "ClusterLives", isMutating: true)

    /// Writes a snapshot of the cluster to the object store now.
    public struct ClusterSnapshotRequest: Message, StoreListingRequest {
        /// Writes nothing, and describes the last snapshot.
        public var validateOnly = false  // field 1
        /// Another broker has forwarded it to the one that takes snapshots.
        public var localOnly = false  // field 2
        public init() {}
    }

    public struct ClusterSnapshotResponse: Message {
        /// Why this cluster takes no snapshots, as a clause; empty if it does.
        public var offBecause = ""  // field 1
        public var parts: [SnapshotPart] = []  // field 2
        /// Of the objects that the store did not have yet.
        public var uploadedByteCount: Int64 = 0  // field 3
        /// Names the parts that are left out, or could not be read.
        public var verdict = Verdict()  // field 4
        public init() {}
    }

    /// One kind of data in a snapshot.
    public struct SnapshotPart: Message {
        public var name = ""  // field 1
        /// When the cluster had exactly this.
        public var time = Timestamp(0)  // field 2
        public var entryCount: Int64 = 0  // field 3
        public var byteCount: Int64 = 0  // field 4
        public var isEncrypted = false  // field 5
        public init() {}
    }

    /// Fills an empty cluster with what its object store has of a lost one, or finishes an interrupted restore.
    public struct ClusterRestoreRequest: Message, StoreListingRequest {
        /// The lost cluster's id, or the name of its life. It may be empty if the store knows only one.
        public var sourceClusterID = ""  // field 1
        /// The losses that the operator accepts, by the names in `ClusterRestoreResponse.unaccepted`.
        public var accepted: [String] = []  // field 2
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 3
        public init() {}

        public var deadlineMilliseconds: Int64? { 4 * Self.listingMilliseconds }
    }

    /// What has come back. Under `validateOnly` it is what would.
    public struct ClusterRestoreResponse: Message {
        public var sourceClusterID = ""  // field 1
        /// The parts of the snapshot that were restored; none if the store has no snapshot.
        public var parts: [SnapshotPart] = []  // field 2
        /// Ascending by name.
        public var topics: [RestoredTopic] = []  // field 3
        public var verdict = Verdict()  // field 4
        /// The flaws that the restore refuses until `accepted` names them. Empty after a real run.
        public var unaccepted: [String] = []  // field 5
        /// The name of the lost cluster's life.
        public var sourceLife = ""  // field 6
        /// An earlier call has finished the restore. This one has changed nothing, and names only the source.
        public var wasRestored = false  // field 7
        /// The topics that are not listed. See `AbridgedResponse`.
        public var omittedCount: Int64 = 0  // field 8
        /// The size of their records.
        public var omittedByteCount: Int64 = 0  // field 9
        public init() {}
    }

    /// Lists the lives of clusters that have data in the object store, or deletes the data of one.
    public struct ClusterLivesRequest: Message, StoreListingRequest {
        /// The full name of the life to discard; empty to list all.
        public var discarded = ""  // field 1
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 2
        public init() {}
    }

    public struct ClusterLivesResponse: Message {
        /// Ascending by name. A request that discards a life gets only that one.
        public var lives: [StoredLife] = []  // field 1
        public init() {}
    }

    /// What the object store has of one life of a cluster.
    public struct StoredLife: Message {
        public var name = ""  // field 1
        /// Whether it is the life of the cluster that answers.
        public var isCurrent = false  // field 2
        /// Of its newest snapshot that can be read; nil if there is none.
        public var snapshotAt: Timestamp?  // field 3
        /// In that snapshot, without the internal ones.
        public var topicCount: Int32 = 0  // field 4
        /// The tiered topics that no other life has, and that are deleted with this one. Empty for the current life.
        public var tieredTopics: [String] = []  // field 5
        public init() {}
    }

    public struct RestoredTopic: Message {
        public var name = ""  // field 1
        public var isTiered = false  // field 2
        /// The earliest of its partitions' last uploads; nil if it has no records.
        public var uploadedAt: Timestamp?  // field 3
        /// By partition: where the restored records begin and end. Markers of the restore may follow them.
        public var startOffsets: [Int64] = []  // field 4
        public var endOffsets: [Int64] = []  // field 5
        public var byteCount: Int64 = 0  // field 6
        public init() {}
    }

    /// Reads committed batches of `_schemas`, `_portal`, `_portal_usage` or `__erasures` at its leader.
    public struct StateReadRequest: Message {
        public var topicID = TopicID.zero  // field 1
        /// An offset below the log's start stands for the start.
        public var offset = Offset.zero  // field 2
        public init() {}
    }

    public struct StateReadResponse: Message {
        /// Without markers and aborted batches.
        public var batches = SharedBytes.empty  // field 1
        public var nextOffset = Offset.zero  // field 2
        /// The last stable offset.
        public var endOffset = Offset.zero  // field 3
        public init() {}
    }

    /// Appends one batch to such a topic, if its log ends at `endOffset`.
    public struct StateAppendRequest: Message {
        public var topicID = TopicID.zero  // field 1
        public var endOffset = Offset.zero  // field 2
        public var batch = SharedBytes.empty  // field 3
        public init() {}
    }

    public struct StateAppendResponse: Message {
        public init() {}
    }

    /// Reads the progress of the groups in one partition of `__consumer_offsets`, at its coordinator.
    public struct GroupsReadRequest: Message {
        public var partition = PartitionIndex(0)  // field 1
        /// The answer begins after this group.
        public var after: String?  // field 2
        public init() {}
    }

    public struct GroupsReadResponse: Message {
        /// Ascending by id, each as in docs/contributing/formats/snapshots.md.
        public var groups: [SharedBytes] = []  // field 1
        /// nil if no group follows.
        public var nextAfter: String?  // field 2
        public init() {}
    }

    /// Gives groups without members their progress, at their coordinator, while the cluster is being restored.
    public struct GroupsPlaceRequest: Message {
        public var groups: [SharedBytes] = []  // field 1
        public init() {}
    }

    public struct GroupsPlaceResponse: Message {
        public init() {}
    }
}
