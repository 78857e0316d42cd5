// SPDX-License-Identifier: Apache-2.0

package import Iceberg
package import Primitives
package import RecordBatch
package import RecordPrivacy
package import SchemaRegistry
package import Text

/// Turns the batches of one topic into lines for DuckDB: one row for each record, without its masked fields.
///
/// It keeps compiled plans, and is not thread-safe.
/// - SeeAlso: docs/reference/tables.md
package final class RowWriter {
    /// What the topic's settings say about its own subject.
    package struct Home: Equatable, Sendable {
        /// Nil for that of the scope.
        package var context: ContextName?
        /// Whether it has records of other topics, whose masks its own subject must not interpret.
        package var holdsCopies = false
        /// The topics whose records it holds.
        package var origins: [String] = []
        package var keyFormat = KeyFormat.auto

        package init() {}
    }

    /// Each day of a call becomes a file.
    private static let dayCountMax = 16

    private let plans: TablePlans
    private let decompressor = Decompressor()
    /// The names of the headers in which dead letters name their origins.
    package var watchedHeaders: [SharedBytes] = []
    private var isNew: Bool
    /// The position of the registry when `prepare` last found nothing to object to.
    private var preparedPosition: Offset?

    /// - Parameters:
    ///   - learnedMasks: Those of the writer that the table had before.
    ///   - schema: Nil for a new table.
    ///   - lastColumnID: The highest id that the table has ever given to a column.
    package init(
        topic: String, maskedFields: [String], learnedMasks: [String] = [], schema: IcebergSchema?,
        lastColumnID: Int = 0
    ) {
        isNew = schema == nil
        plans = TablePlans(
            TableColumns(schema, lastID: lastColumnID), topic: topic, maskedFields: maskedFields,
            learnedMasks: learnedMasks)
    }

    package var home: Home {
        get { plans.home }
        set { plans.home = newValue }
    }

    /// A new table gets `_key_hash` at once.
    package var identity: RowIdentity? {
        get { plans.hasher?.identity }
        set {
            guard newValue != identity else { return }
            plans.hasher = newValue.map(RecordHasher.init)
            if isNew { plans.addHashColumns(isMasked: false) }
        }
    }

    /// Whether a key loses only its masked fields.
    package var showsKeys: Bool {
        get { plans.masks.showsKeys }
        set { plans.masks.showsKeys = newValue }
    }

    /// The value of `myelin.masked.columns`; nil if renamed columns are not looked for.
    package var knownColumns: String? {
        get { plans.masks.knownColumns }
        set { plans.masks.knownColumns = newValue }
    }

    /// Whether columns that the masks hide stay in the schema and get no values, instead of `MaskedColumns`.
    package var keepsMaskedColumns: Bool {
        get { plans.keepsMaskedColumns }
        set { plans.keepsMaskedColumns = newValue }
    }

    /// Whether the topic's latest schema is a JSON Schema, as of the last call with a registry.
    package var hasJSONSchema: Bool { plans.hasJSONSchema }

    /// Gives the following records inferred columns.
    package func startInferring() { plans.startInferring() }

    /// Gives inferred columns these types, now and when they are added.
    package func declare(_ types: DeclaredTypes) { plans.declare(types) }

    /// Names the tags and suspected renamings that it does not learn. Call it before anything else.
    package func withdraw(_ masks: [String]) { plans.withdraw(masks) }

    /// All lines fit it that were written since `wideningCount` last rose.
    package var schema: IcebergSchema { plans.columns.schema }

    /// Rises when a column is replaced by a wider one. The caller then has to write its records again, because the
    /// lines from before, also those of the same call, have their values in the replaced column.
    package var wideningCount: Int { plans.columns.wideningCount }

    /// The masks that the schemas have added to the topic's. The caller stores them with the table.
    package var learnedMasks: [String] { plans.masks.learnedMasks }

    /// Unless it is nil, the writer adds to it, and `prepare` also learns the masks of these schemas' subjects. The
    /// caller stores them with the table.
    package var usedSchemas: Set<UsedSchema>? {
        get { plans.usedSchemas }
        set { plans.usedSchemas = newValue }
    }

    /// Looks at the topic's subject without any record: a new table gets the columns of its latest version, and the
    /// tags and aliases of all versions count.
    package func prepare(in scope: SchemaScope, _ registry: RegistryImage) throws(MaskedColumns) {
        guard preparedPosition != registry.position || registry.position == .zero else { return }
        try plans.using(registry, in: scope) { () throws(MaskedColumns) in
            try plans.review(addsLatest: isNew)
        }
        (isNew, preparedPosition) = (false, registry.position)
    }

    /// Writes the records of `batches` in `start..<end`. A partial batch at the end is left out.
    ///
    /// - Parameters:
    ///   - registry: Its position has to move whenever it or the scope changes.
    ///   - isLatest: Whether `registry` has every schema that was registered before the batches were read. Only then
    ///     is a missing schema the record's error; otherwise the work ends before the record.
    ///   - byteCountMax: The work ends after the record with which the lines reach this.
    ///   - takes: Whether the records of a batch are committed. It is asked about every batch, in order. A writer
    ///     that infers columns may ask again.
    package func write(
        _ batches: SharedBytes, of partition: Int32, from start: Offset, upTo end: Offset = Offset(.max),
        in scope: SchemaScope, _ registry: RegistryImage, isLatest: Bool, byteCountMax: Int = 8 << 20,
        takes: @escaping (Batch) -> Bool
    ) throws(MaskedColumns) -> WrittenRows {
        isNew = false
        var call = Call(
            composer: RowComposer(plans, partition: partition, isLatest: isLatest),
            result: WrittenRows(nextOffset: start), end: end, room: byteCountMax)
        call.composer.sampler.following = { [self] offset, visitor in
            visit(batches, in: offset.next..<max(end, offset.next), isLatest: isLatest, takes: takes, visitor)
        }
        try plans.using(registry, in: scope) { () throws(MaskedColumns) in
            var batches = Batches(batches)
            while call.result.end == .complete, call.result.nextOffset < end {
                let next: Batch?
                do throws(BatchesError) { next = try batches.next() } catch {
                    if case .garbage = error { call.result.end = .corruptBatch }
                    break
                }
                guard let batch = next else { break }
                guard batch.computedChecksum == batch.header.checksum else {
                    call.result.end = .corruptBatch
                    break
                }
                let isTaken = takes(batch) && !batch.header.isControl && !batch.header.isEmpty
                guard batch.header.nextOffset > call.result.nextOffset else { continue }
                if isTaken { try write(batch, &call) }
                if call.result.end == .complete { call.advance(to: min(batch.header.nextOffset, end), in: batch) }
            }
        }
        call.result.days = call.days.sorted { $0.day < $1.day }.map {
            WrittenRows.Day(day: $0.day, lines: $0.lines.finished, rowCount: $0.rowCount)
        }
        call.endRun()
        call.result.refusal = call.composer.refusal
        return call.result
    }

    /// Shows records as the table would get them, until `visitor` returns false.
    private func visit(
        _ bytes: SharedBytes, in offsets: Range<Offset>, isLatest: Bool, takes: (Batch) -> Bool,
        _ visitor: (Record) -> Bool
    ) {
        // The writer's own decompressor holds the record at hand.
        let decompressor = Decompressor()
        var batches = Batches(bytes)
        while let batch = try? batches.next(), batch.header.baseOffset < offsets.upperBound {
            guard batch.header.nextOffset > offsets.lowerBound, !batch.header.isControl, !batch.header.isEmpty else {
                continue
            }
            guard batch.computedChecksum == batch.header.checksum, takes(batch) else { continue }
            var records = try? Records(batch, using: decompressor)
            while let record = try? records?.next() {
                guard offsets.contains(record.offset), !record.isLetter(by: watchedHeaders) else { continue }
                guard let masked = try? plans.masks.mask(record, isLatest: isLatest), visitor(masked) else { return }
            }
        }
    }

    private struct Call {
        let composer: RowComposer
        var result: WrittenRows
        let end: Offset
        var room: Int
        var days: [(day: Int, lines: LineBuffer, rowCount: Int)] = []
        /// The latest change events, which have the same columns.
        var run: (fields: SourceSchema.RowFields, time: Timestamp)?

        mutating func endRun() {
            guard let run = run.take() else { return }
            result.rowTimes.merge(["\(run.fields.digest)": run.time.rawValue], uniquingKeysWith: max)
            result.commonRowNames = run.fields.names.intersection(result.commonRowNames ?? run.fields.names)
        }

        mutating func advance(to offset: Offset, in batch: Batch) {
            (result.nextOffset, result.lastEpoch) = (offset, batch.header.partitionLeaderEpoch)
        }

        /// The index in `days` for the next row; nil if that has to wait for another call.
        mutating func place(for timestamp: Timestamp) -> Int? {
            let day = RowComposer.day(of: timestamp)
            let known = days.lastIndex { $0.day == day }
            guard result.recordCount == 0 || room > 0 && (known != nil || days.count < RowWriter.dayCountMax) else {
                result.end = .limit
                return nil
            }
            return known ?? days.count
        }

        mutating func takeRow(of record: Record, at place: Int) {
            let row = composer.row
            if place == days.count {
                // Most calls have one day. Growing its buffer would copy the lines and touch twice the memory.
                let lines = days.isEmpty ? LineBuffer(capacity: min(max(room, 0), 8 << 20) + 4_096) : LineBuffer()
                days.append((RowComposer.day(of: record.timestamp), lines, 0))
            }
            days[place].lines.append(contentsOf: row.line)
            days[place].rowCount += 1
            room -= max(row.line.count, row.cellCount)
            result.recordCount += 1
            if let fields = composer.rowFields {
                if fields.digest != run?.fields.digest { endRun() }
                run = (fields, max(record.timestamp, run?.time ?? record.timestamp))
            }
            guard let error = row.error else { return }
            result.errorCount += 1
            if composer.isMisfit { result.misfitCount += 1 }
            if result.firstError == nil { result.firstError = (record.offset, error) }
        }
    }

    private func write(_ batch: Batch, _ call: inout Call) throws(MaskedColumns) {
        var records = try? Records(batch, using: decompressor)
        records?.headerCountMax = 65_536
        while records != nil {
            let next: Record?
            do { next = try records?.next() } catch { break }
            guard let record = next, record.offset < call.end else { return }
            guard record.offset >= call.result.nextOffset else { continue }
            guard !record.isRepeat else {
                call.advance(to: record.offset.next, in: batch)
                continue
            }
            guard let place = call.place(for: record.timestamp) else { return }
            if let end = try call.composer.compose(record, originHeaders: watchedHeaders) {
                return call.result.end = end
            }
            plans.mark(for: call.composer.row.inexactValues)
            call.takeRow(of: record, at: place)
            for header in record.headers where watchedHeaders.contains(header.key) {
                // No topic has a longer name.
                guard let value = header.value, (1...249).contains(value.count) else { continue }
                call.result.watchedValues.insert(String(decoding: value.array, as: UTF8.self))
            }
            call.advance(to: record.offset.next, in: batch)
        }
        // Nothing tells which of the remaining offsets have records, so one row stands for all.
        let header = batch.header
        let record = Record(
            offset: max(header.baseOffset, call.result.nextOffset), timestamp: header.maxTimestamp, value: nil)
        guard record.offset < min(header.nextOffset, call.end), let place = call.place(for: record.timestamp) else {
            return
        }
        call.composer.compose(
            withoutContent: record,
            "The records from here to offset \(header.lastOffset) are in a batch that cannot be read.")
        call.takeRow(of: record, at: place)
    }
}
