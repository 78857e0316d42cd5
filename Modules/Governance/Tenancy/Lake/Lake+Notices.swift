// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension NoticeType {
    public static let tableTroubled = Self(rawValue: "table.troubled")
    public static let tableRecovered = Self(rawValue: "table.recovered")
    public static let tableGap = Self(rawValue: "table.gap")
    public static let tableOnlyCopy = Self(rawValue: "table.only-copy")
    public static let tableFollowsFork = Self(rawValue: "table.follows-fork")
    public static let tableSplit = Self(rawValue: "table.split")
}

extension LakeEntry {
    /// Longer than a worker's restart, or a takeover by another one.
    private static let absenceMilliseconds: Int64 = 60_000

    /// The head's state and its reason, unless its worker is gone, which cannot say so itself.
    public func standing(at now: Timestamp) -> (state: LakeHead.State, reason: String?) {
        let expected = lease.map { $0.seenAt.advanced(byMilliseconds: $0.leaseMilliseconds) }
        let since = [expected, head.createdAt, head.committedAt, completeUntil].compactMap(\.self).max() ?? now
        guard now > since.advanced(byMilliseconds: Self.absenceMilliseconds) else { return (head.state, head.reason) }
        return (.stopped, "No lake worker takes care of it: an operator has to start myelin-lake.")
    }
}

extension Lake<Draft> {
    /// Begins the key of a table's notices, which ends with the id of its topic's row.
    public static var noticePrefix: String { "table/" }

    /// Tells the owner that a table is stopped or behind, or that it has recovered from that.
    ///
    /// - Parameter topicRow: The id of the `OwnedTopic`.
    public mutating func tellOwner(about topicRow: String) throws {
        let key = Self.noticePrefix + topicRow
        guard let entry = try entry(topicRow) else { return try draft.notices.end(key) }
        let (state, reason) = entry.standing(at: now)
        let told = try all(Notice.self, where: "key", is: key).first(where: \.isCondition)
        let what = "The table \(entry.table.fullName)"
        if state == .stopped || state == .behind {
            let text = "\(what) \(state == .stopped ? "has stopped" : "is behind"). \(reason ?? "")"
            var notice = entry.topic.tableNotice(
                .tableTroubled, key: key, reason == nil ? String(text.dropLast()) : text)
            // A table that was only behind and then stops is delivered again.
            let isKnown = state == .behind || told?.occurrence?.hasPrefix("table-stopped") == true
            notice.occurrence = (isKnown ? told?.occurrence : nil) ?? "table-\(state)-\(entry.head.id)-\(now.rawValue)"
            try draft.notices.raise(notice)
        } else if told != nil {
            try draft.notices.end(key)
            try draft.notices.announce(entry.topic.tableNotice(.tableRecovered, key: key, "\(what) has recovered."))
        }
    }

    mutating func tellOwner(ofSplits splits: [[String]], in head: LakeHead) throws {
        guard let first = splits.first,
            let topic = try find(OwnedTopic.self, OwnedTopic.id(head.environment, head.topic))
        else { return }
        let text =
            "The table of \(topic.name) has a split column. \(LakeHead.warning(aboutSplit: first))"
            + (splits.count > 1 ? " Its page lists further such fields." : "")
        try draft.notices.announce(topic.tableNotice(.tableSplit, key: "table-split/\(topic.id)", text))
    }

    mutating func tellOwner(ofLostRowsIn head: LakeHead) throws {
        guard let warning = head.lostRowsWarning,
            let topic = try find(OwnedTopic.self, OwnedTopic.id(head.environment, head.topic))
        else { return }
        let text = "The table of \(topic.name) may be the only copy of some records. \(warning)"
        try draft.notices.announce(topic.tableNotice(.tableOnlyCopy, key: "table-only-copy/\(topic.id)", text))
    }

    /// Nothing in the lake tells the fork of a real recovery from that of a drill, so a person has to.
    mutating func tellOwner(ofFollowedForkIn head: LakeHead, after before: LakeHead?) throws {
        guard let heritage = head.custody.heritage, let bypassed = heritage.bypassedFolder,
            heritage.folder != before?.custody.heritage?.folder,
            let topic = try find(OwnedTopic.self, OwnedTopic.id(head.environment, head.topic))
        else { return }
        let text =
            "The table of \(topic.name) continues from \(heritage.folder), which an earlier restore or failover wrote. "
            + "If that was a drill, the table has the drill's records and lacks what the drill deleted. In that case, "
            + "ask an operator to keep \(bypassed), which has the original rows."
        try draft.notices.announce(topic.tableNotice(.tableFollowsFork, key: "table-follows-fork/\(topic.id)", text))
    }
}

extension OwnedTopic {
    func tableNotice(_ type: NoticeType, key: String, _ text: String) -> Notice {
        Notice(
            type, key: key, to: tenant.isEmpty ? .platform : .team(tenant), about: name, text: text,
            path: "/topics/\(name)/table?environment=\(environment)", topic: Notice.Topic(self))
    }
}
