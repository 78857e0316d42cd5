// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import Groups
internal import KafkaClient
internal import Metadata
internal import Primitives

/// Adds to a drill's inventory what only a promotion has to know.
struct PromotionInventory: Sendable {
    /// Fewer than a drill takes, because each handful costs a round trip. The leaders compare their last batches anyway.
    private static let sampleCountMax = 48

    let plan: PromotionPlan
    let source: any SourceCluster
    /// The mirrors' partitions when the promotion began.
    let start: [Admin.MirrorPartition]
    /// Whether no setting of the mirrors would replace one of the source in a reversal.
    let keepsSettings: Bool
    let host: LinkHost

    private var link: Link { plan.takeover.link }

    private var standby: InventoryService {
        var service = InventoryService(of: link, topics: plan.request.topics, on: host)
        service.sampleCountMax = Self.sampleCountMax
        return service
    }

    /// - Parameter take: Returns the standby's part.
    func inventory(_ take: (InventoryService) async throws -> LinkInventory) async throws -> LinkInventory {
        guard !plan.mirrors.isEmpty else {
            var inventory = LinkInventory(of: link, [await handovers(of: plan.promoted)])
            inventory.coversParts = false
            return inventory
        }
        async let history = plan.request.reverse ? history().reports : []
        async let groups = activeGroups()
        var inventory = try await take(standby)
        let (progress, active) = (await host.mirrors.progress(of: plan.mirrors.map(\.name)), await groups)
        let clients = await standby.report(TakeoverChecks.clients) { round in
            let found = try active.get()
            round.checkedCount = found.count
            TakeoverChecks.checkClients(groups: found.active, from: start, to: progress, in: &round)
        }
        inventory.reports += [clients] + (await history)
        if !plan.promoted.isEmpty { inventory.reports.append(await handovers(of: plan.promoted)) }
        return inventory
    }

    /// Whether the source has records beyond those with which the topics have taken over.
    func handovers(of topics: [LinkedTopic]) async -> Admin.LinkDutyReport {
        await standby.report(TakeoverChecks.handovers) { round in
            var names = topics.map(\.mirror.sourceTopic)
            let isMyelin = try await source.isMyelin()
            if isMyelin {
                // After a failback, the source's further records are this cluster's own.
                let known = try await source.successions(of: names)
                names.removeAll { known[$0]?.state == Mirror.State.mirroring.rawValue }
            }
            let found = try await source.topics(named: names)
            if let fault = found.faults.min(by: { $0.key < $1.key }) { throw fault.value }
            let ends = try await source.offsets(of: names.flatMap { found.topics[$0]?.partitions ?? [] }, .latest)
            let unsettled = topics.filter { round.image.mirror($0.topic.id)?.state != .writable }
            let progress = await host.mirrors.progress(of: unsettled.map(\.name))
            TakeoverChecks.checkHandovers(of: topics, against: ends, progress, isMyelin: isMyelin, in: &round)
        }
    }

    private func history() async -> LinkInventory {
        let pairs = plan.mirrors.map { linked in
            var pair = HistoryCheck.Pair(linked.name, linked.mirror.sourceTopic)
            if keepsSettings { pair.travelling = [] }
            return pair
        }
        return await HistoryService(pairs, isFormerSource: false, of: link, source, on: host).inventory()
    }

    /// - Returns: How many groups read the mirrors' topics at the source, and those that have members there.
    private func activeGroups() async -> Result<(count: Int, active: [String]), RemoteFault> {
        guard link.parts.contains(.groups) else { return .success((0, [])) }
        do throws(RemoteFault) {
            let names = Dictionary(plan.mirrors.map { ($0.mirror.sourceTopic, $0.name) }) { $1 }
            let groups = try await source.groups(mirrorNames: names)
            let active = groups.ids.filter(groups.active.contains).map(\.rawValue)
            return .success((groups.ids.count, active))
        } catch {
            return .failure(error)
        }
    }
}
