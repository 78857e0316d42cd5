// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import Tenancy

extension NoticeType {
    package static let alertFiring = Self(rawValue: "alert.firing")
    package static let alertResolved = Self(rawValue: "alert.resolved")
    package static let alertUnknown = Self(rawValue: "alert.unknown")
}

extension Alerts<Draft> {
    /// Longer than an election, or the first start of a consumer.
    private static var patienceMilliseconds: Int64 { 300_000 }

    /// Begins or ends a rule's alert. It changes no row unless the reading has news.
    ///
    /// - Parameters:
    ///   - measured: The rule as it was before the reading. If it has changed since, nothing is done.
    ///   - path: The page of the rule's target.
    package mutating func judge(_ measured: AlertRule, by reading: AlertReading, path: String) throws {
        guard var rule = try find(AlertRule.self, measured.id), rule == measured else { return }
        if let problem = reading.obstacle(to: rule.terms) {
            try note(problem, of: &rule, by: reading)
        } else {
            try follow(reading, of: &rule, path: path)
        }
        guard rule != measured else { return }
        rule.status.changedAt = now
        put(rule)
    }

    /// Takes a rule's notices away, and tells that its alert has ended.
    mutating func withdraw(_ rule: AlertRule, because reason: String, path: String? = nil) throws {
        try draft.notices.end(rule.unknownKey)
        guard rule.status.firingSince != nil else { return }
        let page = path ?? "/alerts?environment=\(rule.environment)"
        try draft.notices.announce(rule.notice(.alertResolved, key: rule.noticeKey, reason, path: page))
    }

    private mutating func follow(_ reading: AlertReading, of rule: inout AlertRule, path: String) throws {
        let (terms, changedAt) = (rule.terms, rule.status.changedAt)
        let isAbove = reading.isAbove(terms)
        guard (isAbove ? reading.at : reading.exactAt ?? reading.at) > changedAt else { return }
        if rule.status.toldProblem != nil { try draft.notices.end(rule.unknownKey) }
        (rule.status.unknownSince, rule.status.toldProblem) = (nil, nil)
        if !isAbove, reading.exactAt != nil {
            if rule.status.firingSince != nil {
                try withdraw(rule, because: "The alert has ended. It fires when \(terms.condition).", path: path)
            }
            (rule.status.aboveSince, rule.status.firingSince) = (nil, nil)
            return
        }
        if isAbove { rule.status.aboveSince = rule.status.aboveSince ?? reading.at }
        let isNew = rule.status.firingSince == nil
        if isNew {
            guard isAbove, let since = rule.status.aboveSince,
                reading.at.rawValue - since.rawValue >= terms.durationMilliseconds
            else { return }
            rule.status.firingSince = now
        } else if try all(Notice.self, where: "key", is: rule.noticeKey).contains(where: \.isCondition) {
            return
        }
        // A notice that has expired, or has given way to that of a missing target, comes back without a delivery.
        let text = terms.condition.prefix(1).uppercased() + terms.condition.dropFirst() + "."
        let notice = rule.notice(
            .alertFiring, key: rule.noticeKey, reading.detail.isEmpty ? text : "\(text) \(reading.detail)", path: path)
        try draft.notices.raise(notice, delivering: isNew)
    }

    /// An alert goes on while its measure is unknown, but no notice leads to a target that is gone.
    private mutating func note(_ problem: String, of rule: inout AlertRule, by reading: AlertReading) throws {
        guard reading.problem != .unread, reading.at > rule.status.changedAt else { return }
        let (isGone, isTold) = (reading.problem == .gone, rule.status.toldProblem != nil)
        let isDue = rule.status.unknownSince.map { now.rawValue - $0.rawValue >= Self.patienceMilliseconds } ?? isGone
        rule.status.unknownSince = rule.status.unknownSince ?? now
        if rule.status.firingSince == nil, isDue { rule.status.aboveSince = nil }
        guard isDue || isTold, rule.status.toldProblem != problem else { return }
        rule.status.toldProblem = problem
        if isGone, rule.status.firingSince != nil { try draft.notices.end(rule.noticeKey) }
        let page = "/teams/\(rule.tenant)/alerts/\(rule.name)?environment=\(rule.environment)"
        try draft.notices.raise(
            rule.notice(.alertUnknown, key: rule.unknownKey, problem, path: page), delivering: !isTold)
    }
}

extension AlertRule {
    fileprivate var noticeKey: String { "alert/\(id)" }
    fileprivate var unknownKey: String { "alert-unknown/\(id)" }

    fileprivate func notice(_ type: NoticeType, key: String, _ text: String, path: String) -> Notice {
        var notice = Notice(type, key: key, to: .team(tenant), about: fullName, text: text, path: path)
        notice.webhook = terms.webhook
        return notice
    }
}
