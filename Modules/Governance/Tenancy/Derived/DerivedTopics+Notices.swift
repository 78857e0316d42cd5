// SPDX-License-Identifier: Apache-2.0

extension NoticeType {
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
                path: "/teams/\(derived.tenant)/derived-topics/\(derived.name)?environment=\(derived.environment)"))
    }
}

extension DerivedTopic {
    public var noticeKey: String { "derived/\(id)" }
}
