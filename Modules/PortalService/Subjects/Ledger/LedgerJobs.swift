// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import Logging
internal import Primitives
internal import Tenancy
internal import Usage
internal import UsageStore

extension Job {
    package static let bookkeeping = Job { await $0.keepBooks() }
}

extension PortalWorker {
    private static let bookSeconds = 2
    /// After each round the worker rests this many times as long as the round took, and at most `restSecondsMax`. A
    /// small portal therefore reacts within seconds, and a large one spends a fiftieth of a processor.
    private static let restFactor = 50
    private static let restSecondsMax = 300
    private static let payerCountMax = 200

    /// Keeps the payers current, watches the budgets, and closes each month once its usage is final.
    fileprivate func keepBooks() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await repeating("payers", seconds: Self.bookSeconds) { try await notePayers() } }
            group.addTask {
                var readings = RunningReadings()
                await repeating("budgets", seconds: Self.bookSeconds) {
                    guard try await isUsageKnown() else { return }
                    let took = try await ContinuousClock().measure { try await watchBudgets(&readings) }
                    try await Task.sleep(for: min(took * Self.restFactor, .seconds(Self.restSecondsMax)))
                }
            }
            group.addTask {
                let closer = MonthCloser(service: service)
                await repeating("closing", seconds: Self.bookSeconds) {
                    if try await isUsageKnown() { try await closer.closeWhatIsFinal() }
                }
            }
        }
    }

    /// The tasks that follow the usage log why it cannot be read.
    private func isUsageKnown() async throws -> Bool {
        try await awaitFirstAccount()
        return (try? await service.usageSources.coverage()) != nil
    }

    private func notePayers() async throws {
        var outdated = try await store.read { rows in
            Payer.outdated(try rows.page(Payer.self, atMost: .max), of: try rows.page(Tenant.self, atMost: .max))
        }[...]
        while !outdated.isEmpty {
            let names = Array(outdated.prefix(Self.payerCountMax))
            outdated = outdated.dropFirst(names.count)
            try await store.change { draft in for name in names { try draft.notePayer(name) } }
        }
    }

    private func watchBudgets(_ running: inout RunningReadings) async throws {
        let today = Day(.now)
        let readings = try await running.update(on: today) { try await service.summedFlows(in: $0...$0).readings }
        let tariff = try await service.tariff(of: today.month)
        let costs = try await store.read { try $0.runningCosts(for: readings, under: tariff) }
        service.costMetrics.replace(with: costs)
        for (bill, budget) in costs where budget?.needsReview(after: bill) == true {
            // The cached readings only find the candidates. A tenant is told or slowed on its exact bill.
            let exact = try await service.runningBill(of: bill.tenant)
            try await store.change { try $0.reviewBudget(after: exact) }
        }
    }
}

/// The readings of the running month, kept by day so that a round reads two days and not all of them.
private struct RunningReadings {
    private var days: [Day: [String: Readings]] = [:]
    private var roundCount = 0

    /// Reads today, the days that are not known yet, and one earlier day in turn. That brings in late reports and
    /// topics that have changed their owner.
    mutating func update(
        on today: Day, read: (Day) async throws -> [String: Readings]
    ) async throws -> [String: Readings] {
        let known = today.month.days.lowerBound...today
        let turn = known.lowerBound.advanced(by: roundCount % known.count)
        roundCount += 1
        days = days.filter { known.contains($0.key) }
        if days[today] == nil { days[today.advanced(by: -1)] = nil }
        for day in known where day == today || day == turn || days[day] == nil { days[day] = try await read(day) }
        return days.values.reduce(into: [:]) { sums, day in
            for (payer, readings) in day { sums[payer, default: Readings()] += readings }
        }
    }
}

extension StoredRows {
    /// The bill and the budget of each tenant, and the bill of the unallocated usage.
    fileprivate func runningCosts(for readings: [String: Readings], under tariff: Tariff) throws -> [(Bill, Budget?)] {
        let tenants = try page(Payer.self, atMost: .max).filter { $0.deletedIn == nil }.map(\.tenant)
        return try (tenants + [TenantFlow.unallocated]).map { name in
            (try bill(of: name, for: readings[name] ?? Readings(), under: tariff), try budget(of: name))
        }
    }
}
