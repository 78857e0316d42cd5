// SPDX-License-Identifier: Apache-2.0

package import Ledger
package import PortalAPI
package import Tenancy
package import Text
package import Usage

extension UseCase.Effort: Choice {}
extension UseCase.Value.Kind: Choice {}

extension UseCase.Value: APIBody {
    package static let example = Self(.save, amountPerYear: 25_000_000)
    package static let rules: [String: JSONValue] = [
        "amountPerYear": ["minimum": 0, "maximum": .number("\(amountMax)")]
    ]
    package static let schemaName = "UseCaseValue"
}

package struct NewUseCase: APIBody {
    package var name: String
    package var description: String?
    /// `idea` if absent.
    package var stage: UseCase.Stage?
    package var value: UseCase.Value?
    package var effort: UseCase.Effort?
    package var applications: [String]?

    package init(name: String, _ edit: UseCaseEdit) {
        (self.name, description, stage) = (name, edit.description, edit.stage)
        (value, effort, applications) = (edit.value, edit.effort, edit.applications)
    }

    package var edit: UseCaseEdit {
        UseCaseEdit(description: description, stage: stage, value: value, effort: effort, applications: applications)
    }

    package static let example = NewUseCase(name: "card-fraud", UseCaseChange.example.edit)
    package static let rules: [String: JSONValue] = ["name": .name, "description": .text(1_000)]
}

/// An absent member is left unchanged.
package struct UseCaseChange: APIBody {
    package var description: String?
    package var stage: UseCase.Stage?
    package var value: UseCase.Value?
    package var effort: UseCase.Effort?
    package var applications: [String]?

    package init(_ edit: UseCaseEdit) {
        (description, stage, value) = (edit.description, edit.stage, edit.value)
        (effort, applications) = (edit.effort, edit.applications)
    }

    package var edit: UseCaseEdit {
        UseCaseEdit(description: description, stage: stage, value: value, effort: effort, applications: applications)
    }

    package static let example = UseCaseChange(
        UseCaseEdit(
            description: "Stops stolen cards at the till", stage: .pilot, value: .example, effort: .medium,
            applications: ["payments.billing"]))
    package static let rules: [String: JSONValue] = ["description": .text(1_000)]
}

/// A use case with what was observed in the last 30 days. The answer to a change has no observed members.
package struct UseCaseView: APIBody {
    package struct Confirmation: Codable, Sendable {
        package var by: String
        package var at: Moment
    }

    package var name, tenant, description: String
    package var stage: UseCase.Stage
    package var value: UseCase.Value?
    /// Absent while `value` is unconfirmed.
    package var confirmation: Confirmation?
    package var effort: UseCase.Effort?
    package var applications: [String]
    package var currency: Currency
    package var minorDigits: Int
    /// The products that its applications have read.
    package var products: [String]?
    package var hasTraffic: Bool?
    /// The last day on which one of its applications has written or read.
    package var lastUsed: Day?
    package var observed: ObservedView?
    /// Of the observed period, and at that pace of a year. Only for members and for accounts that see all costs.
    package var cost, costPerYear: Int64?
    /// The place of an idea among all ideas, from 1. Only in lists.
    package var rank: Int?

    package init(_ useCase: UseCase, in currency: Currency) {
        (name, tenant, description, stage) = (useCase.name, useCase.tenant, useCase.description, useCase.stage)
        (value, effort, applications) = (useCase.value, useCase.effort, useCase.applications)
        (self.currency, minorDigits) = (currency, currency.digitCount)
        confirmation = useCase.confirmation.map { Confirmation(by: $0.by, at: Moment($0.at)) }
    }

    private init() {
        (name, tenant, description) = ("payments.card-fraud", "payments", "Stops stolen cards at the till")
        (stage, value, effort, applications) = (.pilot, .example, .medium, ["payments.billing"])
        (currency, minorDigits, products, hasTraffic) = (.dollar, 2, ["shop.sales"], true)
        (lastUsed, cost, costPerYear, rank) = (.example, 12_000, 146_000, 1)
        (confirmation, observed) = (Confirmation(by: "ann@example.com", at: .example), .example)
    }

    package static let example = UseCaseView()
    package static let schemaName = "UseCase"
}
