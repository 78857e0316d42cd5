// SPDX-License-Identifier: Apache-2.0

package import Tenancy

/// The alert rules of teams, and what those decide about them.
package struct Alerts<Base: Rows>: TenancySubject {
    /// Of one team in one environment.
    package static var teamCountMax: Int { 50 }

    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Rows {
    package var alerts: Alerts<Self> {
        get { Alerts(rows: self) }
        _modify { yield &self[movedInto: Alerts.self] }
    }
}

extension Alerts {
    /// Sorted by name.
    ///
    /// - Parameter tenant: Nil for all tenants.
    package func list(of tenant: String?, in environment: String) throws -> [AlertRule] {
        try rows.sinks.list(AlertRule.self, of: tenant, in: environment)
    }

    /// The rule, if the account has at least the `needed` role.
    package func rule(at address: AlertAddress, for account: Account, as needed: TenantRole) throws -> AlertRule {
        try rows.tenant(address.tenant, for: account, as: needed)
        guard let rule = try find(AlertRule.self, address.id) else {
            throw TenancyRefusal.notFound("alert rule", name: address.name)
        }
        return rule
    }

    /// The topic of a rule, if its team owns it or has an application with access to it.
    package func topic(of rule: AlertRule) throws -> OwnedTopic? {
        guard let topic = try find(OwnedTopic.self, OwnedTopic.id(rule.environment, rule.terms.target)),
            topic.state != .removing
        else { return nil }
        guard topic.tenant != rule.tenant else { return topic }
        let isGranted = try all(TopicAccess.self, where: "topic", is: topic.name).contains {
            $0.environment == rule.environment && $0.application.hasPrefix("\(rule.tenant).") && $0.state != .removing
        }
        return isGranted ? topic : nil
    }

    /// The application of a rule, if it is of the rule's team.
    package func application(of rule: AlertRule) throws -> ClientApplication? {
        try find(ClientApplication.self, ClientApplication.id(rule.environment, rule.terms.target))
            .flatMap { $0.tenant == rule.tenant && $0.state != .removing ? $0 : nil }
    }

    /// A group is not checked, because it exists only once its consumers have started.
    fileprivate func checkTarget(of rule: AlertRule) throws {
        func refusal(_ reason: String, validValue: String = "") -> TenancyRefusal {
            .invalid(field: "target", "names '\(rule.terms.target)', which \(reason)", validValue: validValue)
        }
        switch rule.terms.measure {
        case .lag, .lagRecords: return
        case .refusals:
            if try application(of: rule) == nil { throw refusal("is not an application of tenant '\(rule.tenant)'") }
        case .silence, .deadLetters:
            guard let topic = try topic(of: rule) else {
                throw refusal("is not a topic that tenant '\(rule.tenant)' owns or has access to")
            }
            if rule.terms.measure == .deadLetters, let letters = topic.settings[OwnedTopic.deadLetterSetting],
                !letters.isEmpty
            {
                throw refusal("sends its dead letters to another topic: name that one", validValue: letters)
            }
        }
    }

    fileprivate func checkWebhook(of rule: AlertRule) throws {
        guard let name = rule.terms.webhook, try rows.deliveries.webhook(named: name, of: rule.tenant) == nil else {
            return
        }
        throw TenancyRefusal.invalid(
            field: "webhook", "is not the name of a webhook of tenant '\(rule.tenant)'",
            validValue: try all(Webhook.self, where: "tenant", is: rule.tenant).first?.name ?? "")
    }
}

extension Alerts<Draft> {
    package mutating func create(_ address: AlertAddress, _ edit: AlertEdit, by account: Account) throws -> AlertRule {
        try draft.tenant(address.tenant, for: account, as: .developer)
        try draft.check(isName: address.name, field: "name", example: "billing-lag")
        guard try find(AlertRule.self, address.id) == nil else {
            throw TenancyRefusal.alreadyExists("alert rule", name: address.name)
        }
        let rule = AlertRule(
            environment: address.environment, tenant: address.tenant, name: address.name, terms: try AlertTerms(edit),
            status: AlertRule.Status(unknownSince: now), changedBy: account.email, changedAt: now)
        try checkTarget(of: rule)
        try checkWebhook(of: rule)
        guard try list(of: rule.tenant, in: rule.environment).count < Self.teamCountMax else {
            throw TenancyRefusal.conflict(
                .limitReached, "tenant '\(rule.tenant)' has \(Self.teamCountMax) alert rules: delete one before")
        }
        put(rule)
        return rule
    }

    /// A rule that gets another condition or destination begins anew, and first tells the old one that it has ended.
    package mutating func edit(_ address: AlertAddress, _ edit: AlertEdit, by account: Account) throws -> AlertRule {
        let old = try rule(at: address, for: account, as: .developer)
        var rule = old
        rule.terms = try AlertTerms(edit, after: old.terms)
        guard rule.terms != old.terms else { return old }
        let isAlike = (rule.terms.measure, rule.terms.target) == (old.terms.measure, old.terms.target)
        if !isAlike { try checkTarget(of: rule) }
        if rule.terms.webhook != old.terms.webhook { try checkWebhook(of: rule) }
        if !isAlike || rule.terms.threshold != old.terms.threshold || rule.terms.webhook != old.terms.webhook {
            try withdraw(old, because: "\(account.email) has changed the rule.")
            rule.status = AlertRule.Status(unknownSince: now)
        }
        (rule.changedBy, rule.changedAt) = (account.email, now)
        put(rule)
        return rule
    }

    package mutating func delete(_ address: AlertAddress, by account: Account) throws {
        let rule = try rule(at: address, for: account, as: .developer)
        try withdraw(rule, because: "\(account.email) has deleted the rule.")
        delete(rule)
    }
}

/// Where alert rules take part in the decisions of the portal's core.
package struct AlertFeatureRules: FeatureRules {
    package let noticeHeadlines: [NoticeType: String] = [
        .alertFiring: "Alert", .alertResolved: "Alert ended", .alertUnknown: "Alert cannot be checked",
    ]

    package init() {}

    package func follow(_ event: CoreEvent, in draft: inout Draft) throws {
        guard case .tenantDeleted(let tenant) = event else { return }
        for rule in try draft.all(AlertRule.self, where: "tenant", is: tenant) { draft.delete(rule) }
    }
}
