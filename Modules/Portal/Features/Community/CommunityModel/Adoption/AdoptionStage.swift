// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import Tenancy

/// How far a tenant or the organisation has come. Each stage needs all before it.
public enum AdoptionStage: Int, CaseIterable, Sendable {
    case notStarted, pilot, production, missionCritical, connected, nervousSystem

    public var name: String {
        switch self {
        case .notStarted: "not started"
        case .pilot: "pilot"
        case .production: "production"
        case .missionCritical: "mission-critical"
        case .connected: "connected"
        case .nervousSystem: "nervous system"
        }
    }

    public var next: AdoptionStage? { AdoptionStage(rawValue: rawValue + 1) }
}

/// The stage of one tenant.
public struct Standing: Hashable, Sendable {
    public let tenant: String
    public let stage: AdoptionStage
    /// What the following stage needs, as a sentence; nil at the last one.
    public let next: String?
}

extension [Standing] {
    /// The stage that half of the tenants with traffic have reached.
    var organisationStage: AdoptionStage {
        AdoptionStage.allCases.last { $0 == .notStarted || lackingCount(for: $0) == 0 } ?? .notStarted
    }

    /// How many more tenants have to reach `stage` for the organisation to be there.
    func lackingCount(for stage: AdoptionStage) -> Int {
        let needed = Swift.max(1, (count { $0.stage != .notStarted } + 1) / 2)
        return Swift.max(0, needed - count { $0.stage.rawValue >= stage.rawValue })
    }
}

extension Analysis {
    /// One for each tenant, sorted by name.
    var standings: [Standing] {
        let live = portfolio.running.filter(\.declared.stage.isInProduction)
        let declaring = Set(live.map(\.declared.tenant))
        let inProduction = Set(live.filter(\.hasProductionTraffic).map(\.declared.tenant))
        let critical = Set(traffic.filter { isDependable(topics[$0.topicRowID]) }.map(\.user))
        let connected = Set(crossReads.flatMap { [$0.user, $0.owner] })
        let productReads = crossReads.filter { published[$0.topicRowID] != nil }
        let readingProducts = Set(productReads.map(\.user))
        let readers = Dictionary(grouping: productReads, by: \.owner).mapValues { Set($0.map(\.user)).count }

        return facts.teams.map(\.name).map { team in
            func at(_ stage: AdoptionStage, _ next: String?) -> Standing {
                Standing(tenant: team, stage: stage, next: next)
            }
            guard activeNames.contains(team) else {
                return at(.notStarted, "Write or read a record with an application of the team.")
            }
            guard declaring.contains(team) else {
                return at(.pilot, "Bring a use case to the stage production, and name its applications.")
            }
            guard inProduction.contains(team) else {
                return at(.pilot, "Run the applications of a use case in production in a production environment.")
            }
            guard critical.contains(team) else {
                return at(.production, "Write or read a topic that the brokers validate and that has an SLO.")
            }
            guard connected.contains(team) else {
                return at(.missionCritical, "Read a topic of another team, or let another team read one of its own.")
            }
            let step = Self.lastStep(readsProduct: readingProducts.contains(team), readerCount: readers[team] ?? 0)
            return at(step == nil ? .nervousSystem : .connected, step)
        }
    }

    private func isDependable(_ topic: AdoptionFacts.Topic?) -> Bool {
        topic?.settings?.isValidated == true && topic?.hasObjective == true
    }

    /// - Parameter readerCount: The other tenants that read one of the tenant's published products.
    private static func lastStep(readsProduct: Bool, readerCount: Int) -> String? {
        let readers = readerCount == 0 ? "two other teams as readers" : "a second team as reader"
        return switch (readsProduct, readerCount >= 2) {
        case (true, true): nil
        case (true, false): "Win \(readers) of a published product."
        case (false, true): "Read a published product of another team."
        case (false, false): "Read a published product of another team, and win \(readers) of one of its own."
        }
    }
}
