// SPDX-License-Identifier: Apache-2.0
import DuckDBProcess
import Iceberg
import Testing
import Text

/// A topic's history, and the state that DuckDB makes of it.
final class TestStream {
    enum Form { case typed, schemaless, keyed, flattened, flattenedJSON }

    static let placeholder = "__debezium_unavailable_value"

    let fixture: Fixture
    let history: IcebergSchema
    let engine: StateFiles
    private let form: Form
    private var lineCount = 0
    private(set) var basis: WrittenFile?
    private(set) var survey = ChangeSurvey()
    /// Of the next lines.
    var transaction = 0, keyName = "id"

    init(_ form: Form) throws {
        let own = [
            field(1, "_partition", .int), field(2, "_offset", .long), field(3, "_timestamp", .timestamptz),
            field(4, "_tombstone", .boolean), field(5, "_error", .string), field(6, "_key_hash", .binary),
            field(7, "_generation", .int), field(8, "_key", .string), field(9, "_value", .string),
        ]
        // The names are those of the bookkeeping.
        let row = [field(20, "hash", .int), field(21, "op", .string)]
        let large = [
            field(22, "bytes", .binary), field(23, "texts", .list(field(24, "element", .string))),
            field(25, "numbers", .list(field(26, "element", .long))),
            field(27, "pairs", .map(key: field(28, "key", .string), value: field(29, "value", .string))),
            field(40, "days", .list(field(41, "element", .date))),
        ]
        let before = IcebergType.structure([field(50, "hash", .int), field(51, "op", .string)])
        let source = IcebergType.structure([
            field(30, "connector", .string), field(31, "snapshot", .string), field(32, "lsn", .long),
            field(33, "txId", .long),
        ])
        let envelope = [
            field(10, "op", .string), field(11, "ts_ms", .long), field(12, "before", form == .typed ? before : .string),
            field(13, "after", form == .typed ? .structure(row + large) : .string),
            field(14, "source", form == .typed ? source : .string),
        ]
        let values =
            switch form {
            case .typed, .schemaless: envelope
            case .keyed: row
            case .flattened: row + [field(15, "__deleted", .string)]
            case .flattenedJSON: [IcebergField]()
            }
        self.form = form
        fixture = try Fixture()
        history = IcebergSchema(fields: values + own)
        engine = StateFiles(
            fixture.files,
            StateLayout(of: history, keyHash: own[5], generation: own[6], own: Set(1...9), hidden: Set(1...8)))
    }

    /// The next line of the history. The operation `x` is a tombstone, and `?` cannot be decoded.
    ///
    /// - Parameters:
    ///   - before: The text of the former row, as with REPLICA IDENTITY FULL.
    ///   - position: In the database's log; nil for a new one.
    ///   - arrays: Further columns of an envelope's row, by id.
    func line(
        _ op: String, _ key: Int?, _ text: String = "", before: String? = nil, in partition: Int = 0,
        snapshot: String = "false", day: Int = 0, position: Int? = nil, arrays: [Int: [Int]?] = [:]
    ) -> String {
        func quoted(_ json: String) -> String { JSONValue.string(json).text }
        lineCount += 1
        let time = day * 86_400_000_000 + lineCount * 1_000
        var members = [#""1":\#(partition),"2":\#(lineCount),"3":\#(time),"4":\#(op == "x")"#]
        if let key {
            members.append(#""6":"\#(Base64.encode([UInt8](repeating: UInt8(key), count: 16)))""#)
            members.append(#""8":\#(quoted(#"{"\#(keyName)":\#(key)}"#))"#)
        }
        let (id, lsn) = (key ?? 0, position ?? lineCount)
        let more = arrays.sorted { $0.key < $1.key }.map { #","\#($0)":\#($1?.description ?? "null")"# }.joined()
            .replacing(" ", with: "")
        let row = #""20":\#(id),"21":"\#(text)"\#(more)"#
        let json = #""id":\#(id),"a/b":"\#(text)"\#(more)"#
        switch (op, form) {
        case ("x", _): break
        case ("?", _): members.append(#""5":"broken""#)
        case (_, .keyed): members.append(row)
        case (_, .flattened): members.append(#"\#(row),"15":"\#(op == "d")""#)
        case (_, .flattenedJSON): members.append(#""9":\#(quoted(#"{\#(json),"__deleted":"\#(op == "d")"}"#))"#)
        case (_, .typed):
            members.append(
                #""10":"\#(op)","11":\#(lineCount),"14":{"31":"\#(snapshot)","32":\#(lsn),"33":\#(transaction)}"#)
            if op != "d" { members.append(#""13":{\#(row)}"#) }
            if let before { members.append(#""12":{"50":\#(id),"51":"\#(before)"}"#) }
        case (_, .schemaless):
            let source = #"{"snapshot":"\#(snapshot)","lsn":\#(lsn),"txId":\#(transaction)}"#
            members.append(#""10":"\#(op)","11":\#(lineCount),"14":\#(quoted(source))"#)
            if op != "d" { members.append(#""13":\#(quoted("{\(json)}"))"#) }
            if let before { members.append(#""12":\#(quoted(#"{"id":\#(id),"a/b":"\#(before)"}"#))"#) }
        }
        return "{\(members.joined(separator: ","))}"
    }

    func file(_ lines: [String]) async throws -> UnnamedFile {
        try await fixture.write(history, lines.joined(separator: "\n")).content
    }

    func apply(_ lines: [String], from start: (generation: Int, offsets: [Int64])? = nil) async throws {
        try await apply(file(lines), from: start)
    }

    func apply(_ file: UnnamedFile, from start: (generation: Int, offsets: [Int64])? = nil) async throws {
        let changes = try await [engine.changes(in: [file], from: start).content]
        survey = try await engine.survey(changes, after: survey.marks)
        basis = try await engine.fold(
            changes, into: basis.map { [$0.content] } ?? [], slots: 0..<ChangeSurvey.slotCount, marks: survey.marks)
    }

    /// Computes the basis again from those of these lines that retention keeps.
    func expire(_ lines: [String]) async throws {
        let needs = try await engine.needs(of: [#require(basis).content], before: 1)
        basis = nil
        try await apply(engine.keep([needs.content], of: [file(lines)], day: 0).content)
    }

    /// The rows of the basis that have a value in this column.
    func count(_ tally: StateLayout.Tally) -> Int? {
        guard let basis, let nullCount = basis.columns.first(where: { $0.fieldID == tally.id })?.nullCount else {
            return nil
        }
        return basis.recordCount - nullCount
    }

    func rows() async throws -> [JSONValue] {
        let file = try await engine.state(of: #require(basis).content)
        return try await fixture.scan(file, engine.layout.schema).map { line in
            let row = try JSONValue(parsing: line)
            return try (row["13"] ?? row["9"])?.stringValue.map { try JSONValue(parsing: $0) } ?? row
        }
    }

    /// Such as `1=a`, sorted.
    func state() async throws -> [String] {
        try await rows().map { "\(($0["20"] ?? $0["id"])?.text ?? "")=\(($0["21"] ?? $0["a/b"])?.stringValue ?? "")" }
            .sorted()
    }
}
