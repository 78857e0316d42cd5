// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import ClusterSecurity
package import Groups
package import KafkaClient
package import Metadata
package import Primitives
package import RegistryClient
package import SchemaRegistry
package import Settings
package import WireProtocol

/// The other brokers of this cluster.
package protocol LinkPeers: Sendable {
    /// Asks the broker that keeps a link about its duties.
    func askKeeper(
        _ keeper: NodeID, in image: MetadataImage, _ request: Admin.LinkDutiesRequest, withinMilliseconds: Int64
    ) async throws(RPCError) -> Admin.LinkDutiesResponse

    /// Sends each coordinator the request for its groups, and returns an outcome for each group in order.
    ///
    /// - Parameter here: Answers for the groups that this broker coordinates.
    func askCoordinators(
        of groups: [String], _ request: @escaping @Sendable ([String]) -> Admin.LinkOffsetsRequest,
        here: (Admin.LinkOffsetsRequest) async -> Admin.LinkOffsetsResponse
    ) async throws -> [Admin.MirroredGroupOutcome]

    /// Ignores the brokers that do not answer.
    func pass(_ report: Admin.PortalReportRequest, to brokers: [NodeID], in image: MetadataImage) async
}

/// The partitions of this cluster that belong to links, wherever their leaders are.
package protocol LocalMirrors: Sendable {
    /// - Returns: A row for every partition, by topic and index. One whose leader has not answered has no offsets, and
    ///   a trouble that says why. Names that belong to no link have no rows.
    func progress(of topics: [String]) async -> [Admin.MirrorPartition]

    /// The header of the batch that holds `offset`; empty if neither the log nor the tier has that offset.
    func batchHeader(of partition: TopicPartition, at offset: Offset) async throws(RPCError) -> SharedBytes

    /// Aborts the ongoing transactions that have written to any of the topics.
    func abortTransactions(on topics: Set<String>) async throws
}

/// The groups that this broker coordinates.
package protocol LinkGroups: Sendable {
    /// Creates `__consumer_offsets`, unless the cluster has it.
    func ensureOffsetsTopic() async throws(RPCError)

    /// The groups of the whole cluster, without those whose coordinators do not answer.
    func types() async -> [GroupID: GroupType]

    /// The groups of the whole cluster that have a position in any of the topics, ascending.
    ///
    /// - Throws: If a coordinator does not answer.
    func positions(in topics: [String]) async throws -> [Admin.GroupLag]

    /// Writes what `decide` asks for, and returns an outcome for each group in order once that is durable.
    ///
    /// - Parameter decide: Gets a group's index. No commit, member or metadata comes between it and the writing.
    func revise(
        _ groups: [GroupID], by decide: @escaping @Sendable (Int, GroupStanding, MetadataImage) -> GroupRevision
    ) async -> [Admin.MirroredGroupOutcome]
}

/// The schema registry of this broker.
package protocol LocalRegistry: Sendable {
    /// Changes whenever the registry's content does.
    var generation: Int { get }

    /// What the registry has read so far; nil until it has read its topic once.
    var image: RegistryImage? { get }

    /// An image with every change that was acknowledged before this call.
    func latestImage() async throws -> RegistryImage

    func client(actingAs identity: ClientIdentity) -> RegistryClient
}

/// The process in which links run.
package protocol LinkProcess: Sendable {
    /// nil until the registry has started.
    var registry: (any LocalRegistry)? { get }

    /// The client of a link's source. It refuses any other cluster than `link.sourceCluster`, if that is set.
    func source(of link: Link) throws(RemoteFault) -> any SourceCluster

    /// How clients can log in to this broker.
    var acceptedLogins: Admin.AcceptedLogins { get }

    /// What the brokers, controllers, portals and lake workers of this cluster say of themselves.
    func nodeReports() async -> [Admin.NodeReport]

    /// The SASL mechanisms that one of this broker's listeners offers.
    func mechanisms(of listener: BrokerListener) -> [String]

    /// Connects to a listener of this cluster with the link's TLS settings, and returns its SASL mechanisms.
    ///
    /// - Parameter name: The name that its certificate must have.
    func probe(_ listener: BrokerListener, as name: String, like link: Link) async throws(RemoteFault) -> [String]

    /// Has `published` called with the present image, and then with each new one.
    func watchMetadata(_ published: @escaping @Sendable (MetadataImage) -> Void) async

    func log(_ message: String, isWarning: Bool) async
}
