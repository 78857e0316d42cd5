// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
package import Text

package struct NewAlert: APIBody {
    package var name: String
    package var measure: AlertMeasure
    /// The consumer group, topic or application.
    package var target: String
    /// A duration such as `10m` for `lag` and `silence`, and otherwise a whole number. Absent: the measure's usual one.
    package var threshold: String?
    /// For how long the measure has to stay above the threshold. Absent: `0s`.
    package var duration: String?
    /// The name of a webhook of the tenant. Absent: the tenant's people, and its webhooks that take alerts.
    package var webhook: String?

    package init(name: String, measure: AlertMeasure, target: String, _ rest: AlertEdit) {
        (self.name, self.measure, self.target) = (name, measure, target)
        (threshold, duration, webhook) = (rest.threshold, rest.duration, rest.webhook)
    }

    package var edit: AlertEdit {
        AlertEdit(measure: measure, target: target, threshold: threshold, duration: duration, webhook: webhook)
    }

    package static let example = NewAlert(name: "billing-lag", measure: .lag, target: "payments.billing", .example)
    package static let rules: [String: JSONValue] = ["name": .name, "target": .text(255)]
}

/// What is absent stays as it is. An empty `webhook` stands for the tenant's people.
package struct AlertEdit: APIBody {
    package var measure: AlertMeasure?
    package var target, threshold, duration, webhook: String?

    package init(
        measure: AlertMeasure? = nil, target: String? = nil, threshold: String? = nil, duration: String? = nil,
        webhook: String? = nil
    ) {
        (self.measure, self.target) = (measure, target)
        (self.threshold, self.duration, self.webhook) = (threshold, duration, webhook)
    }

    package static let example = AlertEdit(
        measure: .lag, target: "payments.billing", threshold: "10m", duration: "5m", webhook: "on-call")
    package static let rules: [String: JSONValue] = ["target": .text(255)]
}

package struct AlertView: APIBody {
    package enum State: String, Choice, Codable {
        case ok
        /// The measure is above the threshold, but not yet for the rule's duration.
        case pending
        case firing, unknown
    }

    package var name, tenant, environment: String
    package var measure: AlertMeasure
    package var target, threshold, duration: String
    package var webhook: String?
    /// When it fires, as a clause.
    package var condition: String
    package var state: State
    /// When it began to fire.
    package var firingSince: Moment?
    /// Milliseconds for `lag` and `silence`, and otherwise a count; absent while it is unknown.
    package var value: Int64?
    /// Why the measure is unknown, and whether the webhook is gone.
    package var problem: String?
    package var changedBy: String
    package var changedAt: Moment

    package var fullName: String { "\(tenant).\(name)" }

    package static let example = AlertView(
        name: "billing-lag", tenant: "payments", environment: "production", measure: .lag, target: "payments.billing",
        threshold: "10m", duration: "5m", webhook: "on-call",
        condition: "consumer group 'payments.billing' is more than 10m behind", state: .firing, firingSince: .example,
        value: 780_000, problem: "A partition that the group reads has no leader.", changedBy: "ada@example.com",
        changedAt: .example)
    package static let schemaName = "AlertRule"
}

extension AlertView {
    package init(_ rule: AlertRule, _ reading: AlertReading, hasWebhook: Bool) {
        let (terms, obstacle) = (rule.terms, reading.obstacle(to: rule.terms))
        let isFiring = rule.status.firingSince != nil && reading.problem != .gone
        let lost = terms.webhook.flatMap {
            hasWebhook ? nil : "The webhook '\($0)' is gone, so it tells the team's people."
        }
        let problems = [obstacle, lost].compactMap(\.self)
        self.init(
            name: rule.name, tenant: rule.tenant, environment: rule.environment, measure: terms.measure,
            target: terms.target, threshold: terms.thresholdText, duration: terms.durationText, webhook: terms.webhook,
            condition: terms.condition,
            state: isFiring ? .firing : obstacle != nil ? .unknown : reading.isAbove(terms) ? .pending : .ok,
            firingSince: isFiring ? rule.status.firingSince.map(Moment.init) : nil,
            value: obstacle == nil ? reading.value : nil,
            problem: problems.isEmpty ? nil : problems.joined(separator: " "), changedBy: rule.changedBy,
            changedAt: Moment(rule.changedAt))
    }
}
