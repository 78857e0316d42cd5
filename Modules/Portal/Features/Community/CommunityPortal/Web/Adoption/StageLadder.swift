// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import Ledger
internal import PortalWeb
internal import Text
internal import Usage

/// The stage of the organisation among all stages, with the count of teams at each.
struct StageLadder: PageContent {
    static let template = Template("stage-ladder", PackageResources.stage_ladder_mustache)

    struct Rung: Sendable {
        let number: Int
        let name, condition, teams: String
        let teamsHref: PagePath
        let isReached, isCurrent: Bool
    }

    let headline, next: String
    let factsHref = AdoptionPath.figure(.stage)
    let rungs: [Rung]

    static var examples: [StageLadder] {
        [
            StageLadder(
                at: .production, next: "1 more team has to reach stage 3.", teams: [.pilot, .connected],
                during: ObservedPeriod(from: Day(number: 0).start, to: Day(number: 29).start))
        ]
    }
}

extension StageLadder {
    init(_ report: AdoptionReport) {
        self.init(at: report.stage, next: report.next, teams: report.standings.map(\.stage), during: report.period)
    }

    private init(at current: AdoptionStage, next: String?, teams: [AdoptionStage], during period: ObservedPeriod) {
        var counts = AdoptionStage.allCases.map { _ in Int64(0) }
        for stage in teams { counts[stage.rawValue] += 1 }
        if current == .notStarted {
            headline = "No team has traffic yet"
            self.next = "The first stage begins when an application writes or reads a record."
        } else if period.isTooEarly {
            headline = "Too early to name a stage"
            self.next = "\(period.words). The counts below are what holds so far."
        } else {
            headline = "Stage \(current.rawValue) of 5: \(current.name)"
            self.next = "In \(period.length), half of the teams with traffic have come this far. \(next ?? "")"
        }
        let reached = period.isTooEarly ? .notStarted : current
        rungs = AdoptionStage.allCases.dropFirst().map { stage in
            Rung(
                number: stage.rawValue, name: stage.name.asHeading, condition: stage.condition,
                teams: Wording.count(counts[stage.rawValue], "team"),
                teamsHref: AdoptionPath.figure(.stage).with("stage", stage.rawValue),
                isReached: stage.rawValue <= reached.rawValue, isCurrent: stage == reached)
        }
    }
}

extension AdoptionStage {
    fileprivate var condition: String {
        switch self {
        case .notStarted: ""
        case .pilot: "writes or reads"
        case .production: "runs a use case in production"
        case .missionCritical: "uses a validated topic with an SLO"
        case .connected: "shares data with another team"
        case .nervousSystem: "reads a product, and two teams read its own"
        }
    }
}
