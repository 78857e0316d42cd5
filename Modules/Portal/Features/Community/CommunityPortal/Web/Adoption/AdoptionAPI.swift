// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Tenancy

struct AdoptionAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(AdoptionEndpoints.adoption) { call in
            let (report, onlooker) = try await service.adoption.report(for: call.account)
            return OK(
                AdoptionView(
                    report, goals: try await service.adoption.goals(in: report),
                    warnings: try await service.adoption.warnings(about: report),
                    for: onlooker))
        }
        .offered(on: AdoptionPath.page, by: "adoption show")
        Route(AdoptionEndpoints.factsOfFigure) { call in
            let figure = try AdoptionFigure(named: call.path("figure"))
            let (report, onlooker) = try await service.adoption.report(for: call.account)
            return OK(List(try call.page(of: report[figure].evidence.filter(onlooker.sees)), EvidenceView.init))
        }
        .offered(on: AdoptionPath.figure(":figure"), by: "adoption facts")
        Route(AdoptionEndpoints.factsOfCheck) { call in
            let (report, onlooker) = try await service.adoption.report(for: call.account)
            let check = try report.check(named: call.path("check"))
            return OK(List(try call.page(of: check.evidence.filter(onlooker.sees)), EvidenceView.init))
        }
        .offered(on: AdoptionPath.check(":check"), by: "adoption facts")
        Route(AdoptionEndpoints.setGoal) { call, goal in
            let progress = try await service.adoption.setGoal(
                for: AdoptionFigure(named: call.path("figure")), target: goal.target, due: goal.by,
                purpose: goal.purpose ?? "", by: call.account)
            return OK(GoalView(progress))
        }
        .offered(on: AdoptionPath.goal(":figure"), by: "adoption set-goal")
        Route(AdoptionEndpoints.deleteGoal) { call in
            try await service.adoption.deleteGoal(for: AdoptionFigure(named: call.path("figure")), by: call.account)
            return Done()
        }
        .offered(on: AdoptionPath.removeGoal(":figure"), by: "adoption remove-goal")
    }
}

extension AdoptionFigure {
    init(named name: String) throws {
        guard let figure = Self(rawValue: name.lowercased()) else {
            throw TenancyRefusal.notFound("figure", name: name)
        }
        self = figure
    }
}
