// SPDX-License-Identifier: Apache-2.0

import Ledger
import Text

/// A plan as a file has it: units and prices are the user's text, which the portal checks.
struct WrittenPlan {
    struct Tier {
        /// In the rate's unit.
        var from: Int64
        /// In major units, as a decimal number.
        var price: String
    }

    struct Rate {
        var meter, unit: String
        var tiers: [Tier]

        var document: JSONValue {
            [
                "meter": .string(meter), "unit": .string(unit),
                "tiers": .array(tiers.map { ["from": .integer($0.from), "price": .string($0.price)] }),
            ]
        }
    }

    var name: String
    /// In minor units.
    var minimum: Int64
    var rates: [Rate]

    /// - Parameter minimum: The API has it in minor units, and a file in major units.
    func document(minimum: JSONValue) -> JSONValue {
        ["name": .string(name), "minimum": minimum, "rates": .array(rates.map(\.document))]
    }
}

extension WrittenPlan {
    init(_ plan: Plan) { self.init(name: plan.name, minimum: plan.minimum, rates: plan.rates.map { Rate($0) }) }
}

extension WrittenPlan.Rate {
    init(_ rate: Ledger.Rate) {
        self.init(
            meter: rate.meter.rawValue, unit: rate.unit.rawValue,
            tiers: rate.tiers.map { WrittenPlan.Tier(from: $0.from, price: "\($0.price)") })
    }
}
