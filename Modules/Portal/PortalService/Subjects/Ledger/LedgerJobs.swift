// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import Logging
internal import RowStore
internal import Tenancy
internal import Usage
internal import UsageStore

extension Job {
    /// After each round of `budgets` the worker rests this many times as long as the round took, and at most `restMax`.
    /// A small portal therefore reacts within seconds, and a large one spends a fiftieth of a processor.
    private static let restFactor = 50
    private static let restMax = Duration.seconds(300)

    /// Keeps the payers current.
    package static let payers = Job("payers", seconds: 2) { worker, _ in
        var noted = RowFollower(of: [Tenant.kind, Payer.kind])
        return { _ in
            let news = try await worker.store.read { [noted] in try noted.news(in: $0) }
            try await worker.notePayers(among: news.names())
            noted = news.follower
            return .zero
        }
    }
    .woken(by: [.rows])

    package static let budgets = Job("budgets", seconds: 2, needs: .account) { worker, _ in
        var (usage, quiet) = (RunningUsage(), QuietUsage())
        return { _ in
            if try await quiet.maySkipRound(of: worker) { return QuietUsage.rest }
            guard await worker.isUsageKnown() else { return .zero }
            let start = worker.clock.uptime
            try await worker.watchBudgets(&usage)
            quiet.noteRound(of: worker.service)
            return min((worker.clock.uptime - start) * restFactor, restMax)
        }
    }
    .woken(by: [.usage, .rows, .day])

    /// Closes each month once its usage is final.
    package static let closing = Job("closing", seconds: 2, needs: .account) { worker, _ in
        let closer = MonthCloser(worker: worker)
        return { _ in
            if await worker.isUsageKnown() { try await closer.closeWhatIsFinal() }
            return .zero
        }
    }
    .woken(by: [.usage, .rows, .day])
}

extension PortalWorker {
    private static let payerCountMax = 200

    /// The jobs that follow the usage log why it cannot be read.
    fileprivate func isUsageKnown() async -> Bool {
        await orLater { try await service.usage.sources.coverage() } != nil
    }

    /// - Parameter tenants: Nil for all.
    fileprivate func notePayers(among tenants: Set<String>?) async throws {
        guard tenants != [] else { return }
        var outdated = try await store.read { rows in
            Payer.outdated(try rows.find(Payer.self, among: tenants), of: try rows.find(Tenant.self, among: tenants))
        }[...]
        while !outdated.isEmpty {
            let names = Array(outdated.prefix(Self.payerCountMax))
            outdated = outdated.dropFirst(names.count)
            try await store.change { draft in for name in names { try draft.billing.notePayer(name) } }
        }
    }

    fileprivate func watchBudgets(_ usage: inout RunningUsage) async throws {
        let costs = try await service.ledger.renewOutlook(&usage).costs
        service.ledger.metrics.replace(with: costs)
        for (bill, budget) in costs where budget?.needsReview(after: bill) == true {
            // The cached readings only find the candidates. A tenant is told or slowed on its exact bill.
            let exact = try await service.ledger.runningBill(of: bill.tenant)
            try await store.change { try $0.budgets.review(after: exact) }
        }
    }
}
