// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeFiles
internal import LakeTail
internal import MyelinClient
internal import Primitives
internal import ServiceSettings
internal import Settings
internal import Tenancy

/// Brings a state from one version to the next, in as many rounds as that takes. It turns the history's new files into
/// local files of changes, rewrites the buckets that those touch, and commits once.
///
/// A step that fails changes nothing, so it can be repeated.
final class StatePass {
    /// Of the history. They bound the scratch space and the open files, and further passes take the rest.
    private static let byteCountMax = 1 << 30, fileCountMax = 4_096

    private struct Job {
        let bucket: StateBucket
        var changes: [NewFile]
    }

    let base: StateTables
    let beganAt: Instant
    private let engine: any StateEngine
    private let generation: Int
    private var progress: StateProgress
    /// The head whose history the state has after this pass; nil if files are left for another.
    private let goal: (file: String?, completeUntil: Timestamp?)?
    private let formerMarks: [String: SourceMarks]
    private var unread: [DataFile] = []
    private var changes: [NewFile] = []
    private var survey: ChangeSurvey?
    /// The last one is next.
    private var jobs: [Job] = []
    private var served = TableChange(), basis = TableChange()
    /// The numbers of the buckets whose present files go.
    private var replaced: Set<Int> = []

    init(
        from base: StateTables, to history: IcebergTable, at positions: TablePositions, by engine: any StateEngine,
        in round: TableRound
    ) {
        var progress = base.progress
        var taken: [DataFile] = []
        var byteCount = 0
        let pending = history.files(addedAfter: progress.version)
        for (version, file) in pending {
            guard version == progress.version || byteCount < Self.byteCountMax && taken.count < Self.fileCountMax else {
                break
            }
            progress.version = version
            byteCount += file.byteCount
            taken.append(file)
        }
        let isLast = taken.count == pending.count
        if isLast { progress.offsets = positions.nextOffsets }
        progress.rowFields = FieldChange(history.summary[FieldChange.summaryKey])
        progress.steadyColumns = history.summary[SteadyColumns.summaryKey]
        self.base = base
        self.engine = engine
        self.progress = progress
        beganAt = round.now
        generation = positions.generation
        goal = isLast ? (round.head.metadataFile, round.head.completeUntil) : nil
        formerMarks = round.head.current?.marks.mapValues { SourceMarks($0) } ?? [:]
        // The newest files are the first that a merge replaces.
        unread = taken.reversed()
    }

    /// - Returns: Whether it has committed.
    func step(in round: TableRound) async throws -> Bool {
        if !unread.isEmpty {
            let batch = unread.firstBatch
            let offsets = base.progress.offsets
            let copies = try await round.download(batch)
            changes.append(try await engine.changes(in: copies, from: offsets.isEmpty ? nil : (generation, offsets)))
            unread.removeFirst(batch.count)
        } else if let survey {
            guard let job = jobs.last else {
                try await commit(survey, in: round)
                return true
            }
            let next = try await perform(job, survey, in: round)
            jobs = jobs.dropLast() + next
        } else {
            survey = try await engine.survey(changes.map(\.content), after: formerMarks)
            jobs = [Job(bucket: .all, changes: exchange(&changes, with: []))]
        }
        return false
    }

    /// - Returns: The jobs that take its place.
    private func perform(_ job: Job, _ survey: ChangeSurvey, in round: TableRound) async throws -> [Job] {
        let bucket = job.bucket
        let files = base.basis.files.filter { StateBucket(number: $0.day).slots.overlaps(bucket.slots) }
        let changeCount = survey.changeCounts[bucket.slots].reduce(0, +)
        let losesRows = survey.marks.contains { $0.value.floors != formerMarks[$0.key, default: SourceMarks()].floors }
        let isHalf = files.contains { $0.day < bucket.number }
        guard changeCount > 0 || isHalf || losesRows && !files.isEmpty else { return [] }

        let keyCountMax = round.tools.settings[.lakeMemoryBytes] / StateLayout.memoryBytesOfKey
        let isTooLarge = survey.keyCounts[bucket.slots].reduce(0, +) > keyCountMax
        if !bucket.canSplit || !isTooLarge && !files.contains(where: { $0.day > bucket.number }) {
            do {
                if try await rewrite(job, from: files, survey, keyCountMax: keyCountMax, in: round) { return [] }
            } catch DuckDBFault.outOfMemory where bucket.canSplit {
                // Each half needs about half of the memory.
            }
        }
        var changes = job.changes
        if changes.reduce(0, { $0 + $1.recordCount }) > max(6 * changeCount, keyCountMax) {
            changes = [try await engine.narrow(changes.map(\.content), to: bucket.slots)]
        }
        return bucket.halves.map { Job(bucket: $0, changes: changes) }
    }

    /// - Returns: False if the bucket has become too large.
    private func rewrite(
        _ job: Job, from files: [DataFile], _ survey: ChangeSurvey, keyCountMax: Int, in round: TableRound
    )
        async throws -> Bool
    {
        let copies = try await LostStateFault.guarding { try await round.download(files) }
        let folded = try await engine.fold(
            job.changes.map(\.content), into: copies, slots: job.bucket.slots, marks: survey.marks)
        // The footer of a few rows can exceed the lowest setting.
        let isLarge = folded.byteCount > round.tools.settings[.lakeFileBytes] && folded.recordCount > 64
        if job.bucket.canSplit, isLarge || folded.recordCount > keyCountMax { return false }
        let state = try await engine.state(of: folded.content)
        // The round does not delete these at its end. If the pass is given up, the sweep after the next commit does.
        func upload(_ file: NewFile, _ columns: [ColumnStatistics], for table: IcebergTable) async throws
            -> [DataFile]
        {
            guard file.recordCount > 0 else { return [] }
            return try await round.uploading {
                [
                    try await $0.put(
                        file.content.read(), day: job.bucket.number, recordCount: file.recordCount, columns: columns,
                        for: table)
                ]
            }
        }
        let tallies = StateLayout.Tally.allCases.map(\.id)
        let newBasis = try await upload(folded, folded.columns.filter { tallies.contains($0.fieldID) }, for: base.basis)
        let newState = try await upload(state, state.columns, for: base.served)
        basis.added += newBasis
        served.added += newState
        replaced.formUnion(files.map(\.day))
        return true
    }

    private func commit(_ survey: ChangeSurvey, in round: TableRound) async throws {
        served.schema = engine.layout.schema
        served.removed = base.served.files.filter { replaced.contains($0.day) }
        basis.removed = base.basis.files.filter { replaced.contains($0.day) }
        progress.keyFields.note(survey.keyTimes)
        progress.jsonFields.note(survey.rowTimes)
        basis.summary = progress.summary
        try await round.commitState(served: served, basis: basis, on: base) { state in
            state.skippedCount += Int64(survey.skippedCount)
            state.marks = survey.marks.mapValues(\.text)
            state.wholeSince = survey.marks.values.map { Timestamp($0.wholeSinceMilliseconds) }.min()
            guard let goal else { return }
            state.historyFile = goal.file
            state.completeUntil = goal.completeUntil
        }
    }
}

extension TablePositions {
    var nextOffsets: [Int64] { (0..<count).map { self[$0].offset.rawValue } }
}
