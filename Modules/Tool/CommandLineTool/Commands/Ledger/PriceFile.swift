// SPDX-License-Identifier: Apache-2.0

import Foundation
import Ledger
import PortalAPI
import Text

/// Plans as people keep them in YAML or JSON, with all money in major units. Its document reads back as a file.
struct PriceFile: Report {
    /// The decimal places of the portal's prices.
    private static let priceDigitCount = 9

    let plans: [WrittenPlan]
    let money: Money

    var document: JSONValue {
        [
            "currency": .string(money.currency),
            "plans": .array(plans.map { $0.document(minimum: .string(money.decimal($0.minimum))) }),
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        var table = Table([.text("PLAN"), .text("METER"), .number("FROM"), .number(money.currency), .text("PER")])
        for plan in plans {
            if plan.minimum > 0 || plan.rates.isEmpty {
                table.add([Cell(plan.name), "minimum", "", Cell(money.decimal(plan.minimum)), "month"])
            }
            for rate in plan.rates {
                for tier in rate.tiers {
                    table.add([
                        Cell(plan.name), Cell(rate.meter), Cell(count: tier.from), Cell(tier.price),
                        Cell(rate.unit),
                    ])
                }
            }
        }
        func note(_ meter: Meter, costs share: String, _ model: Meter) -> String? {
            let implied = plans.filter { plan -> Bool in
                let meters = Set(plan.rates.map(\.meter))
                // The price of tiered storage may be implied itself.
                let hasImpliedModel = model == .tieredStorage && meters.contains(Meter.storage.rawValue)
                return (meters.contains(model.rawValue) || hasImpliedModel) && !meters.contains(meter.rawValue)
            }
            let names = implied.map(\.name).joined(separator: ", ")
            return implied.isEmpty ? nil : "\(meter) costs \(share) \(model) in: \(names)".printable
        }
        let notes = [
            note(.tieredStorage, costs: "a quarter of", .storage), note(.linkTraffic, costs: "as much as", .bytesIn),
            note(.tableStorage, costs: "as much as tieredStorage, or a quarter of", .storage),
            note(.tableReads, costs: "as much as", .bytesOut), note(.queries, costs: "as much as", .bytesOut),
            note(.unknownRackBytes, costs: "two thirds of", .crossRackBytes),
            note(.storeWriteRequests, costs: "250 GiB-months a million, at the price of", .tieredStorage),
            note(.storeReadRequests, costs: "20 GiB-months a million, at the price of", .tieredStorage),
        ]
        return .sections(table.lines(on: terminal), notes.compactMap(\.self))
    }
}

extension PriceFile {
    /// Checks the form, the meters and the numbers. The portal checks names, units and the order of tiers.
    init(_ path: String, for book: PriceBookView, in context: CommandEnvironment) throws {
        let money = book.money
        let documents = try DeclaredFiles(in: context).documents(in: [path])
        guard documents.count == 1 else {
            throw Failure.usage(
                "\(path) has to have one document with 'plans'",
                advice: ["This prints the form: myelin price show --output yaml"])
        }
        let fields = try documents[0].fields("the prices", ["currency", "plans"])
        if let currency = fields["currency"], try currency.text("currency").uppercased() != money.currency {
            throw currency.wrong(
                "the price book is in \(money.currency)", advice: "To change that: myelin price currency CODE")
        }
        let plans = try documents[0].required("plans", among: fields).list("plans")
        self.init(plans: try plans.map { try Self.plan($0, for: book) }, money: money)
    }

    private static func plan(_ value: FileValue, for book: PriceBookView) throws -> WrittenPlan {
        let fields = try value.fields("a plan", ["name", "minimum", "rates"])
        return WrittenPlan(
            name: try value.required("name", among: fields).text("name"),
            minimum: try fields["minimum"].map { try minimum($0, of: book.money) } ?? 0,
            rates: try fields["rates"]?.list("rates").map { try rate($0, for: book) } ?? [])
    }

    /// A whole number is refused, because a body written for the portal's API has minor units in this field.
    private static func minimum(_ value: FileValue, of money: Money) throws -> Int64 {
        let text = try value.text("minimum")
        let amount = try value.amount(text, of: money)
        guard money.minorDigits > 0, let whole = Int64(text), whole > 0 else { return amount }
        throw value.wrong(
            "the minimum '\(text)' is ambiguous: write \(money.decimal(amount)) or \(money.decimal(whole))")
    }

    private static func rate(_ value: FileValue, for book: PriceBookView) throws -> WrittenPlan.Rate {
        let fields = try value.fields("a rate", ["meter", "unit", "price", "tiers"])
        guard (fields["price"] == nil) != (fields["tiers"] == nil) else {
            throw value.wrong("a rate has either 'price' or 'tiers'")
        }
        let meter = try value.required("meter", among: fields).text("meter")
        let builtInRates = book.builtInRates.map { WrittenPlan.Rate($0) }
        guard var rate = builtInRates.first(where: { $0.meter.lowercased() == meter.lowercased() }) else {
            let meters = builtInRates.map(\.meter).joined(separator: ", ")
            throw value.wrong("'\(meter)' is not a meter", advice: "There are \(meters).")
        }
        if let unit = try fields["unit"]?.text("unit"), unit.lowercased() != rate.unit.lowercased() { rate.unit = unit }
        let flat = try fields["price"].map { [WrittenPlan.Tier(from: 0, price: try price($0, of: book.money))] }
        rate.tiers = try flat ?? fields["tiers"]?.list("tiers").map { try tier($0, of: book.money) } ?? []
        return rate
    }

    private static func tier(_ value: FileValue, of money: Money) throws -> WrittenPlan.Tier {
        let fields = try value.fields("a tier", ["from", "price"])
        guard let from = Int64(try fields["from"]?.text("from") ?? "0") else {
            throw value.wrong("'from' has to be a whole number without separators")
        }
        return WrittenPlan.Tier(from: from, price: try price(value.required("price", among: fields), of: money))
    }

    private static func price(_ value: FileValue, of money: Money) throws -> String {
        var text = try value.text("price")
        // Programs write small numbers with an exponent, such as 5e-05.
        if text.lowercased().contains("e-"), Double(text) != nil, let number = Decimal(string: text) {
            text = "\(number)"
        }
        let fine = Money(currency: money.currency, minorDigits: priceDigitCount)
        var decimal = fine.decimal(try value.amount(text, of: fine))
        while decimal.hasSuffix("0") { decimal.removeLast() }
        return decimal.hasSuffix(".") ? String(decimal.dropLast()) : decimal
    }
}

extension FileValue {
    fileprivate func required(_ name: String, among fields: [String: FileValue]) throws -> FileValue {
        guard let field = fields[name] else { throw wrong("'\(name)' is missing") }
        return field
    }

    fileprivate func amount(_ text: String, of money: Money) throws -> Int64 {
        do { return try money.amount(text) } catch let failure as Failure { throw wrong(failure.message) }
    }
}
