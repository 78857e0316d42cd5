// SPDX-License-Identifier: Apache-2.0

internal import Governance
internal import HTTPTypes
internal import Ledger
internal import Metering
internal import Text
internal import Usage

extension PortalAPI {
    /// A page has room for one item for each topic of a large cluster.
    private static let usageCountMax = 10_000

    var usageRoutes: [Route] {
        [
            Route(
                .get, "tenants/{tenant}/usage", "What a tenant used, by topic and application", .viewer,
                query: [.firstDay, .lastDay, .usageSplit, .usageScope, .cursor], use: usage),
            Route(
                .get, "tenants/{tenant}/costs", "A tenant's cost by day, and the topics whose cost changed most",
                .viewer, query: [.firstDay, .lastDay], use: costs),
            Route(
                .get, "topics/{topic}/costs", "What a topic costs in a month, and which applications it serves",
                .viewer, query: [.month, .environment], use: topicCosts),
            Route(.get, "tenants/{tenant}/budget", "A tenant's budget, cost and forecast", .viewer, use: budget),
            Route(.put, "tenants/{tenant}/budget", "Set what a tenant may spend in a month", .admin, use: setBudget),
            Route(.delete, "tenants/{tenant}/budget", "Remove a tenant's budget", .admin, use: removeBudget),
        ]
    }

    private func usage(_ call: Call) async throws -> OK<UsageView> {
        let usage = try await service.usage(
            of: call.path("tenant"), in: call.days(), byDay: call.choice(UsageSplit.self, .usageSplit) == .day,
            includesOthers: call.choice(UsageScope.self, .usageScope) == .others, for: call.account)
        let start = try call.page().start
        let rest = usage.items.dropFirst(start)
        return OK(
            UsageView(
                from: usage.days.lowerBound, to: usage.days.upperBound,
                items: rest.prefix(Self.usageCountMax).map(UsageItem.init), total: UsageTotal(usage.total),
                warnings: usage.warnings,
                next: rest.count > Self.usageCountMax ? "\(start + Self.usageCountMax)" : nil))
    }

    private func costs(_ call: Call) async throws -> OK<CostsView> {
        let (trend, currency) = try await service.costs(of: call.path("tenant"), in: call.days(), for: call.account)
        return OK(
            CostsView(
                from: trend.days.lowerBound, to: trend.days.upperBound, currency: currency,
                minorDigits: currency.digitCount, sum: trend.sum, previousSum: trend.previousSum,
                days: zip(trend.days, trend.amounts).map { CostsView.DayCost(day: $0, amount: $1) },
                movers: trend.movers.map {
                    CostsView.Mover(
                        environment: $0.environment, topic: $0.topic, amount: $0.amount,
                        previousAmount: $0.previousAmount, change: $0.change)
                }))
    }

    private func topicCosts(_ call: Call) async throws -> OK<TopicCosts> {
        let (topic, month) = (try call.path("topic"), try call.query(.month).map(Month.read) ?? .current)
        let cost = try await service.cost(
            ofTopic: topic, in: call.query(.environment), during: month, for: call.account)
        let charges = cost.value.items.filter { $0.item.meter != .reuse }
        return OK(
            TopicCosts(
                topic: topic, month: month, state: MonthState(cost.tariff), currency: cost.tariff.currency,
                minorDigits: cost.tariff.currency.digitCount, sum: cost.value.sum, credit: cost.value.credit,
                meters: charges.shares(\.item.amount) { $0.item.meter.rawValue }.map(ShareView.init),
                users: cost.value.users.map {
                    TopicCosts.User(
                        application: $0.application, payer: $0.payer, bytesIn: $0.writtenByteCount,
                        bytesOut: $0.readByteCount, amount: $0.amount)
                }, warnings: cost.warnings))
    }

    // MARK: Budgets

    private func budget(_ call: Call) async throws -> OK<BudgetView> {
        let status = try await service.budget(of: call.path("tenant"), for: call.account)
        let (bill, terms) = (status.bill, status.terms)
        return OK(
            BudgetView(
                tenant: bill.tenant, month: bill.month, currency: bill.currency, minorDigits: bill.currency.digitCount,
                spent: bill.sum, forecast: status.forecast, isSlowed: status.slowedTo != nil, amount: terms?.amount,
                warningPercent: terms?.warningPercent, slowToBytesPerSecond: terms?.slowToBytesPerSecond,
                state: status.level))
    }

    private func setBudget(_ call: Call, _ new: NewBudget) async throws -> OK<BudgetView> {
        let terms = Budget.Terms(
            amount: new.amount, warningPercent: new.warningPercent, slowToBytesPerSecond: new.slowToBytesPerSecond)
        try await service.setBudget(terms, of: call.path("tenant"), by: call.account)
        return try await budget(call)
    }

    private func removeBudget(_ call: Call) async throws -> Done {
        try await service.setBudget(nil, of: call.path("tenant"), by: call.account)
        return Done()
    }
}

private enum UsageSplit: String, Choice { case topic, day }
private enum UsageScope: String, Choice { case own, others }

extension Parameter {
    fileprivate static let month = Parameter(name: "month", meaning: "Such as 2027-12; absent: the running month")
    fileprivate static let usageSplit = Parameter(
        "by", UsageSplit.self, meaning: "`day` gives one item for each day, topic and application")
    fileprivate static let usageScope = Parameter(
        "include", UsageScope.self, meaning: "`others` adds what other tenants did with this tenant's topics")
}

private struct UsageView: APIBody {
    var from, to: Day
    var items: [UsageItem]
    /// Of all pages.
    var total: UsageTotal
    var warnings: [String]
    var next: String?
    static let example = UsageView(
        from: .example, to: .example, items: [.example], total: UsageTotal(Consumption()), warnings: .exampleWarnings,
        next: "10000")
    static let schemaName = "Usage"
}

private struct UsageTotal: Codable {
    var bytesIn, bytesOut, recordsIn, recordsOut, requestsIn, requestsOut: Int64
    var replicatedBytes, crossRackBytes, storedByteHours, partitionSeconds: Int64
    var partitionHours: Double

    init(_ use: Consumption) {
        (bytesIn, recordsIn, requestsIn) = (use.written.byteCount, use.written.recordCount, use.written.requestCount)
        (bytesOut, recordsOut, requestsOut) = (use.read.byteCount, use.read.recordCount, use.read.requestCount)
        (replicatedBytes, crossRackBytes) = (use.replicatedByteCount, use.crossRackByteCount)
        (storedByteHours, partitionSeconds) = (use.storedByteHours, use.partitionSeconds)
        partitionHours = Double(use.partitionSeconds) / 3_600
    }
}

private struct UsageItem: Codable {
    var day: Day?
    var environment, topic, application, owner, payer: String
    var groups: [String]
    var bytesIn, bytesOut, recordsIn, recordsOut, requestsIn, requestsOut: Int64
    var replicatedBytes, crossRackBytes, storedByteHours, partitionSeconds: Int64
    var partitionHours: Double

    init(_ item: UsageSummary.Item) {
        let (key, total) = (item.key, UsageTotal(item.use))
        (day, environment, topic, application) = (key.day, key.environment, key.topic, key.application)
        (owner, payer, groups) = (key.owner, key.payer, item.groups)
        (bytesIn, recordsIn, requestsIn) = (total.bytesIn, total.recordsIn, total.requestsIn)
        (bytesOut, recordsOut, requestsOut) = (total.bytesOut, total.recordsOut, total.requestsOut)
        (replicatedBytes, crossRackBytes) = (total.replicatedBytes, total.crossRackBytes)
        (storedByteHours, partitionSeconds) = (total.storedByteHours, total.partitionSeconds)
        partitionHours = total.partitionHours
    }

    static let example = UsageItem(
        UsageSummary.Item(
            key: .init(
                day: .example, environment: "production", topic: "payments.orders", application: "payments.billing",
                owner: "payments", payer: "payments"), use: Consumption(), groups: ["payments.invoices"]))
}

private struct CostsView: APIBody {
    struct DayCost: Codable {
        var day: Day
        var amount: Int64
    }

    struct Mover: Codable {
        var environment, topic: String
        var amount, previousAmount, change: Int64
    }

    var from, to: Day
    var currency: Currency
    var minorDigits: Int
    var sum, previousSum: Int64
    var days: [DayCost]
    var movers: [Mover]
    static let example = CostsView(
        from: .example, to: .example, currency: .dollar, minorDigits: 2, sum: 1_250, previousSum: 1_000,
        days: [DayCost(day: .example, amount: 1_250)],
        movers: [
            Mover(
                environment: "production", topic: "payments.orders", amount: 1_250, previousAmount: 1_000, change: 250)
        ])
    static let schemaName = "Costs"
}

private struct TopicCosts: APIBody {
    struct User: Codable {
        var application, payer: String
        var bytesIn, bytesOut, amount: Int64
    }

    var topic: String
    var month: Month
    var state: MonthState
    var currency: Currency
    var minorDigits: Int
    var sum, credit: Int64
    var meters: [ShareView]
    var users: [User]
    var warnings: [String]
    static let example = TopicCosts(
        topic: "payments.orders", month: .example, state: .open, currency: .dollar, minorDigits: 2, sum: 4, credit: -1,
        meters: [ShareView(name: "bytesOut", amount: 4)],
        users: [User(application: "reports.daily", payer: "reports", bytesIn: 0, bytesOut: 1 << 30, amount: 4)],
        warnings: .exampleWarnings)
}

private struct NewBudget: APIBody {
    var amount: Int64
    var warningPercent: Int?
    var slowToBytesPerSecond: Int64?
    static let example = NewBudget(amount: 50_000, warningPercent: 80, slowToBytesPerSecond: 1_048_576)
    static let rules: [String: JSONValue] = [
        "amount": .positive, "warningPercent": ["minimum": 1, "maximum": 100],
        "slowToBytesPerSecond": ["minimum": 1_024],
    ]
}

/// The optional members are absent if the tenant has no budget.
private struct BudgetView: APIBody {
    var tenant: String
    var month: Month
    var currency: Currency
    var minorDigits: Int
    var spent, forecast: Int64
    var isSlowed: Bool
    var amount: Int64?
    var warningPercent: Int?
    var slowToBytesPerSecond: Int64?
    var state: Budget.Level?
    static let example = BudgetView(
        tenant: "payments", month: .example, currency: .dollar, minorDigits: 2, spent: 41_000, forecast: 52_000,
        isSlowed: false, amount: 50_000, warningPercent: 80, slowToBytesPerSecond: 1_048_576, state: .warning)
    static let schemaName = "Budget"
}

extension Budget.Level: Choice {}
