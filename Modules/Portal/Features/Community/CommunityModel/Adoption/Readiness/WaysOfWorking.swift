// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import Primitives
internal import Tenancy
internal import Usage

extension Analysis {
    func visionAndStrategy(_ goals: [GoalProgress]) -> [ReadinessCheck] {
        let judged = goals.filter { $0.isOnCourse != nil }.map {
            Evidence(kind: .goal, name: $0.goal.id, title: $0.goal.figure.title, holds: $0.isOnCourse)
        }
        let pillars = Pillar.allCases.map { pillar in
            let figures = AdoptionFigure.allCases.filter { $0.pillar == pillar }
            return Evidence(
                kind: .pillar, name: pillar.rawValue, holds: goals.contains { $0.goal.figure.pillar == pillar },
                note: figures.map(\.title).joined(separator: " · "))
        }
        return [
            ReadinessCheck(
                "goals-on-course", "Goals are on course", atLeast: 75,
                advice: "Work on the figures that are behind, or set goals that can be reached.", judged),
            ReadinessCheck(
                "pillar-goals", "Each pillar has a goal", atLeast: 100,
                advice: "Bind a goal to one figure of each pillar.", goals.isEmpty ? [] : pillars),
            ReadinessCheck(
                "ranked-ideas", "Ideas state their value and effort", atLeast: 80,
                advice: "Estimate both, so that the portfolio can rank the ideas.",
                portfolio.ideas.evidence { $0.hope > 0 && $0.declared.effort != nil }),
        ]
    }

    var operatingModel: [ReadinessCheck] {
        [
            ReadinessCheck(
                "owned-topics", "Topics have an owner", atLeast: 95,
                advice: "A platform administrator can give a topic to a team.", ownedTopics),
            ReadinessCheck(
                "allocated-teams", "Teams book their cost to a cost centre", atLeast: 90,
                advice: "A team’s administrators can name its cost centre.", teams(isPrivate: true, \.hasCostCentre)),
            ReadinessCheck(
                "reachable-teams", "Teams have a contact", atLeast: 90,
                advice: "A team’s administrators can name a channel or an address.", teams(\.hasContact)),
            ReadinessCheck(
                "quick-decisions", "Requests are decided within two days", atLeast: 80,
                advice: "Give each team a second administrator, and send its notices to its chat.",
                decisions(withinDays: 2)),
        ]
    }

    var community: [ReadinessCheck] {
        let hasPosts = facts.teams.contains(where: \.hasPosted) || !facts.questions.isEmpty
        return [
            ReadinessCheck(
                "answered-questions", "Questions get a reply", atLeast: 80,
                advice: "Answer the open questions.", answeredQuestions),
            ReadinessCheck(
                "accepted-answers", "Replies lead to an accepted answer", atLeast: 50,
                advice: "Ask the authors to accept the reply that has helped.",
                facts.questions.filter(\.hasReply).map { $0.evidence(holds: $0.hasAcceptedAnswer) }),
            ReadinessCheck(
                "posting-teams", "Teams write posts", atLeast: 25,
                advice: "Ask teams to tell the story of a use case, or to share a practice.",
                hasPosts ? teams(\.hasPosted) : []),
        ]
    }

    var ownedTopics: [Evidence] { facts.topics.map { Evidence($0, holds: !$0.tenant.isEmpty) } }
    var answeredQuestions: [Evidence] { facts.questions.map { $0.evidence(holds: $0.hasReply) } }

    /// The requests that were decided in the last 30 days, and the open ones that are late already.
    private func decisions(withinDays dayCount: Int64) -> [Evidence] {
        let waits = facts.requests.compactMap { request -> Evidence? in
            let milliseconds = (request.decidedAt ?? facts.now).rawValue - request.createdAt.rawValue
            let isJudged = request.decidedAt.map { $0 >= facts.usage.days.lowerBound.start }
            guard isJudged ?? (milliseconds > dayCount * Day.milliseconds) else { return nil }
            let decider = request.decider.isEmpty ? "the platform team" : request.decider
            return Evidence(
                kind: .tenant, name: request.tenant,
                note: "\(isJudged == nil ? "still waits for" : "asked") \(decider)",
                quantity: Quantity(milliseconds / 1_000, .seconds), parties: [request.tenant, request.decider])
        }
        return waits.judged(withinDays: dayCount)
    }
}

extension AdoptionFacts.Question {
    fileprivate func evidence(holds: Bool) -> Evidence { Evidence(kind: .post, name: id, title: title, holds: holds) }
}
