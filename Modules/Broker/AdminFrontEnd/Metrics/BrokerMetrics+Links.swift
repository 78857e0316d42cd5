// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Linking
internal import Metadata
internal import Shard
internal import Telemetry

extension BrokerMetrics {
    /// Reported at the link's target: a mirror's partition by its leader, and a link by the broker that keeps it.
    static let links: Table = [
        Metric(
            "myelin_mirror_lag_records", .gauge, .one, ["link", "topic"],
            help:
                "Offsets of the source that the partitions which this broker leads lack. Absent while that is not known."
        ).reading(each: \.mirrorsWithKnownLag, labels: { [$0.link, $0.topic] }, { $0.lagRecordCount ?? 0 }),
        Metric(
            "myelin_mirror_lag_seconds", .greatestGauge, .seconds, ["link", "topic"],
            help: "Longest time since a partition that this broker leads last had all that its source had."
        ).reading(each: \.mirrors, labels: { [$0.link, $0.topic] }, { $0.lagMilliseconds * 1_000_000 }),
        Metric(
            "myelin_mirror_stopped_partitions", .gauge, .one, ["link", "cause"],
            help:
                "Partitions of mirrors that copy nothing because of a fault, by the cause that 'myelin link status' shows."
        ).readingSeries(each: \.mirrors) { mirror, series in
            if let fault = mirror.fault { series.add(1, mirror.link, fault.cause.rawValue) }
        },
        // These counters exist from the start, because Prometheus sees no increase in a series' first value.
        Metric(
            "myelin_mirror_copied_bytes_total", .counter, .bytes, ["link"],
            help: "Bytes of batches copied from a source."
        ).readingSeries(each: \.shards) { shard, series in
            for link in shard.links.links { series.add(shard.links.totals[link.name]?.byteCount ?? 0, link.name) }
        },
        Metric(
            "myelin_mirror_skipped_offsets_total", .counter, .one, ["link"],
            help: "Offsets that a source deleted before their mirror could copy them."
        ).readingSeries(each: \.shards) { shard, series in
            for link in shard.links.links {
                series.add(shard.links.totals[link.name]?.skippedOffsetCount ?? 0, link.name)
            }
        },
        Metric(
            "myelin_link_duty_failing", .greatestGauge, .one, ["link", "duty"],
            help: "1 if the link's last attempt to replicate topics, groups, ACLs and so on failed, else 0."
        ).readingSeries { scrape, series in
            for (link, report) in scrape.activeDuties {
                series.add(report.isUnknown(at: scrape.now) ? 1 : 0, link, report.duty)
            }
        },
        Metric(
            "myelin_link_lacks", .gauge, .one, ["link", "duty"],
            help:
                "Topics, groups, ACLs and so on that the source has and the standby lacks, up to 100 for each duty."
        ).readingSeries { scrape, series in
            for (link, report) in scrape.activeDuties {
                series.add(report.findings.count { $0.kind == .lack }, link, report.duty)
            }
        },
        Metric(
            "myelin_link_drill_passed", .greatestGauge, .one, ["link"],
            help:
                "1 if the last drill of a link has passed, else 0. Absent before the first, and while the link is idle."
        ).readingSeries(each: \.shards) { shard, series in
            for drill in shard.links.drills { series.add(drill.hasPassed ? 1 : 0, drill.link) }
        },
        Metric(
            "myelin_link_drill_age_seconds", .greatestGauge, .seconds, ["link"], help: "Time since that drill."
        ).readingSeries(each: \.shards) { shard, series in
            for drill in shard.links.drills { series.add(drill.ageMilliseconds * 1_000_000, drill.link) }
        },
    ]
}

extension BrokerScrape {
    /// Sorted, so that every scrape keeps the same series if some have to be folded together.
    fileprivate var mirrors: [MirrorProgress] {
        shards.flatMap(\.links.partitions).sorted { ($0.link, $0.topic) < ($1.link, $1.topic) }
    }

    /// It leaves out a whole topic, because the sum of some partitions would look complete.
    fileprivate var mirrorsWithKnownLag: [MirrorProgress] {
        let all = mirrors
        let unknown = Set(all.filter { $0.lagRecordCount == nil }.map(\.topic))
        return all.filter { !unknown.contains($0.topic) }
    }

    fileprivate var activeDuties: [(link: String, report: Admin.LinkDutyReport)] {
        let active = shards.first?.links.links.filter { $0.state == .active } ?? []
        return active.flatMap { link in linkDuties[link.name, default: []].map { (link.name, $0) } }
    }
}
