// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import BrokerPorts
internal import ClusterControl
package import Metadata
package import Primitives
internal import Settings
internal import WireProtocol

extension Admin.LinkStatusResponse {
    /// What the metadata says.
    package init(
        to request: Admin.LinkStatusRequest, of wanted: [Link], in image: MetadataImage, at broker: LocalBroker
    ) {
        let (topics, names) = (Set(request.topics), Set(request.names))
        func isWanted(_ topic: String) -> Bool { topics.isEmpty || topics.contains(topic) }

        self.init()
        (clusterID, region) = (broker.clusterID, broker.settings[.region] ?? "")
        links = wanted.map { link in
            var status = Admin.LinkStatus(link, in: image)
            status.mirrors = image.mirrors(of: link.name).compactMap { Admin.MirrorStatus(of: $0.topic, in: image) }
                .filter { isWanted($0.topic) }.sorted { $0.topic < $1.topic }
            return status
        }
        // Those of the link's name are kept, because a pair of clusters uses one name in both directions.
        func isListed(_ copy: Admin.TopicCopyInfo) -> Bool {
            isWanted(copy.topic) && (names.isEmpty || names.contains(copy.link))
        }
        copies = Admin.TopicCopyInfo.list(image.copies(), in: image).filter(isListed)
        formerCopies = image.formerCopies().compactMap { Admin.FormerCopy($0, in: image) }.filter { isListed($0.copy) }
        knowsFormerCopies = true
    }

    /// Gives each link that copies its verdict, from the keeper's reports and these partitions.
    package mutating func judge(_ partitions: [Admin.MirrorPartition], in image: MetadataImage, at now: Timestamp) {
        let progress = Dictionary(grouping: partitions, by: \.topic)
        for (place, status) in links.enumerated() {
            guard let link = image.link(named: status.name), link.state != .idle else { continue }
            let rows = status.mirrors.filter { $0.state == .mirroring }.flatMap { progress[$0.topic] ?? [] }
            let records = Admin.LinkDutyReport(RecordsCheck.name, of: link, in: image, at: now) {
                TakeoverChecks.checkCopying(rows, in: &$0)
                MirrorGaps.noteKeptHistory(in: &$0)
            }
            let transactions = Admin.LinkDutyReport(TakeoverChecks.transactions, of: link, in: image, at: now) {
                TakeoverChecks.checkOpenTransactions(rows, in: &$0)
            }
            var inventory = LinkInventory(of: link, [records] + status.duties + [transactions])
            inventory.keptUntil = now
            links[place].verdict = LinkPlan(inventory).verdict
        }
    }

    /// Adds what the leaders say, and the keepers' reports by link.
    package mutating func add(
        _ partitions: [Admin.MirrorPartition], _ reports: [String: [Admin.LinkDutyReport]], includesPartitions: Bool
    ) {
        let progress = Dictionary(grouping: partitions, by: \.topic)

        for place in links.indices {
            links[place].duties = reports[links[place].name] ?? []
            for (index, mirror) in links[place].mirrors.enumerated() {
                guard let rows = progress[mirror.topic] else { continue }
                links[place].mirrors[index].sumUp(rows)
                if includesPartitions { links[place].mirrors[index].partitions = rows }
            }
        }
    }
}

extension Admin.LinkStatus {
    /// What the metadata says of a link, without its mirrors.
    init(_ link: Link, in image: MetadataImage) {
        self.init()
        (name, source, sourceClusterID) = (link.name, link.source, link.sourceCluster)
        (topics, exclusions, prefix) = (link.topics, link.excluded, link.prefix)
        (propertiesPath, parts) = (link.sourceConfig ?? "", link.parts.map(\.rawValue))
        mirrorSettings = (link.mirrorSettings ?? [:]).map { "\($0.key)=\($0.value)" }.sorted()
        keeperID = image.keeper(of: link.name)
        state =
            switch link.state {
            case .active: .active
            case .paused: .paused
            case .idle: .idle
            }
        lastDrill = link.lastDrill.map { drill in
            .with { ($0.time, $0.hasPassed, $0.summary) = (drill.time, drill.hasPassed, drill.summary) }
        }
    }
}

extension Admin.MirrorStatus {
    /// What the metadata says of a topic's mirror; nil for an ordinary topic.
    package init?(of id: TopicID, in image: MetadataImage) {
        guard let mirror = image.mirror(id), let described = image.topic(id) else { return nil }
        self.init()
        (topic, link, partitionCount) = (described.name, mirror.link, Int32(described.partitions.count))
        (sourceTopic, sourceTopicID, generation) = (mirror.sourceTopic, mirror.sourceID, Int64(mirror.generation))
        state =
            switch mirror.state {
            case .mirroring: .mirroring
            case .takingOver: .takingOver
            case .writable: .writable
            case .superseded: .superseded
            case .savingTail: .savingTail
            }
    }

    /// Whether its leaders have work to do for the link.
    var followsSource: Bool { state != .writable && state != .superseded }

    /// Sets no lag if that of a partition is missing, because a partial sum would look complete.
    fileprivate mutating func sumUp(_ rows: [Admin.MirrorPartition]) {
        let (counts, times) = (rows.compactMap(\.lagRecords), rows.compactMap(\.lagMilliseconds))
        lagRecords = counts.count == rows.count ? counts.reduce(0, &+) : nil
        lagMilliseconds = times.count == rows.count ? times.max() : nil
        skippedOffsetCount = rows.reduce(0) { $0 &+ $1.skippedOffsetCount }
        let troubles = rows.compactMap(\.trouble)
        (trouble, troubledPartitionCount) = (troubles.first, Int32(troubles.count))
    }
}

extension Admin.TopicCopyInfo {
    /// Ascending by topic, cluster and link.
    package static func list(_ copies: [TopicCopy], in image: MetadataImage) -> [Self] {
        copies.compactMap { copy in
            (image.topic(copy.topic)?.name ?? copy.topicName).map { name in
                Self.with {
                    ($0.topic, $0.clusterID, $0.link) = (name, copy.cluster, copy.link)
                    ($0.region, $0.mirrorName, $0.problem) = (
                        copy.region ?? "", copy.name, image.problem(of: copy) ?? ""
                    )
                }
            }
        }.sorted { ($0.topic, $0.clusterID, $0.link) < ($1.topic, $1.clusterID, $1.link) }
    }
}

extension Admin.FormerCopy {
    fileprivate init?(_ former: TopicCopy, in image: MetadataImage) {
        guard let listed = Admin.TopicCopyInfo.list([former], in: image).first else { return nil }
        self.init()
        copy = listed
        mayBePersonal = former.protection?.isAboutPeople != false || image.protection(of: listed.topic).isAboutPeople
        furtherMirrors = (former.places ?? []).filter { $0.route == .mirror }.map { place in
            .with { ($0.clusterID, $0.mirrorName) = (place.cluster, place.name) }
        }
    }
}

extension Admin.MirrorTrouble {
    /// The cause of a partition that no leader has reported.
    package static let leaderlessCause = "leaderless"
    package static let unreachableCause = "unreachable"
    private static let causesUntilNextRound = ["unprotected", "schema-pending"]

    /// Whether the mirror goes on by itself after an election, when the source is back, or with the link's next round.
    var mayPass: Bool { ([Self.leaderlessCause, Self.unreachableCause] + Self.causesUntilNextRound).contains(cause) }
}
