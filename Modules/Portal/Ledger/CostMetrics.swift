// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalAPI
internal import Synchronization

/// Each tenant's cost of the running month and its budget, in the Prometheus text format. The worker computes them, so
/// a scrape costs nothing.
final class CostMetrics: Sendable {
    private let cached = Mutex("")

    /// Empty until the worker's first round.
    var text: String { cached.withLock { $0 } }

    func replace(with costs: [(bill: Bill, budget: Budget?)]) {
        let text =
            Self.gauge(
                "myelin_tenant_cost",
                "What a tenant owes for the running month so far, in major units of the currency.",
                costs.map { ($0.bill, $0.bill.sum) })
            + Self.gauge(
                "myelin_tenant_budget", "A tenant's budget for each month, in major units of the currency.",
                costs.compactMap { bill, budget in budget.map { (bill, $0.terms.amount) } })
        cached.withLock { $0 = text }
    }

    private static func gauge(_ name: String, _ help: String, _ series: [(Bill, amount: Int64)]) -> String {
        "# HELP \(name) \(help)\n# TYPE \(name) gauge\n"
            + series.map { bill, amount in
                let centre = bill.costCentre.unicodeScalars.map { $0 == "\\" || $0 == "\"" ? "\\\($0)" : "\($0)" }
                let labels = #"tenant="\#(bill.tenant)",cost_centre="\#(centre.joined())",currency="\#(bill.currency)""#
                return "\(name){\(labels)} \(bill.currency.decimal(amount))\n"
            }.joined()
    }
}
