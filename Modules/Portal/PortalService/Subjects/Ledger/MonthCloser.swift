// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Ledger
internal import Logging
internal import Metering
internal import OrderedCollections
internal import Primitives
internal import Tenancy
internal import Usage
internal import UsageStore

/// Stores the statements of a month whose usage is final. Any portal may do it; `Closing` lets one at a time.
struct MonthCloser: Sendable {
    private struct Delay: Error, CustomStringConvertible {
        let month: Month
        let reason: String
        var description: String { "the month \(month) is not closed yet: \(reason)" }
    }

    /// How long a portal that lacks some of the month waits for a cluster to return, or for a portal that has it all.
    private static let incompleteWaitMilliseconds = 3 * Day.milliseconds

    let worker: PortalWorker
    private let attempt = Secret.random(count: 12)
    private var service: SelfService { worker.service }
    private var store: TenancyStore { service.store }

    init(worker: PortalWorker) { self.worker = worker }

    /// Opens the books if necessary, and closes the oldest open month if it is due.
    func closeWhatIsFinal() async throws {
        let known = try await service.usage.sources.coverage()
        let first = Day(known.span?.lowerBound ?? service.clock.now).month
        let (opensBooks, due, open) = try await store.read { rows in
            var draft = Draft(rows, at: rows.now)
            try draft.billing.openBooks(from: first)
            let open = try rows.billing.books(at: rows.now).firstOpenMonth
            return (!draft.changes.isEmpty, try rows.billing.monthToClose(at: service.clock.now), open)
        }
        // The month becomes final without any change, and so does the lease of another portal end.
        if due != nil || Day(open.finalAt) <= service.clock.today { worker.alarm?.pollAgain() }
        if opensBooks { return try await store.change { try $0.billing.openBooks(from: first) } }
        guard let month = due, try await brokersConfirm(month.finalAt, known) else { return }
        let flaws = try await service.usage.sources.coverageAfterCatchingUp().flaws(in: month.days)
        let waitEnd = month.finalAt.advanced(byMilliseconds: Self.incompleteWaitMilliseconds)
        if let (environment, flaw) = flaws.first(where: \.flaw.mayPass), service.clock.now < waitEnd {
            let warning = flaw.warning(about: environment)
            throw Delay(month: month, reason: "this portal waits for missing usage until \(Day(waitEnd)). \(warning)")
        }
        let warnings = flaws.map { $1.warning(about: $0) }
        do {
            try await close(month, warnings: warnings)
        } catch TenancyRefusal.conflict(_, let reason) {
            throw Delay(month: month, reason: reason)
        }
    }

    /// Closing cannot be undone, so it does not rest on this portal's clock alone: a broker must have reported since
    /// `time`, unless the clusters that answer have no topic to report.
    private func brokersConfirm(_ time: Timestamp, _ known: Coverage) async throws -> Bool {
        if known.span?.upperBound ?? .none >= time { return true }
        for environment in service.environments where !known.unreachable.contains(environment.name) {
            if try await environment.admin.topicsWithoutSizes().contains(where: { MeteredTopic.isMetered($0.name) }) {
                return false
            }
        }
        return true
    }

    private func close(_ month: Month, warnings: [String]) async throws {
        guard let stale = try await store.change({ try $0.billing.beginClosing(month, attempt: attempt) }) else {
            return
        }
        for payer in stale {
            try await store.change { try $0.billing.discardStatement(of: payer, in: month, attempt: attempt) }
        }
        let tariff = try await service.ledger.tariff(of: month)
        let metered = try await service.usage.summedFlows(in: month.days).readings
        for payer in try await service.ledger.bills(for: metered, under: tariff).map(\.tenant) {
            let priced = try await service.ledger.rate(payer, under: tariff)
            // The unallocated flows come summed over the month, so they have no days.
            let costs = payer == TenantFlow.unallocated ? nil : priced.dailyCosts
            for part in StatementPart.parts(of: priced.statement, costs) {
                try await store.change { try $0.billing.store(part, of: priced.bill, attempt: attempt) }
            }
        }
        try await store.change {
            try $0.billing.finishClosing(month, metered: metered, warnings: warnings, attempt: attempt)
        }
        service.logger.notice(
            "the month \(month) is closed\(warnings.isEmpty ? "" : ", although some usage is missing or estimated")")
    }
}
