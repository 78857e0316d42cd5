// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import Synchronization
internal import Telemetry

/// Each tenant's cost of the running month and its budget, in the Prometheus text format. The worker computes them, so
/// a scrape costs nothing.
package final class CostMetrics: Sendable {
    private let cached = Mutex("")
    /// The same round's figures for the pages; nil until the first round.
    let outlook = Mutex<Outlook?>(nil)
    let bills = Mutex<RunningBills?>(nil)

    /// Empty until the worker's first round.
    package var text: String { cached.withLock { $0 } }

    func replace(with costs: [(bill: Bill, budget: Budget?)]) {
        var set = MetricSet()
        func add(_ amount: Int64, to metric: Metric, _ bill: Bill) {
            set.add(
                minorUnits: amount, decimalPlaceCount: bill.currency.digitCount, to: metric, bill.tenant,
                bill.costCentre, "\(bill.currency)")
        }
        for (bill, budget) in costs {
            add(bill.sum, to: MetricCatalogue.tenantCost, bill)
            if let budget { add(budget.terms.amount, to: MetricCatalogue.tenantBudget, bill) }
        }
        let text = PrometheusText.export([set], of: MetricCatalogue.costs)
        cached.withLock { $0 = text }
    }
}
