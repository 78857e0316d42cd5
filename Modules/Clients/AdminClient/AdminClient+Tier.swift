// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
public import Primitives
public import WireProtocol

extension AdminClient {
    /// The deadline of calls that list the object store, where a million objects take minutes.
    private static let listingMilliseconds: Int64 = 900_000

    /// How far the partitions of tiered topics are uploaded, and whether the store works.
    ///
    /// - Parameter topics: Empty means all tiered topics.
    public func tierStatus(of topics: [String] = []) async throws(RPCError) -> Admin.TierStatusResponse {
        try await allPages(of: Admin.tierStatus, .with { $0.topics = topics })
    }

    /// Has the leaders upload all that is stable, and returns their state when that is done or after a few seconds.
    ///
    /// - Parameter partitions: Empty means all.
    public func flushTier(
        of topic: String, _ partitions: [PartitionIndex] = []
    ) async throws(RPCError) -> [Admin.TierPartition] {
        try await call(Admin.tierFlush, .with { ($0.topic, $0.partitions) = (topic, partitions) }).partitions
    }

    /// Has every broker write, read, list and delete an object.
    public func checkStore() async throws(RPCError) -> [Admin.StoreState] {
        try await call(Admin.tierCheck, .init(), withinMilliseconds: Self.listingMilliseconds).brokers
    }

    /// Asks the lake workers to claim the lake, and does not wait for them.
    public func claimLake(validateOnly: Bool = false) async throws(RPCError) -> Admin.LakeClaimResponse {
        try await call(Admin.lakeClaim, .with { $0.validateOnly = validateOnly })
    }

    /// Makes the cluster the owner of its object store. That takes a lease, and is refused while another owner runs.
    public func claimStore(validateOnly: Bool = false) async throws(RPCError) -> Admin.TierClaimResponse {
        try await call(
            Admin.tierClaim, .with { $0.validateOnly = validateOnly }, withinMilliseconds: Self.listingMilliseconds)
    }

    /// Checks a part of one partition's objects. The answer says where the next call goes on.
    public func verifyTier(_ request: Admin.TierVerifyRequest) async throws(RPCError) -> Admin.TierVerifyResponse {
        try await call(Admin.tierVerify, request, withinMilliseconds: Self.listingMilliseconds)
    }

    /// The deleted topics that can be restored, by name and then the newest first.
    ///
    /// - Parameter includingLost: Also searches the object store for topics that the cluster does not know.
    public func restorableTopics(
        named name: String = "", includingLost: Bool = false
    ) async throws(RPCError) -> [Admin.RestorableTopic] {
        try await allPages(
            of: Admin.restorableList, .with { ($0.name, $0.includesLost) = (name, includingLost) },
            withinMilliseconds: includingLost ? Self.listingMilliseconds : nil
        ).topics
    }

    /// Makes a topic of what the object store has of a deleted or lost one.
    ///
    /// The cluster does not know whose records these were, so it lets only its administrators do this.
    public func restoreTopic(_ request: Admin.TopicRestoreRequest) async throws(RPCError) -> Admin.TopicRestoreResponse
    {
        try await call(Admin.topicRestore, request, withinMilliseconds: Self.listingMilliseconds)
    }

    /// Writes a snapshot of the cluster's topics, schemas, ACLs, users, groups and portal to the object store.
    ///
    /// - Parameter validateOnly: Describes the last snapshot instead.
    public func snapshotCluster(validateOnly: Bool = false) async throws(RPCError) -> Admin.ClusterSnapshotResponse {
        try await call(
            Admin.clusterSnapshot, .with { $0.validateOnly = validateOnly },
            withinMilliseconds: Self.listingMilliseconds)
    }

    /// Fills an empty cluster with what its object store has of a lost one.
    public func restoreCluster(
        _ request: Admin.ClusterRestoreRequest
    ) async throws(RPCError) -> Admin.ClusterRestoreResponse {
        try await call(Admin.clusterRestore, request, withinMilliseconds: 4 * Self.listingMilliseconds)
    }

    /// Lists the lives of clusters that have snapshots or tiered topics in the object store.
    public func clusterLives() async throws(RPCError) -> [Admin.StoredLife] {
        try await discardLife("", validateOnly: true)
    }

    /// Deletes the snapshots of an earlier life, and the tiered topics that only it has.
    public func discardLife(_ name: String, validateOnly: Bool = false) async throws(RPCError) -> [Admin.StoredLife] {
        var request = Admin.ClusterLivesRequest()
        request.discarded = name
        request.validateOnly = validateOnly
        return try await call(Admin.clusterLives, request, withinMilliseconds: Self.listingMilliseconds).lives
    }

    /// Removes the objects of deleted topics for good.
    ///
    /// - Parameter folder: Chooses among namesakes; nil takes all of them.
    public func purgeDeletedTopic(
        _ name: String, folder: TopicID? = nil, validateOnly: Bool = false
    ) async throws(RPCError) -> Admin.TierPurgeResponse {
        try await call(
            Admin.tierPurge, .with { ($0.name, $0.folderID, $0.validateOnly) = (name, folder, validateOnly) })
    }
}
