// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import Groups
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import Settings

/// Adds to a drill's inventory what only a promotion has to know.
struct PromotionInventory: Sendable {
    /// Fewer than a drill takes, because samples cost round trips. The leaders compare their last batches anyway.
    private static let sampleCountMax = 48

    let plan: PromotionPlan
    let source: any SourceCluster
    /// The mirrors' partitions when the promotion began.
    let start: [Admin.MirrorPartition]
    let host: LinkHost
    /// The source's groups as of the last inventory.
    var earlierGroups: SourceGroups?
    /// Tried only once, before the source is closed.
    var listeners: Admin.LinkDutyReport?

    private var link: Link { plan.takeover.link }

    private var standby: InventoryService {
        var service = InventoryService(of: link, topics: plan.request.topics, on: host)
        service.sampleCountMax = Self.sampleCountMax
        return service
    }

    /// - Parameter take: Returns the standby's part.
    mutating func inventory(_ take: (InventoryService) async throws -> LinkInventory) async throws -> LinkInventory {
        // An active link without any mirror may lack all its topics, which only its duties can tell.
        guard !plan.mirrors.isEmpty || plan.takeover.topics.isEmpty && link.state == .active else {
            var inventory = LinkInventory(of: link, [await handovers(of: plan.promoted)])
            inventory.coversParts = false
            return inventory
        }
        let stock = self
        async let history = stock.plan.request.reverse ? stock.history().reports : []
        async let groups = stock.sourceGroups()
        var inventory = try await take(standby)
        let (progress, answer) = (await host.mirrors.progress(of: plan.mirrors.map(\.name)), await groups)
        let clients = await standby.report(TakeoverChecks.clients) { round in
            let found = try answer.get()
            TakeoverChecks.checkConsumers(found, after: earlierGroups, in: &round)
            TakeoverChecks.checkProducers(from: start, to: progress, in: &round)
        }
        earlierGroups = try? answer.get()
        // Without a shared name, clients get new settings anyway, as in a migration.
        if listeners == nil, host.broker.settings[.bootstrapName] != nil { listeners = await standby.listeners() }
        inventory.reports += [clients, listeners].compactMap(\.self) + (await history)
        inventory.reports += await standby.tables()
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
        let pairs = plan.mirrors.map { HistoryCheck.Pair($0.name, $0.mirror.sourceTopic) }
        return await HistoryService(pairs, isFormerSource: false, of: link, source, on: host).inventory()
    }

    private func sourceGroups() async -> Result<SourceGroups, RemoteFault> {
        guard link.parts.contains(.groups) else { return .success(SourceGroups()) }
        do throws(RemoteFault) {
            let names = Dictionary(plan.mirrors.map { ($0.mirror.sourceTopic, $0.name) }) { $1 }
            return .success(try await source.groups(mirrorNames: names))
        } catch {
            return .failure(error)
        }
    }
}
