// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
package import Governance
package import Metadata
internal import Primitives
internal import StorageEngine
internal import WireProtocol

/// A tenant's topics hold more than its quota allows.
package struct StorageExcess: Sendable {
    let quota: TenantQuotaID
    let standing: QuotaStanding

    var isInStore: Bool { quota.key == .tieredBytes }

    var message: String {
        let place = isInStore ? " in the object store" : ""
        return "the topics of tenant '\(quota.tenant)' hold \(Int64(standing.used)) bytes\(place), and its quota "
            + "\(quota.key.rawValue) is \(Int64(standing.limit)): delete or trim topics, shorten their "
            + "retention, or ask a platform administrator to raise the quota"
    }
}

extension TenantQuotaID {
    fileprivate var isSize: Bool { key == .storageBytes || key == .tieredBytes }
}

/// Measures what tenants use, and tells the other brokers every second.
struct QuotaRounds {
    let shard: BrokerShard

    private static let quotaRoundMilliseconds: Int64 = 1_000

    /// Takes the tenants' limits from the metadata, and runs rounds while there are any. The controller's shard does
    /// this for the broker, because it gets new metadata before the other shards.
    func limitTenants() {
        guard let duties = shard.duties else { return }
        let limits = shard.image.tenantQuotas()
        shard.node.tenants.limit(to: limits, brokerCount: 1 + shard.image.peers(of: shard.node.id).count, at: shard.now)
        guard !limits.isEmpty, !duties.runsQuotaRounds else { return }
        duties.runsQuotaRounds = true
        scheduleQuotaRound(duties)
    }

    private func scheduleQuotaRound(_ duties: NodeDuties) {
        shard.schedule(afterMilliseconds: Self.quotaRoundMilliseconds) {
            let tenants = Set(shard.node.tenants.limits.keys.filter(\.isSize).map(\.tenant))
            shard.askAll({ $0.quotaRounds.countLedBytes(of: tenants, reply: $1) }) {
                (counts: [[TenantQuotaID: Int64]]) in
                endQuotaRound(stored: counts.reduce(into: [:]) { $0.merge($1, uniquingKeysWith: +) })
                duties.runsQuotaRounds = !shard.node.tenants.limits.isEmpty
                if duties.runsQuotaRounds { scheduleQuotaRound(duties) }
            }
        }
    }

    /// Counts the bytes of the partitions that this shard leads, on its disk and in the object store, for each tenant.
    private func countLedBytes(of tenants: Set<String>, reply: @escaping ([TenantQuotaID: Int64]) -> Void) {
        guard !tenants.isEmpty else { return reply([:]) }
        var counts: [TenantQuotaID: Int64] = [:]
        shard.walk(shard.partitions.values) { partition in
            guard partition.isLeader, let tenant = TopicNamespace.tenant(of: partition.topic), tenants.contains(tenant)
            else { return }
            counts[TenantQuotaID(.storageBytes, of: tenant), default: 0] += partition.byteCount
            counts[TenantQuotaID(.tieredBytes, of: tenant), default: 0] += partition.tier.pointer?.byteCount ?? 0
        } then: {
            reply(counts)
        }
    }

    private func endQuotaRound(stored: [TenantQuotaID: Int64]) {
        let peers = shard.image.peers(of: shard.node.id)
        let report = Admin.QuotaReportRequest(
            shard.node.tenants.endRound(stored: stored, peers: peers, at: shard.now), of: shard.node.id)
        for peer in peers {
            guard let endpoint = shard.image.broker(peer)?.rpc else { continue }
            // A report that is lost is replaced by the next one.
            shard.peerCalls?.call(
                peer, at: endpoint, Admin.quotaReport, report, withinMilliseconds: Self.quotaRoundMilliseconds
            ) { _ in }
        }
        var full: [String: StorageExcess] = [:]
        for (id, standing) in shard.node.tenants.standings where id.isSize && standing.used > standing.limit {
            // The quota of the disks stops more topics, so it goes first.
            guard full[id.tenant]?.isInStore ?? true else { continue }
            full[id.tenant] = StorageExcess(quota: id, standing: standing)
        }
        shard.askAll({ [full] shard, reply in reply(shard.fullTenants = full) }) { (_: [Void]) in }
    }
}

extension TenantTable {
    /// Like `standings`, with the partitions counted in `image`.
    package func standings(in image: MetadataImage) -> [TenantQuotaID: QuotaStanding] {
        var standings = standings
        for (id, limit) in limits where id.key == .partitionCount {
            standings[id] = QuotaStanding(limit: limit, used: Double(image.partitionCount(ofTenant: id.tenant)))
        }
        return standings
    }
}

extension Admin.QuotaReportRequest {
    fileprivate init(_ report: QuotaExchange.Report, of broker: NodeID) {
        self.init()
        brokerID = broker.rawValue
        uses = report.map { id, use in
            .with {
                ($0.tenant, $0.key, $0.amount, $0.isThrottled) = (
                    id.tenant, id.key.rawValue, use.amount, use.isThrottled
                )
            }
        }
    }

    /// Without quotas that this version does not know, and amounts that no broker can have measured.
    package var report: QuotaExchange.Report {
        var report = QuotaExchange.Report()
        for use in uses {
            guard let key = QuotaKey(rawValue: use.key), let amount = use.amount, (0...1e15).contains(amount) else {
                continue
            }
            report[TenantQuotaID(key, of: use.tenant)] = QuotaUse(amount, isThrottled: use.isThrottled)
        }
        return report
    }
}
