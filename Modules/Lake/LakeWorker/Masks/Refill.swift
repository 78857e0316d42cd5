// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import DuckDBProcess
internal import Iceberg
internal import LakeRows
internal import LakeTail
internal import MaskedReading
internal import MyelinClient
internal import Primitives
internal import Tenancy
internal import Text
internal import WireProtocol

/// Gives rows their values back after a mask has ended, by reading their records again. It adds and removes no row,
/// so erased rows stay erased, and those that only the table has stay as they are.
struct Refill {
    struct Memory {
        /// If it changes, the pass begins anew.
        let basis: String
        /// Later rows were written under the present masks.
        let ends: TablePositions
        var done: Set<String> = []
    }

    /// The rows of a file that are read again, by partition and offset.
    private typealias Wanted = [Int: [Offset: (time: Timestamp, generation: Int, content: RowContent)]]

    private let round: TableRound
    private let intake: Intake

    init(_ round: TableRound, masks: [String]) {
        self.round = round
        intake = Intake(round: round, masks: masks)
    }

    /// Continues the pass for one slice of time.
    func run() async throws {
        if let error = round.topic.partitions.lazy.compactMap(\.error).first { throw error }
        let (memory, custody, positions) = (round.memory, round.head.custody, try await round.positions())
        let starts = custody.masking.refillFrom ?? []
        let basis = "\(custody.masking.refillCount) \(positions.generation)"
        if memory.refill?.basis != basis { memory.refill = Memory(basis: basis, ends: positions) }
        try await round.askRegistry(round.masking.refresh)
        let end = round.now + TableRound.sliceDuration
        for file in try await round.table()?.files ?? [] where memory.refill?.done.contains(file.path) != true {
            let new = try await refill(file, from: starts, to: memory.refill?.ends ?? positions)
            memory.refill?.done.formUnion(([file] + new).map(\.path))
            guard round.now < end else { return }
        }
        try await round.write { $0.custody.masking.refillFrom = nil }
        memory.refill = nil
    }

    /// - Returns: The files that have replaced it.
    private func refill(_ file: DataFile, from starts: [Int64], to ends: TablePositions) async throws -> [DataFile] {
        let writer = try await intake.preparedWriter()
        guard let table = try await round.table() else { return [] }
        let copy = try await round.download(file)
        var wanted = Wanted()
        var errorCount = 0
        let content = RowContent.reader(of: table.metadata.schema)
        let columns = RowLayout(table.metadata.schema).ids(with: [.tombstone, .type])
        try await round.scan(copy, of: table, columns: columns) { [round] row in
            errorCount += row.hasError ? 1 : 0
            let (index, offset) = (row.partition, row.offset)
            // The offsets of a later generation may lie before the start.
            let start = row.generation == 0 && starts.indices.contains(index) ? starts[index] : 0
            guard index < ends.count, start <= offset.rawValue, offset < ends[index].offset, ends.loss(of: row) == nil,
                round.mayHave(offset, in: index)
            else { return }
            wanted[index, default: [:]][offset] = (row.timestamp, row.generation, content(row))
        }
        var (new, replaced) = ([Replacement](), [RowRange]())
        var wideningCount: Int
        repeat {
            wideningCount = writer.wideningCount
            (new, replaced) = try await read(wanted, of: file.day, by: writer, in: table)
        } while writer.wideningCount != wideningCount
        guard !replaced.isEmpty else { return [] }
        new += try await round.rewrite(copy, of: file.day, in: table, dropping: replaced)
        let change = TableChange(
            schema: writer.schema, added: new.map(\.file), removed: [file],
            summary: intake.maskSummary(of: writer, after: table), forgetsHistory: true)
        try await round.commit(change, warrant: .sameRows) { head in
            head.errorCount = max(0, head.errorCount + Int64(new.reduce(0) { $0 + $1.errorCount } - errorCount))
        }
        return change.added
    }

    private func read(_ wanted: Wanted, of day: Int, by writer: RowWriter, in table: IcebergTable) async throws
        -> ([Replacement], [RowRange])
    {
        var positions = try await round.positions()
        var files: [Replacement] = []
        var replaced: [RowRange] = []
        var open = wanted.mapValues { $0.keys.sorted()[...] }
        while !open.isEmpty {
            for (index, first) in open.compactMapValues(\.first) { positions.move(index, to: first) }
            var slice = Slice(after: positions, in: round, by: writer)
            try await slice.read(open.keys.sorted(), upTo: open.compactMapValues { $0.last?.next })
            if let obstacle = slice.obstacle { throw obstacle }
            guard slice.positions != positions else { throw RoundEnd.overtaken }
            try await intake.requireRemasking(for: writer.learnedMasks)
            try await Widening(round).require(for: writer)
            let custody = try await slice.maskLetters()
            try await round.write { $0.custody = custody }
            for (index, offsets) in open {
                let rest = offsets.drop { $0 < slice.positions[index].offset }
                open[index] = rest.isEmpty ? nil : rest
            }
            let lines = try select(wanted, among: slice.linesByDay[day] ?? [], writer.schema, noting: &replaced)
            guard !lines.isEmpty else { continue }
            let parquet = round.tools.parquet
            let written = try await parquet.write(lines: parquet.file(ofLines: lines), schema: writer.schema)
            files += try await round.replacement(written, day: day, in: table)
        }
        return (files, replaced)
    }

    /// A line with less content than its row is left out, because the row may have needed a schema that is gone.
    private func select(_ wanted: Wanted, among lines: [UInt8], _ schema: IcebergSchema, noting rows: inout [RowRange])
        throws -> [UInt8]
    {
        let layout = RowLayout(schema)
        let generationKey = OwnColumn.generation.field(in: schema).map { "\($0.id)" }
        let content = RowContent.reader(of: schema)
        var selected: [UInt8] = []
        for line in lines.split(separator: UInt8(ascii: "\n")) {
            let row = StoredRow(try JSONValue(parsing: line, depthMax: 200), in: layout)
            guard let old = wanted[row.partition]?[row.offset], old.time == row.timestamp, content(row) >= old.content,
                case .object(var members) = row.line
            else { continue }
            members.removeAll { $0.name == generationKey }
            if let generationKey, old.generation > 0 {
                members.append(JSONMember(generationKey, JSONValue(old.generation)))
            }
            selected += (JSONValue.object(members).text + "\n").utf8
            let offset = row.offset.rawValue
            rows.append(RowRange(partition: row.partition, offsets: offset...offset, generation: old.generation))
        }
        return selected
    }
}

/// How much of its record a row has, in ascending order. Only the last has no error.
private enum RowContent: Comparable {
    case nothing, bytes, someColumns, all

    static func reader(of schema: IcebergSchema) -> (StoredRow) -> RowContent {
        func has(_ column: OwnColumn, in row: StoredRow) -> Bool {
            column.field(in: schema).flatMap { row.line["\($0.id)"] } ?? .null != .null
        }
        return { row in
            guard row.hasError else { return .all }
            return has(.type, in: row) ? .someColumns : has(.tombstone, in: row) ? .bytes : .nothing
        }
    }
}
