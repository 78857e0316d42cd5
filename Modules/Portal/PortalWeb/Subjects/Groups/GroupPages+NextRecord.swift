// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy
internal import Text

// The record at which a group stands in one partition, and the ways to pass it.
extension GroupPages {
    private static let nextRecordID = "next-record"

    /// The group's page with the next record of one partition.
    func nextRecordHref(of group: GroupStatus, topic: String, partition: Int32) -> PagePath {
        href(GroupPath.page(group.name), in: group.environment).with("topic", topic).with("partition", partition)
            .at(Self.nextRecordID)
    }

    /// The next record of the partition that the address names, or else of the one in which the group is stuck.
    ///
    /// The page does not refresh it, so *Skip* always means the record that the visitor has read.
    func nextRecordPanel(of group: GroupStatus, maySkip: Bool, _ visit: Visit) async -> Panel? {
        let named = Int32(visit.values["partition"]).map { (topic: visit.values["topic"], partition: $0) }
        guard visit.refreshedPart == nil, let place = named ?? group.stuckPlace,
            let next = await service.groups.nextRecord(
                of: group, topic: place.topic, partition: place.partition, for: visit.account, from: visit.host)
        else { return nil }
        let page = href(RecordPath.page(of: next.topic, "\(next.partition)", "\(next.offset)"), in: group.environment)
        var properties: [(String, TableView.Cell)] = [
            ("Record", .init("offset \(next.offset) of partition \(next.partition) of \(next.topic)", href: page))
        ]
        if let record = next.record {
            properties.append(("Time", .init(TimeText(record.timestamp).exact)))
            properties.append(("Key", .init(record.plainKey ?? record.key ?? "none")))
        }
        func button(_ label: String, movingTo offset: Int64) -> PostButton {
            let reset = href(GroupPath.replay(of: group.name), in: group.environment).with("topic", next.topic)
                .with("partitions", next.partition).with("from", next.committed).with("to", "offset:\(offset)")
            return PostButton(csrf: visit.session.csrfToken, label: label, href: reset.with("preview", 1), style: "")
        }
        let letter = href(GroupPath.deadLetter(of: group.name), in: group.environment).with("topic", next.topic)
            .with("partition", next.partition).with("offset", next.offset).with("preview", 1)
        let actions: [(any PageContent)?] = [
            button("Skip", movingTo: next.offset + 1),
            next.record.map { _ in
                PostButton(csrf: visit.session.csrfToken, label: "Move to dead letters", href: letter, style: "")
            },
        ]
        let followsGap = maySkip && next.offset > next.committed
        let gap =
            "The offsets from \(next.committed) to this record have no committed record. A consumer that also reads "
            + "aborted transactions may be failing on one of those."
        let advice =
            group.kind == .share
            ? "After a skip, the group gets the later records again, also those that it has finished."
            : "A consumer that commits in batches may be failing on a later record, so check the offset in its log."
        let parts: [(any PageContent)?] = [
            Properties(properties), next.record.map { CodeBlock($0.plainValue ?? $0.value ?? "null") },
            next.absence.map { Callout($0, .neutral) },
            followsGap ? Callout(gap, .warning) : nil,
            followsGap ? button("Move to this record", movingTo: next.offset) : nil,
            maySkip ? Callout(advice) : nil, maySkip ? Stack(actions, as: .row) : nil,
        ]
        var panel = Panel(
            "Next record", text: "This is the first record that the group has not committed there.", parts)
        panel.sectionID = Self.nextRecordID
        return panel
    }
}

extension GroupStatus {
    /// A consumer that crashes on a record and restarts makes its group look stopped or rebalancing much of the time.
    /// The partition is then the one that has waited longest for a commit.
    var stuckPlace: (topic: String, partition: Int32)? {
        let cause = self.cause
        if case .stuck(let topic, let partition) = cause { return (topic, partition) }
        var (place, longest): ((topic: String, partition: Int32)?, Int64) = (nil, cause == .stopped ? -1 : 30_000)
        for topic in topics where cause == .stopped || cause == .rebalancing {
            for partition in topic.partitions where partition.lag ?? 0 > 0 {
                let wait = partition.waitMilliseconds(at: seenAt)
                if wait > longest { (place, longest) = ((topic.name, partition.index), wait) }
            }
        }
        return place
    }
}
