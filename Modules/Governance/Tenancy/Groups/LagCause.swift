// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The likely reason why a group is behind, or that it is not.
package enum LagCause: Hashable, Sendable {
    case upToDate
    /// The group has committed nothing in a partition with records, or a leader does not answer.
    case unknown
    case stopped
    /// Its members lack a right, or its dead-letter topic takes no letters.
    case blocked(explanation: String)
    case rebalancing
    /// Members are running, but commit nothing in this partition.
    case stuck(topic: String, partition: Int32)
    /// One partition gets most records, and has most of the lag.
    case hotPartition(topic: String, partition: Int32)
    /// In records a second.
    case slowerThanWriters(read: Double, written: Double)
    case catchingUp(seconds: Int64)
    /// The portal has not watched long enough to know the rates.
    case behind

    /// Consumers commit every few seconds, so a group whose oldest unread record is younger than this is keeping up.
    private static let toleranceMilliseconds: Int64 = 60_000

    package init(of group: GroupStatus) {
        let isCommittingAlone = group.advancedAloneAt.map {
            group.seenAt.rawValue - $0.rawValue < GroupStatus.movingMilliseconds
        }
        if let obstacle = group.obstacles.min(by: { $0.key < $1.key }) {
            self = .blocked(explanation: obstacle.value)
        } else if ["PreparingRebalance", "CompletingRebalance"].contains(group.state) {
            // In the other types of group, members go on reading while partitions move.
            self = .rebalancing
        } else if group.lag == 0 {
            self = group.isLagKnown ? .upToDate : .unknown
        } else if group.members.isEmpty, isCommittingAlone != true || group.kind == .share {
            // Only members advance a share group, so they have come and gone between two looks.
            self = .stopped
        } else {
            self = Self.ofRunning(group)
        }
    }

    private static func ofRunning(_ group: GroupStatus) -> LagCause {
        let isMoving = ["Assigning", "Reconciling"].contains(group.state)
        if isMoving, group.lagMilliseconds >= toleranceMilliseconds { return .rebalancing }
        for topic in group.topics {
            let stuck = topic.partitions.first {
                $0.waitMilliseconds(at: group.seenAt) >= GroupStatus.movingMilliseconds
            }
            if let stuck { return .stuck(topic: topic.name, partition: stuck.index) }
        }
        guard group.lagMilliseconds >= toleranceMilliseconds else { return group.isLagKnown ? .upToDate : .unknown }
        guard let (read, written) = group.presentRates ?? group.rates else { return .behind }
        if read > written { return .catchingUp(seconds: Int64(min(Double(group.lag) / (read - written), 1e9))) }
        return hotPartition(of: group) ?? (written > 0 ? .slowerThanWriters(read: read, written: written) : .behind)
    }

    /// The partition with four fifths of the lag, if it gets over twice the records of the topic's others on average.
    private static func hotPartition(of group: GroupStatus) -> LagCause? {
        // All members of a share group can work on one partition.
        guard group.kind != .share else { return nil }
        let threshold = group.lag - group.lag / 5
        for topic in group.topics where topic.partitions.count > 1 {
            guard let worst = topic.partitions.first(where: { $0.lag ?? 0 >= threshold }) else { continue }
            let others = topic.partitions.filter { $0.index != worst.index }.map { $0.rates?.written ?? 0 }
            let usual = others.reduce(0, +) / Double(others.count)
            if worst.rates?.written ?? 0 > 2 * usual { return .hotPartition(topic: topic.name, partition: worst.index) }
        }
        return nil
    }

    /// Whether the lag will stay or grow unless somebody acts.
    package var needsAttention: Bool {
        switch self {
        case .stopped, .blocked, .stuck, .hotPartition, .slowerThanWriters: true
        case .upToDate, .unknown, .rebalancing, .catchingUp, .behind: false
        }
    }

    /// A few words, for a table.
    package var label: String {
        switch self {
        case .upToDate: "up to date"
        case .unknown: "unknown"
        case .stopped: "stopped"
        case .blocked: "blocked"
        case .rebalancing: "rebalancing"
        case .stuck: "stuck"
        case .hotPartition: "hot partition"
        case .slowerThanWriters: "too slow"
        case .catchingUp: "catching up"
        case .behind: "behind"
        }
    }

    /// The cause, and what helps.
    package var sentence: String {
        switch self {
        case .upToDate: "It keeps up with the writers."
        case .unknown: "Its lag is not known: it has committed nothing, or a partition has no leader."
        case .stopped: "It has stopped: records are waiting, and no consumer is running."
        case .blocked(let explanation): "It is blocked: \(explanation)"
        case .rebalancing:
            "It is rebalancing: a consumer has joined or left. If this lasts, look for one that restarts, or that "
                + "takes longer than max.poll.interval.ms for a batch."
        case .stuck(let topic, let partition):
            "It is stuck: its consumers run, but commit nothing in partition \(partition) of \(topic). One may be "
                + "failing on the next record."
        case .hotPartition(let topic, let partition):
            "One partition is hot: partition \(partition) of \(topic) gets far more records than the others, and has "
                + "most of the lag. More consumers will not help; keys that spread better will."
        case .slowerThanWriters(let read, let written):
            "It is slower than the writers: it reads \(Int((100 * read / written).rounded(.down))) of every 100 records "
                + "that arrive. Add consumers, up to one for each partition, or make them faster."
        case .catchingUp: "It is catching up: it reads faster than records arrive."
        case .behind: "It is behind. In half a minute the portal can tell whether it catches up."
        }
    }
}

extension GroupStatus {
    package var cause: LagCause { LagCause(of: self) }

    fileprivate var isLagKnown: Bool {
        let all = partitions
        return all.contains { $0.lag != nil } && all.allSatisfy { $0.end != nil && $0.uncommittedCount == 0 }
    }

    /// The cause of the lag, what helps, and which member blocks a rebalance.
    package var explanation: String {
        let blockers = members.filter(\.blocksRebalance)
        guard let first = blockers.first else { return causeSentence }
        let others = blockers.count > 1 ? ", and for \(blockers.count - 1) more" : ""
        return "\(causeSentence) A rebalance waits for the client \(first.clientID) at \(first.host)\(others)."
    }

    /// The cause of the lag, and what helps in this type of group.
    private var causeSentence: String {
        switch (kind, cause) {
        case (.classic, .unknown), (.consumer, .unknown): uncommittedSentence ?? cause.sentence
        case (.share, .unknown): "Its lag is not known: it has not read anything yet, or a partition has no leader."
        case (.share, .stuck(let topic, let partition)):
            "It is stuck: its consumers run, but do not finish the oldest record in partition \(partition) of "
                + "\(topic). They may keep releasing it or renewing its lock."
        case (.share, .slowerThanWriters(let read, let written)):
            "It is slower than the writers: it finishes \(Int((100 * read / written).rounded(.down))) of every 100 "
                + "records that arrive. Add consumers: a share group can have more of them than partitions."
        case (.consumer, .rebalancing):
            "Partitions are moving between its members, and wait meanwhile. If this lasts, look for a member that "
                + "does not give up its partitions because it takes long for a batch."
        default: cause.sentence
        }
    }

    private var uncommittedSentence: String? {
        for topic in topics {
            guard let partition = topic.partitions.first(where: { $0.uncommittedCount > 0 }) else { continue }
            return
                "Its lag is not known: it has never committed in partition \(partition.index) of \(topic.name), which "
                + "has records. A consumer may be failing on the first one, or may have begun after the last."
        }
        return nil
    }

    /// Records a second over the last minutes; nil until the portal has watched long enough.
    package var rates: (read: Double, written: Double)? { Self.sum(of: partitions.compactMap(\.rates)) }

    /// Records a second in about the last minute; nil until the portal has watched for half a minute, and while the
    /// cluster does not answer.
    package var presentRates: (read: Double, written: Double)? {
        isStale ? nil : Self.sum(of: topics.compactMap(\.presentRates))
    }

    private static func sum(of rates: [(read: Double, written: Double)]) -> (read: Double, written: Double)? {
        rates.isEmpty ? nil : (rates.reduce(0) { $0 + $1.read }, rates.reduce(0) { $0 + $1.written })
    }
}
