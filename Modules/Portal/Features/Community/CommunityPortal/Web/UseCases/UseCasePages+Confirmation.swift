// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import Ledger
internal import PortalService
internal import PortalWeb
internal import Tenancy

// A second person confirms the value of a use case.
extension UseCasePages {
    var confirmationForms: [PageRoute] {
        [
            .post(UseCasePath.confirm(":name")) { visit in
                let kind = UseCase.Value.Kind(rawValue: visit.values["kind"]) ?? .make
                let value = UseCase.Value(kind, amountPerYear: Int64(visit.values["amountPerYear"]) ?? 0)
                let useCase = try await service.useCases.confirm(value, of: visit.part("name"), by: visit.account)
                return .seeOther(UseCasePath.page(useCase.name), .saved)
            },
            .post(UseCasePath.unconfirm(":name")) { visit in
                let name = try visit.part("name")
                try await service.useCases.withdrawConfirmation(of: name, by: visit.account)
                return .seeOther(UseCasePath.page(name), .removed)
            },
        ]
    }

    /// Nil if the use case states no value.
    func confirmationPanel(of useCase: UseCase, in currency: Currency, _ visit: Visit) -> Panel? {
        guard let value = useCase.value else { return nil }
        if let confirmation = useCase.confirmation {
            let withdrawal = ActionView(
                csrf: visit.session.csrfToken, does: "Withdraw the confirmation",
                consequence: "The value leaves all sums until somebody confirms it again.", button: "Withdraw",
                href: UseCasePath.unconfirm(useCase.name))
            return Panel(
                "The value is confirmed",
                text: "By \(confirmation.by), on \(Words.date(confirmation.at)). A change needs a new confirmation.",
                [visit.account.seesAllCosts ? withdrawal : nil])
        }
        let action = ActionView(
            csrf: visit.session.csrfToken, does: "Confirm the value",
            consequence: "You confirm that it should \(value.kind) \(currency.words(value.amountPerYear)) a year. "
                + "Every account sees your address beside it.",
            button: "Confirm", href: UseCasePath.confirm(useCase.name),
            fields: [.hidden("kind", value.kind.rawValue), .hidden("amountPerYear", "\(value.amountPerYear)")])
        return Panel(
            "The value is unconfirmed",
            text: "It is in no sum until a second person confirms it: a cost viewer or a platform administrator who "
                + "has not stated it.",
            [useCase.isConfirmable(by: visit.account) ? action : nil])
    }
}
