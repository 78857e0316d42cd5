// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import Metadata
internal import Primitives
internal import WireProtocol

/// Takes the inventory of a link whose source runs, for a drill or a promotion.
struct InventoryService: Sendable {
    private let link: Link
    private let topics: Set<String>
    private let host: LinkHost

    /// - Parameter topics: The mirrors that take over; empty for all.
    init(of link: Link, topics: [String] = [], on host: LinkHost) {
        (self.link, self.topics, self.host) = (link, Set(topics), host)
    }

    /// Only reads, in both clusters.
    ///
    /// - Parameter milliseconds: How long the mirrors may take to reach the source's ends.
    func compare(milliseconds: Int64) async -> LinkInventory {
        let records = await records(milliseconds: milliseconds)
        return inventory([records] + (await compareTwice()) + [await transactions()])
    }

    /// Has the keeper copy what it can, and tells what is still lacking.
    func synchronize(milliseconds: Int64) async -> LinkInventory {
        async let records = records(milliseconds: milliseconds)
        let (transactions, duties) = (await transactions(), DutyService(host))
        guard !transactions.findings.isEmpty else {
            return inventory([await records] + (await duties.apply(link)) + [transactions])
        }
        // Offsets wait for open transactions, which may end only when the source is closed.
        let others = await duties.apply(link, only: LinkDuties.all.map { $0.name }.filter { $0 != GroupsDuty.name })
        let groups = await duties.dutyReports(of: link).filter {
            $0.duty == GroupsDuty.name && !$0.isUnknown(at: host.runtime.wallClock)
        }
        return inventory([await records] + others + groups + [transactions])
    }

    /// The inventory behind a closed source, whose records the mirrors have. Their samples are not taken again, since
    /// each leader stops at a batch that does not continue its log.
    ///
    /// - Throws: If something still lags.
    func synchronize(after earlier: LinkInventory) async throws(RPCError) -> LinkInventory {
        // The source may have trimmed, or a mirror skipped, while they drained.
        async let drained = report(RecordsCheck.name) {
            try await RecordsCheck.run(
                &$0, on: host, milliseconds: RecordsCheck.followingMilliseconds, takesSamples: false)
        }
        let duties = await DutyService(host).apply(link)
        try PromotionPlan.checkDrained(duties)
        var reports = earlier.reports.filter { [RecordsCheck.name, TakeoverChecks.transactions].contains($0.duty) }
        for place in reports.indices { reports[place].findings.removeAll(where: \.isLag) }
        for finding in await drained.findings where finding.kind != .note && !finding.isLag && !reports.isEmpty {
            guard !reports[0].findings.contains(where: { $0.kind == finding.kind && $0.resource == finding.resource })
            else { continue }
            reports[0].findings.insert(finding, at: 0)
        }
        return inventory(reports.prefix(1) + duties + reports.dropFirst())
    }

    /// Runs a check that asks the source. If it throws, the check is unknown.
    func report(_ name: String, _ check: (inout LinkRound) async throws -> Void) async -> Admin.LinkDutyReport {
        var round = LinkRound(of: name, link, .compare, isOnDemand: true, image: await host.cluster.image())
        round.scope = topics
        do { try await check(&round) } catch { round.fails(with: error) }
        return round.report(at: host.runtime.wallClock)
    }

    private func inventory(_ reports: [Admin.LinkDutyReport]) -> LinkInventory {
        var inventory = LinkInventory(of: link, reports)
        inventory.topics = topics
        return inventory
    }

    private func records(milliseconds: Int64) async -> Admin.LinkDutyReport {
        await report(RecordsCheck.name) { try await RecordsCheck.run(&$0, on: host, milliseconds: milliseconds) }
    }

    private func transactions() async -> Admin.LinkDutyReport {
        await report(TakeoverChecks.transactions) { round in
            let progress = await host.mirrors.progress(of: round.mirrors.map(\.topic.name))
            TakeoverChecks.checkOpenTransactions(progress, in: &round)
        }
    }

    /// Compares once more what was lacking, after the keeper has had time for a round. A rule or a schema that the
    /// source got a moment ago thus fails no drill.
    private func compareTwice() async -> [Admin.LinkDutyReport] {
        let first = await DutyService(host).compare(link)
        // The comparison of offsets waits for the keeper by itself.
        let lacking = first.filter { $0.duty != GroupsDuty.name && $0.findings.contains { $0.kind == .lack } }
            .map(\.duty)
        let intervals = LinkDuties.of(link, named: lacking).map { $0.intervalMilliseconds }
        guard link.state == .active, let longest = intervals.max() else { return first }
        try? await host.runtime.sleep(milliseconds: min(longest, 5_000) + 1_000)
        let second = await DutyService(host).compare(link, only: lacking)
        return first.map { report in second.first { $0.duty == report.duty } ?? report }
    }
}
