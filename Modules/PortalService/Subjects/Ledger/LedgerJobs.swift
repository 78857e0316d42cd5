// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import Logging
internal import Tables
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
            group.addTask {
                var noted: Int64?
                await repeating("payers", seconds: Self.bookSeconds) {
                    let position = try await store.read { try $0.rows.position(of: [Tenant.kind, Payer.kind]) }
                    if position != noted { try await notePayers() }
                    noted = position
                }
            }
            group.addTask {
                var usage = RunningUsage()
                await repeating("budgets", seconds: Self.bookSeconds) {
                    guard try await isUsageKnown() else { return }
                    let took = try await ContinuousClock().measure { try await watchBudgets(&usage) }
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

    private func watchBudgets(_ usage: inout RunningUsage) async throws {
        let costs = try await service.renewOutlook(&usage).costs
        service.costMetrics.replace(with: costs)
        for (bill, budget) in costs where budget?.needsReview(after: bill) == true {
            // The cached readings only find the candidates. A tenant is told or slowed on its exact bill.
            let exact = try await service.runningBill(of: bill.tenant)
            try await store.change { try $0.reviewBudget(after: exact) }
        }
    }
}
