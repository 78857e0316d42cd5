// SPDX-License-Identifier: Apache-2.0

package import Ledger
package import Text
package import Usage

extension Budget.Level: Choice {}

package struct NewBudget: APIBody {
    package var amount: Int64
    package var warningPercent: Int?
    package var slowToBytesPerSecond: Int64?

    package init(amount: Int64, warningPercent: Int? = nil, slowToBytesPerSecond: Int64? = nil) {
        (self.amount, self.warningPercent, self.slowToBytesPerSecond) = (amount, warningPercent, slowToBytesPerSecond)
    }

    package static let example = NewBudget(amount: 50_000, warningPercent: 80, slowToBytesPerSecond: 1_048_576)
    package static let rules: [String: JSONValue] = [
        "amount": .positive, "warningPercent": ["minimum": 1, "maximum": 100],
        "slowToBytesPerSecond": ["minimum": 1_024],
    ]
}

/// The members from `amount` on are absent if the tenant has no budget.
package struct BudgetView: APIBody {
    package var tenant: String
    package var month: Month
    package var currency: Currency
    package var minorDigits: Int
    package var spent, forecast: Int64
    /// Behind `forecast`.
    package var observed: ObservedView
    package var isSlowed: Bool
    package var amount: Int64?
    package var warningPercent: Int?
    package var slowToBytesPerSecond: Int64?
    package var state: Budget.Level?

    package init(
        tenant: String, month: Month, currency: Currency, minorDigits: Int, spent: Int64, forecast: Int64,
        observed: ObservedView, isSlowed: Bool, amount: Int64? = nil, warningPercent: Int? = nil,
        slowToBytesPerSecond: Int64? = nil,
        state: Budget.Level? = nil
    ) {
        (self.tenant, self.month, self.currency, self.minorDigits) = (tenant, month, currency, minorDigits)
        (self.spent, self.forecast, self.isSlowed, self.amount) = (spent, forecast, isSlowed, amount)
        self.observed = observed
        (self.warningPercent, self.slowToBytesPerSecond, self.state) = (warningPercent, slowToBytesPerSecond, state)
    }

    package static let example = BudgetView(
        tenant: "payments", month: .example, currency: .dollar, minorDigits: 2, spent: 41_000, forecast: 52_000,
        observed: .example, isSlowed: false, amount: 50_000, warningPercent: 80, slowToBytesPerSecond: 1_048_576,
        state: .warning)
    package static let schemaName = "Budget"
}
