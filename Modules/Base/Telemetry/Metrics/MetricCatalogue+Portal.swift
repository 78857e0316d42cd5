// SPDX-License-Identifier: Apache-2.0

extension MetricCatalogue {
    public static let portalReady = Metric(
        "myelin_portal_ready", .gauge, help: "1 while the portal can read its rows and store changes.")
    public static let portalWaiting = Metric(
        "myelin_portal_waiting", .gauge,
        help: "Changes that the portal has accepted but not yet applied to their clusters.")
    public static let portalUnattendedTables = Metric(
        "myelin_portal_unattended_tables", .gauge, .one, ["environment"], seriesCountMax: 1_000,
        help: "Iceberg tables that wait for a lake worker while none is live.")
    public static let portalFailingFlows = Metric(
        "myelin_portal_failing_flows", .gauge, .one, ["notice"], seriesCountMax: 10,
        help: "Connectors, derived topics and tables that have an open notice of a failure, by its type.")

    public static let tenantCost = Metric(
        "myelin_tenant_cost", .gauge, .one, ["tenant", "cost_centre", "currency"], seriesCountMax: 100_000,
        help: "What a tenant owes for the running month so far, in major units of the currency.")
    public static let tenantBudget = Metric(
        "myelin_tenant_budget", .gauge, .one, ["tenant", "cost_centre", "currency"], seriesCountMax: 100_000,
        help: "A tenant's budget for each month, in major units of the currency.")

    /// What a portal exports beside `process`.
    public static let portal = [portalReady, portalWaiting, portalUnattendedTables, portalFailingFlows]
    /// What a portal exports only to trusted callers.
    public static let costs = [tenantCost, tenantBudget]
}
