// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
package import Groups
package import KafkaClient
package import Primitives
package import RecordBatch
package import RegistryClient
package import WireProtocol

/// The cluster that a link copies from, with the permissions of the link's user. It may be Myelin, Kafka or Redpanda.
package protocol SourceCluster: Sendable {
    /// The user as whom the link logs in with a password; nil if it does not.
    var loginName: String? { get }
    /// As a listener names it, such as `SASL_SSL`.
    var securityProtocol: String { get }

    /// Throws if a new link could copy no records, or would use plaintext that its file does not ask for.
    func checkUsable() async throws(RemoteFault)

    /// Connects and logs in.
    func clusterID(withinMilliseconds: Int64) async throws(RemoteFault) -> String

    /// Whether the cluster serves `call`.
    func isMyelin(withinMilliseconds: Int64) async throws(RemoteFault) -> Bool

    /// Calls an admin method of a Myelin cluster.
    ///
    /// - Throws: `.callFailed` with the method's error, or `.unsupported` if the cluster is not Myelin.
    func call<Request, Response>(
        _ method: UnaryMethod<Request, Response>, _ request: Request, withinMilliseconds: Int64
    ) async throws(RemoteFault) -> Response

    /// - Parameter names: Nil for all topics.
    func topics(named names: [String]?) async throws(RemoteFault) -> SourceTopics

    /// By topic. A topic that the source would not describe has no partitions.
    func partitionCounts(of topics: [String]) async throws(RemoteFault) -> [String: Int]

    /// The log starts or high watermarks, without the partitions that the source does not have.
    func offsets(
        of partitions: [TopicPartition], _ end: RemoteCluster.End, withinMilliseconds: Int64
    ) async throws(RemoteFault) -> [TopicPartition: Offset]

    /// The last stable offsets, likewise.
    func stableOffsets(of partitions: [TopicPartition]) async throws(RemoteFault) -> [TopicPartition: Offset]

    /// The header of the batch at or after `offset`, whose checksum is valid; nil if the source has none any more.
    func batchHeader(of partition: TopicPartition, at offset: Offset, from leader: NodeID) async throws -> BatchHeader?

    func settings(_ names: [String], of topics: [String]) async throws(RemoteFault) -> SourceSettings

    /// - Parameters:
    ///   - mirrorNames: The topics whose offsets are wanted, with the names of their mirrors.
    ///   - readsOffsets: If false, only share groups are read.
    func groups(mirrorNames: [String: String], readsOffsets: Bool) async throws(RemoteFault) -> SourceGroups

    /// Where the epochs end in the source's logs. Those that have not ended, or that it does not know, are left out.
    func ends(of epochs: Set<SourceGroups.Epoch>) async throws(RemoteFault) -> [SourceGroups.Epoch: Result<
        Offset, RemoteFault
    >]

    /// False if the link's user may lack the permission to see some groups.
    ///
    /// - Throws: If some groups have no coordinator, so that no broker lists them, or if the source cannot tell.
    func listsAllGroups() async throws(RemoteFault) -> Bool

    /// The topics in which a group has a position, as its coordinator says; none if there is no such group.
    func topics(of group: GroupID, isShare: Bool) async throws(RemoteFault) -> Set<String>

    func groupSettings(including groups: [GroupID]) async throws(RemoteFault) -> SourceGroupSettings

    func accessRules() async throws(RemoteFault) -> SourceRules

    /// Whether a broker shows that it has `allow.everyone.if.no.acl.found`, as true or with a hidden value.
    func mayAllowWithoutRules() async throws(RemoteFault) -> Bool

    /// Whether a Myelin source shows that it has guests. If so, its own rules tell what its teams own.
    func hasGuests() async throws(RemoteFault) -> Bool

    /// The users that have SCRAM credentials.
    func passwordUsers() async throws(RemoteFault) -> Set<String>

    func quotas() async throws(RemoteFault) -> [SourceQuota]

    /// The source's schema registry; nil if the link knows of none.
    func schemaRegistry() async throws -> RegistryClient?

    /// The topics for which a Kafka source has the rule that denies everybody to write.
    func fencedTopics() async throws -> Set<String>

    /// Adds that rule.
    func fence(_ topics: [String]) async throws

    /// Removes that rule.
    func unfence(_ topics: [String]) async throws
}

extension SourceCluster {
    func groups(mirrorNames: [String: String]) async throws(RemoteFault) -> SourceGroups {
        try await groups(mirrorNames: mirrorNames, readsOffsets: true)
    }

    func clusterID() async throws(RemoteFault) -> String {
        try await clusterID(withinMilliseconds: RemoteCluster.millisecondsDefault)
    }

    func isMyelin() async throws(RemoteFault) -> Bool {
        try await isMyelin(withinMilliseconds: RemoteCluster.millisecondsDefault)
    }

    func call<Request, Response>(
        _ method: UnaryMethod<Request, Response>, _ request: Request
    ) async throws(RemoteFault) -> Response {
        try await call(method, request, withinMilliseconds: RemoteCluster.millisecondsDefault)
    }

    func offsets(
        of partitions: [TopicPartition], _ end: RemoteCluster.End
    ) async throws(RemoteFault) -> [TopicPartition: Offset] {
        try await offsets(of: partitions, end, withinMilliseconds: RemoteCluster.millisecondsDefault)
    }

    /// What the cluster says of these topics, by name. It leaves out those that it does not have.
    func successions(
        of topics: [String], withinMilliseconds milliseconds: Int64 = RemoteCluster.millisecondsDefault
    ) async throws(RemoteFault) -> [String: Admin.Succession] {
        let response = try await call(
            Admin.successionList, .with { $0.topics = topics }, withinMilliseconds: milliseconds)
        return Dictionary(response.topics.map { ($0.name, $0) }) { $1 }
    }
}
