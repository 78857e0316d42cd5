// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import PortalService
internal import Primitives
internal import RowStore
internal import Synchronization
internal import Tenancy
internal import Usage
internal import UsageStore

/// How far the organisation and each tenant have come, and their goals.
struct AdoptionService: SubjectService {
    let context: ServiceContext
    @Given var usageService: UsageService
    let memory: AdoptionMemory

    /// Up to this many facts are quick to compute for each page.
    private static let freshSizeMax = 300

    /// For every account. The caller shows only what the onlooker may see.
    ///
    /// In a small organisation the report has every change of the rows; in a large one it can be minutes old.
    func report(for account: Account) async throws -> (report: AdoptionReport, onlooker: Onlooker) {
        var round = try await firstAdoptionRound()
        let (position, onlooker) = try await store.read { (try $0.rows.position(), try Onlooker(account, in: $0)) }
        if round.size <= Self.freshSizeMax, round.position != position, let usageRound = usageService.usageRound {
            round = try await computeReport(from: usageRound)
        }
        return (round.report, onlooker)
    }

    /// Sentences that say which usage a report lacks.
    func warnings(about report: AdoptionReport) async throws -> [String] {
        try await usageService.warnings(about: report.days, includesEstimates: false)
    }

    /// The stored goals beside the figures of a report, so that a goal shows at once in a large organisation too.
    func goals(in report: AdoptionReport) async throws -> [GoalProgress] {
        let goals = try await store.read { rows in
            try AdoptionFigure.allCases.compactMap { try rows.find(Goal.self, $0.rawValue) }
        }
        return goals.map { GoalProgress($0, at: report[$0.figure].value, on: clock.today) }
    }

    func setGoal(
        for figure: AdoptionFigure, target: Int64, due: Day, purpose: String, by account: Account
    ) async throws -> GoalProgress {
        try account.checkIsPlatformAdmin()
        let value = try await report(for: account).report[figure].value
        let goal = try await store.change {
            try $0.adoption.setGoal(for: figure, target: target, due: due, purpose: purpose, from: value, by: account)
        }
        return GoalProgress(goal, at: value, on: clock.today)
    }

    func deleteGoal(for figure: AdoptionFigure, by account: Account) async throws {
        try await store.change { try $0.adoption.deleteGoal(for: figure, by: account) }
    }

    func computeReport(from usage: UsageRound) async throws -> AdoptionMemory.Round {
        let settings = memory.settings.withLock { $0 }
        let (facts, position) = try await store.read {
            (try $0.adoptionFacts(usage, settings: settings, at: clock.now), try $0.rows.position())
        }
        return AdoptionMemory.Round(report: AdoptionReport(facts), position: position, size: facts.count)
    }

    /// Waits some seconds for a portal that has just started.
    private func firstAdoptionRound() async throws -> AdoptionMemory.Round {
        let deadline = clock.end(of: .firstReport)
        while true {
            if let round = memory.latest.withLock({ $0 }) { return round }
            guard clock.uptime < deadline else {
                throw UsageUnavailable(reason: "the portal is still adding up the last 30 days")
            }
            try await clock.sleep(for: .milliseconds(100))
        }
    }
}
