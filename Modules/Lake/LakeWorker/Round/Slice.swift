// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Iceberg
internal import LakeRows
internal import LakeTail
internal import MaskedReading
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import Tenancy
internal import WireProtocol

/// The rows of one commit, while they are read. Its limits bound the worker's memory, and how long other tables wait.
struct Slice {
    private static let readingTimeMax = Duration.seconds(2)
    /// Each day takes a file, and each file a process of DuckDB.
    private static let dayCountMax = 24
    /// A partition that has brought this many days waits for the next slice, so that the other partitions can add to
    /// the same days' files.
    private static let dayCountOfPartitionMax = 8
    private static let fetchByteCountMax = 4 << 20
    /// Of one fetch. A broker begins to read from the object store for each of them.
    private static let partitionCountMax = 32
    /// For partitions that send nothing. Tiered storage goes on reading for the next round.
    private static let patience = Duration.seconds(2)

    private struct MissingSchema: Error {}
    private struct UnknownColumn: Error {}

    private let round: TableRound
    private let writer: RowWriter
    private(set) var positions: TablePositions
    private(set) var linesByDay: [Int: [UInt8]] = [:]
    private var daysByPartition: [Int: Set<Int>] = [:]
    private var lineByteCount = 0
    private(set) var (recordCount, errorCount, readByteCount) = (0, 0, 0)
    /// Like `WrittenRows.misfitCount`.
    private(set) var misfitCount = 0
    /// By partition, for those that have been read.
    private(set) var recordCounts: [Int: Int] = [:]
    /// Like `WrittenRows.rowTimes`.
    private(set) var rowTimes: [String: Int64] = [:]
    /// Like `WrittenRows.commonRowNames`.
    private(set) var commonRowNames: Set<String>?
    private(set) var refusal: SchemaRefusal?
    /// The topics that its dead letters name.
    private var origins: Set<String> = []
    /// Why some partition could not be read.
    private(set) var obstacle: (any Error)?
    /// Whether a limit has ended the reading.
    private(set) var isCut = false

    init(after positions: TablePositions, in round: TableRound, by writer: RowWriter) {
        (self.positions, self.round, self.writer) = (positions, round, writer)
    }

    private var isFull: Bool { lineByteCount >= round.memory.reading.sliceByteCount }

    /// Reads these partitions, the first ones first, up to the last stable offsets with which the round began.
    ///
    /// - Parameter ends: By partition, an earlier offset after which nothing more is fetched.
    mutating func read(_ partitions: [Int], upTo ends: [Int: Offset] = [:]) async throws {
        var (open, refused) = (partitions, Set<Int>())
        var (began, movedAt) = (Instant?.none, round.now)
        while !open.isEmpty {
            try Task.checkCancellation()
            guard !isFull, began.map({ round.now - $0 < Self.readingTimeMax }) ?? true else { return isCut = true }
            let (asked, before) = (Array(open.prefix(Self.partitionCountMax)), positions)
            var ended = Set<Int>()
            for (index, answer) in try await fetch(asked) where !isFull {
                switch answer {
                case .batches(let batches, let next):
                    if next != positions[index] { round.memory.reading.cursor = index + 1 }
                    do {
                        let hasRoom = try await add(batches, of: index, endingAt: next)
                        if !hasRoom { (isCut, _) = (true, ended.insert(index)) }
                    } catch is UnknownColumn {
                        let reason =
                            "A record may have a masked column under a new name, and waits for the portal's review."
                        obstacle = TablePause(cause: "columns", reason: reason, mayPass: true)
                        ended.insert(index)
                    } catch is MissingSchema {
                        let reason = "A record names a schema that the topic's cluster link has not copied yet."
                        (obstacle, _) = (TablePause(cause: "registry", reason: reason), ended.insert(index))
                    }
                    let end = ends[index] ?? round.topic.partitions[index].lastStableOffset
                    if positions[index].offset >= end { ended.insert(index) }
                case .diverged:
                    // The next round compares the log with what is committed, and not with these rows.
                    round.memory.reading.verifiedEpochs[index] = nil
                    throw RoundEnd.overtaken
                case .refused(let error):
                    // The second attempt asks the partition's present leader.
                    if !refused.insert(index).inserted { (obstacle, _) = (error, ended.insert(index)) }
                }
            }
            if positions != before { (began, movedAt) = (began ?? round.now, round.now) }
            if round.now - movedAt > Self.patience {
                isCut = isCut || began != nil
                if !isCut { obstacle = ClientError(.timedOut, "the partitions \(asked) supply no records") }
                return round.memory.reading.cursor = (asked.last ?? 0) + 1
            }
            open.removeAll(where: ended.contains)
        }
    }

    /// Gives its dead letters the masks of their origins.
    ///
    /// - Returns: The custody that the table has with these rows.
    mutating func maskLetters() async throws -> LakeCustody {
        guard !origins.isEmpty else { return round.head.custody }
        let terms = try await round.rows.read { [origins, head = round.head] in
            try $0.lake.terms(forLettersOf: origins, in: head)
        }
        while !terms.masks.isEmpty {
            let masked = try await linesByDay.mapValues(round.letterMasker(terms.masks, writer.schema).mask(lines:))
            guard !round.masking.hasQuestions else { continue }
            linesByDay = masked.mapValues(\.lines)
            errorCount += masked.values.reduce(0) { $0 + $1.errorCount }
            break
        }
        return terms.custody
    }

    private func fetch(_ indices: [Int]) async throws -> [(Int, Continuation)] {
        let answers = await round.continuations(of: indices, after: positions, byteCountMax: Self.fetchByteCountMax)
        // A producer registers its schema first, so the registry has those of all records that have arrived.
        if answers.contains(where: { if case .batches(let batches, _) = $1 { !batches.isEmpty } else { false } }) {
            try await round.askRegistry(round.masking.refresh)
        }
        return answers
    }

    /// - Returns: Whether the slice has room for more of this partition.
    /// - Throws: `MissingSchema` or `UnknownColumn` after adding the records before one that has to wait.
    private mutating func add(_ batches: [Batch], of index: Int, endingAt end: ReadPosition) async throws -> Bool {
        let waitedEnd = round.memory.reading.schemaGraces[index]?.waitedEnd ?? .zero
        let waited = batches.prefix { $0.header.baseOffset < waitedEnd }
        guard let last = waited.last?.header, last.nextOffset > positions[index].offset else {
            return try await add(batches, of: index, endingAt: end, isLatest: !round.masking.awaitsSchemas)
        }
        let cut = ReadPosition(offset: last.nextOffset, epoch: last.partitionLeaderEpoch)
        return try await add(Array(waited), of: index, endingAt: cut, isLatest: true)
    }

    private mutating func add(_ batches: [Batch], of index: Int, endingAt end: ReadPosition, isLatest: Bool)
        async throws -> Bool
    {
        let (bytes, first) = (SharedBytes(joining: batches.map(\.bytes)), positions[index].offset)
        var hasRoom: Bool { !isFull && daysByPartition[index, default: []].count < Self.dayCountOfPartitionMax }
        recordCounts[index] = recordCounts[index] ?? 0
        defer {
            let taken = batches.filter {
                $0.header.nextOffset > first && $0.header.nextOffset <= positions[index].offset
            }
            readByteCount += taken.reduce(0) { $0 + $1.bytes.count }
        }
        while !bytes.isEmpty {
            let rows = try await writer.write(
                bytes, of: index, from: positions[index].offset, round.masking, isLatest: isLatest
            ) { [round] in try await round.askRegistry(round.masking.resolve) }
            let days = rows.days.map(\.day)
            guard linesByDay.isEmpty || Set(linesByDay.keys).union(days).count <= Self.dayCountMax else { return false }
            daysByPartition[index, default: []].formUnion(days)
            for day in rows.days { append(day) }
            (recordCount, errorCount) = (recordCount + rows.recordCount, errorCount + rows.errorCount)
            misfitCount += rows.misfitCount
            recordCounts[index, default: 0] += rows.recordCount
            rowTimes.merge(rows.rowTimes, uniquingKeysWith: max)
            if let names = rows.commonRowNames { commonRowNames = names.intersection(commonRowNames ?? names) }
            refusal = rows.refusal ?? refusal
            origins.formUnion(rows.watchedValues)
            if case .complete = rows.end { break }
            let next = ReadPosition(offset: rows.nextOffset, epoch: rows.lastEpoch ?? .none)
            let hasMoved = next.offset > positions[index].offset
            if hasMoved { advance(index, over: batches, to: next) }
            if case .missingSchema = rows.end {
                try await noteMissingSchema(in: index, fetchedUntil: end.offset)
                throw MissingSchema()
            }
            if case .unknownColumn = rows.end { throw UnknownColumn() }
            guard hasMoved else {
                throw ClientError(.malformedAnswer, "offset \(rows.nextOffset) of partition \(index) cannot be read")
            }
            guard hasRoom else { return false }
            await Task.yield()
        }
        advance(index, over: batches, to: end)
        return hasRoom || end.offset >= round.topic.partitions[index].lastStableOffset
    }

    private mutating func append(_ day: WrittenRows.Day) {
        var lines = linesByDay.removeValue(forKey: day.day) ?? []
        // A backlog fills the slice, mostly with one day. Growing in steps would touch twice the memory.
        if linesByDay.isEmpty, lines.count + day.lines.count >= Self.fetchByteCountMax {
            lines.reserveCapacity(round.memory.reading.sliceByteCount + 2 * Self.fetchByteCountMax)
        }
        OwnColumn.stamp(day.lines, generation: positions.generation, in: writer.schema, appendingTo: &lines)
        linesByDay[day.day] = lines
        lineByteCount += day.lines.count
    }

    private func noteMissingSchema(in index: Int, fetchedUntil end: Offset) async throws {
        let logEnd = max(end, round.topic.partitions[index].highWatermark)
        let isDue = round.memory.reading.schemaGraces[index, default: SchemaGrace()]
            .miss(at: positions[index].offset, logEnd: logEnd, at: round.wallClock)
        guard isDue, let time = try await round.source.timeOfCopiedSchemas(for: round.topic) else { return }
        round.memory.reading.schemaGraces[index]?.linkCopiedAll(at: time)
    }

    /// Notes where each epoch begins, so that an unclean election marks no more rows than the log has lost.
    private mutating func advance(_ index: Int, over batches: [Batch], to end: ReadPosition) {
        for header in batches.lazy.map(\.header)
        where header.nextOffset > positions[index].offset && header.nextOffset < end.offset {
            positions.advance(index, to: ReadPosition(offset: header.nextOffset, epoch: header.partitionLeaderEpoch))
        }
        positions.advance(index, to: end)
    }
}

extension TableRound {
    /// One fetch for these partitions, in their order.
    func continuations(of indices: [Int], after positions: TablePositions, byteCountMax: Int) async
        -> [(Int, Continuation)]
    {
        let asked = indices.map { (TopicPartition(topic: topic.name, partition: .init(Int32($0))), positions[$0]) }
        let answers = await source.brokers.continuations(
            of: asked, in: topic.topicID, byteCountMax: byteCountMax)
        return zip(indices, asked).compactMap { index, question in answers[question.0].map { (index, $0) } }
    }

    func askRegistry(_ question: () async throws -> Void) async throws {
        do { try await question() } catch {
            throw TablePause(error, "registry", "The schemas of the topic cannot be read from its registry.")
        }
    }
}
