// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import WireProtocol

// The lists that are answered in pages, each with its cursor, its filters and the size of its rows.

extension Admin {
    /// The most prefixes in one request, since a broker may compare each of them with every name.
    public static let prefixCountMax = 100
    /// The most groups without members whose lag the metrics and the portal watch on one broker.
    public static let watchedGroupCountMax: Int32 = 5_000
}

// MARK: Topics and partitions

extension Admin.TopicListRequest: PagedRequest {
    public func keepSelected(_ rows: inout [Admin.TopicSummary]) {
        rows.removeAll { !prefixes.admitsByPrefix($0.name) }
    }
}

extension Admin.TopicListResponse: ClusterPage {
    public static var rowsPath: WritableKeyPath<Self, [Admin.TopicSummary]> { \.topics }
}

extension Admin.TopicSummary: PagedRow {
    public var cursor: String { name }

    public var estimatedByteCount: Int {
        protection.reduce(120 + name.utf8.count + error.estimatedByteCount + (mirror == nil ? 0 : 400)) {
            $0 + 10 + $1.name.utf8.count + $1.value.utf8.count
        }
    }
}

/// A row of a list that ascends by topic name and then by partition.
public protocol PartitionRow: PagedRow where Cursor == Admin.PartitionCursor {
    var topic: String { get }
    var partition: PartitionIndex { get }
}

extension PartitionRow {
    public var cursor: Admin.PartitionCursor { .with { ($0.topic, $0.partition) = (topic, partition) } }
}

extension Admin.PartitionCursor {
    public func precedes(_ topic: String, _ partition: PartitionIndex) -> Bool {
        (self.topic, self.partition) < (topic, partition)
    }
}

extension Admin.PartitionListRequest: PagedRequest {
    public typealias Row = Admin.PartitionInfo
}

extension Admin.PartitionListResponse: PagedResponse {
    public static var rowsPath: WritableKeyPath<Self, [Admin.PartitionInfo]> { \.partitions }
}

extension Admin.PartitionInfo: PartitionRow {
    public var estimatedByteCount: Int {
        100 + topic.utf8.count + logDirectory.utf8.count + 8 * replicas.count + error.estimatedByteCount
    }
}

extension Admin.PartitionMoveListRequest: PagedRequest {
    public typealias Row = Admin.PartitionMoveProgress
}

extension Admin.PartitionMoveListResponse: ClusterPage {
    public static var rowsPath: WritableKeyPath<Self, [Admin.PartitionMoveProgress]> { \.moves }
}

extension Admin.PartitionMoveProgress: PartitionRow {
    public var estimatedByteCount: Int { 50 + topic.utf8.count + 8 * replicas.count }
}

/// A page holds the elections of its own partitions, so each request is one batch of the action.
extension Admin.LeaderElectRequest: PagedRequest {
    public typealias Row = Admin.LeaderElectOutcome
}

extension Admin.LeaderElectResponse: PagedResponse {
    public static var rowsPath: WritableKeyPath<Self, [Admin.LeaderElectOutcome]> { \.partitions }
}

extension Admin.LeaderElectOutcome: PartitionRow {
    public var estimatedByteCount: Int { 30 + topic.utf8.count + error.estimatedByteCount }
}

// MARK: Links

/// All that the status of links says about one topic.
public struct LinkStatusRow: PagedRow {
    /// The topic's name.
    public let cursor: String
    /// By the name of the link.
    fileprivate var mirrors: [String: Admin.MirrorStatus] = [:]
    fileprivate var copies: [Admin.TopicCopyInfo] = []
    fileprivate var formerCopies: [Admin.FormerCopy] = []

    public var estimatedByteCount: Int {
        let listed = copies + formerCopies.flatMap { [$0.copy] + $0.furtherMirrors }
        return mirrors.values.reduce(listed.reduce(0) { $0 + $1.estimatedByteCount }) { $0 + $1.estimatedByteCount }
    }
}

extension Admin.LinkStatusRequest: PagedRequest {
    public typealias Row = LinkStatusRow
}

extension Admin.LinkStatusResponse: PagedResponse {
    public static var rowsPath: WritableKeyPath<Self, [LinkStatusRow]> { \.rowsByTopic }

    /// The mirrors of all links, the copies and the former copies as one list, so that one cursor pages them all.
    private var rowsByTopic: [LinkStatusRow] {
        get {
            var rows: [String: LinkStatusRow] = [:]
            func change(_ topic: String, _ body: (inout LinkStatusRow) -> Void) {
                body(&rows[topic, default: LinkStatusRow(cursor: topic)])
            }
            for link in links {
                for mirror in link.mirrors { change(mirror.topic) { $0.mirrors[link.name] = mirror } }
            }
            for copy in copies { change(copy.topic) { $0.copies.append(copy) } }
            for former in formerCopies { change(former.copy.topic) { $0.formerCopies.append(former) } }
            return rows.values.sorted { $0.cursor < $1.cursor }
        }
        set {
            let mirrors = Dictionary(grouping: newValue.flatMap(\.mirrors), by: \.key)
            for (place, link) in links.enumerated() { links[place].mirrors = mirrors[link.name]?.map(\.value) ?? [] }
            (copies, formerCopies) = (newValue.flatMap(\.copies), newValue.flatMap(\.formerCopies))
        }
    }
}

extension Admin.MirrorStatus {
    fileprivate var estimatedByteCount: Int {
        let count = 80 + topic.utf8.count + link.utf8.count + sourceTopic.utf8.count + trouble.estimatedByteCount
        return partitions.reduce(count) { $0 + $1.estimatedByteCount }
    }
}

extension Admin.TopicCopyInfo {
    fileprivate var estimatedByteCount: Int {
        [topic, clusterID, link, region, mirrorName, problem].reduce(30) { $0 + $1.utf8.count }
    }
}

extension Admin.MirrorTrouble? {
    fileprivate var estimatedByteCount: Int { map { 30 + $0.message.utf8.count + $0.remedy.utf8.count } ?? 0 }
}

extension Admin.MirrorProgressRequest: PagedRequest {
    public typealias Row = Admin.MirrorPartition
}

extension Admin.MirrorProgressResponse: PagedResponse {
    public static var rowsPath: WritableKeyPath<Self, [Admin.MirrorPartition]> { \.partitions }
}

extension Admin.MirrorPartition: PartitionRow {
    public var estimatedByteCount: Int { 70 + topic.utf8.count + trouble.estimatedByteCount }
}

// MARK: Tiered storage

extension Admin.TierStatusRequest: PagedRequest {
    public typealias Row = Admin.TierPartition
}

extension Admin.TierStatusResponse: PagedResponse {
    public static var rowsPath: WritableKeyPath<Self, [Admin.TierPartition]> { \.partitions }

    /// A broker keeps the first error that any page has reported for it.
    public mutating func addNotes(of page: Self) {
        brokers = brokers.map { known in
            known.error == nil ? page.brokers.first { $0.nodeID == known.nodeID } ?? known : known
        }
    }
}

extension Admin.TierPartition: PartitionRow {
    public var estimatedByteCount: Int { 80 + topic.utf8.count + error.estimatedByteCount }
}

extension Admin.RestorableListRequest: PagedRequest {
    public typealias Row = Admin.RestorableTopic
}

extension Admin.RestorableListResponse: PagedResponse {
    public static var rowsPath: WritableKeyPath<Self, [Admin.RestorableTopic]> { \.topics }
}

extension Admin.RestorableTopic: PagedRow {
    public var cursor: Self { .with { ($0.name, $0.time, $0.folderID) = (name, time, folderID) } }

    public var estimatedByteCount: Int {
        configs.reduce(120 + name.utf8.count) { $0 + 10 + $1.name.utf8.count + $1.value.utf8.count }
    }
}

// MARK: ACLs, users and quotas

extension Admin.AccessListRequest: PagedRequest {
    public func keepSelected(_ rows: inout [Admin.AccessRule]) {
        let named = Set(principals.map { Array($0.utf8) })
        if !named.isEmpty { rows.removeAll { !named.contains(Array($0.principal.utf8)) } }
        if !principalPrefix.isEmpty { rows.removeAll { ![principalPrefix].admitsByPrefix($0.principal) } }
        if !resourcePrefixes.isEmpty { rows.removeAll { !resourcePrefixes.admitsByPrefix($0.resourceName) } }
    }
}

extension Admin.AccessListResponse: PagedResponse {
    public static var rowsPath: WritableKeyPath<Self, [Admin.AccessRule]> { \.rules }
}

extension Admin.AccessRule: PagedRow {
    public var cursor: Self { self }
    public var estimatedByteCount: Int { 80 + resourceName.utf8.count + principal.utf8.count + host.utf8.count }
}

extension Admin.UserListRequest: PagedRequest {
    public func keepSelected(_ rows: inout [Admin.UserInfo]) {
        if let name { rows.removeAll { !$0.name.utf8.elementsEqual(name.utf8) } }
        rows.removeAll { !prefixes.admitsByPrefix($0.name) || hasRoles && $0.roles.isEmpty }
        if hasIdentities { rows.removeAll(where: \.identities.isEmpty) }
    }
}

extension Admin.UserListResponse: PagedResponse {
    public static var rowsPath: WritableKeyPath<Self, [Admin.UserInfo]> { \.users }
}

extension Admin.UserInfo: PagedRow {
    public var cursor: String { name }

    public var estimatedByteCount: Int {
        roles.reduce(20 + name.utf8.count + 120 * credentials.count) { $0 + 2 + $1.utf8.count }
            + identities.reduce(0) { $0 + 24 + $1.issuer.utf8.count + $1.subject.utf8.count }
    }
}

extension Admin.QuotaListRequest: PagedRequest {
    public func selects(_ entity: [Admin.QuotaEntityPart]) -> Bool { parts.allSatisfy(entity.contains) }
    public func keepSelected(_ rows: inout [Admin.QuotaInfo]) { rows.removeAll { !selects($0.entity) } }
}

extension Admin.QuotaListResponse: PagedResponse {
    public static var rowsPath: WritableKeyPath<Self, [Admin.QuotaInfo]> { \.quotas }
}

extension Admin.QuotaInfo: PagedRow {
    public var cursor: Self { .with { $0.entity = entity } }
    public var estimatedByteCount: Int { entity.reduce(50 * limits.count) { $0 + 20 + ($1.name?.utf8.count ?? 0) } }
}

// MARK: Transactions and groups

extension Admin.TransactionListRequest: PagedRequest {
    public func keepSelected(_ rows: inout [Admin.TransactionDescription]) {
        rows.removeAll { !prefixes.admitsByPrefix($0.transactionalID) }
    }
}

extension Admin.TransactionListResponse: ClusterPage {
    public static var rowsPath: WritableKeyPath<Self, [Admin.TransactionDescription]> { \.transactions }
}

extension Admin.TransactionDescription: PagedRow {
    public var cursor: String { transactionalID }

    public var estimatedByteCount: Int {
        partitions.reduce(70 + transactionalID.utf8.count) { $0 + 10 + $1.topic.utf8.count + 3 * $1.partitions.count }
    }
}

/// A question about all groups.
public protocol GroupPageRequest: PagedRequest where Row.Cursor == String {
    var localOnly: Bool { get set }
    var memberlessCountMax: Int32? { get }
}

/// A part of the answer to a `GroupPageRequest`, ascending by group id.
public protocol GroupPage: ClusterPage where Row.Cursor == String {
    var leftOutCount: Int64 { get set }
}

extension GroupPage {
    public mutating func addNotes(of page: Self) {
        addUnreachable(of: page)
        leftOutCount = page.leftOutCount
    }
}

extension Admin.GroupListRequest: GroupPageRequest {
    public func keepSelected(_ rows: inout [Admin.GroupSummary]) {
        rows.removeAll { !prefixes.admitsByPrefix($0.groupID) }
    }
}

extension Admin.GroupListResponse: GroupPage {
    public static var rowsPath: WritableKeyPath<Self, [Admin.GroupSummary]> { \.groups }
}

extension Admin.GroupSummary: PagedRow {
    public var cursor: String { groupID }
    public var estimatedByteCount: Int { 50 + groupID.utf8.count + protocolType.utf8.count }
}

extension Admin.GroupLagRequest: GroupPageRequest {
    public typealias Row = Admin.GroupLag
}

extension Admin.GroupLagResponse: GroupPage {
    public static var rowsPath: WritableKeyPath<Self, [Admin.GroupLag]> { \.groups }
}

extension Admin.GroupLag: PagedRow {
    public var cursor: String { groupID }

    public var estimatedByteCount: Int {
        var count = 150 + groupID.utf8.count + 500 * obstacles.count
        for each in partitions {
            count += 100 + each.error.estimatedByteCount + each.topic.utf8.count
            count += each.memberID.utf8.count + each.clientID.utf8.count
        }
        return count
    }
}

extension RPCError? {
    fileprivate var estimatedByteCount: Int { map { 50 + $0.message.utf8.count + $0.remedy.utf8.count } ?? 0 }
}
