// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Iceberg
internal import LakeRows
internal import LakeTail
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import Tenancy
internal import WireProtocol

/// Makes a table continue where its topic's log does, and notes the rows whose records that log has lost.
///
/// It removes no row. Each finding is a commit that ends the round, so later steps see a table that fits the log.
/// - SeeAlso: docs/reference/tables.md
struct Divergence {
    struct Memory {
        /// By partition, the leader epoch in which its next record was found to be none of the lost ones.
        fileprivate var refutedEpochs: [Int: LeaderEpoch] = [:]
    }

    /// The offsets of all partitions that one round compares.
    private static let comparedCountMax: Int64 = 200_000

    private let round: TableRound

    init(_ round: TableRound) { self.round = round }

    private var logs: [Admin.PartitionInfo] { round.topic.partitions }
    private var memory: TableMemory { round.memory }

    func run() async throws {
        let positions = try await round.positions()
        let readable = logs.indices.prefix(positions.count).filter { logs[$0].error == nil }
        // A leader that has been asked before cannot have lost a record.
        let doubtful = readable.filter { index in
            let position = positions[index]
            let isKnown = [position.epoch, memory.reading.verifiedEpochs[index]].contains(logs[index].leaderEpoch)
            return position.offset > logs[index].highWatermark || !isKnown
        }
        try await askLeaders(
            of: doubtful.filter { positions[$0].epoch != .none && positions[$0].offset >= logs[$0].logStartOffset },
            positions)
        try await compareRecords(
            of: doubtful.filter { positions[$0].epoch == .none && positions[$0].offset > logs[$0].logStartOffset },
            positions)
        for index in doubtful { memory.reading.verifiedEpochs[index] = logs[index].leaderEpoch }
        guard positions.generation > 0 else { return }
        try await regain(in: readable.filter { memory.divergence.refutedEpochs[$0] != logs[$0].leaderEpoch }, positions)
    }

    private func askLeaders(of indices: [Int], _ positions: TablePositions) async throws {
        guard !indices.isEmpty else { return }
        var next = positions
        for (index, answer) in await round.continuations(of: indices, after: positions, byteCountMax: 0) {
            switch answer {
            case .batches: break
            case .diverged(let end): next.rewind(index, to: end)
            case .refused(let error):
                guard error.reason == .refused("OFFSET_OUT_OF_RANGE"),
                    positions[index].offset > logs[index].logEndOffset
                else { throw error }
                next.move(index, to: logs[index].logEndOffset)
            }
        }
        guard next != positions else { return }
        let stored = try await commit(next, after: positions)
        // Epochs prove the loss, even if a new record looks like a lost one. Only a mirror can copy the same again.
        for index in indices where next[index] != positions[index] && round.topic.mirror == nil {
            guard stored.returnable(to: index, logStart: logs[index].logStartOffset).count == 1
            else { continue }
            memory.divergence.refutedEpochs[index] = logs[index].leaderEpoch
        }
        throw RoundEnd.unfinished
    }

    /// For a fork, whose epochs were those of another log, and for a log that is older than the table's epochs.
    private func compareRecords(of indices: [Int], _ positions: TablePositions) async throws {
        var windows: [LogWindow] = []
        for index in indices {
            let log = logs[index]
            guard log.highWatermark >= min(positions[index].offset, log.logEndOffset) else {
                throw ClientError(.timedOut, "the leader of partition \(index) has not caught up")
            }
            let end = max(log.logStartOffset, min(positions[index].offset, log.lastStableOffset))
            let start = max(log.logStartOffset, Offset(max(0, end.rawValue - share(among: indices))))
            windows.append(LogWindow(of: index, start..<end))
        }
        var next = positions
        for var window in try await filled(windows, with: { positions.loss(of: $0) == nil }) {
            if let offset = try await displacedRow(in: window) {
                window.records.append(RecordMark(offset: offset, time: nil))
            }
            next.rewind(within: window)
        }
        guard next != positions else { return }
        try await commit(next, after: positions)
        throw RoundEnd.unfinished
    }

    /// The offset of a row after the window's last record at which the log has a marker or an aborted batch.
    ///
    /// A takeover leaves those where records were. A fetch hides them, so that only one of a single batch tells them
    /// from the holes that compaction and erasures leave.
    private func displacedRow(in window: LogWindow) async throws -> Offset? {
        let start = window.records.last?.offset.next ?? window.offsets.lowerBound
        var rest = window.rows.map(\.offset).filter { $0 >= start }.sorted()[...]
        while let first = rest.first {
            let (batches, next) = try await round.source.fetch(
                round.topic, partition: window.partition, at: first, byteCountMax: 1)
            let passed = rest.prefix { $0 < next }
            if batches.isEmpty, passed.last?.next == next { return passed.last }
            rest = rest.dropFirst(passed.count)
        }
        return nil
    }

    private func regain(in indices: [Int], _ positions: TablePositions) async throws {
        var ranges: [Int: [LostRows.Range]] = [:]
        var windows: [LogWindow] = []
        for index in indices {
            let start = max(positions[index].offset, logs[index].logStartOffset)
            guard start < logs[index].lastStableOffset else { continue }
            ranges[index] = positions.returnable(to: index, logStart: logs[index].logStartOffset)
            guard let last = ranges[index]?.map(\.to).max() else { continue }
            let end = min(
                last, logs[index].lastStableOffset.rawValue, start.rawValue.clampedPlus(share(among: indices)))
            windows.append(LogWindow(of: index, start..<Offset(end)))
        }
        windows = try await filled(windows) { row in
            positions.loss(of: row).map(ranges[row.partition, default: []].contains) == true
        }
        var next = positions
        for window in windows {
            let index = window.partition
            next.regain(ranges[index] ?? [], within: window)
            if next[index] == positions[index] { memory.divergence.refutedEpochs[index] = logs[index].leaderEpoch }
        }
        guard next != positions else { return }
        try await commit(next, after: positions)
        throw RoundEnd.unfinished
    }

    private func share(among indices: [Int]) -> Int64 { max(100, Self.comparedCountMax / Int64(indices.count)) }

    // MARK: The table

    /// Commits the positions with the rows that are lost or regained by them.
    @discardableResult
    private func commit(_ moved: TablePositions, after positions: TablePositions) async throws -> TablePositions {
        let changed = (0..<positions.count).filter { moved[$0].offset != positions[$0].offset }
        let spans = changed.map { index in
            let ends = [moved[index].offset, positions[index].offset].sorted()
            let regained = zip(positions.lost.ranges, moved.lost.ranges).filter { $0 != $1 && $0.partition == index }
            return regained.map { Offset($0.0.from) }.reduce(ends[0], min)..<ends[1]
        }
        var count = positions.lost.count
        try await scan(spans, columns: []) { row in
            guard row.partition < moved.count else { return }
            let isLost = row.offset >= moved[row.partition].offset || moved.loss(of: row) != nil
            count += (isLost ? 1 : 0) - (positions.loss(of: row) != nil ? 1 : 0)
        }
        var next = moved
        next.lost.count = max(0, count)
        for index in changed where moved[index].offset < positions[index].offset {
            next.lost.lose(
                moved[index].offset.rawValue..<positions[index].offset.rawValue, of: index,
                ending: positions.generation, at: round.wallClock)
            memory.divergence.refutedEpochs[index] = nil
        }
        var change = TableChange()
        if next.generation > 0, positions.generation == 0, let metadata = try await round.table()?.metadata {
            change.schema = OwnColumn.generation.added(to: metadata.schema, lastColumnID: metadata.lastColumnID)
        }
        memory.reading.goal = nil
        memory.reading.dueAt = nil
        memory.reading.verifiedEpochs = [:]
        // What a pass has concluded from the topic's records may not hold any more.
        memory.protection.passes = [:]
        memory.protection.erasure = nil
        memory.survey = MaskSurvey.Memory()
        let hasRegained = changed.contains { next[$0].offset > positions[$0].offset }
        try await round.commit(change, positions: next) {
            $0.lostRows = next.lost.abridged
            // Every refill has passed over the rows that were lost at its time.
            if hasRegained, $0.custody.masking.refillCount > 0 {
                $0.custody.masking.refill(from: positions.offsets.map(\.rawValue))
            }
            // The current state takes only rows beyond the offsets that it has seen.
            if changed.contains(where: { next[$0].offset < positions[$0].offset }) { $0.current?.discard() }
        }
        return next
    }

    /// Reads the windows' records, and those of their rows that are wanted.
    private func filled(_ empty: [LogWindow], with isWanted: @escaping (StoredRow) -> Bool) async throws -> [LogWindow]
    {
        var windows = empty
        for (place, window) in empty.enumerated() {
            windows[place].expiredDays = try await Expiry.expiredDays(of: round.table())
            var next = window.offsets.lowerBound
            while next < window.offsets.upperBound {
                let wanted = next..<window.offsets.upperBound
                next = try await round.source.read(round.topic, partition: window.partition, at: next) {
                    record, epoch in
                    guard wanted.contains(record.offset), !record.isRepeat else { return }
                    windows[place].records.append(RecordMark(record, in: epoch))
                }
            }
        }
        let places = Dictionary(uniqueKeysWithValues: empty.enumerated().map { ($1.partition, $0) })
        let isMasked = round.head.custody.wasMasked || round.head.custody.origins != nil
        try await scan(empty.map(\.offsets), columns: isMasked ? [] : StoredRow.verbatimColumns) { row in
            guard let place = places[row.partition], empty[place].offsets.contains(row.offset), isWanted(row) else {
                return
            }
            windows[place].rows.append(RecordMark(row, isMasked: isMasked))
        }
        return windows
    }

    /// Reads the files that may have one of these offsets.
    private func scan(_ spans: [Range<Offset>], columns: [OwnColumn], _ read: @escaping (StoredRow) -> Void)
        async throws
    {
        let spans = spans.filter { !$0.isEmpty }.map { $0.lowerBound.rawValue..<$0.upperBound.rawValue }
        guard !spans.isEmpty, let table = try await round.table() else { return }
        let schema = table.metadata.schema
        for file in table.files {
            if let field = OwnColumn.offset.field(in: schema), let bounds = file.range(ofLong: field.id),
                !spans.contains(where: { $0.overlaps(bounds) })
            {
                continue
            }
            try await round.scan(round.download(file), of: table, columns: RowLayout(schema).ids(with: columns), read)
        }
    }
}

extension RecordMark {
    init(_ record: Record, in epoch: LeaderEpoch) {
        self.init(offset: record.offset, time: record.timestamp)
        self.epoch = epoch
        keyDigest = (record.key?.array).hashValue
        valueDigest = (record.value?.array).hashValue
    }

    init(_ row: StoredRow, isMasked: Bool) {
        // A timestamp that no table can hold is an error, and is stored as 0.
        self.init(offset: row.offset, time: row.hasError && row.timestamp.rawValue == 0 ? nil : row.timestamp)
        generation = row.generation
        guard !isMasked, let verbatim = row.verbatim else { return }
        keyDigest = (verbatim.key?.array).hashValue
        if verbatim.value != nil { valueDigest = (verbatim.value?.array).hashValue }
    }
}
