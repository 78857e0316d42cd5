// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
package import Tenancy

package enum UseCaseEndpoints {
    package static let createUseCase = Endpoint<NewUseCase, UseCaseView>(
        .post(retry: .resumed), "tenants/{tenant}/use-cases", "Describe a use case", .developer)
    package static let useCases = Endpoint<NoContent, List<UseCaseView>>(
        .get, "use-cases", "The portfolio: running use cases by value, then ideas by rank, then ended ones", .account,
        query: [.tenant, .useCaseStage] + .paging)
    package static let useCase = Endpoint<NoContent, UseCaseView>(
        .get, "use-cases/{name}", "A use case, with the products it reads and its cost", .account)
    package static let updateUseCase = Endpoint<UseCaseChange, UseCaseView>(
        .patch(retry: .resumed), "use-cases/{name}", "Change a use case", .developer, isVersioned: true)
    package static let deleteUseCase = Endpoint<NoContent, NoContent>(
        .delete, "use-cases/{name}", "Delete a use case", .developer)
    package static let confirm = Endpoint<UseCase.Value, UseCaseView>(
        .put, "use-cases/{name}/confirmation", "Confirm the value that somebody else has stated", .finance)
    package static let unconfirm = Endpoint<NoContent, NoContent>(
        .delete, "use-cases/{name}/confirmation", "Withdraw the confirmation", .finance)
}

extension Parameter {
    package static let useCaseStage = Parameter("stage", UseCase.Stage.self, meaning: "Only those at this stage")
}
