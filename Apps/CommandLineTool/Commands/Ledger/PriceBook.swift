// SPDX-License-Identifier: Apache-2.0

import Text

struct PortalPlan: Decodable {
    struct Tier: Decodable {
        /// In the rate's unit.
        var from: Int64
        /// In major units, as a decimal number.
        var price: String
    }

    struct Rate: Decodable {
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

struct PortalPriceBook: Tabular, Priced {
    struct Version: TableRow {
        var from: String
        var isDefault, isCurrent: Bool
        var plans: [PortalPlan]

        static let columns: [Column] = [.text("FROM"), .text("PLANS"), .text("")]
        var cells: [Cell] {
            [
                Cell(isDefault ? "built in" : from), Cell(plans.map(\.name).joined(separator: ", ")),
                isCurrent ? "in force" : "",
            ]
        }
    }

    var currency, mode, firstOpenMonth: String
    var minorDigits: Int
    /// Ascending; the first is the built-in one.
    var versions: [Version]

    /// The built-in plan has a rate for every meter, in that meter's usual unit.
    var builtInRates: [PortalPlan.Rate] { versions.first?.plans.first?.rates ?? [] }

    func plans(in month: Month) -> [PortalPlan] {
        versions.last { $0.isDefault || $0.from <= "\(month)" }?.plans ?? []
    }

    func check(isOpen month: Month) throws {
        guard "\(month)" < firstOpenMonth else { return }
        throw Failure("\(month) cannot be changed: the first open month is \(firstOpenMonth)")
    }

    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("currency", Cell(currency))
        facts.add("mode", Cell(mode))
        facts.add("first open month", Cell(firstOpenMonth))
        return .sections(facts.lines(on: terminal), versions.lines(on: terminal))
    }
}

extension PortalSession {
    /// Refuses accounts that may not change the books, so that they learn it before a question and in a dry run.
    func priceBookToChange() async throws -> PortalPriceBook {
        guard try await call(PortalCall(.get, "me"), as: PortalAccount.self).isPlatformAdmin else {
            throw Failure("only a platform administrator may change prices, plans and statements")
        }
        return try await call(PortalCall(.get, "prices"))
    }
}
