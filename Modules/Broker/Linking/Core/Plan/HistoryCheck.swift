// SPDX-License-Identifier: Apache-2.0

internal import Metadata
package import Primitives

/// What a former source would lose by becoming the mirror of its successor.
package enum HistoryCheck {
    static let name = "history"
    /// The check for the groups that have read what a failback cuts.
    static let positions = "positions"
    /// They decide how long a record stays.
    static let settings = ["cleanup.policy", "min.compaction.lag.ms", "retention.bytes", "retention.ms"]

    /// One topic at the two ends of a link.
    package struct Pair: Sendable {
        /// In the cluster that plans, and in the other.
        let name, otherName: String
        /// By partition, where the former source's log is cut. Empty if it ends where its successor has taken over.
        package var cuts: [Offset] = []
        package var isCopiedAnew = false
        /// The successor's settings that replace those of the former source.
        package var travelling: Set<String> = []
        /// What the link back sets on the former source's topic, whatever the successor has.
        package var imposed: [String: String] = [:]

        package init(_ name: String, _ otherName: String) { (self.name, self.otherName) = (name, otherName) }
    }

    /// What one cluster has of a topic.
    package struct Side: Sendable {
        /// The offsets that each partition has.
        package var ranges: [PartitionIndex: Range<Offset>] = [:]
        /// The effective values of `settings`.
        package var settings: [String: String] = [:]
        /// Why some of that is missing.
        package var fault: String?

        package init() {}
    }

    /// The committed offsets of groups, under the topics' names in the cluster that plans.
    package typealias Positions = [String: [TopicPartition: Offset]]

    package static func check(_ pair: Pair, former: Side, successor: Side, in round: inout LinkRound) {
        round.checkedCount += 1
        let resource = "history:\(pair.name)"
        if let fault = former.fault ?? successor.fault {
            return round.fails("topic:\(pair.name)", "the history of '\(pair.name)' cannot be compared: \(fault)")
        }
        guard former.ranges.values.contains(where: { !$0.isEmpty }) else { return }
        let count = former.ranges.reduce(Int64(0)) { count, own in
            let start = successor.ranges[own.key]?.lowerBound ?? .zero
            return count.clampedPlus(max(0, min(start, own.value.upperBound).distance(from: own.value.lowerBound)))
        }
        if count > 0, pair.isCopiedAnew {
            round.lacks(
                resource,
                "the former source copies '\(pair.name)' again, and the records at \(count) older offsets, which its "
                    + "successor lacks, move to '\(Mirror.unmirroredName(of: pair.name))'")
        }
        for name in settings where pair.travelling.contains(name) || pair.imposed[name] != nil {
            guard let old = former.settings[name], let new = pair.imposed[name] ?? successor.settings[name],
                keepsLess(new, than: old, name, policy: former.settings["cleanup.policy"] ?? "")
            else { continue }
            round.lacks(
                resource,
                "the former source gets \(name)=\(new) in place of \(old), and removes records of '\(pair.name)'",
                remedy: pair.imposed[name] == nil
                    ? "Give the successor's topic \(name)=\(old) first."
                    : "Run 'myelin link alter \(round.link.name) --unset \(name)' at the former source first.")
        }
    }

    /// Names the groups that would stay beyond a cut, and so skip the records that get those offsets next.
    ///
    /// - Parameter successor: The positions that the link copies back.
    package static func checkGroups(
        of pairs: [Pair], former: Positions, successor: Positions, in round: inout LinkRound
    ) {
        let named = Dictionary(pairs.map { ($0.name, $0) }) { $1 }
        round.checkedCount = former.count
        for (group, positions) in former.sorted(by: { $0.key < $1.key }) {
            for (place, offset) in positions.sorted(by: { $0.key < $1.key }) where successor[group]?[place] == nil {
                guard let pair = named[place.topic],
                    let cut = pair.cuts.dropFirst(max(0, Int(place.partition.rawValue))).first, offset > cut
                else { continue }
                round.lacks(
                    "group:\(group)",
                    "group '\(group)' of the former source is at offset \(offset) of \(place), which is cut at \(cut), "
                        + "and would \(pair.isCopiedAnew ? "read it again" : "skip the records between")",
                    remedy: "Stop its consumers there, so that the link can move it back to the cut.")
                break
            }
        }
    }

    private static func keepsLess(_ new: String, than old: String, _ name: String, policy: String) -> Bool {
        func words(_ text: String) -> Set<Substring> { Set(text.split { $0 == "," || $0 == " " }) }
        func limit(_ text: String) -> Int64 { Int64(text).flatMap { $0 < 0 ? nil : $0 } ?? .max }
        guard name != "cleanup.policy" else { return !words(new).isSubset(of: words(old)) }
        return words(policy).contains(name.hasPrefix("retention") ? "delete" : "compact") && limit(new) < limit(old)
    }
}
