// SPDX-License-Identifier: Apache-2.0

import Ledger
import PortalAPI
import Usage

extension PriceBookView.Version: TableRow {
    static let columns: [Column] = [.text("FROM"), .text("PLANS"), .text("")]
    var cells: [Cell] {
        [
            isDefault ? "built in" : "\(from)", Cell(plans.map(\.name).joined(separator: ", ")),
            isCurrent ? "in force" : "",
        ]
    }
}

extension PriceBookView: Tabular, Priced {
    /// The built-in plan has a rate for every meter, in that meter's usual unit.
    var builtInRates: [Rate] { versions.first?.plans.first?.plan.effectiveRates ?? [] }

    func plans(in month: Month) -> [Plan] {
        versions.last { $0.isDefault || $0.from <= month }?.plans.map(\.plan) ?? []
    }

    func check(isOpen month: Month) throws {
        guard month < firstOpenMonth else { return }
        throw Failure("\(month) cannot be changed: the first open month is \(firstOpenMonth)")
    }

    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("currency", "\(currency)")
        facts.add("mode", Cell(mode.rawValue))
        facts.add("first open month", "\(firstOpenMonth)")
        return .sections(facts.lines(on: terminal), versions.lines(on: terminal))
    }
}

extension PortalSession {
    /// The currency in which the portal takes amounts.
    package func money() async throws -> Money { try await call(PortalCall(LedgerEndpoints.prices)).money }

    /// Refuses accounts that may not change the books, so that they learn it before a question and in a dry run.
    func priceBookToChange() async throws -> PriceBookView {
        guard try await call(PortalCall(AccountEndpoints.me)).isPlatformAdmin else {
            throw Failure("only a platform administrator may change prices, plans and statements")
        }
        return try await call(PortalCall(LedgerEndpoints.prices))
    }
}
