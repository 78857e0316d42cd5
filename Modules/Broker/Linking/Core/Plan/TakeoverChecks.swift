// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Metadata
internal import Primitives

/// The checks of an inventory that no duty makes. They conclude from what the mirrors' leaders have said.
enum TakeoverChecks {
    static let transactions = "transactions"
    static let clients = "clients"
    static let offsets = "offsets"
    static let handovers = "handovers"
    static let earlier = "first failover"

    /// A mirror that keeps up with a busy source reaches its end far more often.
    private static let behindMillisecondsMax: Int64 = 10_000

    // MARK: While the source runs

    /// The records check of a status, which does not ask the source.
    static func checkCopying(_ progress: [Admin.MirrorPartition], in round: inout LinkRound) {
        round.checkedCount = progress.count
        RecordsVerdict.checkLink(in: &round)
        RecordsVerdict.check(progress, in: &round)
        if let row = progress.first(where: { $0.trouble == nil && $0.sourceEndOffset == nil }) {
            round.fails("", "the source has not answered for \(row.name) yet")
        }
        let behind = progress.filter { row in
            guard round.link.state == .active, row.trouble == nil, row.sourceEndOffset != nil, row.lagRecords != 0
            else { return false }
            return row.completeTime == .none || row.lagMilliseconds ?? 0 > behindMillisecondsMax
        }
        for row in behind.firstOfEachTopic {
            if let count = row.lagRecords {
                round.lags(
                    "records:\(row.topic)",
                    "\(row.name) is still copying, with \(count) offset\(count == 1 ? "" : "s") to go")
            } else {
                round.fails("records:\(row.topic)", "the lag of \(row.name) is unknown, because the source is silent")
            }
        }
    }

    /// An open transaction is no loss in a promotion: it ends at the source first, and its producer learns how.
    static func checkOpenTransactions(_ progress: [Admin.MirrorPartition], in round: inout LinkRound) {
        round.checkedCount = progress.count { $0.stableOffset != nil }
        if let row = progress.first(where: { $0.stableOffset == nil }) {
            round.lags("", row.obstacle("has no leader that could tell its transactions"))
        }
        for row in progress.filter(\.hasOpenTransaction).firstOfEachTopic {
            round.notes(
                "transaction:\(row.topic)",
                "\(row.name) has an open transaction. A promotion has a Myelin source abort it, and waits for Kafka "
                    + "to end it")
        }
    }

    /// Consumers at the source miss nothing. One that calls assign() is no member, and shows only by commits.
    static func checkConsumers(_ groups: SourceGroups, after earlier: SourceGroups?, in round: inout LinkRound) {
        round.checkedCount = groups.ids.count
        let committing = earlier.map(groups.committing) ?? []
        for id in groups.ids where groups.active.contains(id) || committing.contains(id) {
            let sign = groups.active.contains(id) ? "has members" : "has consumers that still commit"
            round.notes(
                "group:\(id)",
                "group '\(id)' \(sign) at the source. Here it reads again what they commit after the promotion",
                remedy: "Stop them first.")
        }
    }

    /// Producers at the source are no loss either: they are refused and know it.
    static func checkProducers(
        from earlier: [Admin.MirrorPartition], to later: [Admin.MirrorPartition], in round: inout LinkRound
    ) {
        let ends = Dictionary(earlier.map { ($0.name, $0.sourceEndOffset) }) { $1 }
        let written = later.filter { row in
            guard let before = ends[row.name] ?? nil, let end = row.sourceEndOffset else { return false }
            return end > before
        }
        for row in written.firstOfEachTopic {
            round.notes(
                "producers:\(row.topic)",
                "producers of '\(row.topic)' are at work at the source, and a promotion makes it refuse them")
        }
    }

    /// Finds the records that the source has beyond the offsets at which topics here have taken over.
    ///
    /// - Parameters:
    ///   - ends: The source's, now.
    ///   - progress: Of the topics whose handovers this broker's metadata may not have yet.
    static func checkHandovers(
        of topics: [LinkedTopic], against ends: [TopicPartition: Offset], _ progress: [Admin.MirrorPartition],
        isMyelin: Bool, in round: inout LinkRound
    ) {
        let link = round.link.name
        let remedy =
            isMyelin
            ? "'myelin link failback \(link)' saves them at the source."
            : "To try again, delete the link and its topics here, and create the link again."
        let bySource = Dictionary(grouping: ends, by: \.key.topic)
        let own = Dictionary(progress.map { (TopicPartition(topic: $0.topic, partition: $0.partition), $0) }) { $1 }
        for linked in topics {
            var count: Int64 = 0
            for (place, end) in bySource[linked.mirror.sourceTopic] ?? [] {
                let id = PartitionID(topic: linked.topic.id, index: place.partition)
                let row = own[TopicPartition(topic: linked.name, partition: place.partition)]
                let handover = round.image.mirrorPartition(id).handover?.end ?? row?.endOffset ?? .zero
                count = count.clampedPlus(max(end, handover).distance(from: handover))
                round.checkedCount += 1
            }
            guard count > 0 else { continue }
            round.lacks(
                "records:\(linked.name)",
                "the source has taken \(count) offset\(count == 1 ? "" : "s") of '\(linked.name)' beyond where this "
                    + "cluster has taken over", remedy: remedy)
        }
    }

    // MARK: Without the source

    /// The time up to which the mirrors have all records of the source; none if one of them cannot tell.
    static func completeTime(of progress: [Admin.MirrorPartition]) -> Timestamp {
        progress.map { $0.skippedOffsetCount > 0 ? Timestamp.none : $0.completeTime }.min() ?? Timestamp.none
    }

    /// - Parameter progress: The partitions before the takeover.
    static func checkUncopied(
        _ topics: [Admin.SwitchedTopic], _ progress: [Admin.MirrorPartition], in round: inout LinkRound
    ) {
        let age = progress.compactMap(\.lagMilliseconds).max().map { ", at least \($0 / 1_000) s ago" } ?? ""
        round.fails("", "the source may have taken records since the mirrors last had all of them\(age)")
        for topic in topics where topic.unmirroredCount > 0 {
            round.lacks(
                "records:\(topic.name)",
                "'\(topic.name)' lacks at least \(topic.unmirroredCount) of the offsets that the source has")
        }
        let stopped = progress.filter { $0.trouble?.mayPass == false }.firstOfEachTopic
        for row in stopped { round.lacks("records:\(row.topic)", row.obstacle("had stopped copying")) }
        // A leader forgets why it had stopped when the source goes away, or when an earlier attempt takes over.
        let (images, named) = (topics.compactMap { round.image.topic(named: $0.name) }, Set(stopped.map(\.topic)))
        for topic in images where !named.contains(topic.name) {
            for id in topic.partitionIDs {
                let known = round.image.continuity(of: id)
                guard let offset = known.divergence ?? (known.awaitsOperator ? known.missedDeletesStart : nil) else {
                    continue
                }
                let cause = known.divergence == nil ? "may have missed tombstones" : "differs from the source"
                round.lacks(
                    "records:\(topic.name)",
                    "\(topic.name)-\(id.index) had stopped copying at offset \(offset), where it \(cause)")
                break
            }
        }
        MirrorGaps.check(images, progress, in: &round)
        MirrorGaps.checkStarts(of: images, in: &round)
    }

    static func checkCutTransactions(
        _ topics: [Admin.SwitchedTopic], _ progress: [Admin.MirrorPartition], in round: inout LinkRound
    ) {
        round.checkedCount = progress.count
        if progress.count > 1 {
            round.fails(
                "",
                "partitions are copied independently, so a transaction may be committed in one and missing in another")
        }
        let open = Set(progress.filter { $0.hasOpenTransaction && !$0.isWritable }.map(\.topic))
        for topic in topics where topic.abortedTransactionCount > 0 || open.contains(topic.name) {
            round.lacks(
                "transaction:\(topic.name)",
                "the open transactions in '\(topic.name)' are aborted here, although the source may have committed them"
            )
        }
        let image = round.image
        let unmarked = progress.filter { row in
            guard let topic = image.topic(named: row.topic) else { return false }
            let id = PartitionID(topic: topic.id, index: row.partition)
            let end = image.mirrorPartition(id).handover?.end ?? row.highWatermark ?? .zero
            return end < image.continuity(of: id).markersEnd ?? .zero
        }
        for row in unmarked.firstOfEachTopic {
            round.lacks(
                "transaction:\(row.topic)",
                "\(row.name) has yet to copy the markers that its failback has cut, so a transaction may get none")
        }
    }

    /// - Parameter groups: Those that have a position in the mirrors here.
    static func checkCopiedOffsets(of groups: [Admin.GroupLag], in round: inout LinkRound) {
        round.fails("", "groups may have committed at the source since their offsets were last copied")
        for group in groups {
            round.lacks(
                "\(group.groupType == "share" ? "queue" : "group"):\(group.groupID)",
                "group '\(group.groupID)' reads again what it has read at the source since its offsets were last copied"
            )
        }
    }
}

extension Admin.MirrorPartition {
    var hasOpenTransaction: Bool { stableOffset != highWatermark }
}

extension [Admin.MirrorPartition] {
    fileprivate var firstOfEachTopic: Self {
        var seen: Set<String> = []
        return filter { seen.insert($0.topic).inserted }
    }
}
