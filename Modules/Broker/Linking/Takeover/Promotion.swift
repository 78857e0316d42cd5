// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import WireProtocol

/// A planned takeover: the source stops taking writes, the mirrors copy the rest, and only then do they take over.
///
/// The plan is computed before the source is closed, and again behind it. If a loss is not accepted, or anything fails
/// before the takeover is submitted, the source takes writes again, unless another promotion has closed it too.
struct Promotion {
    /// How long the check of records waits for the mirrors. It samples only those that have caught up.
    private static let recordsMilliseconds: Int64 = 10_000

    private let request: Admin.LinkTakeOverRequest
    private let link: Link
    private let host: LinkHost
    private let patience: Patience
    private var command: PlannedCommand { PlannedCommand(request) }

    init(_ request: Admin.LinkTakeOverRequest, of link: Link, on host: LinkHost) {
        (self.request, self.link, self.host) = (request, link, host)
        patience = Patience(milliseconds: request.timeoutMilliseconds, host.runtime)
    }

    func run() async throws -> Admin.LinkSwitchResponse {
        if link.state == .active, !request.validateOnly {
            _ = await DutyService(host).synchronize(link, only: [TopicsDuty.name])
        }
        let plan = try PromotionPlan(request, of: link, in: await host.cluster.image())
        let source = try host.source(of: link)
        let gate = try await gate(of: plan, at: source)
        let progress = try await checkedProgress(of: plan)
        try await gate.check()
        let image = await host.cluster.image()
        var stock = PromotionInventory(plan: plan, source: source, start: progress, host: host)
        guard !request.validateOnly else {
            var inventory = try await stock.inventory { await $0.compare(milliseconds: recordsMilliseconds) }
            inventory.drains = true
            let losses = LinkPlan(inventory)
            var response = response(to: losses, plan.takeover.switched(after: progress, in: image))
            response.acceptingCommand = command.fitted(to: [losses]).line(accepting: response.unaccepted)
            return response
        }
        try await patience.wait(remedy: "Nothing has changed. Try again when the mirrors have caught up.") {
            PromotionPlan.lag(in: try await checkedProgress(of: plan))
        }
        var inventory = try await stock.inventory { await $0.synchronize(milliseconds: recordsMilliseconds) }
        inventory.drains = true
        let before = LinkPlan(inventory)
        try command.fitted(to: [before]).require(before)
        inventory = try await behind(gate, of: plan) { [inventory] in
            try await drain(plan, from: source, behind: gate)
            let last = try await stock.inventory { try await $0.synchronize(after: inventory) }
            let drained = LinkPlan(last)
            try command.fitted(to: [before, drained]).require(drained)
            if !plan.mirrors.isEmpty, let topic = try await gate.reopenedTopic() {
                throw RPCError(
                    .refused, "the source has opened '\(topic)' again during the promotion",
                    remedy: "Make sure that no other promotion runs, and promote again.")
            }
            try plan.checkNoNewcomer(in: await host.cluster.image())
            return last
        }
        let takeover = plan.takeover.command(sourceGenerations: gate.sourceGenerations)
        try await TakeoverService(host).takeOver(
            takeover, plan.takeover.topics, Patience(milliseconds: request.timeoutMilliseconds, host.runtime))
        // An operator may have opened the source since an earlier promotion. A Kafka source may have been opened by
        // another promotion a moment ago, and no access rule stops its super users.
        let isMyelin = gate is MyelinWriteGate
        let unguarded = isMyelin ? plan.promoted : plan.takeover.topics
        if !unguarded.isEmpty { try await closeAgain(source, isMyelin: isMyelin, after: plan) }
        let after = await host.cluster.image()
        // A mirror may have started at the last moment.
        if case let open = unguarded + plan.newcomers(in: after), !open.isEmpty {
            inventory.reports.removeAll { $0.duty == TakeoverChecks.handovers }
            inventory.reports.append(await stock.handovers(of: open))
        }
        var response = response(to: LinkPlan(inventory), plan.takeover.switched(after: [], in: after))
        if request.reverse { response.warnings = (response.warnings + (try await reverse(after: inventory))).distinct }
        return response
    }

    private var recordsMilliseconds: Int64 { min(Self.recordsMilliseconds, patience.millisecondsLeft) }

    private func response(to plan: LinkPlan, _ topics: [Admin.SwitchedTopic]) -> Admin.LinkSwitchResponse {
        var response = Admin.LinkSwitchResponse.with { $0.topics = topics }
        command.state(plan, in: &response)
        response.warnings += command.warnings(aboutStrangersTo: [plan])
        return response
    }

    /// Closes the source's topics that are open although their mirrors have taken over.
    private func closeAgain(_ source: any SourceCluster, isMyelin: Bool, after plan: PromotionPlan) async throws {
        do {
            guard !isMyelin else {
                return try await SuccessionService(host).supersedeSources(of: link, request.wayBack)
            }
            try await KafkaWriteGate(before: plan.topicsToFence(), of: link, at: source, on: host).close(patience)
        } catch {
            throw RPCError(
                .refused, "the topics are promoted, but the source may take writes: \(error)",
                remedy: "Promote again: that closes the source, and names the records that only it has.")
        }
    }

    /// Makes the source mirror the promoted topics, and returns the warnings.
    private func reverse(after inventory: LinkInventory) async throws -> [String] {
        // What the operator has accepted of the other checks must not cover a loss of the failback.
        var history = inventory
        history.reports.removeAll { $0.duty != HistoryCheck.name }
        let others = LinkPlan(history).strangers(among: request.accepted)
        let failback = Admin.LinkFailbackRequest.with {
            ($0.link, $0.topics, $0.wayBack) = (link.name, request.topics, request.wayBack)
            $0.timeoutMilliseconds = request.timeoutMilliseconds
            $0.accepted = request.accepted.filter { !others.contains($0) }
        }
        do {
            return try await FailbackService(host).failBack(failback).warnings
        } catch let error as RPCError {
            throw RPCError(
                error.code, "the topics are promoted, but the source does not mirror them: \(error.message)",
                remedy: "Fix that, and run 'myelin link failback \(link.name)'.")
        }
    }

    private func gate(of plan: PromotionPlan, at source: any SourceCluster) async throws -> any WriteGate {
        guard try await !source.isMyelin() else {
            return try await MyelinWriteGate(before: plan.mirrors, of: link, request, at: source, on: host)
        }

        return try await KafkaWriteGate(before: plan.topicsToFence(), of: link, at: source, on: host)
    }

    private func checkedProgress(of plan: PromotionPlan) async throws(RPCError) -> [Admin.MirrorPartition] {
        let progress = await host.mirrors.progress(of: plan.mirrors.map(\.name))
        try plan.check(progress)
        return progress
    }

    /// Waits until the mirrors have all records of the closed source.
    private func drain(_ plan: PromotionPlan, from source: any SourceCluster, behind gate: any WriteGate) async throws {
        guard !plan.mirrors.isEmpty else { return }
        let partitions = try plan.partitions(try await source.partitionCounts(of: plan.sourceNames))
        var ends: [TopicPartition: Offset] = [:]
        try await patience.wait(remedy: "The source takes writes again. Try again with a longer --timeout.") {
            let earlier = ends
            ends = try await source.offsets(of: partitions, .latest)
            if let obstacle = plan.obstacle(in: try await checkedProgress(of: plan), below: ends) { return obstacle }
            return try await gate.isShut(ends, after: earlier) ? nil : "the source still takes records"
        }
    }

    /// Closes the source for `body`, and opens it again if that fails.
    private func behind<Value>(
        _ gate: any WriteGate, of plan: PromotionPlan, _ body: () async throws -> Value
    ) async throws -> Value {
        do {
            try await gate.close(patience)
            return try await body()
        } catch {
            // The caller may be gone, and a cancelled task could not send the request.
            guard let state = await host.runtime.spawn({ await giveUp(plan, behind: gate) }).value else { throw error }
            // The error's own remedy may say that the source takes writes again.
            let cause = (error as? RPCError)?.message ?? "\(error)"
            throw RPCError(
                .refused, "the promotion has failed (\(cause)), and \(state)",
                remedy: "Promote again, or see 'If a promotion fails' in the manual's page on disaster recovery.")
        }
    }

    /// Opens the source, unless a failover or another promotion has made a mirror writable.
    ///
    /// - Returns: A clause, unless the source is open and the only cluster that takes writes.
    private func giveUp(_ plan: PromotionPlan, behind gate: any WriteGate) async -> String? {
        if let topic = plan.overtaken(in: await host.cluster.image()) {
            return "another command has made '\(topic)' writable here, so the source is not opened again"
        }
        var state: String?
        do { try await gate.reopen() } catch {
            state = "the source may still refuse writes: \(error)"
        }
        // A takeover that comes later checks the source itself.
        _ = try? await host.cluster.currentImage()
        guard let topic = plan.overtaken(in: await host.cluster.image()) else { return state }
        let overtaken = "another command has made '\(topic)' writable here"
        do { try await gate.close(Patience(milliseconds: request.timeoutMilliseconds, host.runtime)) } catch {
            return "\(overtaken), while the source may take writes too: \(error)"
        }
        return "\(overtaken). The source is closed again, but may have taken records that this cluster lacks"
    }
}
