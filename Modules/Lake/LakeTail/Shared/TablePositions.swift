// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import MyelinClient
package import Primitives
package import Tenancy
internal import WireProtocol

/// How far a table has each partition of its topic. It is stored in the summary of every snapshot, so rows and
/// positions are committed together.
///
/// - SeeAlso: docs/contributing/decisions/0050-tables.md
package struct TablePositions: Equatable, Sendable {
    private struct Partition: Equatable {
        var next: Offset
        /// The leader epochs that a replica may lack, ascending, each with an offset at or before its beginning.
        var epochs: [ReadPosition] = []
        var erased: ErasedSpan?
    }

    private static let offsetsKey = "myelin.next-offsets", epochsKey = "myelin.leader-epochs"
    private static let erasedKey = "myelin.erased-spans"
    /// Of a partition whose replicas are all in sync. Every snapshot repeats them.
    private static let settledEpochCount = 3

    private var partitions: [Partition] = []
    package var lost = LostRows()

    package init() {}

    /// Nil if the summary's entries are malformed. Without them, the table has read nothing.
    package init?(summary: [String: String]) {
        guard let lost = LostRows(summary: summary) else { return nil }
        self.lost = lost
        let spans = (summary[Self.erasedKey] ?? "").split(separator: ",", omittingEmptySubsequences: false)
        let epochs = (summary[Self.epochsKey] ?? "").split(separator: ",", omittingEmptySubsequences: false)
        for (index, text) in (summary[Self.offsetsKey] ?? "").split(separator: ",").enumerated() {
            guard let next = Int64(text), next >= 0 else { return nil }
            partitions.append(
                Partition(next: Offset(next), erased: index < spans.count ? ErasedSpan(spans[index]) : nil))
            for pair in index < epochs.count ? epochs[index].split(separator: " ") : [] {
                let parts = pair.split(separator: "@")
                guard parts.count == 2, let epoch = Int32(parts[0]), let start = Int64(parts[1]) else { return nil }
                partitions[index].epochs.append(ReadPosition(offset: Offset(start), epoch: LeaderEpoch(epoch)))
            }
        }
    }

    package var summary: [String: String] {
        var summary = [
            Self.offsetsKey: partitions.map { "\($0.next)" }.joined(separator: ","),
            Self.epochsKey: partitions.map { $0.epochs.map { "\($0.epoch)@\($0.offset)" }.joined(separator: " ") }
                .joined(separator: ","),
        ]
        if partitions.contains(where: { $0.erased != nil }) {
            summary[Self.erasedKey] = partitions.map { $0.erased?.text ?? "" }.joined(separator: ",")
        }
        return summary.merging(lost.summary) { $1 }
    }

    package var count: Int { partitions.count }
    package var offsets: [Offset] { partitions.map(\.next) }

    package subscript(index: Int) -> ReadPosition {
        ReadPosition(offset: partitions[index].next, epoch: partitions[index].epochs.last?.epoch ?? .none)
    }

    package mutating func advance(_ index: Int, to position: ReadPosition) {
        if position.epoch != self[index].epoch, position.epoch != .none {
            partitions[index].epochs.append(ReadPosition(offset: partitions[index].next, epoch: position.epoch))
        }
        partitions[index].next = position.offset
    }

    /// Continues at an offset whose epoch is not known.
    package mutating func move(_ index: Int, to offset: Offset) {
        partitions[index].next = offset
        partitions[index].epochs = []
    }

    /// That of the rows which are written now.
    package var generation: Int { lost.generation }

    /// The ranges whose records the log may have next: a mirror copies them again, or an earlier replica is elected.
    package func returnable(to index: Int, logStart: Offset) -> [LostRows.Range] {
        let next = self[index].offset
        return lost.ranges.filter {
            $0.partition == index && $0.to > max(next, logStart).rawValue
                && ($0.from == next.rawValue || next <= logStart)
        }
    }

    package func erasedSpan(of index: Int) -> ErasedSpan? { partitions[index].erased }

    package mutating func noteErased(_ offset: Offset, of index: Int, at time: Timestamp) {
        guard partitions.indices.contains(index) else { return }
        partitions[index].erased = ErasedSpan(offset, at: time, joining: partitions[index].erased)
    }

    /// The first offset at which the table may differ from a log that ends their last shared epoch at `end`.
    package func divergence(of index: Int, from end: ReadPosition) -> Offset {
        let partition = partitions[index]
        return min(end.offset, partition.epochs.first { $0.epoch > end.epoch }?.offset ?? partition.next)
    }

    /// Goes back to the `divergence`. The table may never have had the epoch of `end`, and may then differ even earlier
    /// (KIP-279). So the caller asks the log again with the position's epoch, or compares records if that is forgotten.
    package mutating func rewind(_ index: Int, to end: ReadPosition) {
        let cut = divergence(of: index, from: end)
        partitions[index].next = cut
        partitions[index].epochs.removeAll { $0.offset >= cut }
    }

    /// Forgets old epochs where all replicas are in sync. A replica that has missed an election can have other
    /// records than the table, so all epochs stay for as long as one is away.
    ///
    /// - Parameter topic: Its leaders were found to continue the table.
    package mutating func forgetEpochs(settledIn topic: [Admin.PartitionInfo]) {
        for (index, info) in zip(partitions.indices, topic) where Set(info.inSyncReplicas) == Set(info.replicas) {
            partitions[index].epochs = partitions[index].epochs.suffix(Self.settledEpochCount)
        }
    }

    /// Adds the partitions that are new, and passes over the offsets that the topic does not have any more.
    ///
    /// - Returns: Those offsets. What was gone before a table's first commit is no gap.
    package mutating func align(with topic: [Admin.PartitionInfo], at now: Timestamp) -> [LakeHead.Gap] {
        let isNew = partitions.isEmpty
        partitions += topic.dropFirst(count).map { Partition(next: isNew ? $0.logStartOffset : .zero) }
        return topic.indices.compactMap { index in
            let (next, start) = (partitions[index].next, topic[index].logStartOffset)
            guard topic[index].error == nil, next < start else { return nil }
            move(index, to: start)
            return LakeHead.Gap(
                partition: Int32(index), from: next.rawValue, to: start.rawValue, cause: "trimmed", at: now)
        }
    }

    /// How many offsets the table lacks up to these ends.
    package func distance(to ends: [Offset]) -> Int64 {
        zip(partitions, ends).reduce(0) { $0.clampedPlus(max(0, $1.1.rawValue - $1.0.next.rawValue)) }
    }
}

extension LakeHead {
    /// Keeps the row small, while a table that falls behind its topic's retention has a new gap in every commit.
    private static let gapCountMax = 50

    package mutating func note(_ found: [Gap]) {
        missingCount = found.filter { !$0.isCompacted }.reduce(missingCount ?? 0) { $0.clampedPlus($1.to - $1.from) }
        gaps = (gaps + found).suffix(Self.gapCountMax)
    }
}
