// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import PortalAPI
internal import PortalWeb
internal import Tenancy

/// The business reasons for streaming, with hoped value and observed cost.
enum UseCasesSubject {
    static let definition = Subject(
        api: UseCaseAPI.self, pages: UseCasePages.self,
        indexedMembers: ["tenant"],
        after: ContractsSubject.definition, menu: [MenuEntry(.useCases, before: .prices)],
        forTeamTokens: [
            UseCaseEndpoints.useCases.operation, UseCaseEndpoints.useCase.operation,
            UseCaseEndpoints.createUseCase.operation, UseCaseEndpoints.updateUseCase.operation,
            UseCaseEndpoints.deleteUseCase.operation,
        ])
}

extension PageView.Place {
    static let useCases = Self(
        "Use cases", UseCasePath.list,
        once: [.row(UseCase.self)], foundAs: "Use cases (business value)",
        "Compare what a use of data is worth with what it costs.")
}

extension UseCasePath {
    static let new = PagePath("use-cases", "new")
    static func edit(_ name: String) -> PagePath { PagePath("use-cases", name, "edit") }
    static func confirm(_ name: String) -> PagePath { PagePath("use-cases", name, "confirm") }
    static func unconfirm(_ name: String) -> PagePath { PagePath("use-cases", name, "unconfirm") }
    static func delete(_ name: String) -> PagePath { PagePath("use-cases", name, "delete") }
}
