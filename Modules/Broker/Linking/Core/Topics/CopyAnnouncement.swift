// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

/// What a link tells a Myelin source of its mirrors, and which of them may start.
struct CopyAnnouncement {
    private let wanted: [SourceTopic]
    /// The id of the source's topic, and the name here.
    private let planned: [(id: TopicID, name: String)]
    /// The link's mirrors in every state, since each has records of its source.
    private let present: [(id: TopicID, name: String)]

    init(of wanted: [SourceTopic], in round: LinkRound) {
        self.wanted = wanted
        planned = wanted.map { ($0.id, round.link.mirrorName(of: $0.name)) }
        present = round.image.mirrors(of: round.link.name).compactMap { mirror in
            round.image.topic(mirror.topic).map { (mirror.sourceID, $0.name) }
        }
    }

    /// - Parameters:
    ///   - image: Has the settings that the round has given the mirrors.
    ///   - coming: The protection of the mirrors that are about to start, or to lose some, by name.
    func request(
        from broker: LocalBroker, in round: LinkRound, _ image: MetadataImage, coming: [String: Protection]
    ) -> Admin.CopyAnnounceRequest {
        let surroundings = CopyMap.Surroundings(CopyGraph(of: image))
        var request = Admin.CopyAnnounceRequest(withdrawing: round.link, from: broker)
        request.copies = (present + planned).map { id, name in
            var copy = Admin.AnnouncedCopy.with { ($0.topicID, $0.name, $0.isTiered) = (id, name, true) }
            (copy.hasProtection, copy.protection) = (true, .init(coming[name] ?? image.protection(of: name)))
            guard let topic = image.topic(named: name) else { return copy }
            copy.isTiered = image.tier(of: topic.id) != nil
            copy.sourceTopic = image.mirror(topic.id)?.sourceTopic ?? ""
            copy.places = CopyMap(of: name, in: surroundings).announcedPlaces(
                in: broker.clusterID, source: (round.link.sourceCluster, copy.sourceTopic))
            return copy
        }
        let brokers = round.image.brokers().filter { $0.store != nil }
        request.storeRegions = Set(brokers.map { $0.storeRegion ?? "" }).sorted()
        request.validateOnly = !round.applies
        return request
    }

    func allowed(by response: Admin.CopyAnnounceResponse, in round: inout LinkRound) -> [SourceTopic] {
        let problems = Dictionary(response.refused.map { ($0.topicID, $0.residencyProblem) }) { first, _ in first }
        let unsaved = Set(response.refused.filter(\.awaitsSnapshot).map(\.topicID))
        // An existing mirror that may not read, or whose topic is gone, has a trouble of its own.
        for (id, name) in planned + present.filter({ problems[$0.id] != "" }) {
            guard let problem = problems[id] else { continue }
            guard problem.isEmpty else {
                round.lacks(
                    "topic:\(name)", "the source refuses the mirror: \(problem)",
                    remedy: unsaved.contains(id)
                        ? "If this lasts, run at the source: myelin cluster snapshot"
                        : "Take the topic out of the link, or widen its \(Residency.settingName) at the source.")
                continue
            }
            round.fails(
                "topic:\(name)",
                "the source does not let the link read topic '\(name.dropFirst(round.link.prefix.count))'",
                remedy: "Allow the link's user Read on the topic at the source. A masked grant is not enough.")
        }
        return wanted.filter { problems[$0.id] == nil }
    }
}

extension Admin.CopyAnnounceRequest {
    /// Says that the link has no copies.
    init(withdrawing link: Link, from broker: LocalBroker) {
        self.init()
        (clusterID, self.link, region) = (broker.clusterID, link.name, broker.settings[.region] ?? "")
    }

    /// Where the tiered mirrors have their records. What names no region is outside every residency.
    var checkedStoreRegions: [String] {
        let regions = Set(storeRegions.map { Residency.isRegion($0) ? $0.lowercased() : "" })
        return regions.count <= Self.storeRegionCountMax ? regions.sorted() : [""]
    }

    /// All brokers have one store, so they name several regions only while it is being renamed.
    private static let storeRegionCountMax = 4

    func check() throws(RPCError) {
        let names = [clusterID, link] + copies.flatMap { [$0.name] + $0.places.flatMap { [$0.cluster, $0.name] } }
        guard names.allSatisfy({ TopicName.problem(of: $0) == nil }), region.isEmpty || Residency.isRegion(region),
            copies.allSatisfy({ $0.places.count <= ReportedPlace.countMax })
        else {
            throw RPCError(.invalidRequest, "the announcement has an invalid cluster id, link, region or topic name")
        }
    }
}
