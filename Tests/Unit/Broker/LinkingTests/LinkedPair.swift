// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import BrokerPorts
import ClusterControl
import ClusterSecurity
import FakePorts
import Groups
import KafkaClient
import Linking
import Metadata
import Primitives
import RecordBatch
import RegistryClient
import Settings
import Synchronization
import WireProtocol

let orders = TopicPartition(topic: "orders", partition: PartitionIndex(0))
let sourceID = TopicID(high: 7, low: 8)

/// A cluster with the link `west`, and its source: a Kafka whose topic `orders` ends at offset 10.
final class LinkedPair: Sendable {
    struct State {
        var rules: [AccessControlEntry] = []
        var expiries: [AccessControlEntry: AccessExpiry] = [:]
        var fenced: Set<String> = []
        /// The offset of the group `billing` here. At the source it is 7.
        var committed: Offset?
        var sourceEnd = Offset(10)
        /// Whether the source refuses to list its ACLs, given the topics that it has fenced.
        var withholdsRules: @Sendable (Set<String>) -> Bool = { _ in false }
        var fenceCount = 0
        /// Whether the leader has said that it takes writes. The metadata learns that a moment later.
        var isSealed = false
        /// Whether somebody else removes the fences while the link lists the ACLs.
        var losesFences = false
        /// What somebody else does right after the link has added or removed fences, and after each look at them.
        var afterFencing: @Sendable () -> Void = {}
        var afterUnfencing: @Sendable () -> Void = {}
        var afterListing: @Sendable () -> Void = {}
    }

    let cluster: MemoryCluster
    let keeper = LinkKeeper()
    let state = Mutex(State())
    let link: Link

    init(hasMirror: Bool = true) throws {
        var link = Link(name: "west", source: ["kafka:9092"], topics: ["orders"])
        link.parts = [.settings, .groups, .acls]
        cluster = try MemoryCluster()
        self.link = try cluster.run(AlterLink(link.name, [.create(link)])).get()
        let mirror = NewMirror(NewTopic(name: "orders", partitionCount: 1), of: "orders", id: sourceID)
        if hasMirror { _ = try cluster.run(StartMirrors(link: link.name, [mirror]))[0].get() }
    }

    var host: LinkHost { LinkHost(in: cluster, Ports(pair: self), cluster, keeper: keeper) }
    var image: MetadataImage { cluster.snapshot.image }
    var round: LinkRound { LinkRound(of: "test", link, .apply, isOnDemand: false, image: image) }

    func drill(_ round: LinkRound) -> Admin.LinkDrillResponse {
        Admin.LinkDrillResponse(of: LinkInventory(of: link, [round.report(at: Timestamp(1))]), at: .none)
    }

    static func topics(id: TopicID = sourceID, partitionCount: Int32 = 1) -> SourceTopics {
        var found = SourceTopics()
        found.topics["orders"] = SourceTopic(
            name: "orders", id: id, partitionCount: partitionCount, replicationFactor: 3,
            leaders: [orders.partition: NodeID(1)])
        return found
    }

    static func groups(at offset: Int64) -> SourceGroups {
        var groups = SourceGroups()
        groups.offsets[GroupID("billing")] = [.with { ($0.topic, $0.offset) = ("orders", Offset(offset)) }]
        return groups
    }

    static func progress(end: Int64, stable: Int64? = nil) -> Admin.MirrorPartition {
        .with {
            ($0.topic, $0.lagMilliseconds, $0.sourceEndOffset) = ("orders", 0, Offset(10))
            ($0.endOffset, $0.highWatermark, $0.stableOffset) = (Offset(end), Offset(end), Offset(stable ?? end))
        }
    }
}

private struct Ports: LinkPeers, LocalMirrors, LinkGroups, LinkProcess, SourceCluster {
    let pair: LinkedPair
    let registry: (any LocalRegistry)? = nil
    let acceptedLogins = Admin.AcceptedLogins()
    let loginName: String? = nil
    let securityProtocol = "PLAINTEXT"

    // MARK: This cluster

    func source(of link: Link) -> any SourceCluster { self }
    func mechanisms(of listener: BrokerListener) -> [String] { [] }
    func probe(_ listener: BrokerListener, as name: String, like link: Link) -> [String] { [] }
    func nodeReports() -> [Admin.NodeReport] { [] }
    func log(_ message: String, isWarning: Bool) {}
    func pass(_ report: Admin.PortalReportRequest, to brokers: [NodeID], in image: MetadataImage) {}
    func batchHeader(of partition: TopicPartition, at offset: Offset) -> SharedBytes { .empty }
    func abortTransactions(on topics: Set<String>) {}
    func ensureOffsetsTopic() {}
    func positions(in topics: [String]) -> [Admin.GroupLag] { [.with { $0.groupID = "billing" }] }

    func watchMetadata(_ published: @escaping @Sendable (MetadataImage) -> Void) {
        pair.cluster.state.withLock { $0.published = published }
        published(pair.image)
    }

    func askKeeper(_: NodeID, in: MetadataImage, _: Admin.LinkDutiesRequest, withinMilliseconds: Int64) throws(RPCError)
        -> Admin.LinkDutiesResponse
    {
        throw RPCError(.notFound, "there is no other broker")
    }

    func askCoordinators(
        of groups: [String], _ request: @escaping @Sendable ([String]) -> Admin.LinkOffsetsRequest,
        here: (Admin.LinkOffsetsRequest) async -> Admin.LinkOffsetsResponse
    ) async -> [Admin.MirroredGroupOutcome] { await here(request(groups)).groups }

    func progress(of topics: [String]) -> [Admin.MirrorPartition] {
        var row = LinkedPair.progress(end: pair.cluster.state.withLock { $0.end.rawValue })
        let mirror = pair.image.mirror(pair.image.topic(named: "orders")?.id ?? .zero)
        row.isWritable = mirror?.state != .mirroring
        if var mirror, mirror.state == .takingOver, pair.state.withLock({ exchange(&$0.isSealed, with: true) }) {
            mirror.state = .writable
            pair.cluster.state.withLock { try? $0.image.replay(.link(.mirrorSet(mirror))) }
        }
        return [row]
    }

    func types() -> [GroupID: GroupType] { [:] }

    func revise(
        _ groups: [GroupID], by decide: @escaping @Sendable (Int, GroupStanding, MetadataImage) -> GroupRevision
    ) -> [Admin.MirroredGroupOutcome] {
        groups.indices.map { place in
            let revision = decide(place, GroupStanding(), pair.image)
            pair.state.withLock { $0.committed = revision.commits.first?.offset ?? $0.committed }
            return revision.outcome
        }
    }

    // MARK: The source

    func checkUsable() {}

    func clusterID(withinMilliseconds: Int64) -> String { "there" }
    func isMyelin(withinMilliseconds: Int64) -> Bool { false }
    func topics(named names: [String]?) -> SourceTopics { LinkedPair.topics() }
    func partitionCounts(of topics: [String]) -> [String: Int] { ["orders": 1] }
    func batchHeader(of partition: TopicPartition, at offset: Offset, from leader: NodeID) -> BatchHeader? { nil }
    func groups(mirrorNames: [String: String], readsOffsets: Bool) -> SourceGroups { LinkedPair.groups(at: 7) }
    func ends(of epochs: Set<SourceGroups.Epoch>) -> [SourceGroups.Epoch: Result<Offset, RemoteFault>] { [:] }
    func listsAllGroups() -> Bool { true }
    func topics(of group: GroupID, isShare: Bool) -> Set<String> { [] }
    func groupSettings(including groups: [GroupID]) -> SourceGroupSettings { SourceGroupSettings() }
    func mayAllowWithoutRules() -> Bool { false }
    func hasGuests() -> Bool { false }
    func passwordUsers() -> Set<String> { [] }
    func quotas() -> [SourceQuota] { [] }
    func schemaRegistry() -> RegistryClient? { nil }
    func fencedTopics() -> Set<String> {
        defer { pair.state.withLock { $0.afterListing }() }
        return pair.state.withLock { $0.fenced }
    }
    func fence(_ topics: [String]) {
        pair.state.withLock { ($0.fenced, $0.fenceCount) = ($0.fenced.union(topics), $0.fenceCount + 1) }
        pair.state.withLock { $0.afterFencing }()
    }
    func unfence(_ topics: [String]) {
        pair.state.withLock { $0.fenced.subtract(topics) }
        pair.state.withLock { $0.afterUnfencing }()
    }

    func accessRules() throws(RemoteFault) -> SourceRules {
        pair.state.withLock { if $0.losesFences { $0.fenced = [] } }
        if pair.state.withLock({ $0.withholdsRules($0.fenced) }) { throw RemoteFault(.timedOut, "no answer") }
        return pair.state.withLock { .listed($0.rules, omissions: [], expiries: $0.expiries) }
    }

    func call<Request, Response>(_: UnaryMethod<Request, Response>, _: Request, withinMilliseconds: Int64)
        throws(RemoteFault) -> Response
    {
        throw RemoteFault(.unsupported, "the source is Kafka")
    }

    func offsets(of partitions: [TopicPartition], _ end: RemoteCluster.End, withinMilliseconds: Int64)
        -> [TopicPartition: Offset]
    {
        partitions.isEmpty ? [:] : [orders: end == .latest ? pair.state.withLock { $0.sourceEnd } : .zero]
    }

    func stableOffsets(of partitions: [TopicPartition]) -> [TopicPartition: Offset] {
        offsets(of: partitions, .latest, withinMilliseconds: 0)
    }

    func settings(_ names: [String], of topics: [String]) -> SourceSettings {
        ["orders": .success(["retention.ms": .init(text: "5000", isOwn: true)])]
    }
}
