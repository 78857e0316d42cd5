// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Tenancy

/// What one portal knows of a rule's measure.
///
/// Samples are late and may be partial, so the proof of a value and the proof that it is no higher each have a time.
package struct AlertReading: Sendable {
    package enum Problem: Equatable, Sendable {
        /// This portal has no sample, which another one may have.
        case unread
        /// The cluster has answered, and cannot tell.
        case unmeasurable(String)
        /// The target does not exist, or the team may not see it. Nothing tells the two apart.
        case gone
    }

    /// The measure was at least this at the time `at`.
    package var value: Int64?
    var at: Timestamp
    /// The measure was no higher than `value` at this time.
    var exactAt: Timestamp?
    var problem: Problem?
    /// Sentences about the cause, which the team may read.
    package var detail = ""

    package init(_ value: Int64, at: Timestamp, exactAt: Timestamp?, detail: String = "") {
        (self.value, self.at, self.exactAt, self.detail) = (value, at, exactAt, detail)
    }

    /// The value is only a part of the whole, for this reason.
    package mutating func noteGap(_ reason: String) { (problem, exactAt) = (.unmeasurable(reason), nil) }

    package init(_ problem: Problem, at: Timestamp) { (self.problem, self.at) = (problem, at) }

    func isAbove(_ terms: AlertTerms) -> Bool { value ?? .min > terms.threshold }

    /// Why it is unknown whether the measure is above the threshold; nil if that is known.
    func obstacle(to terms: AlertTerms) -> String? {
        switch isAbove(terms) ? nil : problem {
        case nil: nil
        case .unread: "The portal has no current sample from the cluster."
        case .unmeasurable(let reason): reason
        case .gone: "The \(terms.measure.targetNoun) '\(terms.target)' does not exist, or the team may not see it."
        }
    }
}

extension Alerts {
    /// Twice the longest pause of the job that samples the groups.
    private static var sampleAgeMillisecondsMax: Int64 { 120_000 }

    /// The lag of a rule's group. That of another team's group counts only in the topics of the rule's team.
    ///
    /// - Parameter isMissing: Whether the cluster has said that there is no such group.
    package func lag(of rule: AlertRule, in sample: GroupStatus?, isMissing: Bool, at now: Timestamp) throws
        -> AlertReading
    {
        guard var group = sample, !group.isStale, now.rawValue - group.seenAt.rawValue < Self.sampleAgeMillisecondsMax
        else { return AlertReading(isMissing ? .gone : .unread, at: now) }
        let seenAt = group.seenAt
        if try rows.groups.tenant(ofGroup: group.name, in: rule.environment) != rule.tenant {
            let own = try group.topics.map(\.name).filter {
                try find(OwnedTopic.self, OwnedTopic.id(rule.environment, $0))?.tenant == rule.tenant
            }
            guard !own.isEmpty else { return AlertReading(.gone, at: seenAt) }
            group = group.limited(to: Set(own))
        }
        let (partitions, isTime) = (group.partitions, rule.terms.measure.isTime)
        // Producers set the timestamps, so the time without a commit counts too. A portal that has just started knows
        // that time only once it has seen a commit.
        let wait = partitions.map { $0.waitMilliseconds(at: seenAt) }.max() ?? 0
        var reading = AlertReading(
            isTime ? max(group.lagMilliseconds, wait) : group.lag, at: seenAt,
            exactAt: !isTime || group.isMoving ? seenAt : nil,
            detail: group.cause.needsAttention ? group.explanation : "")
        if partitions.isEmpty || partitions.contains(where: { $0.uncommittedCount > 0 }) {
            reading.noteGap("The group has not committed in every partition that has records.")
        } else if partitions.contains(where: { $0.end == nil }) {
            reading.noteGap("A partition that the group reads has no leader.")
        } else if isTime, partitions.contains(where: { $0.lag ?? 0 > 0 && $0.lagMilliseconds == nil }) {
            reading.noteGap("The age of the group's next record cannot be read.")
        }
        return reading
    }
}
