// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import Ledger
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Tenancy

struct UseCaseAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(UseCaseEndpoints.createUseCase) { call, body in
            let useCase = try await service.useCases.create(
                body.name, of: call.path("tenant"), body.edit, by: call.account)
            return Created(UseCaseView(useCase, in: try await service.useCases.currency()))
        }
        .offered(on: UseCasePath.new, by: "use-case create")
        Route(UseCaseEndpoints.useCases) { call in
            let stage = try call.choice(UseCase.Stage.self, .useCaseStage)
            let (portfolio, onlooker) = try await service.useCases.portfolio(of: call.query(.tenant), for: call.account)
            let found = portfolio.all.filter { stage == nil || $0.declared.stage == stage }
            return OK(List(try call.page(of: found)) { UseCaseView($0, in: portfolio.currency, for: onlooker) })
        }
        .offered(on: UseCasePath.list, by: "use-case list")
        Route(UseCaseEndpoints.useCase) { call in
            let (useCase, portfolio, onlooker) = try await service.useCases.useCase(
                call.path("name"), for: call.account)
            var view = UseCaseView(useCase, in: portfolio.currency, for: onlooker)
            view.rank = nil
            return OK(view, version: try useCase.declared.version())
        }
        .offered(on: UseCasePath.page(":name"), by: "use-case describe")
        Route(UseCaseEndpoints.updateUseCase) { call, body in
            let name = try call.path("name")
            call.requireVersion(of: UseCase.self, name)
            let useCase = try await service.useCases.update(name, body.edit, by: call.account)
            return OK(UseCaseView(useCase, in: try await service.useCases.currency()), version: try useCase.version())
        }
        .offered(on: UseCasePath.edit(":name"), by: "use-case update")
        Route(UseCaseEndpoints.deleteUseCase) { call in
            try await service.useCases.delete(call.path("name"), by: call.account)
            return Done()
        }
        .offered(on: UseCasePath.delete(":name"), by: "use-case delete")
        Route(UseCaseEndpoints.confirm) { call, value in
            let useCase = try await service.useCases.confirm(value, of: call.path("name"), by: call.account)
            return OK(UseCaseView(useCase, in: try await service.useCases.currency()))
        }
        .offered(on: UseCasePath.confirm(":name"), by: "use-case confirm")
        Route(UseCaseEndpoints.unconfirm) { call in
            try await service.useCases.withdrawConfirmation(of: call.path("name"), by: call.account)
            return Done()
        }
        .offered(on: UseCasePath.unconfirm(":name"), by: "use-case unconfirm")
    }
}

extension UseCaseView {
    fileprivate init(_ useCase: ObservedUseCase, in currency: Currency, for onlooker: Onlooker) {
        self.init(useCase.declared, in: currency)
        (products, hasTraffic) = (useCase.products(for: onlooker), useCase.hasTraffic)
        (lastUsed, rank, observed) = (useCase.lastUsedOn, useCase.rank, ObservedView(useCase.period))
        if onlooker.seesCosts(of: tenant) { (cost, costPerYear) = (useCase.cost, useCase.costPerYear ?? useCase.cost) }
    }
}
