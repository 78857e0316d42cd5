// SPDX-License-Identifier: Apache-2.0

package import PortalAPI

package enum AdoptionEndpoints {
    package static let adoption = Endpoint<NoContent, AdoptionView>(
        .get, "adoption", "The stages, the network of tenants, readiness and goals", .account)
    package static let factsOfFigure = Endpoint<NoContent, List<EvidenceView>>(
        .get, "adoption/figures/{figure}", "The facts behind a figure that the caller may see", .account, query: .paging
    )
    package static let factsOfCheck = Endpoint<NoContent, List<EvidenceView>>(
        .get, "adoption/checks/{check}", "The facts behind a readiness check that the caller may see", .account,
        query: .paging)
    package static let setGoal = Endpoint<NewGoal, GoalView>(
        .put, "adoption/goals/{figure}", "Bind a goal to a figure", .platformAdmin)
    package static let deleteGoal = Endpoint<NoContent, NoContent>(
        .delete, "adoption/goals/{figure}", "Remove the goal of a figure", .platformAdmin)
}
