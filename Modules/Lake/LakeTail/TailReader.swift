// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import DuckDBProcess
internal import Iceberg
internal import LakeRows
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import Tenancy
internal import WireProtocol

/// Reads one tail forward. After any failure or cancellation, it has exactly the rows before its positions. It is not
/// thread-safe.
final class TailReader {
    /// All that the rows depend on, apart from the records, the registry and the `TailEdition`.
    struct Basis: Equatable {
        let topicID: TopicID
        let masks, withdrawnMasks, learnedMasks: [String]
        let rules: RowRules
        let committed: IcebergSchema?
        /// The table's, or without one the start of the log.
        let positions: TablePositions

        init(_ source: TailSource, _ look: TopicLook) throws {
            let (head, table) = (source.table?.entry.head, source.table?.committed)
            topicID = look.topic.topicID
            let own = look.topic.masks(with: source.topic)
            if let head, table != nil, !Set(own).isSubset(of: head.maskedFields) { throw TailRefusal.tableLacksMask }
            // A mask that has ended holds until the worker has noted that the earlier rows lack the field.
            masks = table == nil ? own : head?.maskedFields ?? []
            withdrawnMasks = head?.custody.masking.withdrawnMasks ?? []
            learnedMasks = head?.learnedMasks(of: table, under: masks) ?? []
            committed = table?.metadata.schema
            let identity = (source.table?.secret ?? source.keySecret).map {
                RowIdentity(of: look.topic, secret: $0, stampSecret: source.table?.stampSecret)
            }
            rules = RowRules(of: look.topic, source.table?.entry, identity: identity)
            guard var positions = TablePositions(summary: table?.summary ?? [:]),
                positions.count <= look.partitions.count
            else { throw TailRefusal.tableIsApart("its offsets do not fit the topic") }
            guard positions.align(with: look.partitions, at: .none).isEmpty else { throw TailRefusal.tableHasGap }
            self.positions = positions
            if let committed, OwnColumn.hasFirstRules(committed) || identity?.isForeign(to: committed) ?? true {
                throw TailRefusal.tableIsApart("its worker has yet to rewrite it")
            }
        }
    }

    /// The log has lost or dropped records of the tail, or what it follows has changed.
    struct Outdated: Error {}

    static let byteCountMax = 256 << 20
    private static let fetchByteCountMax = 4 << 20
    private static let partitionCountMax = 32
    /// Fetches that bring nothing, each of which waits half a second. Tiered storage takes a moment.
    private static let emptyFetchCountMax = 20

    let basis: Basis
    let since: Timestamp?
    let starts: [Offset]
    private(set) var buffer = TailBuffer()
    private(set) var positions: [ReadPosition]
    private let firstPositions: [ReadPosition]
    private var writer: TailWriter?
    private let firstEdition: TailEdition
    private var learnedMasks: [String] = []
    /// Set once a widened column has outdated the rows. The rest is still converted, since it may widen others.
    private var isSurveying = false
    /// By partition, the leader epoch in which the log was last found to continue `positions`.
    private var verifiedEpochs: [LeaderEpoch]?
    /// By partition, the size that its log has up to `positions` unless it was compacted; nil if that is not known.
    private var logByteCounts: [Int64?]?
    private var columns: CombinedColumns?

    var edition: TailEdition { writer?.edition ?? firstEdition }

    /// - Parameter starts: None is before the positions of `basis`.
    init(_ basis: Basis, from starts: [Offset], since: Timestamp?, edition: TailEdition) {
        (self.basis, self.starts, self.since, firstEdition) = (basis, starts, since, edition)
        firstPositions = starts.indices.map {
            starts[$0] == basis.positions[$0].offset
                ? basis.positions[$0] : ReadPosition(offset: starts[$0], epoch: .none)
        }
        positions = firstPositions
    }

    /// Reads up to the ends of `look`. It reads the schemas even without a record, since they may mask the table's
    /// rows.
    func rows(at look: TopicLook, of source: TailSource, recordCountMax: Int) async throws -> TailRows {
        let isCompactable = source.table?.committed == nil && look.topic.isCompacted
        try await verifyEpochs(look, source)
        for index in starts.indices where starts[index] < look.ends[index] {
            guard basis.positions.returnable(to: index, logStart: look.partitions[index].logStartOffset).isEmpty else {
                throw TailRefusal.tableIsApart("the topic may have got back records that it had lost")
            }
        }
        if isCompactable, logByteCounts == nil, buffer.recordCount > 0 { rewind() }
        while true {
            do { try await read(look, source, recordCountMax: recordCountMax) } catch let end as TailWriter.Outdated {
                guard end.learnedMasks.isEmpty || !Set(end.learnedMasks).isSubset(of: learnedMasks) else {
                    throw TailRefusal.unreadable("the masks of its schemas cannot be applied")
                }
                learnedMasks = end.learnedMasks.isEmpty ? [] : Set(learnedMasks + end.learnedMasks).sorted()
                writer = nil
                rewind()
                continue
            }
            let isCompacted = isCompactable && logByteCounts.map { $0 != look.partitions.map(\.byteCount) } == true
            guard isSurveying || isCompacted else { break }
            // The columns of a fresh reading do not have the names or types of values that are gone.
            if isCompacted { writer = nil }
            rewind()
        }
        logByteCounts = zip(look.partitions, positions).map { $0.logEndOffset == $1.offset ? $0.byteCount : nil }
        if buffer.lines.count > TailBuffer.openByteCountMax { try await seal(source) }
        return snapshot(of: source, at: look)
    }

    private func snapshot(of source: TailSource, at look: TopicLook) -> TailRows {
        guard let writer else { preconditionFailure("a tail has been read without a writer") }
        let schema = (buffer.recordCount > 0 ? nil : basis.committed) ?? writer.rows.schema
        if columns?.schema != schema {
            let table = source.table?.committed.flatMap { $0.recordCount > 0 ? $0 : nil }
            let fills = table.map { table in
                basis.rules.infers
                    ? !OwnColumn.infersColumns(table.metadata.schema)
                    : writer.rows.bringsFirstColumns(to: table)
            }
            columns = CombinedColumns(schema, after: table?.metadata.schema, fillsNewColumns: fills == true)
        }
        return TailRows(
            columns: columns ?? CombinedColumns(schema), edition: edition, since: since, ends: positions.map(\.offset),
            link: look.link, schemaWatch: SchemaWatch(of: writer.schemaBasis, at: look.registry?.end, source.brokers),
            files: buffer.files.map(\.content), openLines: buffer.openLines(), recordCount: buffer.recordCount,
            errorCount: buffer.errorCount, byteCount: buffer.readByteCount, starts: starts, rowTimes: buffer.rowTimes)
    }

    private func rewind() {
        (buffer, positions, isSurveying, logByteCounts) = (TailBuffer(), firstPositions, false, nil)
    }

    // MARK: Reading

    /// Asks new leaders whether they have the records so far. A fetch that finds no new record would not tell.
    private func verifyEpochs(_ look: TopicLook, _ source: TailSource) async throws {
        for index in positions.indices where positions[index].offset > look.ends[index] { throw divergence(of: index) }
        let epochs = look.partitions.map(\.leaderEpoch)
        let changed = positions.indices.filter {
            positions[$0].epoch != epochs[$0] && verifiedEpochs?[$0] != epochs[$0]
        }
        let doubtful = changed.filter { positions[$0].epoch != .none }
        // Without an epoch, no leader can tell.
        if verifiedEpochs != nil,
            changed.contains(where: { !doubtful.contains($0) && positions[$0] != basis.positions[$0] })
        {
            throw Outdated()
        }
        if !doubtful.isEmpty { _ = try await fetch(doubtful, look, source, byteCountMax: 0) }
        verifiedEpochs = epochs
    }

    private func divergence(of index: Int) -> any Error {
        basis.committed == nil || positions[index] != basis.positions[index]
            ? Outdated() : TailRefusal.tableIsApart("the topic has lost records that the table has")
    }

    private func fetch(_ indices: [Int], _ look: TopicLook, _ source: TailSource, byteCountMax: Int) async throws
        -> [(index: Int, batches: [Batch], next: ReadPosition)]
    {
        func ask() async -> [TopicPartition: Continuation] {
            await source.brokers.continuations(
                of: indices.map { (look.partition($0), positions[$0]) }, in: basis.topicID, byteCountMax: byteCountMax)
        }
        var answers = await ask()
        // The second attempt asks the partitions' present leaders.
        if answers.values.contains(where: { if case .refused = $0 { true } else { false } }) { answers = await ask() }
        try Task.checkCancellation()
        return try indices.map { index in
            switch answers[look.partition(index)] {
            case .batches(let batches, let next)?: return (index, batches, next)
            case .diverged?: throw divergence(of: index)
            case .refused(let error)? where error.reason == .refused("OFFSET_OUT_OF_RANGE"): throw Outdated()
            default: throw TailRefusal.unreadable("partition \(index) cannot be read. 'myelin doctor' says why")
            }
        }
    }

    private func read(_ look: TopicLook, _ source: TailSource, recordCountMax: Int) async throws {
        let writer =
            writer
            ?? TailWriter(source, masks: basis.masks, learned: learnedMasks, rules: basis.rules, edition: firstEdition)
        self.writer = writer
        try await writer.prepare(at: look.registry, source)
        var emptyCount = 0
        while case let open = positions.indices.filter({ positions[$0].offset < look.ends[$0] }), !open.isEmpty {
            let (before, wideningCount) = (positions, writer.rows.wideningCount)
            let asked = Array(open.prefix(Self.partitionCountMax))
            for (index, batches, next) in try await fetch(asked, look, source, byteCountMax: Self.fetchByteCountMax) {
                // Later records would keep a query on a busy topic from ever seeing its end.
                let wanted = batches.prefix { $0.header.baseOffset < look.ends[index] }
                let isCut = wanted.count < batches.count || next.offset > look.ends[index]
                let last = wanted.last?.header
                let end = max(look.ends[index], last?.nextOffset ?? .zero)
                let cut = ReadPosition(offset: end, epoch: last?.partitionLeaderEpoch ?? positions[index].epoch)
                // After a marker or an aborted batch, only the broker knows the epoch.
                let isEpochKnown = last?.nextOffset == end
                let target = !isCut ? next : isEpochKnown ? cut : ReadPosition(offset: end, epoch: .none)
                guard try await add(Array(wanted), of: index, endingAt: target, by: writer, source) else { break }
                guard buffer.recordCount <= recordCountMax,
                    max(buffer.readByteCount, buffer.fileByteCount) <= Self.byteCountMax
                else { throw TailRefusal.tooLong(recordCount: nil) }
            }
            emptyCount = positions == before && writer.rows.wideningCount == wideningCount ? emptyCount + 1 : 0
            guard emptyCount <= Self.emptyFetchCountMax else {
                throw TailRefusal.unreadable("partition \(asked[0]) supplies no records")
            }
        }
    }

    /// - Returns: False if the reading has begun anew.
    private func add(
        _ batches: [Batch], of index: Int, endingAt end: ReadPosition, by writer: TailWriter, _ source: TailSource
    ) async throws -> Bool {
        let (bytes, first) = (SharedBytes(joining: batches.map(\.bytes)), positions[index].offset)
        let logByteCount = logByteCounts?[index].take()
        var next = first
        while !bytes.isEmpty {
            let wideningCount = writer.rows.wideningCount
            defer { if writer.rows.wideningCount != wideningCount { isSurveying = true } }
            let rows = try await writer.write(bytes, of: index, from: next, source)
            var lines: [UInt8] = []
            for day in rows.days {
                OwnColumn.stamp(
                    day.lines, generation: basis.positions.generation, in: writer.rows.schema, appendingTo: &lines)
            }
            if !rows.watchedValues.isEmpty {
                let masked = try await writer.maskLetters(in: lines, naming: rows.watchedValues, source)
                (lines, buffer.errorCount) = (masked.lines, buffer.errorCount + masked.errorCount)
            }
            buffer.lines += lines
            buffer.recordCount += rows.recordCount
            buffer.errorCount += rows.errorCount
            buffer.rowTimes.merge(rows.rowTimes, uniquingKeysWith: max)
            if rows.nextOffset > next {
                positions[index] = ReadPosition(offset: rows.nextOffset, epoch: rows.lastEpoch ?? .none)
            }
            if isSurveying || writer.rows.wideningCount != wideningCount {
                buffer.lines = []
            } else if buffer.lines.count > TailBuffer.pendingByteCountMax {
                try await seal(source)
            }
            switch rows.end {
            case .complete: break
            case .limit where rows.nextOffset > next:
                next = rows.nextOffset
                try Task.checkCancellation()
                await Task.yield()
                continue
            case .missingSchema:
                throw TailRefusal.waiting("a record names a schema that the topic's cluster link has not copied yet")
            case .unknownColumn:
                throw TailRefusal.waiting("a record may have a masked column under a new name, and waits for a review")
            case .limit, .corruptBatch:
                throw TailRefusal.unreadable("offset \(rows.nextOffset) of partition \(index) cannot be read")
            }
            break
        }
        if end.offset > positions[index].offset { positions[index] = end }
        buffer.readByteCount += bytes.count
        let offsetCount = batches.reduce(0) { $0 + $1.header.nextOffset.distance(from: $1.header.baseOffset) }
        if offsetCount == end.offset.distance(from: first) {
            logByteCounts?[index] = logByteCount.map { $0 + Int64(bytes.count) }
        }
        // While few rows are outdated, beginning again at once costs less than converting everything twice.
        guard isSurveying, buffer.files.isEmpty else { return true }
        rewind()
        return false
    }

    private func seal(_ source: TailSource) async throws {
        guard let schema = writer?.rows.schema else { preconditionFailure("a tail has lines and no writer") }
        try await buffer.seal(as: schema, by: source.parquet)
        guard buffer.fileByteCount <= Self.byteCountMax else { throw TailRefusal.tooLong(recordCount: nil) }
    }
}
