// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Counts the transfers of one shard, by topic and user.
public struct TransferMeter: Sendable {
    private struct Key: Hashable {
        let topic: TopicID
        let principal: String
    }

    /// 2⁶⁴ divided by the golden ratio. Its multiples spread evenly, whatever rhythm the requests have.
    private static let phaseStep: UInt64 = 0x9e37_79b9_7f4a_7c15

    private var facts: [TransferFact] = []
    private var indexes: [Key: Int] = [:]
    /// Spares most batches the lookup.
    private var latest: (key: Key, index: Int)?
    private var phase: UInt64 = 0

    public init() {}

    /// - Parameter name: Gives the topic's name, or nil if the topic is gone.
    public mutating func count(
        for topic: TopicID, principal: String, name: () -> String?, _ change: (inout Transfers) -> Void
    ) {
        let key = Key(topic: topic, principal: principal)
        if let latest, latest.key == key { return change(&facts[latest.index].transfers) }
        let index = indexes[key] ?? facts.count
        if index == facts.count {
            guard let name = name() else { return }
            facts.append(TransferFact(MeteredTopic(name, topic), principal: principal))
            indexes[key] = index
        }
        latest = (key, index)
        change(&facts[index].transfers)
    }

    /// The topic that pays for one request for an object with these parts; nil if they have no bytes.
    ///
    /// The topics take turns in proportion to their bytes, so the counts stay whole and add up to the store's own.
    public mutating func payer(among parts: [(topic: TopicID, byteCount: Int)]) -> TopicID? {
        phase &+= Self.phaseStep
        let total = parts.reduce(0) { $0 + $1.byteCount }
        var position = Int(phase.multipliedFullWidth(by: UInt64(total)).high)
        for part in parts {
            if position < part.byteCount { return part.topic }
            position -= part.byteCount
        }
        return nil
    }

    /// Moves what was counted into `sheet`.
    ///
    /// - Parameter hasSeveralRacks: In a cluster of one rack, a client has no reason to name its own.
    public mutating func drain(into sheet: inout FactSheet, hasSeveralRacks: Bool) {
        for var fact in facts where MeteredTopic.isMetered(fact.topic.name) {
            if !hasSeveralRacks {
                fact.transfers.unknownRackInByteCount = 0
                fact.transfers.unknownRackOutByteCount = 0
            }
            if !fact.transfers.isEmpty { sheet.transfers.append(fact) }
        }
        facts = []
        indexes = [:]
        latest = nil
    }
}
