// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension NoticeType {
    public static let derivedFailing = Self(rawValue: "derived.failing")
    public static let derivedStopped = Self(rawValue: "derived.stopped")
}

extension DerivedTopics<Draft> {
    /// Tells the team why a derived topic does not run.
    public mutating func tell(of derived: DerivedTopic, haltedBy cause: String) throws {
        guard try find(DerivedTopic.self, derived.id) != nil else { return }
        try draft.notices.raise(
            Notice(
                .derivedStopped, key: derived.noticeKey, to: .team(derived.tenant), about: derived.topic,
                text: "Derived topic '\(derived.topic)' does not run. \(cause)",
                path: derived.path))
    }

    /// Stores how a derived topic advances, and tells the team if it runs without getting its work done.
    ///
    /// - Parameter group: Its consumer group, if the portal has read that.
    package mutating func judge(_ id: String, by group: GroupStatus?) throws {
        guard let derived = try find(DerivedTopic.self, id) else { return }
        let condition = try condition(of: derived, at: now)
        let isRunning = condition.state == .running
        let measured = isRunning ? group.flatMap { FlowProgress(of: $0, runningSince: derived.changedAt) } : .steady
        _ = try changeStatus(of: derived) { status in
            let progress = (status.progress ?? .steady).followed(by: measured)
            status.progress = progress == .steady ? nil : progress
        }
        try draft.notices.tell(
            of: isRunning ? health(of: derived, in: condition) : nil,
            by: Notice(
                .derivedFailing, key: derived.healthNoticeKey, to: .team(derived.tenant), about: derived.topic,
                text: "Derived topic '\(derived.topic)'", path: derived.path))
    }

    /// Whether `judge` could change anything. It reads few rows, so a job can ask about all derived topics.
    package func needsJudging(_ derived: DerivedTopic, by group: GroupStatus?, told: Set<String>) throws -> Bool {
        let status = try status(of: derived)
        let measured = group.flatMap { FlowProgress(of: $0, runningSince: derived.changedAt) } ?? .steady
        return status.outcomes?.isFailing == true || status.progress != nil || measured != .steady && !derived.isPaused
            || told.contains(derived.healthNoticeKey)
    }
}

extension DerivedTopic {
    public var noticeKey: String { "derived/\(id)" }
    var healthNoticeKey: String { "derived-health/\(id)" }

    fileprivate var path: String { "/teams/\(tenant)/derived-topics/\(name)?environment=\(environment)" }
}
