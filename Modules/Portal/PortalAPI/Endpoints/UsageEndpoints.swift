// SPDX-License-Identifier: Apache-2.0

package enum UsageEndpoints {
    package static let usage = Endpoint<NoContent, UsageView>(
        .get, "tenants/{tenant}/usage", "What a tenant used, by topic and application", .costViewer,
        query: [.firstDay, .lastDay, .usageSplit, .usageScope, .cursor])
    package static let costs = Endpoint<NoContent, CostsView>(
        .get, "tenants/{tenant}/costs", "A tenant's cost by day, and the topics whose cost changed most", .costViewer,
        query: [.firstDay, .lastDay])
    package static let topicCosts = Endpoint<NoContent, TopicCosts>(
        .get, "topics/{topic}/costs", "What a topic costs in a month, and which applications it serves", .costViewer,
        query: [.month, .environment])
    package static let budget = Endpoint<NoContent, BudgetView>(
        .get, "tenants/{tenant}/budget", "A tenant's budget, cost and forecast", .costViewer)
    package static let setBudget = Endpoint<NewBudget, BudgetView>(
        .put, "tenants/{tenant}/budget", "Set what a tenant may spend in a month", .admin)
    package static let removeBudget = Endpoint<NoContent, NoContent>(
        .delete, "tenants/{tenant}/budget", "Remove a tenant's budget", .admin)
}

extension Parameter {
    package static let firstDay = Parameter(
        name: "from",
        meaning: "The first day, as a date, a month, a time or an age. Usage has whole UTC days, "
            + "so a time selects its day. Absent: the start of the month")
    package static let lastDay = Parameter(
        name: "to", meaning: "The last day, which is included; written as `from`. Absent: today")
    package static let month = Parameter(name: "month", meaning: "Such as 2027-12; absent: the running month")
    package static let usageSplit = Parameter(
        "by", UsageSplit.self, meaning: "`day` gives one item for each day, topic and application")
    package static let usageScope = Parameter(
        "include", UsageScope.self, meaning: "`others` adds what other tenants did with this tenant's topics")
}
