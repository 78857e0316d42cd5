// SPDX-License-Identifier: Apache-2.0

public import Ledger
internal import Primitives
public import Tenancy
public import Usage

/// A use case with what its applications did in the last 30 days.
public struct ObservedUseCase: Hashable, Sendable {
    public struct Application: Hashable, Sendable {
        public let name: String
        public let entries: [RecentUsage.Entry]
        /// The part of its cost that this use case bears.
        public let cost: Int64
        /// The other use cases that bear a part.
        public let sharedWith: [String]
    }

    public let declared: UseCase
    public let applications: [Application]
    /// The applications of a former team that count for its products and its last traffic, though not for its cost.
    public let predecessors: [String]
    /// The products that it has read, sorted. Drafts are among them: see `products(for:)`.
    let products: [AdoptionFacts.Product]
    public let lastUsedOn: Day?
    public let hasProductionTraffic: Bool
    /// The part of the 30 days since its oldest application with traffic was created, or else the use case itself.
    public let period: ObservedPeriod
    /// Of `period`, in minor units.
    public let cost: Int64
    /// The place of an idea among all ideas, from 1; nil for any other stage.
    public fileprivate(set) var rank: Int?

    public var hasTraffic: Bool { lastUsedOn != nil }
    /// Nil while it is too early.
    public var costPerYear: Int64? { period.perYear(cost) }
    /// The hoped value a year; 0 if none is declared. It may be unconfirmed, so sums take `confirmedValue`.
    public var hope: Int64 { declared.value?.amountPerYear ?? 0 }
    /// What ideas are ranked by. An effort that nobody has estimated counts as medium.
    public var hopePerMonthOfWork: Int64 { hope / (declared.effort ?? .medium).monthCount }

    public func products(for onlooker: Onlooker) -> [String] { products.filter(onlooker.sees).map(\.name) }

    fileprivate init(
        _ useCase: UseCase, _ applications: [Application], _ usage: RecentUsage, formerUsage: [String: RecentUsage],
        products: [String: [AdoptionFacts.Product]]
    ) {
        let start = useCase.applications.compactMap(usage.start(ofApplication:)).min()
        period = usage.period.since(start ?? useCase.createdAt).needing(.week)
        predecessors = useCase.predecessors(at: usage.days.upperBound.start)
        let inherited = predecessors.flatMap { (formerUsage[$0] ?? usage).entries(ofApplication: $0) }
        let used = (applications.flatMap(\.entries) + inherited).filter(\.hasTraffic)
        let read = used.filter { $0.readOn != nil }.flatMap { products[$0.topicRowID] ?? [] }
        (declared, self.applications) = (useCase, applications)
        self.products = Set(read).sorted { $0.name < $1.name }
        lastUsedOn = used.flatMap { [$0.writtenOn?.upperBound, $0.readOn?.upperBound] }.compactMap(\.self).max()
        hasProductionTraffic = Set(used.map(\.environment)).contains(where: AdoptionFacts.isProduction)
        cost = applications.clampedSum(\.cost)
    }
}

/// Use cases in the order in which a manager reads them.
public struct Portfolio: Sendable {
    /// The most value for the least effort first.
    public let ideas: [ObservedUseCase]
    /// Pilots and use cases in production, the greatest hope first.
    public let running: [ObservedUseCase]
    public let ended: [ObservedUseCase]
    public let currency: Currency

    public var all: [ObservedUseCase] { running + ideas + ended }

    /// - Parameters:
    ///   - useCases: Sorted by name. They include all use cases of each of their tenants.
    ///   - formerUsage: By the name of a predecessor, the usage of its team, unless `usage` is that of all teams.
    public init(
        _ useCases: [UseCase], usage: RecentUsage, formerUsage: [String: RecentUsage] = [:],
        products: [AdoptionFacts.Product]
    ) {
        var served: [String: [UseCase]] = [:]
        for useCase in useCases {
            for name in useCase.applications { served[name, default: []].append(useCase) }
        }
        let (bearers, byTopic) = (served.mapValues(Self.bearers), products.byTopic)
        let observed = useCases.map { useCase in
            let applications = useCase.applications.map { name in
                let names = bearers[name] ?? []
                let shares = usage.cost(ofApplication: name).spread(over: names.map { _ in 1 })
                return ObservedUseCase.Application(
                    name: name, entries: usage.entries(ofApplication: name),
                    cost: names.firstIndex(of: useCase.name).map { shares[$0] } ?? 0,
                    sharedWith: names.filter { $0 != useCase.name })
            }
            return ObservedUseCase(useCase, applications, usage, formerUsage: formerUsage, products: byTopic)
        }
        var ideas = observed.filter { $0.declared.stage == .idea }
            .sorted { $0.hopePerMonthOfWork > $1.hopePerMonthOfWork }
        for index in ideas.indices { ideas[index].rank = index + 1 }
        self.ideas = ideas
        running = observed.filter(\.declared.stage.isRunning).sorted { $0.hope > $1.hope }
        ended = observed.filter { $0.declared.stage == .ended }
        currency = usage.currency
    }

    /// The use cases that bear an application's cost in equal parts. An idea must not make a running use case look
    /// cheaper, so ideas and ended use cases bear it only if no running one names the application.
    private static func bearers(among served: [UseCase]) -> [String] {
        let running = served.filter(\.stage.isRunning)
        return (running.isEmpty ? served : running).map(\.name)
    }
}

extension [ObservedUseCase] {
    /// The sum of the values a year that a second person has confirmed.
    public var confirmedValue: Int64 { filter { !$0.declared.isUnconfirmed }.clampedSum(\.hope) }
    public var unconfirmedCount: Int { count(where: \.declared.isUnconfirmed) }

    /// Of those for which it is not too early; nil if it is for all.
    public var costPerYear: Int64? { period.isTooEarly ? nil : compactMap(\.costPerYear).clampedSum() }

    /// The longest.
    public var period: ObservedPeriod {
        map(\.period).max { $0.milliseconds < $1.milliseconds } ?? ObservedPeriod().needing(.week)
    }
}
