// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import Metadata
internal import Primitives
internal import WireProtocol

/// Promotes mirrors, or fails over to them.
///
/// A takeover is one record in the metadata, after which the leaders finish it by themselves. So every call here can be
/// repeated, on any broker, after it has been cut short.
package struct TakeoverService: Sendable {
    /// How long a failover tries to reach the source. After that it leaves this to the link's keeper.
    private static let farewellMilliseconds: Int64 = 1_000
    /// How long a failover waits for the coordinators before the mirrors take over.
    private static let rewindMilliseconds: Int64 = 5_000

    private let host: LinkHost

    package init(_ host: LinkHost) { self.host = host }

    package func takeOver(_ request: Admin.LinkTakeOverRequest) async throws -> Admin.LinkSwitchResponse {
        let link = try Link.known(request.link, in: await host.cluster.currentImage())
        guard request.isPlanned || !request.reverse else {
            throw RPCError(
                .invalidRequest, "only a promotion can be reversed at once", remedy: "Use 'myelin link failback' later."
            )
        }
        return try await host.askingSource(of: link) {
            request.isPlanned
                ? try await Promotion(request, of: link, on: host).run() : try await failOver(request, link)
        }
    }

    /// Makes the mirrors of a link that is to be deleted writable. The source is not told.
    ///
    /// - Returns: What the mirrors lack; empty if none was copying.
    func release(_ link: Link, validateOnly: Bool) async throws -> Admin.Verdict {
        let topics = try LinkedTopic.all(of: link, in: await host.cluster.image()).filter {
            $0.mirror.state != .superseded
        }
        let copying = topics.filter { $0.mirror.state == .mirroring }.map(\.name)
        let plan = copying.isEmpty ? nil : try TakeoverPlan(of: link, named: copying, in: await host.cluster.image())
        let look = await lastLook(at: copying, of: link, validateOnly: validateOnly)
        if !validateOnly {
            try await takeOver(
                TakeOver(link: link.name, topics: nil, supersedes: false), topics,
                Patience(milliseconds: 0, host.runtime))
        }
        guard let plan else { return Admin.Verdict() }
        return await losses(of: plan, named: [], after: look).verdict
    }

    /// Submits the takeover, and waits until every leader takes writes and this broker's metadata says so.
    func takeOver(_ command: TakeOver, _ topics: [LinkedTopic], _ patience: Patience) async throws {
        try await host.linkCommand(command)
        try await patience.wait(
            remedy: "The takeover continues in the background. 'myelin link status \(command.link)' shows it."
        ) {
            if let row = await host.mirrors.progress(of: topics.map(\.name)).first(where: { !$0.isWritable }) {
                return row.obstacle("takes no writes yet")
            }
            let image = await host.cluster.image()
            let late = topics.first { image.mirror($0.topic.id)?.state == .takingOver }
            return late.map { "topic '\($0.name)' is still taking over" }
        }
    }

    private func failOver(_ request: Admin.LinkTakeOverRequest, _ link: Link) async throws -> Admin.LinkSwitchResponse {
        let plan = try TakeoverPlan(of: link, named: request.topics, in: await host.cluster.image())
        let topics = plan.topics
        let look = await lastLook(at: topics.map(\.name), of: link, validateOnly: request.validateOnly)
        var response = Admin.LinkSwitchResponse()
        if topics.allSatisfy({ $0.mirror.state == .writable }) {
            response.warnings = ["the topics have taken over already"]
        }
        if request.validateOnly {
            response.warnings += await doubts(aboutFailoverOf: link, look.progress.filter { !$0.isWritable })
        } else {
            var command = plan.command()
            var duties = LinkInventory(of: link, look.positions + look.duties)
            (duties.keptUntil, duties.topics) = (host.runtime.wallClock, Set(request.topics))
            (command.losses, command.isFailover) = (LinkPlan(duties).lossesToRemember, true)
            try await takeOver(command, topics, Patience(milliseconds: request.timeoutMilliseconds, host.runtime))
            response.warnings += await tellSource(of: link, request.wayBack)
        }
        response.topics = plan.switched(after: look.progress, in: await host.cluster.image())
        response.verdict = await losses(of: plan, named: request.topics, after: look).verdict
        response.completeTime = TakeoverChecks.completeTime(of: look.progress.filter { !$0.isWritable })
        let copiesSchemas = link.parts.contains(.schemas) && look.image.topic(named: InternalTopic.schemas.name) != nil
        if copiesSchemas, look.progress.contains(where: { !$0.isWritable }) {
            response.warnings.append(
                "the last records may use a schema that the link has not copied. When the source is back, get such "
                    + "schemas and their keys with 'myelin schema import SOURCE_REGISTRY_URL'")
        }
        return response
    }

    /// - Returns: A warning if the source cannot be told that it is superseded.
    private func tellSource(of link: Link, _ wayBack: Admin.WayBack) async -> [String] {
        do {
            let whole = try Link.known(link.name, in: await host.cluster.image())
            try await SuccessionService(host).supersedeSources(
                of: whole, wayBack, withinMilliseconds: Self.farewellMilliseconds)
            return []
        } catch {
            return [
                "the source has not been told of the failover (\(error)). If it still runs or comes back, a Myelin "
                    + "source accepts writes until the link reaches it, and Kafka until you stop it"
            ]
        }
    }

    /// What the metadata, the leaders and the keeper know of the source. They forget it in the takeover.
    private struct LastLook {
        let image: MetadataImage
        var progress: [Admin.MirrorPartition] = []
        var duties: [Admin.LinkDutyReport] = []
        /// Names the groups that stay beyond the cut of an earlier failback. Empty if there are none.
        var positions: [Admin.LinkDutyReport] = []
        var tables: [Admin.LinkDutyReport] = []
    }

    /// Also moves back the groups that the keeper has yet to move after a failback, which only a mirror can tell.
    private func lastLook(at topics: [String], of link: Link, validateOnly: Bool) async -> LastLook {
        let image = await host.cluster.image()
        guard !topics.isEmpty else { return LastLook(image: image) }
        async let duties = link.state == .idle ? [] : DutyService(host).dutyReports(of: link)
        let positions = await InventoryService(of: link, topics: topics, on: host).report(
            HistoryCheck.positions, validateOnly ? .compare : .apply
        ) { try await LinkOffsetsService(host).rewind(in: &$0, withinMilliseconds: Self.rewindMilliseconds) }
        return LastLook(
            image: image, progress: await host.mirrors.progress(of: topics), duties: await duties,
            positions: positions.findings.isEmpty ? [] : [positions],
            tables: await InventoryService(of: link, topics: topics, on: host).tables())
    }

    /// The plan of a takeover that does not ask the source.
    private func losses(of plan: TakeoverPlan, named names: [String], after look: LastLook) async -> LinkPlan {
        let switched = plan.switched(after: look.progress, in: await host.cluster.image())
        let copying = plan.topics.filter { $0.mirror.state != .writable }.map(\.name)
        let now = host.runtime.wallClock
        let records = Admin.LinkDutyReport(RecordsCheck.name, of: plan.link, in: look.image, at: now) { round in
            TakeoverChecks.checkUncopied(switched, look.progress, in: &round)
        }
        let transactions = Admin.LinkDutyReport(TakeoverChecks.transactions, of: plan.link, in: look.image, at: now) {
            TakeoverChecks.checkCutTransactions(switched, look.progress, in: &$0)
        }
        var inventory = LinkInventory(of: plan.link, [records, transactions])
        if plan.link.parts.contains(.groups) {
            let offsets = await InventoryService(of: plan.link, on: host).report(TakeoverChecks.offsets) { round in
                // The operator may repeat a failover whose answer was lost.
                let groups = try await host.groups.positions(in: copying.isEmpty ? plan.topics.map(\.name) : copying)
                TakeoverChecks.checkCopiedOffsets(of: groups, in: &round)
            }
            inventory.reports.append(offsets)
        }
        inventory.reports += look.positions + look.duties + look.tables
        inventory.reports += await KeyChecks(link: plan.link, host: host).ofFailover(of: plan.topics.map(\.name))
        if !plan.topics.contains(where: { $0.mirror.state == .mirroring }), let lost = plan.link.failoverLosses {
            let earlier = Admin.LinkDutyReport(TakeoverChecks.earlier, of: plan.link, in: look.image, at: now) {
                for loss in lost { $0.lacks(loss.name, loss.problem) }
            }
            inventory.reports.append(earlier)
        }
        (inventory.keptUntil, inventory.topics) = (now, Set(names))
        return LinkPlan(inventory)
    }

    /// What an operator should know before the mirrors with this progress fail over.
    private func doubts(aboutFailoverOf link: Link, _ progress: [Admin.MirrorPartition]) async -> [String] {
        guard !progress.isEmpty else { return [] }
        var doubts = TakeoverPlan.doubts(about: progress, of: link)
        if (try? await host.source(of: link).clusterID(withinMilliseconds: Self.farewellMilliseconds)) != nil {
            doubts.append("the source answers, so 'myelin link promote \(link.name)' could switch without a loss")
        }
        return doubts
    }
}
