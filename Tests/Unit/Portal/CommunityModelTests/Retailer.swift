// SPDX-License-Identifier: Apache-2.0

import CommunityModel
import Ledger
import Metering
import OrderedCollections
import Primitives
import Tenancy
import Usage

/// Rows as they are, without a table.
struct PlainRows: Rows {
    var features: [any FeatureRules] { [] }
    var rows: [RowKey: any Row] = [:]

    func find<R: Row>(_ type: R.Type, _ id: String) -> R? { rows[RowKey(kind: R.kind, id: id)] as? R }
    func all<R: Row>(_ type: R.Type) -> [R] { rows.values.compactMap { $0 as? R }.sorted { $0.id < $1.id } }

    func all<R: Row>(_ type: R.Type, where member: String, is value: String) -> [R] {
        all(type).filter { Mirror(reflecting: $0).descendant(member) as? String == value }
    }
}

/// A made-up company of five teams, at the built-in prices: 4 cents for a GiB that is written or read.
///
///     shop.till      writes 10 GiB to shop.orders     the product shop.sales; validated, with an objective
///     shop.pricing   reads   1 GiB of stock.levels    the product stock.inventory
///     fraud.scorer   reads   5 GiB of shop.orders
///     stock.counter  reads   3 GiB of shop.orders, and writes 2 GiB to stock.levels
///     hr.payroll     writes  1 GiB to hr.pay
///     legal          has no traffic
struct Retailer {
    static let environment = "production"
    static let today = Month(number: 697).days.lowerBound.advanced(by: 19)
    static let founding = today.advanced(by: -100).start

    var rows = PlainRows()
    var now = today.start.advanced(byMilliseconds: 12 * 3_600_000)
    /// The time of the first report of usage.
    var meteredSince = founding
    var flows: [TenantFlow] = []
    var teams: [AdoptionFacts.Team] = []
    var topics: [String: AdoptionFacts.Topic] = [:]
    var products = [
        AdoptionFacts.Product("shop.sales", of: "shop", in: environment, topics: ["shop.orders"]),
        AdoptionFacts.Product("stock.inventory", of: "stock", in: environment, topics: ["stock.levels"]),
    ]
    var requests: [AdoptionFacts.Request] = []
    var questions: [AdoptionFacts.Question] = []
    let root: Account
    /// A cost viewer.
    var finance: Account {
        var account = root
        (account.email, account.isPlatformAdmin, account.isCostViewer) = ("finance@example.com", false, true)
        return account
    }

    init() throws {
        var draft = Draft(rows, at: Self.founding)
        root = try draft.accounts.register(name: "Ann", email: "ann@example.com", passwordHash: nil, admins: [])
        for name in ["fraud", "hr", "legal", "shop", "stock"] {
            _ = try draft.tenants.create(name, by: root)
            teams.append(AdoptionFacts.Team(name, createdAt: Self.founding))
            (teams[teams.count - 1].hasContact, teams[teams.count - 1].hasCostCentre) = (true, name != "hr")
        }
        for user in ["shop.till", "shop.pricing", "fraud.scorer", "stock.counter", "hr.payroll"] {
            _ = try draft.applications.create(
                String(user.drop { $0 != "." }.dropFirst()), of: user.tenant, in: Self.environment, by: root)
        }
        for (key, row) in draft.changes { rows.rows[key] = row }
        for name in ["hr.pay", "shop.orders", "stock.levels"] {
            var topic = AdoptionFacts.Topic(name, of: name.tenant, in: Self.environment, createdAt: Self.founding)
            (topic.isDescribed, topic.hasSchema, topic.hasObjective) = (true, true, name == "shop.orders")
            topic.settings = .init(isValidated: name == "shop.orders", replicaCount: 3, inSyncCountMin: 2)
            topics[name] = topic
        }
        use("shop.till", "shop.orders", writing: 10)
        use("shop.pricing", "stock.levels", reading: 1)
        use("fraud.scorer", "shop.orders", reading: 5)
        use("stock.counter", "shop.orders", reading: 3)
        use("stock.counter", "stock.levels", writing: 2)
        use("hr.payroll", "hr.pay", writing: 1)
        try declare("shop.checkout", .critical, hope: 900, ["till", "pricing"])
        try declare("shop.offers", .pilot, hope: 50, ["pricing"])
        try declare("fraud.cards", .production, hope: 400, ["scorer"])
        try declare("stock.refill", .production, hope: 200, ["counter"])
    }

    @discardableResult
    mutating func decide<Answer>(_ body: (inout Draft, _ root: Account) throws -> Answer) throws -> Answer {
        var draft = Draft(rows, at: now)
        let answer = try body(&draft, root)
        for (key, row) in draft.changes { rows.rows[key] = row }
        return answer
    }

    mutating func declare(
        _ name: String, _ stage: UseCase.Stage, hope: Int64, effort: UseCase.Effort? = nil,
        _ applications: [String] = [], isConfirmed: Bool = true
    ) throws {
        let edit = UseCaseEdit(
            stage: stage, value: .init(.save, amountPerYear: hope), effort: effort, applications: applications)
        try decide { try $0.useCases.create(name, of: name.tenant, edit, environments: [Self.environment], by: $1) }
        if isConfirmed, hope > 0 { try confirm(hope, of: name, by: finance) }
    }

    mutating func confirm(_ hope: Int64, of name: String, by account: Account) throws {
        try decide { draft, _ in try draft.useCases.confirm(.init(.save, amountPerYear: hope), of: name, by: account) }
    }

    /// Adds usage, in GiB.
    mutating func use(
        _ user: String, _ topic: String, writing written: Int64 = 0, reading read: Int64 = 0, daysAgo: Int = 0,
        in environment: String = environment
    ) {
        var flow = Flow(day: Day(now).advanced(by: -daysAgo), topic: topic, principal: user)
        (flow.use.written, flow.use.read) = (Traffic(byteCount: written << 30), Traffic(byteCount: read << 30))
        flows.append(TenantFlow(environment: environment, flow: flow, owner: topic.tenant, user: user.tenant))
    }

    func report() throws -> AdoptionReport {
        var tally = RecentUsage.Tally()
        tally.add(flows.filter { RecentUsage.days(upTo: Day(now)).contains($0.flow.day) })
        let period = ObservedPeriod(from: meteredSince, to: now).since(
            RecentUsage.days(upTo: Day(now)).lowerBound.start)
        var facts = AdoptionFacts(
            try RecentUsage(tally, during: period, at: now, pricedBy: rows), reportedAt: now, now: now)
        (facts.teams, facts.topics) = (teams, topics.values.sorted { $0.name < $1.name })
        (facts.products, facts.requests, facts.questions) = (products, requests, questions)
        (facts.useCases, facts.goals) = (rows.all(UseCase.self), rows.all(Goal.self))
        (facts.leadTimes, facts.months) = (rows.all(LeadTime.self), rows.all(AdoptionMonth.self))
        facts.leadTimeIDs = Set(facts.leadTimes.map(\.id))
        return AdoptionReport(facts)
    }

    /// Stores what the job would.
    mutating func keep() throws {
        let report = try report()
        try decide { draft, _ in try draft.adoption.note(report.runningMonth, report.newLeadTimes) }
    }

    /// A new account that is a member of one team.
    mutating func member(of team: String, as role: TenantRole = .viewer) throws -> Account {
        try decide { draft, root in
            var account = root
            (account.email, account.isPlatformAdmin) = ("\(role)-\(team)@example.com", false)
            account.provedAt = draft.now
            draft.put(account)
            try draft.members.setRole(role, of: account.email, in: team, by: root)
            return account
        }
    }
}

extension String {
    var tenant: String { String(prefix { $0 != "." }) }
}

extension AdoptionReport {
    /// Every figure of the report by a name, so that a test can tell which ones have changed.
    var sheet: [String: String] {
        var sheet: [String: String] = [:]
        for figure in AdoptionFigure.allCases { sheet[figure.rawValue] = self[figure].value.map { "\($0)" } }
        for team in standings { sheet["stage of \(team.tenant)"] = "\(team.stage.rawValue)" }
        for link in network.links { sheet["\(link.from) to \(link.to)"] = "\(link.byteCount >> 30) GiB" }
        for useCase in portfolio.all { sheet["cost of \(useCase.declared.name)"] = "\(useCase.cost)" }
        for check in readiness.flatMap(\.checks) where check.holds != nil {
            sheet["check \(check.name)"] = "\(check.holdingCount) of \(check.evidence.count)"
        }
        return sheet
    }
}
