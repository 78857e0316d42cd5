// SPDX-License-Identifier: Apache-2.0

internal import Metering
public import Primitives

extension Completeness {
    /// Audits the hours that overlap `times`.
    public init(of evidence: TopicEvidence, in times: ClosedRange<Timestamp>) {
        // Before 1970, the hour of a time is after it.
        var audit = Audit(
            evidence, hours: min(WriteWindow.hour(of: times.lowerBound), times.lowerBound)...times.upperBound)
        for (index, partition) in evidence.partitions.sorted(by: { $0.key < $1.key }) {
            audit.addWindows(of: partition, index)
            audit.addManifests(of: partition, index)
            audit.addUncounted(of: partition, index)
        }
        self = audit.result
    }
}

/// Adds up the partitions of a topic.
private struct Audit {
    private typealias Gap = Completeness.Gap

    private let evidence: TopicEvidence
    /// The starts of the windows to audit.
    private let hours: ClosedRange<Timestamp>
    private let users: [String: Set<String>]
    private var figures: [Timestamp: Completeness.Figures] = [:]
    private var found = Completeness()

    init(_ evidence: TopicEvidence, hours: ClosedRange<Timestamp>) {
        self.evidence = evidence
        self.hours = hours
        users = evidence.usersByGroup
    }

    var result: Completeness {
        var result = found
        result.precedesRestore = evidence.wasRestored(after: hours.lowerBound)
        for group in evidence.groups { result.total.readings[group.name] = Completeness.Reading() }
        let nothing = result.total
        for (start, var figures) in figures.sorted(by: { $0.key < $1.key }) where figures.written > 0 {
            figures += nothing
            result.windows.append(Completeness.Window(start: start, figures: figures))
            result.total += figures
        }
        result.gaps = found.gaps.joined()
        return result
    }

    // MARK: Writes

    mutating func addWindows(of partition: PartitionEvidence, _ index: PartitionIndex) {
        let fates = fates(in: partition, index)
        // An offset belongs to the latest window that has it. Its records in earlier windows were lost.
        var unclaimed = partition.count.counted
        for window in partition.windows.reversed() {
            let stored = window.offsets.intersection(unclaimed)
            unclaimed = unclaimed.subtracting(window.offsets)
            guard hours.contains(window.start) else { continue }
            var sum = Completeness.Figures()
            sum.written = window.traffic.recordCount
            for range in window.offsets.subtracting(stored).ranges {
                let count = estimate(range, in: window)
                sum.lost += count
                note(Gap(kind: .lost, partition: index, offsets: range, recordCount: count))
            }
            if stored.isEmpty { sum.lost = sum.written }
            for (group, fates) in fates {
                sum.readings[group] = reading(of: stored, recordCount: sum.stored, in: window, by: group, fates)
            }
            figures[window.start, default: Completeness.Figures()] += sum
        }
    }

    /// Adds the lost records that no leader had reported as written. The windows have all others.
    mutating func addManifests(of partition: PartitionEvidence, _ index: PartitionIndex) {
        // Only the new leader's first report tells which of the counted offsets are gone.
        for manifest in partition.manifests where manifest.leaderEpoch <= partition.count.leaderEpoch {
            let hour = WriteWindow.hour(of: manifest.time)
            guard hours.contains(hour) else { continue }
            let counted = partition.count.losses.filter { $0.epochs.contains(manifest.leaderEpoch) }.map(\.offsets)
            for range in OffsetSet(counted).holes(in: manifest.offsets) {
                let count = share(of: manifest.recordCount, range.offsetCount, in: manifest.offsets.offsetCount)
                figures[hour, default: Completeness.Figures()].written.addClamping(count)
                figures[hour, default: Completeness.Figures()].lost.addClamping(count)
                note(Gap(kind: .lost, partition: index, offsets: range, recordCount: count))
            }
        }
    }

    /// The hour of uncounted offsets is not known, so every audit lists them.
    mutating func addUncounted(of partition: PartitionEvidence, _ index: PartitionIndex) {
        for range in partition.count.gaps {
            note(Gap(kind: .uncounted, partition: index, offsets: range, recordCount: range.offsetCount))
            found.uncountedOffsetCount.addClamping(range.offsetCount)
        }
        found.uncountedOffsetCount.addClamping(partition.unreportedOffsetCount)
    }

    // MARK: Reads

    private func fates(in partition: PartitionEvidence, _ index: PartitionIndex) -> [(group: String, fates: Fates)] {
        // Only the sibling that is furthest behind matters, and that is one of a user's two hindmost groups.
        var hindmost: [String: [(committed: Offset, group: String)]] = [:]
        for group in evidence.groups {
            guard let committed = group.positions[index]?.committed else { continue }
            for user in users[group.name] ?? [] {
                hindmost[user] = Array(
                    (hindmost[user, default: []] + [(committed, group.name)]).sorted(by: <).prefix(2))
            }
        }
        return evidence.groups.map { group in
            let own = users[group.name] ?? []
            let siblings = own.flatMap { hindmost[$0] ?? [] }.filter { $0.group != group.name }.map(\.committed)
            return (group.name, Fates(in: partition, at: group.positions[index], users: own, siblings: siblings))
        }
    }

    /// Divides the `recordCount` records at the `stored` offsets of a window among their fates.
    private mutating func reading(
        of stored: OffsetSet, recordCount: Int64, in window: WriteWindow, by group: String, _ fates: Fates
    ) -> Completeness.Reading {
        let pieces = fates.offsets.flatMap { fate, offsets in stored.intersection(offsets).ranges.map { (fate, $0) } }
        // The pieces that were read come last. They need no count of their own, since they have all other records.
        let ownCount = pieces.firstIndex { $0.0 == .read } ?? max(0, pieces.count - 1)
        var (reading, rest) = (Completeness.Reading(), recordCount)
        for (place, (fate, range)) in pieces.prefix(ownCount + 1).enumerated() {
            let count = place == ownCount ? rest : min(rest, self.count(range, in: window))
            rest -= count
            reading[keyPath: fate.figure] += count
            guard let kind = fate.gap else { continue }
            note(Gap(kind: kind, group: group, partition: window.partition, offsets: range, recordCount: count))
        }
        return reading
    }

    // MARK: Offsets and records

    private mutating func count(_ offsets: Range<Offset>, in window: WriteWindow) -> Int64 {
        evidence.partitions[window.partition]?.recordCount(in: offsets) ?? estimate(offsets, in: window)
    }

    /// The records at some offsets of a window. It is exact unless the window has transaction markers too.
    private mutating func estimate(_ offsets: Range<Offset>, in window: WriteWindow) -> Int64 {
        let (recordCount, offsetCount) = (window.traffic.recordCount, window.offsets.count)
        if 0 < recordCount, recordCount < offsetCount, offsets.offsetCount < offsetCount {
            found.estimated[window.partition, default: OffsetSet()].insert(offsets)
        }
        return share(of: recordCount, offsets.offsetCount, in: offsetCount)
    }

    /// Rounds down, so that a single marker is never taken for a missed record.
    private func share(of total: Int64, _ part: Int64, in whole: Int64) -> Int64 {
        Int64(Int128(total) * Int128(part) / Int128(whole))
    }

    private mutating func note(_ gap: Gap) { if gap.recordCount > 0 { found.gaps.append(gap) } }
}

extension PartitionEvidence {
    /// The offsets that were written since the leader's latest report.
    var unreportedOffsetCount: Int64 { max(0, log?.offsets.upperBound.distance(from: count.end) ?? 0) }
}

extension [Completeness.Gap] {
    /// Sorts the gaps, and joins those that the border of an hour has divided.
    fileprivate func joined() -> Self {
        func place(of gap: Element) -> (Int, String, PartitionIndex) {
            (Element.Kind.allCases.firstIndex(of: gap.kind) ?? 0, gap.group ?? "", gap.partition)
        }
        let sorted = sorted {
            place(of: $0) == place(of: $1)
                ? $0.offsets.lowerBound < $1.offsets.lowerBound : place(of: $0) < place(of: $1)
        }
        return sorted.reduce(into: []) { gaps, gap in
            guard let last = gaps.last, place(of: last) == place(of: gap),
                last.offsets.upperBound == gap.offsets.lowerBound
            else { return gaps.append(gap) }
            gaps[gaps.count - 1].offsets = last.offsets.lowerBound..<gap.offsets.upperBound
            gaps[gaps.count - 1].recordCount.addClamping(gap.recordCount)
        }
    }
}
