// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy
public import Usage

/// What one payer owes for one month, by meter. A `Statement` breaks it down by topic and application.
///
/// The bill of an open month is computed when it is asked for; that of a closed month is a stored row.
public struct Bill: Row, Hashable {
    public static let kind = "bill"

    /// The total of one meter.
    public struct Charge: Codable, Hashable, Sendable {
        public var meter: Meter
        /// In the meter's own unit.
        public var quantity: Int128
        public var pricingUnit: PricingUnit
        /// In minor units, as are all amounts.
        public var amount: Int64

        /// Whether the quantity or the amount has reached its bound. Earlier releases bounded amounts by `Int64.max`.
        var isCapped: Bool {
            quantity >= Int128(Int64.max) || [Int64.chargeMax, .max].contains(Int64(clamping: amount.magnitude))
        }
    }

    /// A tenant, or `TenantFlow.unallocated`.
    public var tenant: String
    public var month: Month
    public var costCentre: String
    public var currency: Currency
    public var mode: BillingMode
    public var plan: String
    /// Whether the prices are the built-in ones.
    public var hasDefaultPrices: Bool
    /// One for each meter that has moved, in the order of the meters.
    public var charges: [Charge]
    /// What the usage lacks to reach the plan's minimum.
    public var shortfall: Int64
    public var corrections: [Correction]
    public var id: String { Self.id(month, tenant) }

    static func id(_ month: Month, _ tenant: String) -> String { "\(month)/\(tenant)" }

    public var sum: Int64 { (charges.map(\.amount) + corrections.map(\.amount) + [shortfall]).clampedSum() }
    public var isEmpty: Bool { charges.isEmpty && shortfall == 0 && corrections.isEmpty }

    /// A sentence for each charge that is too large to be counted in full.
    public var warnings: [String] {
        charges.filter(\.isCapped).map {
            "The amount for '\($0.meter.rawValue)' of '\(tenant)' in \(month) may be too small: its quantity or "
                + "cost has reached the ledger's bound. Check the price, and post a correction for the rest."
        }
    }
}

/// What holds for all bills of one month.
public struct Tariff: Sendable {
    public let month: Month
    public let currency: Currency
    public let mode: BillingMode
    public let prices: PriceVersion
    /// Whether the month has begun and the books cover it. No minimum is due for any other month.
    let isBooked: Bool
    /// Whether the month's statements are stored, or the month is from before the books.
    public let isClosed: Bool
    /// What the month's closing has noted about incomplete usage.
    public let warnings: [String]
    let focusEdition: FocusEdition
    /// Whether a portal of a release that does not bill transfers has closed the month.
    public let omitsTransfers: Bool

    fileprivate func plan(of payer: Payer?) -> Plan {
        prices.plans.first { $0.name == payer?.plan(in: month) } ?? prices.plans[0]
    }
}

/// Prices, plans and payers, and the bills and statements that follow from them.
public struct Billing<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Billing {
    public func tariff(of month: Month, at now: Timestamp) throws -> Tariff {
        let (books, closing) = (try books(at: now), try find(Closing.self, "\(month)"))
        let omitsTransfers: Bool = closing?.closedAt != nil && closing?.billsTransfers == nil
        return Tariff(
            month: month, currency: closing?.currency ?? books.currency, mode: closing?.mode ?? books.mode,
            prices: try prices(in: month, of: books), isBooked: books.firstMonth <= month && month <= Day(now).month,
            isClosed: closing?.closedAt != nil || month < books.firstMonth, warnings: closing?.warnings ?? [],
            focusEdition: closing?.closedAt != nil && closing?.focusEdition == nil ? .first : .second,
            omitsTransfers: omitsTransfers)
    }

    public func plan(of tenant: String, under tariff: Tariff) throws -> Plan { tariff.plan(of: try payer(tenant)) }

    /// Prices a payer's readings.
    public func bill(of name: String, for readings: Readings, under tariff: Tariff) throws -> Bill {
        let (month, payer) = (tariff.month, try payer(name))
        let plan = tariff.plan(of: payer)
        let charges = Meter.allCases.filter { readings[$0] > 0 }.map { meter in
            let rate = plan.rate(of: meter) ?? Rate(meter, billionths: 0)
            return Bill.Charge(
                meter: meter, quantity: readings[meter], pricingUnit: rate.unit,
                amount: rate.amount(of: readings[meter], in: month, tariff.currency))
        }
        let minimum = tariff.isBooked && !tariff.isClosed && payer?.exists(in: month) == true ? plan.minimum : 0
        return Bill(
            tenant: name, month: month, costCentre: payer?.costCentre ?? "", currency: tariff.currency,
            mode: tariff.mode, plan: plan.name, hasDefaultPrices: tariff.prices.isDefault, charges: charges,
            shortfall: max(0, minimum.clampedMinus(charges.filter { $0.meter != .reuse }.clampedSum(\.amount))),
            corrections: try corrections(of: name, in: month))
    }

    /// The bills of an open month that are not empty, sorted by payer.
    ///
    /// - Parameter tenants: The names of all tenants and payers, since a tenant without usage may owe a minimum.
    public func bills(for readings: [String: Readings], tenants: [String], under tariff: Tariff) throws -> [Bill] {
        let corrected = try all(Correction.self, where: "month", is: "\(tariff.month)").map(\.tenant)
        return try Set(tenants + corrected + readings.keys).sorted()
            .map { try bill(of: $0, for: readings[$0] ?? Readings(), under: tariff) }.filter { !$0.isEmpty }
    }

    /// The bills of a closed month, sorted by payer.
    public func storedBills(of month: Month) throws -> [Bill] { try all(Bill.self, where: "month", is: "\(month)") }
}

extension [Bill] {
    /// The bills with one spelling of each cost centre, so that `CC-100` and `cc-100` are summed as one.
    public var withUnifiedCostCentres: [Bill] {
        let spelling = CostCentre.spelling(among: map(\.costCentre))
        return map { bill in
            var bill = bill
            bill.costCentre = spelling(bill.costCentre)
            return bill
        }
    }
}
