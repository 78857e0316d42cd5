// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import Groups
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

/// Takes the inventory of a failback. Either cluster can, since it reads the other with Kafka's requests.
struct HistoryService {
    private let pairs: [HistoryCheck.Pair]
    private let isFormerSource: Bool
    private let link: Link
    private let source: any SourceCluster
    private let host: LinkHost

    /// - Parameter isFormerSource: Whether this cluster is the one that becomes the mirror.
    init(
        _ pairs: [HistoryCheck.Pair], isFormerSource: Bool, of link: Link, _ source: any SourceCluster,
        on host: LinkHost
    ) {
        (self.pairs, self.isFormerSource, self.link, self.source, self.host) = (
            pairs, isFormerSource, link, source, host
        )
    }

    func inventory() async -> LinkInventory {
        let checks = InventoryService(of: link, on: host)
        let history = await checks.report(HistoryCheck.name) { round in
            let (here, there) = (await ownSides(), try await otherSides())
            for (pair, (own, other)) in zip(pairs, zip(here, there)) {
                let (former, successor) = isFormerSource ? (own, other) : (other, own)
                HistoryCheck.check(pair, former: former, successor: successor, in: &round)
            }
        }
        var inventory = LinkInventory(of: link, [history])
        inventory.coversParts = false
        let cut = pairs.filter { !$0.cuts.isEmpty }
        guard !cut.isEmpty else { return inventory }
        let positions = await checks.report(HistoryCheck.positions) { round in
            let former = try await isFormerSource ? ownPositions(in: cut) : otherPositions(in: cut)
            var successor: HistoryCheck.Positions = [:]
            if link.parts.contains(.groups), !former.isEmpty {
                successor = try await isFormerSource ? otherPositions(in: cut) : ownPositions(in: cut)
            }
            HistoryCheck.checkGroups(of: cut, former: former, successor: successor, in: &round)
        }
        inventory.reports.append(positions)
        return inventory
    }

    private func ownSides() async -> [HistoryCheck.Side] {
        let metadata = await host.cluster.metadata()
        let places = pairs.map { metadata.image.topic(named: $0.name)?.places ?? [] }
        var answers = await host.cluster.ends(of: places.flatMap(\.self))[...]
        return zip(pairs, places).map { pair, places in
            var side = HistoryCheck.Side()
            for place in places {
                switch answers.popFirst() {
                case .success(let ends)?:
                    side.ranges[place.partition] = ends.logStartOffset..<max(ends.logStartOffset, ends.logEndOffset)
                case .failure(let error)?: side.fault = error.message
                case nil: preconditionFailure("no answer for \(place)")
                }
            }
            for name in HistoryCheck.settings {
                side.settings[name] = metadata.configs.topicEntry(name, of: pair.name)?.value
            }
            return side
        }
    }

    private func otherSides() async throws -> [HistoryCheck.Side] {
        let names = pairs.map(\.otherName)
        let found = try await source.topics(named: names)
        let places = names.flatMap { found.topics[$0]?.partitions ?? [] }
        let (starts, ends) = (
            try await source.offsets(of: places, .earliest), try await source.offsets(of: places, .latest)
        )
        let settings =
            link.parts.contains(.settings) ? try await source.settings(HistoryCheck.settings, of: names) : [:]
        return names.map { name in
            var side = HistoryCheck.Side()
            if found.topics[name] == nil {
                side.fault = found.faults[name]?.message ?? "the other cluster does not show it"
            }
            for place in found.topics[name]?.partitions ?? [] {
                if let start = starts[place], let end = ends[place] {
                    side.ranges[place.partition] = start..<max(start, end)
                } else {
                    side.fault = "the other cluster does not show \(place)"
                }
            }
            switch settings[name] {
            case .success(let values)?: side.settings = values.mapValues(\.text)
            case .failure(let fault)?: side.fault = fault.message
            case nil: break
            }
            return side
        }
    }

    /// A share group drops what it knows of the cut offsets by itself.
    private func ownPositions(in pairs: [HistoryCheck.Pair]) async throws -> HistoryCheck.Positions {
        var positions: HistoryCheck.Positions = [:]
        for group in try await host.groups.positions(in: pairs.map(\.name)) where group.groupType != "share" {
            for row in group.partitions {
                let place = TopicPartition(topic: row.topic, partition: row.partition)
                positions[group.groupID, default: [:]][place] = row.committedOffset
            }
        }
        return positions
    }

    private func otherPositions(in pairs: [HistoryCheck.Pair]) async throws -> HistoryCheck.Positions {
        let groups = try await source.groups(mirrorNames: Dictionary(pairs.map { ($0.otherName, $0.name) }) { $1 })
        if let fault = groups.faults.first { throw fault }
        var positions: HistoryCheck.Positions = [:]
        for (group, offsets) in groups.offsets {
            positions[group.rawValue] = Dictionary(offsets.map { ($0.place, $0.offset) }) { $1 }
        }
        return positions
    }
}

extension TopicImage {
    var places: [TopicPartition] { partitionIDs.map { TopicPartition(topic: name, partition: $0.index) } }
}
