// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Derivation
internal import Iceberg
internal import LakeFiles
internal import LakeTail
internal import MyelinClient
internal import ObjectStorage
internal import Primitives
internal import RecordBatch
internal import Tenancy
internal import WireProtocol

/// Holds a query's records back until its lookups have every row that was committed before them.
///
/// It notes the ends of the input, and then those of the lookups' topics. Once the lookups have reached theirs, all
/// input before the noted ends may run, so a backlog waits only once. Calls must not overlap.
actor LookupWait {
    private struct Goal {
        let inputEnds: [Int32: Offset]
        /// When the lookups' ends are noted.
        var dueAt: Instant
        /// The time of the first noting; nil once the records have had their grace.
        var notedAt: Timestamp?
        /// By lookup and partition.
        var lookupEnds: [[Int64]]?
    }

    /// A database's changes reach their topics in no fixed order, so a match may be this much younger than its record.
    private static let graceMilliseconds: Int64 = 5_000
    /// After a commit that it has asked for, a query lets the table rest for as long as that took, within these bounds.
    /// So a small lookup follows closely, and a large one is not computed and loaded again for every slice.
    private static let rests = Duration.milliseconds(250)...Duration.seconds(5)
    /// After this long the team is told.
    private static let patience = Duration.seconds(10)

    private let lookups: [DerivedSource]
    private let context: DerivedContext
    private var goal: Goal?
    private var demandAt: Instant
    /// When it first asked for the commit that it waits for.
    private var demandedAt: Instant?
    /// By the basis file of the latest versions.
    private var knownOffsets: [String: [Int64]] = [:]

    private var tools: WorkerTools { context.tools }

    init(for derived: DerivedTopic, in context: DerivedContext) {
        lookups = derived.definition.lookups
        self.context = context
        demandAt = context.tools.now
    }

    /// The parts of the slices for which `versions` vouches from now on.
    ///
    /// - Parameter ends: Those of the input's partitions before the slices were read.
    func cover(_ slices: [PartitionSlice], before ends: [Int32: Offset]) -> [PartitionSlice] {
        guard !lookups.isEmpty else { return slices }
        // After a truncation, new records get offsets that the goal has covered.
        if let goal, !slices.contains(where: { $0.end.offset < $0.start.offset }) {
            let covered = slices.compactMap { $0.cut(before: goal.inputEnds[$0.index] ?? .zero) }
            if !covered.isEmpty { return covered }
        }
        let inputEnds = ends.merging(slices.map { ($0.index, $0.end.offset) }) { max($0, $1) }
        goal = Goal(inputEnds: inputEnds, dueAt: tools.now, notedAt: tools.wallClock)
        return slices
    }

    /// The latest versions, if they will do for the covered records. Otherwise it asks their tables to commit.
    ///
    /// - Throws: `DerivedTrouble` once the wait has become long.
    func versions(ifSufficient latest: [LookupVersion]) async throws -> [LookupVersion]? {
        guard let goal else { return latest }
        guard tools.now >= goal.dueAt else { return nil }
        let needed = if let ends = goal.lookupEnds { ends } else { try await lookupEnds() }
        self.goal?.lookupEnds = needed
        var versions = latest
        for index in versions.indices {
            versions[index].offsets = try await offsets(of: versions[index])
            versions[index].neededOffsets = needed[index]
        }
        knownOffsets = knownOffsets.filter { known in latest.contains { $0.basisFile == known.key } }
        let behind = versions.filter { !$0.reaches($0.neededOffsets) }
        guard let first = behind.first else {
            if let took = demandedAt.take().map({ tools.now - $0 }) {
                demandAt = tools.now + min(max(took, Self.rests.lowerBound), Self.rests.upperBound)
            }
            return versions
        }
        let waited = tools.now - goal.dueAt
        if tools.now >= demandAt {
            demandedAt = demandedAt ?? tools.now
            demandAt = tools.now + min(max(Self.rests.upperBound, waited / 2), .seconds(60))
            try await context.rows.change { for version in behind { try $0.demandCommit(of: version.edition.uuid) } }
            // An unclean election can take back an end, which no table would then reach.
            let present = try await lookupEnds()
            self.goal?.lookupEnds = zip(needed, present).map { zip($0, $1).map { min($0, $1) } }
        }
        guard waited >= Self.patience else { return nil }
        let cause = "The lookup table \(first.name) is behind its topic."
        throw DerivedTrouble(.hold, [cause, first.trouble].compactMap(\.self).joined(separator: " "))
    }

    /// False if a record without a match is so young that it has to run again, with what the lookups gain meanwhile.
    func maybeAccept(_ result: DerivedSlice) -> Bool {
        guard let goal, let youngest = goal.notedAt?.advanced(byMilliseconds: -Self.graceMilliseconds),
            result.failures.contains(where: {
                $0.error == UnmatchedRecords.error && $0.origin.record.timestamp > youngest
            })
        else { return true }
        self.goal = Goal(inputEnds: goal.inputEnds, dueAt: goal.dueAt + .milliseconds(Self.graceMilliseconds))
        return false
    }

    /// It takes the ends of the logs, because a new leader's high watermark can be behind what was committed.
    private func lookupEnds() async throws -> [[Int64]] {
        let partitions = try await context.source.brokers.partitions(of: lookups.map(\.topic))
        if let error = partitions.lazy.compactMap(\.error).first { throw error }
        return lookups.map { lookup in
            partitions.filter { $0.topic == lookup.topic }.sorted { $0.partition.rawValue < $1.partition.rawValue }
                .map(\.logEndOffset.rawValue)
        }
    }

    private func offsets(of version: LookupVersion) async throws -> [Int64] {
        if let known = knownOffsets[version.basisFile] { return known }
        do {
            let basis = try await tools.lake.metadata(at: tools.lake.url(of: version.basisFile))
            let offsets = StateProgress(summary: basis.currentSnapshot?.summary ?? [:]).offsets
            knownOffsets[version.basisFile] = offsets
            return offsets
        } catch let fault as ObjectStoreFault where fault.kind == .missing {
            // The table's worker may already have deleted it, after committing the next one.
            return []
        }
    }
}

extension PartitionSlice {
    /// The batches that begin before an offset; nil if it has batches, and none of them does.
    fileprivate func cut(before offset: Offset) -> PartitionSlice? {
        let kept = batches.filter { $0.header.baseOffset < offset }
        guard kept.count < batches.count else { return self }
        return kept.last.map {
            PartitionSlice(index: index, start: start, batches: kept, end: position(before: $0.header.nextOffset))
        }
    }
}
