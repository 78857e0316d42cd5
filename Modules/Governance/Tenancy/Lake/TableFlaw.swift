// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// Why the answers from a table are known to be wrong. The table is withheld until that is repaired, or until an
/// administrator of its team accepts the flaw by its name.
///
/// - SeeAlso: docs/reference/tables.md
public struct TableFlaw: Hashable, Sendable {
    /// Missing records give it a new name each time, so that accepting one gap accepts no later one.
    public let name: String
    /// A clause and a sentence. Neither names a column.
    public let problem, remedy: String
    /// False if only the current state has it.
    public var concernsHistory = false
    /// The top-level columns that it concerns; nil for the whole table. A query of other columns is exact.
    public let columns: Set<String>?

    init(_ kind: String, on occasion: String? = nil, in columns: Set<String>? = nil, _ problem: String, remedy: String)
    {
        self.columns = columns
        name = occasion.map { "\(kind):\(fingerprint(of: $0.utf8).prefix(8))" } ?? kind
        self.problem = problem
        self.remedy = remedy
    }

    /// A clause and two sentences, without the last full stop.
    public func text(forTableOf topic: String) -> String {
        "\(problem). \(remedy) To use it as it is, an administrator of the team can run "
            + "'myelin table accept-loss \(topic) \(name)'"
    }
}

extension LakeHead {
    static let refillFlawName = "refill"

    /// Those of the history, which its current state mostly shares.
    var historyFlaws: [TableFlaw] {
        var flaws = gapFlaws(after: nil) + columnFlaws
        for place in flaws.indices { flaws[place].concernsHistory = true }
        return flaws
    }

    /// Those of the current state; none while it is being computed.
    var stateFlaws: [TableFlaw] {
        guard let state = current, state.completeUntil != nil else { return [] }
        let unrepaired = (gapFlaws(after: state.wholeSince) + columnFlaws).map(\.name)
        var flaws = historyFlaws.filter { unrepaired.contains($0.name) }
        if let time = lacksRecordsBefore, time >= state.wholeSince ?? time {
            flaws.append(
                TableFlaw(
                    "beginning", on: "\(time.rawValue)",
                    "it lacks the keys whose latest records were deleted before the state began",
                    remedy: "Take a new snapshot that is not incremental, or have the producer send all keys again."))
        }
        if state.incompleteCount > 0 {
            flaws.append(
                TableFlaw(
                    "unsent-values",
                    "rows have Debezium's placeholder for a value that was never sent (\(state.incompleteCount))",
                    remedy: "Set REPLICA IDENTITY FULL, and take a new snapshot."))
        }
        return flaws + (state.doubts?.flaws ?? [])
    }

    var flaws: [TableFlaw] { historyFlaws + stateFlaws.filter { !$0.concernsHistory } }

    private var columnFlaws: [TableFlaw] {
        let split = splitColumns.map { splits in
            TableFlaw(
                "split", on: splits.joined().joined(separator: "\n"), in: columnsWithSplits,
                "a field has several types, so a query of one of its columns misses the values of the others",
                remedy: "Rebuild the table, or have its readers combine those columns with coalesce.")
        }
        let refill = custody.masking.refillFrom.map { _ in
            TableFlaw(
                Self.refillFlawName, "rows may lack values that a former mask has removed",
                remedy: "Wait until its worker has read those records again.")
        }
        return [split, refill].compactMap(\.self)
    }

    /// - Parameter time: Leaves out a kind of gap if all gaps of that kind are older.
    private func gapFlaws(after time: Timestamp?) -> [TableFlaw] {
        func isOpen(_ gap: Gap) -> Bool { gap.at >= time ?? gap.at }
        var flaws: [TableFlaw] = []
        let whole = gaps.filter { !$0.isCompacted }
        // A fork has the latest gaps of its origin, and not their sum.
        let count = max(missingCount ?? 0, whole.clampedSum { $0.to - $0.from })
        if count > 0, let last = whole.last ?? gaps.first, isOpen(last) {
            flaws.append(
                TableFlaw(
                    "gap", on: "\(last.partition) \(last.to) \(last.at.rawValue)",
                    "it lacks \(Wording.count(count, "offset")) that left the topic before they were read",
                    remedy: "Raise the topic's retention, so that this does not happen again."))
        }
        if let last = gaps.last(where: \.isCompacted), isOpen(last) {
            flaws.append(
                TableFlaw(
                    "deletions", on: "\(last.partition) \(last.to) \(last.at.rawValue)",
                    "it was behind for longer than delete.retention.ms, so compaction may have removed deletions before "
                        + "they were read, and deleted keys may look present",
                    remedy: "Raise that setting, and rebuild the table."))
        }
        return flaws
    }
}

extension LakeEntry {
    /// The flaws for which the table that this entry serves is withheld.
    public var openFlaws: [TableFlaw] { unaccepted(isCurrentState ? head.stateFlaws : head.historyFlaws) }

    /// The flaws of the table and of its current state that nobody has accepted, and those that somebody has.
    public var flaws: (open: [TableFlaw], accepted: [TableFlaw]) {
        let all = table.current == true ? head.flaws : head.historyFlaws
        let open = unaccepted(all)
        return (open, all.filter { !open.contains($0) })
    }

    private func unaccepted(_ flaws: [TableFlaw]) -> [TableFlaw] {
        flaws.filter { table.acceptedFlaws?.contains($0.name) != true }
    }
}

extension Lake<Draft> {
    /// Tells the owner for as long as a flaw is open. An acceptance ends with its flaw, so a relapse needs a new one.
    mutating func reviewFlaws(of head: LakeHead) throws {
        let key = "table-gap/\(OwnedTopic.id(head.environment, head.topic))"
        guard head.state != .dropped, var entry = try entry(OwnedTopic.id(head.environment, head.topic)),
            entry.head.id == head.id
        else { return try draft.notices.end(key) }
        // The flaws of a state are unknown while it is computed again.
        if head.current == nil || head.current?.completeUntil != nil {
            let kept = entry.flaws.accepted.map(\.name)
            if kept.count != entry.table.acceptedFlaws?.count ?? 0 {
                entry.table.acceptedFlaws = kept.isEmpty ? nil : kept
                put(entry.table)
            }
        }
        guard let flaw = entry.flaws.open.first(where: { $0.name != LakeHead.refillFlawName }) else {
            return try draft.notices.end(key)
        }
        let name = flaw.concernsHistory ? entry.table.fullName : entry.table.currentName
        var notice = entry.topic.tableNotice(
            .tableGap, key: key, "The table \(name) is withheld: \(flaw.text(forTableOf: head.topic)).")
        // A table that stays behind its topic's retention has a new gap in each commit, which is delivered only once.
        let told = try all(Notice.self, where: "key", is: key).first(where: \.isCondition)
        notice.occurrence = told?.occurrence ?? "table-gap-\(head.id)-\(now.rawValue)"
        try draft.notices.raise(notice)
    }
}
