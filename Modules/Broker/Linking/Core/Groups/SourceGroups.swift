// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import Groups
package import KafkaClient
internal import Metadata
package import Primitives
internal import WireProtocol

/// The offsets that the groups of a link's source have committed in the mirrored topics.
package struct SourceGroups: Sendable {
    /// Sorted, under the names of the mirrors. A group without an offset in any mirror is left out.
    package var offsets: [GroupID: [Admin.MirroredOffset]] = [:]
    /// The source keeps the progress of a share group in another form, which a link does not copy.
    package var shareGroups: [String] = []
    /// Those that have members, or may have: before Kafka 2.6 a listing does not tell.
    package var active: Set<GroupID> = []
    /// Why some groups are missing.
    package var faults: [RemoteFault] = []

    package init() {}

    /// Drops the offsets in all other mirrors.
    mutating func keep(topics: Set<String>) {
        offsets = offsets.mapValues { $0.filter { topics.contains($0.topic) } }.filter { !$0.value.isEmpty }
    }

    func report(
        _ outcomes: [GroupID: Admin.MirroredGroupOutcome], in round: inout LinkRound
    ) {
        round.checkedCount = offsets.count
        for fault in faults {
            round.fails("", fault.message, remedy: fault.remedy(allowing: "Describe on the group"))
        }
        for id in shareGroups.sorted() {
            round.notes("group:\(id)", "share group '\(id)' does not follow: a link copies only committed offsets")
        }
        for (id, outcome) in outcomes.filter({ $1.hasMembers || $1.keptCount > 0 }).sorted(by: { $0.key < $1.key }) {
            let reason = outcome.hasMembers ? "has members here" : "has read further here than at the source"
            round.notes("group:\(id)", "group '\(id)' \(reason), so it keeps its own offsets")
        }
    }

    /// Reports the groups that a comparison has found behind the source, or could not read.
    func reportUnsettled(_ outcomes: [GroupID: Admin.MirroredGroupOutcome], in round: inout LinkRound) {
        for (id, outcome) in outcomes.sorted(by: { $0.key < $1.key }) where !outcome.isSettled {
            if let error = outcome.error {
                round.fails("group:\(id)", "group '\(id)' cannot be read here: \(error.message)", remedy: error.remedy)
                continue
            }
            let count = outcome.behindCount + outcome.otherCount
            round.lags(
                "group:\(id)", "group '\(id)' lacks the source's offset in \(count) partition\(count == 1 ? "" : "s")",
                remedy: "'myelin link status \(round.link.name)' tells what holds the offsets back.")
        }
    }
}

extension Admin.MirroredOffset {
    package var place: TopicPartition { TopicPartition(topic: topic, partition: partition) }
}

extension Admin.MirroredGroupOutcome {
    var isSettled: Bool { error == nil && behindCount + otherCount == 0 }
}
