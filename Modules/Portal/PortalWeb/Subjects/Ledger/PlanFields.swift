// SPDX-License-Identifier: Apache-2.0

package import Ledger
internal import Tenancy
internal import Text

// A plan as the fields of a form. Each meter has one field, which holds a price or its tiers: `0.04; from 1000: 0.03`.
extension Plan {
    package init(named name: String, _ values: FormValues, in currency: Currency) throws {
        let minimum = try values.number(
            "minimum", digitCount: currency.digitCount, unit: "\(currency)", in: 0...Int64.amountMax,
            else: "has to be an amount from 0 to \(currency.words(.amountMax))")
        let rates = try Meter.allCases.compactMap { meter in
            try values.filled(meter.rawValue).map { text in
                let unit = meter.pricingUnits.first { $0.rawValue == values[meter.unitField] }
                return Rate(meter, per: unit, tiers: try Rate.tiers(text, of: meter, in: currency))
            }
        }
        self.init(name: name, minimum: minimum ?? 0, rates: rates)
    }

    package func formValues(in currency: Currency) -> FormValues {
        var values = FormValues("")
        values["minimum"] = minimum > 0 ? currency.decimal(minimum) : ""
        for rate in rates {
            values[rate.meter.unitField] = rate.unit.rawValue
            values[rate.meter.rawValue] = rate.tiers.map {
                $0.from == 0 ? "\($0.price)" : "from \($0.from): \($0.price)"
            }
            .joined(separator: "; ")
        }
        return values
    }

    static func fields(_ values: FormValues, in currency: Currency) -> [FormField] {
        Meter.allCases.flatMap { meter -> [FormField] in
            let units = meter.pricingUnits
            guard units.count > 1 else {
                return [.text(meter.rawValue, "\(meter.words), \(currency) per \(units[0].words)", values)]
            }
            return [
                .text(meter.rawValue, "\(meter.words), \(currency)", values),
                .choice(
                    meter.unitField, "\(meter.words) is priced per", values[meter.unitField],
                    units.map { ($0.rawValue, $0.words) }),
            ]
        }
    }
}

extension Meter {
    var unitField: String { "\(rawValue)Unit" }
}

extension Rate {
    fileprivate static func tiers(_ text: String, of meter: Meter, in currency: Currency) throws -> [Tier] {
        let parts = text.lowercased().replacing("from", with: "").split(separator: ";").filter {
            !$0.allSatisfy(\.isWhitespace)
        }
        let tiers = parts.compactMap { Tier($0, in: currency) }
        guard tiers.count == parts.count, tiers.first?.from == 0, tiers.count <= 20,
            zip(tiers, tiers.dropFirst()).allSatisfy({ $0.from < $1.from })
        else {
            throw TenancyRefusal.invalid(
                field: meter.rawValue,
                "has to be a price from 0 to \(Wording.grouped(UnitPrice.majorUnitsMax)), such as 0.04, or up to 20 "
                    + "ascending tiers, such as 0.04; from 1000: 0.03", validValue: "")
        }
        return tiers
    }
}

extension Rate.Tier {
    /// Reads `0.04` or `1000: 0.03`.
    fileprivate init?(_ text: Substring, in currency: Currency) {
        let parts = text.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        guard let from = parts.count > 1 ? Words.number(parts[0], digitCount: 0, unit: "") : 0,
            let billionths = Words.number(parts[parts.count - 1], digitCount: 9, unit: "\(currency)"),
            let price = UnitPrice(
                "\(billionths / 1_000_000_000).\(String(billionths % 1_000_000_000 + 1_000_000_000).dropFirst())")
        else { return nil }
        self.init(from: from, price: price)
    }
}
