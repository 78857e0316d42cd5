// SPDX-License-Identifier: Apache-2.0

package import Ledger
package import Usage

/// The running month of all tenants. Amounts are in minor units.
package struct OutlookView: APIBody {
    package struct Forecast: Codable, Sendable {
        package var tenant: String
        package var spent, forecast: Int64
        package var observed: ObservedView
        /// Absent if the tenant has none.
        package var budget: Int64?
    }

    /// A tenant whose topics other tenants have read.
    package struct Supplier: Codable, Sendable {
        package var tenant: String
        package var readers: Int
        package var bytes: Int64
    }

    package struct Value: Codable, Sendable {
        package var tenants, activeTenants, links, objectives, objectivesMet: Int
        package var bytesRead, bytesReused: Int64
        package var suppliers: [Supplier]
    }

    package var month: Month
    package var computedAt: Moment
    package var currency: Currency
    package var minorDigits: Int
    package var forecast: Int64
    /// Behind `forecast`.
    package var observed: ObservedView
    package var days: [CostsView.DayCost]
    package var tenants: [Forecast]
    package var value: Value

    package static let example = OutlookView(
        month: .example, computedAt: .example, currency: .dollar, minorDigits: 2, forecast: 42_000, observed: .example,
        days: CostsView.example.days,
        tenants: [Forecast(tenant: "payments", spent: 21_000, forecast: 42_000, observed: .example, budget: 50_000)],
        value: Value(
            tenants: 4, activeTenants: 3, links: 2, objectives: 5, objectivesMet: 4, bytesRead: 9_000_000,
            bytesReused: 6_000_000, suppliers: [Supplier(tenant: "payments", readers: 2, bytes: 6_000_000)]))
    package static let schemaName = "Outlook"
}

extension OutlookView {
    package init(_ outlook: Outlook) {
        let forecasts = outlook.forecasts.map {
            Forecast(
                tenant: $0.tenant, spent: $0.spent, forecast: $0.amount, observed: ObservedView($0.period),
                budget: $0.budget?.amount)
        }
        let value = Value(
            tenants: outlook.tenantCount, activeTenants: outlook.activeTenantCount, links: outlook.linkCount,
            objectives: outlook.objectiveCount, objectivesMet: outlook.metObjectiveCount,
            bytesRead: outlook.readByteCount, bytesReused: outlook.reusedByteCount,
            suppliers: outlook.suppliers.map {
                Supplier(tenant: $0.tenant, readers: $0.readerCount, bytes: $0.byteCount)
            })
        self.init(
            month: outlook.month, computedAt: Moment(outlook.computedAt), currency: outlook.currency,
            minorDigits: outlook.currency.digitCount, forecast: outlook.forecast,
            observed: ObservedView(outlook.forecasts.period),
            days: zip(outlook.days, outlook.amounts).map { CostsView.DayCost(day: $0, amount: $1) }, tenants: forecasts,
            value: value)
    }
}
