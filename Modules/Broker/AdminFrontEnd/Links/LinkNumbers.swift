// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Linking
internal import Metadata
internal import Primitives
internal import Shard
internal import Telemetry

/// What one shard counts of links.
struct LinkNumbers: Sendable {
    private let now: Timestamp
    private let links: [Link]
    private let totals: [String: MirrorTotals]
    /// The partitions that the shard leads, unless they have taken over or are superseded.
    private let partitions: [MirrorProgress]
    /// How long ago each link that this broker keeps had its last drill. Only the controller's shard has them.
    private let drills: [(link: String, hasPassed: Bool, ageMilliseconds: Int64)]

    init(_ shard: BrokerShard) {
        let image = shard.image
        (now, links, totals) = (shard.wallClock, image.links(), shard.mirrors.totals)
        partitions = shard.mirrors.progress().filter {
            ![nil, .writable, .superseded].contains(image.mirror($0.partition.topic)?.state)
        }
        drills = links.compactMap { link in
            guard shard.index == BrokerShard.controllerShard, link.state != .idle, let drill = link.lastDrill,
                image.keeper(of: link.name) == shard.node.id
            else { return nil }
            return (link.name, drill.hasPassed, max(0, shard.wallClock.rawValue - drill.time.rawValue))
        }
    }

    /// - Parameter duties: The last results of the links that this broker keeps.
    static func add(_ shards: [LinkNumbers], duties: [String: [Admin.LinkDutyReport]], to set: inout MetricSet) {
        for shard in shards { shard.addLinks(to: &set) }
        // Sort, so that the same series are kept in every scrape if some have to be folded together.
        for partition in shards.flatMap(\.partitions).sorted(by: { ($0.link, $0.topic) < ($1.link, $1.topic) }) {
            let (link, topic) = (partition.link, partition.topic)
            set.add(partition.lagRecordCount, to: MetricCatalogue.mirrorLagRecords, link, topic)
            set.add(partition.lagMilliseconds * 1_000_000, to: MetricCatalogue.mirrorLagSeconds, link, topic)
            guard let fault = partition.fault else { continue }
            set.add(1, to: MetricCatalogue.stoppedMirrorPartitions, link, fault.cause.rawValue)
        }
        guard let first = shards.first else { return }
        for link in first.links where link.state == .active {
            for report in duties[link.name] ?? [] {
                let hasFailed = report.isUnknown(at: first.now)
                let lackCount = Int64(report.findings.count { $0.kind == .lack })
                set.add(hasFailed ? 1 : 0, to: MetricCatalogue.failingLinkDuties, link.name, report.duty)
                set.add(lackCount, to: MetricCatalogue.linkLacks, link.name, report.duty)
            }
        }
    }

    private func addLinks(to set: inout MetricSet) {
        // The counters exist from the start, because Prometheus sees no increase in a series' first value.
        for link in links {
            let total = totals[link.name] ?? MirrorTotals()
            set.add(total.byteCount, to: MetricCatalogue.mirroredBytes, link.name)
            set.add(total.skippedOffsetCount, to: MetricCatalogue.skippedMirrorOffsets, link.name)
        }
        for drill in drills {
            set.add(drill.hasPassed ? 1 : 0, to: MetricCatalogue.linkDrillPassed, drill.link)
            set.add(drill.ageMilliseconds * 1_000_000, to: MetricCatalogue.linkDrillAge, drill.link)
        }
    }
}
