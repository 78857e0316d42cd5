// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Settings

extension Lake {
    /// Why the catalog, SQL and pages must not give out a table's files now; nil if they may.
    ///
    /// - Parameters:
    ///   - region: That of the lake.
    ///   - mayRead: Whether the reader may read a top-level column.
    /// - Returns: A clause that names no field, unless it is for a reader of the table.
    public func reasonToWithhold(
        _ entry: LakeEntry, inRegion region: String?, isForReader: Bool = false,
        reading mayRead: (String) -> Bool = { _ in true }
    ) throws
        -> String?
    {
        try missingProtection(of: entry, inRegion: region, isForReader: isForReader)
            ?? entry.openFlaws.first { $0.columns?.contains(where: mayRead) ?? true }?.text(
                forTableOf: entry.topic.name)
    }

    /// Like `reasonToWithhold`, without the table's flaws.
    public func missingProtection(of entry: LakeEntry, inRegion region: String?, isForReader: Bool = false) throws
        -> String?
    {
        let (head, topic) = (entry.head, entry.topic)
        guard topic.topicID == entry.table.topicID, topic.state != .removing else { return "its topic was deleted" }
        if topic.isLeftBehind == true { return "its topic is only in the cluster from which this one has taken over" }
        if let storage = try rows.workers.storage(topic.name, in: topic.environment) { return storage.reason }
        if let obstacle = topic.obstacle(toLakeIn: region) { return obstacle }
        if head.custody[owes: .fork] || head.custody[owes: .history] {
            return "it is being moved to a new folder, after a failover or a restore. If that lasts, "
                + "'myelin table describe \(topic.name)' tells why"
        }
        guard head.metadataFile != nil || entry.isCurrentState && head.committedAt != nil else { return nil }
        if let loss = entry.openLoss {
            return "\(loss.text(namingColumns: isForReader)), so an administrator has to accept the loss \(loss.name), "
                + "or withdraw the mask"
        }
        guard FieldMask.additions(in: topic.maskedFields, to: head.maskedFields).isEmpty, !head.custody[owes: .masks]
        else {
            return "its topic has a new mask, which is not applied to its files yet"
        }
        if try head.custody[owes: .letters] || !missingLetterMasks(of: head).isEmpty {
            return "the origin of some of its dead letters has a new mask, which is not applied to its files yet"
        }
        // The rows tell of an order even while no worker runs.
        let open = try all(Erasure.self, matching: ["environment": topic.environment, "state": "open"], atMost: .max)
        let isOrdered = open.contains {
            ($0.topic == topic.name || $0.copies?.contains(topic.name) == true) && !head.erasures.contains($0.order)
        }
        if isOrdered || head.custody[owes: .erasure] || head.custody[owes: .replay] {
            return "an erasure is not applied to its files yet"
        }
        return head.custody[owes: .sweep] ? "the files that an erasure or a mask has replaced are not deleted yet" : nil
    }
}

extension OwnedTopic {
    /// Why its residency forbids a table in a lake of this region, as a clause; nil if it allows one.
    public func obstacle(toLakeIn region: String?) -> String? {
        guard let residency, Residency(residency)?.allows(region) != true else { return nil }
        return "'\(name)' has to stay in \(residency), and "
            + (region.map { "the lake is in \($0)" } ?? "the lake has no region (myelin.lake.region.name)")
    }
}
