// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
internal import Primitives
internal import Text

/// The partitions of a topic, with their sums and their skew.
package struct PartitionTable {
    /// A partition with this many times the mean is marked.
    private static let skewMax = 2.0
    /// With fewer records in each partition, chance explains the skew.
    private static let skewedMeanMin = 100.0

    private let partitions: [PartitionsBody.Partition]
    private let showsBrokers: Bool
    private let recordsHref: PagePath?
    private let tieredByteCount: Int64?
    /// Of the partitions whose leaders have answered.
    private let logs: [PartitionsBody.Log]
    private let meanCount: Double
    private let largestCount: Int64

    /// - Parameters:
    ///   - showsBrokers: If false, the table has only the numbers of replicas.
    ///   - recordsHref: Nil if the viewer may not read the records.
    ///   - tieredByteCount: The size in the object store; nil unless the topic is tiered.
    package init(
        _ partitions: [PartitionsBody.Partition], showsBrokers: Bool, recordsHref: PagePath?,
        tieredByteCount: Int64? = nil
    ) {
        self.tieredByteCount = tieredByteCount
        self.partitions = partitions
        self.showsBrokers = showsBrokers
        self.recordsHref = recordsHref
        logs = partitions.compactMap(\.log)
        meanCount = Double(logs.clampedSum(\.recordCount)) / Double(max(1, logs.count))
        largestCount = logs.map(\.recordCount).max() ?? 0
    }

    package var facts: [Fact] {
        let troubled = partitions.count { $0.trouble != nil }
        let gap = logs.count < partitions.count ? "in \(logs.count) of \(partitions.count) partitions" : nil
        let factors = Set(partitions.map(\.replicas.count)).sorted().map { "\($0)" }.joined(separator: " to ")
        let tiered = tieredByteCount.map { "the object store has \(Wording.decimalBytes($0))" }
        return [
            Fact(
                fact: "Partitions", figure: Wording.grouped(partitions.count),
                meaning: "replication factor \(factors)"),
            Fact(
                fact: "Healthy", figure: "\(partitions.count - troubled) of \(partitions.count)",
                meaning: troubled == 0 ? "all replicas in sync" : "\(troubled) with a problem", isWarning: troubled > 0),
            Fact(
                fact: "Offsets", figure: logs.isEmpty ? "–" : Wording.grouped(logs.clampedSum(\.recordCount)),
                meaning: gap ?? "with aborted records and markers"),
            Fact(
                fact: "Size on disk", figure: logs.isEmpty ? "–" : Wording.decimalBytes(logs.clampedSum(\.sizeBytes)),
                meaning: gap ?? tiered ?? "of the leaders"),
            Fact(
                fact: "Skew", figure: skew(of: largestCount), meaning: "largest partition over the mean",
                isWarning: isSkewed(largestCount)),
        ]
    }

    /// Partitions with a problem come first, unless the viewer has chosen an order.
    package func list(_ query: ListQuery) -> ListView {
        func rank(_ partition: PartitionsBody.Partition) -> Int64 {
            switch query.sortKey {
            case "partition": Int64(partition.partition)
            case "records": partition.log?.recordCount ?? -1
            case "size": partition.log?.sizeBytes ?? -1
            default: partition.trouble == nil ? 1 : 0
            }
        }
        let sorted = partitions.map { (rank: rank($0), partition: $0) }
            .sorted { query.isDescending ? $0.rank > $1.rank : $0.rank < $1.rank }
        var columns: [TableView.Column] = [.text("Partition", sortKey: "partition"), .text("Status")]
        columns += showsBrokers ? [.text("Leader"), .text("Replicas"), .text("In-sync replicas")] : [.text("In sync")]
        columns += [
            .figure("First offset"), .figure("Last offset"), .figure("Offsets", sortKey: "records"),
            .figure("Size on disk", sortKey: "size"), .text("Skew"),
        ]
        var list = ListView(
            query, columns: columns, rows: query.page(of: sorted).map { row(of: $0.partition) },
            total: partitions.count, empty: "There are no partitions on this page.")
        list.isDense = true
        return list
    }

    private func row(of partition: PartitionsBody.Partition) -> [TableView.Cell] {
        let isSkewed = partition.log.map { self.isSkewed($0.recordCount) } ?? false
        let status = [partition.trouble ?? Tag("Healthy", .good)] + (isSkewed ? [Tag("Skewed", .warning)] : [])
        var cells: [TableView.Cell] = [
            .init("Partition \(partition.partition)", href: recordsHref?.with("partition", partition.partition)),
            .init("", tags: status),
        ]
        cells += replicaCells(of: partition)
        guard let log = partition.log else { return cells + Array(repeating: .init("–"), count: 5) }
        let isEmpty = log.recordCount == 0
        let share = Double(log.recordCount) / Double(max(1, largestCount))
        return cells + [
            .init(isEmpty ? "–" : "\(log.start)"), .init(isEmpty ? "–" : "\(log.end - 1)"),
            .init(Wording.grouped(log.recordCount)), .init(Wording.decimalBytes(log.sizeBytes)),
            .init(skew(of: log.recordCount), drawing: MeterBar(share, tone: isSkewed ? .warning : .good).html),
        ]
    }

    private func replicaCells(of partition: PartitionsBody.Partition) -> [TableView.Cell] {
        let isShort = partition.inSyncReplicas.count < partition.replicas.count
        guard showsBrokers else {
            return [.init("\(partition.inSyncReplicas.count) of \(partition.replicas.count)", isWarning: isShort)]
        }
        func names(_ brokers: [Int32]) -> String {
            brokers.isEmpty ? "None" : "[\(brokers.map { "\($0)" }.joined(separator: ", "))]"
        }
        return [
            .init(partition.leader.map { "Broker \($0)" } ?? "None"), .init(names(partition.replicas)),
            .init(names(partition.replicas.filter(partition.inSyncReplicas.contains)), isWarning: isShort),
        ]
    }

    /// How far a count is from the mean: `+12%`.
    private func skew(of recordCount: Int64) -> String {
        guard meanCount > 0 else { return "–" }
        let percent = Int64(((Double(recordCount) / meanCount - 1) * 100).rounded())
        return "\(percent > 0 ? "+" : percent < 0 ? "−" : "")\(Wording.grouped(percent.magnitude))%"
    }

    private func isSkewed(_ recordCount: Int64) -> Bool {
        meanCount >= Self.skewedMeanMin && Double(recordCount) >= Self.skewMax * meanCount
    }
}

extension PartitionsBody.Log {
    /// Compaction and transaction markers leave offsets without a record, so the log may have fewer.
    fileprivate var recordCount: Int64 { max(0, end.clampedMinus(start)) }
}

extension PartitionsBody.Partition {
    fileprivate var trouble: Tag? {
        if leader == nil { return Tag("Offline", .bad) }
        if log == nil { return Tag("Leader does not answer", .bad) }
        return inSyncReplicas.count < replicas.count ? Tag("Under-replicated", .warning) : nil
    }
}
