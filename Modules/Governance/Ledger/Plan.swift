// SPDX-License-Identifier: Apache-2.0

internal import Tenancy
package import Usage

/// A set of prices that tenants can be assigned to.
public struct Plan: Codable, Hashable, Sendable {
    public var name: String
    /// The least that a month's usage costs, in minor units and before credits and corrections.
    public var minimum: Int64
    /// As the administrator gave them. `effectiveRates` says what is charged.
    public var rates: [Rate]

    public init(name: String, minimum: Int64 = 0, rates: [Rate]) {
        self.name = name
        self.minimum = minimum
        self.rates = rates
    }

    /// A meter without a rate is free, unless a plan may be older than the meter, and would give it away. Then the
    /// object store costs a quarter of the disks' price, link traffic what writing does, and reads for and of tables
    /// what reading does. Bytes of an unknown rack cost two thirds of those between racks, which is the share that
    /// crosses with three racks.
    public var effectiveRates: [Rate] {
        var all = rates
        func imply(_ meter: Meter, from model: Meter, times factor: Int64 = 1, dividedBy divisor: Int64) {
            guard !all.contains(where: { $0.meter == meter }), let index = all.firstIndex(where: { $0.meter == model })
            else { return }
            let tiers = all[index].tiers.map {
                Rate.Tier(from: $0.from, price: $0.price.scaled(by: factor, over: divisor))
            }
            all.insert(Rate(meter, per: all[index].unit, tiers: tiers), at: index + 1)
        }
        imply(.tieredStorage, from: .storage, dividedBy: 4)
        imply(.linkTraffic, from: .bytesIn, dividedBy: 1)
        imply(.tableStorage, from: .tieredStorage, dividedBy: 1)
        imply(.queries, from: .bytesOut, dividedBy: 1)
        imply(.tableReads, from: .bytesOut, dividedBy: 1)
        imply(.unknownRackBytes, from: .crossRackBytes, times: 2, dividedBy: 3)
        let requests = all.first { $0.meter == .tieredStorage }.map(Self.storeRequestRates) ?? []
        return all + requests.filter { implied in !rates.contains { $0.meter == implied.meter } }
    }

    /// A million writes cost as much as 250 GiB-months in the store, and a million reads as much as 20. Amazon S3 has
    /// about these ratios, and they hold in any currency.
    private static func storeRequestRates(following space: Rate) -> [Rate] {
        // The first tier may be a free allowance.
        guard let price = space.tiers.last?.price else { return [] }
        let monthly = price.scaled(by: space.unit == .gibibyteHour ? 730 : 1)
        return [
            Rate(.storeWriteRequests, billionths: monthly.scaled(by: 250).billionths),
            Rate(.storeReadRequests, billionths: monthly.scaled(by: 20).billionths),
        ]
    }

    /// Nil if the meter is free.
    public func rate(of meter: Meter) -> Rate? { effectiveRates.first { $0.meter == meter } }

    /// The prices that apply until an administrator sets others. They are of the order that hosted services charge.
    public static let standard = Plan(
        name: "standard",
        rates: [
            Rate(.bytesIn, billionths: 40_000_000), Rate(.bytesOut, billionths: 40_000_000),
            Rate(.requests, billionths: 10_000_000), Rate(.replicatedBytes, billionths: 5_000_000),
            Rate(.crossRackBytes, billionths: 20_000_000), Rate(.storage, billionths: 80_000_000),
            Rate(.partitions, billionths: 1_000_000), Rate(.reuse, billionths: 10_000_000),
        ])
}

/// The price of one meter.
public struct Rate: Codable, Hashable, Sendable {
    /// Tiers are graduated: each price applies only to the part of a month's quantity that lies in its tier.
    public struct Tier: Codable, Hashable, Sendable {
        /// Where the tier begins, in pricing units. It ends where the next one begins.
        public var from: Int64
        public var price: UnitPrice

        public init(from: Int64, price: UnitPrice) {
            self.from = from
            self.price = price
        }
    }

    public var meter: Meter
    public var unit: PricingUnit
    /// Ascending, the first from 0.
    public var tiers: [Tier]

    public init(_ meter: Meter, per unit: PricingUnit? = nil, tiers: [Tier]) {
        self.meter = meter
        self.unit = unit ?? meter.pricingUnits[0]
        self.tiers = tiers
    }

    init(_ meter: Meter, billionths: Int64) {
        self.init(meter, tiers: [Tier(from: 0, price: UnitPrice(billionths: billionths))])
    }

    /// What a month's quantity costs, in minor units; negative for a credit, and at most `chargeMax`. This is the
    /// ledger's only rounding of a price: all other amounts are shares or sums of these.
    package func amount(of quantity: Int128, in month: Month, _ currency: Currency) -> Int64 {
        amount(of: quantity, unitSize: unit.size(in: month), currency)
    }

    /// - Parameter size: How much of `quantity` makes one pricing unit.
    func amount(of quantity: Int128, unitSize size: Int128, _ currency: Currency) -> Int64 {
        var (rest, cost) = (quantity.priceable, Int128(0))
        for tier in tiers.reversed() {
            let inside = max(0, rest - Int128(max(0, tier.from)) * size)
            cost += inside * Int128(tier.price.billionths)
            rest -= inside
        }
        let exact = cost.divided(roundingBy: size * powerOfTen(UnitPrice.digitCount - currency.digitCount))
        let amount = min(Int64(clamping: exact), .chargeMax)
        return meter == .reuse ? -amount : amount
    }
}

extension Billing<Draft> {
    /// - Throws: `TenancyRefusal.invalid`, with the path of the first wrong value as its field.
    func check(_ plans: [Plan]) throws {
        guard (1...50).contains(plans.count) else {
            throw TenancyRefusal.invalid(field: "plans", "has to have 1 to 50 plans", validValue: "")
        }
        for (index, plan) in plans.enumerated() {
            let field = "plans.\(index)"
            try draft.check(isName: plan.name, field: "\(field).name", example: "standard")
            guard !plans[..<index].contains(where: { $0.name == plan.name }) else {
                throw TenancyRefusal.invalid(field: "\(field).name", "is the name of another plan", validValue: "")
            }
            try plan.minimum.check(isAmountFrom: 0, field: "\(field).minimum")
            for (index, rate) in plan.rates.enumerated() {
                try rate.check(after: plan.rates[..<index], field: "\(field).rates.\(index)")
            }
        }
    }
}

extension Rate {
    fileprivate func check(after earlier: ArraySlice<Rate>, field: String) throws {
        guard !earlier.contains(where: { $0.meter == meter }) else {
            throw TenancyRefusal.invalid(field: "\(field).meter", "has another rate in this plan", validValue: "")
        }
        guard meter.pricingUnits.contains(unit) else {
            throw TenancyRefusal.invalid(
                field: "\(field).unit", "is not a unit of \(meter)", validValue: meter.pricingUnits[0].rawValue)
        }
        guard tiers.first?.from == 0, tiers.count <= 20, zip(tiers, tiers.dropFirst()).allSatisfy({ $0.from < $1.from })
        else {
            throw TenancyRefusal.invalid(
                field: "\(field).tiers", "has to have 1 to 20 tiers in ascending order, the first from 0",
                validValue: #"[{"from": 0, "price": "0.05"}, {"from": 1000, "price": "0.03"}]"#)
        }
    }
}
