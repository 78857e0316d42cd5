// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension NoticeType {
    public static let tableLoss = Self(rawValue: "table.loss")
    public static let tableMasked = Self(rawValue: "table.masked")
}

extension LakeEntry {
    /// The loss about which an administrator has yet to decide.
    public var openLoss: MaskLoss? { head.maskLoss?.name == table.acceptedLoss ? nil : head.maskLoss }
}

// The decisions about a table's flaws, and about a mask that would delete values which only the table has.
extension Lake<Draft> {
    private static var withdrawnCountMax: Int { 1_000 }

    /// Serves a table in spite of a flaw, or lets the worker delete the values of a `MaskLoss`. The worker counts those
    /// once more, and asks again if they have become more.
    ///
    /// - Returns: Nil for a flaw.
    @discardableResult
    public mutating func acceptLoss(_ name: String, of topicName: String, in environment: String, by account: Account)
        throws -> MaskLoss?
    {
        var (topic, table) = try ownedTable(of: topicName, in: environment, for: account)
        let entry = try entry(topic.id)
        let (open, accepted) = (entry?.flaws.open.map(\.name) ?? [], entry?.flaws.accepted.map(\.name) ?? [])
        if accepted.contains(name) { return nil }
        if let head = entry?.head, open.contains(name) {
            table.acceptedFlaws = (table.acceptedFlaws ?? []) + [name]
            put(table)
            try reviewFlaws(of: head)
            return nil
        }
        guard let loss = entry?.head.maskLoss else {
            let state = open.isEmpty ? "no decision" : "a decision about \(open.joined(separator: " and "))"
            throw TenancyRefusal.conflict(.wrongState, "the table of '\(topicName)' waits for \(state)")
        }
        guard loss.name == name else {
            throw TenancyRefusal.conflict(
                .wrongState,
                "the table waits for another loss: \(loss.text(namingColumns: true)). Its name is \(loss.name)")
        }
        table.acceptedLoss = name
        put(table)
        return loss
    }

    /// Frees a table from masks that it has learned from schemas. A mask that the topic lists still applies.
    ///
    /// The table's readers then see what the brokers hide from masked readers, so the team cannot decide it alone.
    public mutating func withdraw(
        learnedMasks masks: [String], of topicName: String, in environment: String, by account: Account
    ) throws {
        guard account.isPlatformAdmin else { throw TenancyRefusal.forbidden(needs: "a platform administrator") }
        var (topic, table) = try ownedTable(of: topicName, in: environment, for: account)
        let head = try entry(topic.id)?.head
        let learned = Set(head?.maskLoss?.learnedMasks ?? []).union(head?.custody.masking.appliedLearnedMasks ?? [])
            .subtracting(topic.maskedFields)
        guard !masks.isEmpty, learned.isSuperset(of: masks) else {
            let known = learned.isEmpty ? "none" : learned.sorted().joined(separator: ", ")
            throw TenancyRefusal.conflict(
                .wrongState,
                "only masks that the table has learned after its first rows can be withdrawn, and it has \(known). "
                    + "A mask that the topic lists is removed there")
        }
        let all = Set((table.withdrawnMasks ?? []) + masks).sorted()
        guard all.count <= Self.withdrawnCountMax else {
            throw TenancyRefusal.conflict(.wrongState, "a table has at most \(Self.withdrawnCountMax) withdrawn masks")
        }
        table.withdrawnMasks = all
        put(table)
    }

    /// Nobody has asked for these masks, so the owner hears of them even if the topic still has all their values.
    mutating func tellOwner(ofLearnedMasksIn head: LakeHead, after before: LakeHead?) throws {
        let new = Set(head.custody.masking.appliedLearnedMasks).subtracting(head.maskedFields)
            .subtracting(before?.custody.masking.appliedLearnedMasks ?? [])
        guard !new.isEmpty, let topic = try find(OwnedTopic.self, OwnedTopic.id(head.environment, head.topic)) else {
            return
        }
        let text =
            "The table of \(topic.name) no longer has \(new.sorted().joined(separator: ", ")), because a schema tags "
            + "that or may have renamed a masked field. If that is wrong, a platform administrator can run "
            + "'myelin table withdraw-masks', which brings back the values that the topic still has."
        try draft.notices.announce(topic.tableNotice(.tableMasked, key: "table-masked/\(topic.id)", text))
    }

    /// Tells the owner and the platform's administrators for as long as the table waits.
    mutating func tell(ofLossIn head: LakeHead) throws {
        let key = "table-loss/\(head.id)"
        guard let loss = head.maskLoss,
            let topic = try find(OwnedTopic.self, OwnedTopic.id(head.environment, head.topic))
        else { return try draft.notices.end(key) }
        var notice = topic.tableNotice(
            .tableLoss, key: key,
            "The table of \(topic.name) is withheld: \(loss.text(namingColumns: true)). "
                + "An administrator has to accept that loss, or withdraw the mask.")
        notice.occurrence = "table-loss-\(head.id)-\(loss.since.rawValue)"
        try draft.notices.raise(notice)
        notice.audience = .platform
        try draft.notices.raise(notice)
    }
}
