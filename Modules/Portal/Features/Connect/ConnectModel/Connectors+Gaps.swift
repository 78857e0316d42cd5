// SPDX-License-Identifier: Apache-2.0

package import Primitives
public import Tenancy

// Why rows may be missing although the worker reports no failure.
extension Connectors {
    func gaps(of connector: Connector) throws -> [String] {
        var gaps: [String] = []
        if try needsKey(connector) { gaps.append("Its key has ended, so it copies nothing until you save it again.") }
        if let loss = connector.openLoss {
            gaps.append(
                "\(loss.text) Reset its offsets to read all rows again, or save it and accept '\(loss.name)'.")
        }
        if connector.lacksSnapshot == true {
            gaps.append(
                "What it captures was changed after its start, so existing rows may be missing. Reset its offsets to "
                    + "read all rows again.")
        }
        return gaps
    }

    func needsKey(_ connector: Connector) throws -> Bool {
        try connector.wasGivenKey && find(ClientApplication.self, connector.id)?.keys.isEmpty == true
    }
}

extension Connectors<Draft> {
    /// Longer than a healthy worker takes to list or reset offsets.
    private static var holdMilliseconds: Int64 { 120_000 }

    /// Marks the sources that have written to another cluster before, and tells the team of all gaps.
    ///
    /// - Parameter life: Of the environment's cluster; empty if it is unknown.
    public mutating func noteGaps(on worker: ConnectWorker, inCluster life: String) throws {
        for var connector in try list(of: worker.tenant, in: worker.environment) where !connector.isBusy(at: now) {
            if connector.direction == .source, !life.isEmpty, connector.clusterLife != life {
                if connector.clusterLife != nil { connector.lostAt = now }
                connector.clusterLife = life
                put(connector)
            }
            try tellOfGaps(of: connector)
        }
    }

    /// A restore of data folders and an unclean election keep the cluster's life, so they are reported by topic.
    ///
    /// - Parameter time: Of the loss, which may be reported repeatedly.
    package mutating func noteLostRecords(of topic: OwnedTopic, at time: Timestamp) throws {
        for var source in try list(of: topic.tenant, in: topic.environment) where source.direction == .source {
            let written = try status(of: source)?.topics ?? []
            guard written.contains(topic.name) || topic.name.hasPrefix("\(source.topicPrefix).") else { continue }
            if time <= (source.lostAt ?? source.createdAt) { continue }
            source.lostAt = time
            put(source)
        }
    }

    /// Takes up a loss that a lake worker has found. That process has no features, and only notes it in the head.
    ///
    /// A dropped head counts too, because the topic still lacks the records after its table is switched off.
    package mutating func noteLostRows(in head: LakeHead) throws {
        guard let time = head.lostRows?.ranges.map(\.at).max(),
            let topic = try find(OwnedTopic.self, OwnedTopic.id(head.environment, head.topic))
        else { return }
        try noteLostRecords(of: topic, at: time)
    }

    private mutating func tellOfGaps(of connector: Connector) throws {
        var texts = try gaps(of: connector)
        if [.offsets, .reset].contains(connector.hold), let cause = connector.holdCause,
            connector.changedAt.advanced(byMilliseconds: Self.holdMilliseconds) <= now
        {
            texts.append(cause)
        }
        guard !texts.isEmpty else { return try draft.notices.end(connector.gapNoticeKey) }
        var notice = Notice(
            .connectorGap, key: connector.gapNoticeKey, to: .team(connector.tenant), about: connector.name,
            text: "Connector '\(connector.name)' may miss rows. \(texts.joined(separator: " "))",
            path: "/teams/\(connector.tenant)/connectors/\(connector.name)?environment=\(connector.environment)")
        notice.occurrence = fingerprint(of: texts.joined().utf8)
        try draft.notices.raise(notice)
    }
}

extension Connector {
    var gapNoticeKey: String { "connector-gap/\(id)" }
}
