// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The checks on each record of a produced batch.
struct RecordWalk {
    let header: BatchHeader
    let rules: BatchRules

    /// What a `ValidatedBatch` says of its records.
    struct Findings {
        let maxTimestamp: Timestamp
        let maxTimestampOffsetDelta: Int32
        let mayHaveDeadLetters: Bool
    }

    /// Checks all records in `bytes`, which are uncompressed.
    ///
    /// The first pass collects only extremes. In the rare case that they break a rule, a second pass finds the records.
    func check(_ bytes: UnsafeRawBufferPointer) throws(BatchRefusal) -> Findings {
        var cursor = unsafe RecordCursor(bytes)
        var extremes = RecordExtremes()
        let count = Int(header.recordCount)
        while extremes.count < count {
            cursor.walkOrdinary(upTo: count, into: &extremes)
            if extremes.count < count { try Self.step(&cursor, &extremes) }
        }
        guard cursor.remaining == 0 else { throw .trailingBytes(count: cursor.remaining) }
        let base = header.baseTimestamp.rawValue
        let (first, tooEarly) = base.addingReportingOverflow(extremes.earliestDelta)
        let (last, tooLate) = base.addingReportingOverflow(extremes.latestDelta)
        if tooEarly || tooLate || first < rules.earliestTimestamp.rawValue || last > rules.latestTimestamp.rawValue
            || rules.requiresKeys && !extremes.allHaveKeys
        {
            try unsafe checkEach(bytes)
        }
        return Findings(
            maxTimestamp: Timestamp(last), maxTimestampOffsetDelta: Int32(extremes.latestIndex),
            mayHaveDeadLetters: cursor.mayHaveDeadLetters)
    }

    /// Steps over one record of any shape.
    private static func step(
        _ cursor: inout RecordCursor, _ extremes: inout RecordExtremes
    ) throws(BatchRefusal) {
        let begin = cursor.offset
        let record = try next(&cursor, index: extremes.count)
        guard record.offsetDelta == Int64(extremes.count) else {
            throw .malformedRecord(.offsetDelta(record.offsetDelta), index: extremes.count, position: begin)
        }
        extremes.add(timestampDelta: record.timestampDelta, hasKey: record.hasKey)
    }

    private static func next(
        _ cursor: inout RecordCursor, index: Int
    ) throws(BatchRefusal) -> RecordCursor.Summary {
        let begin = cursor.offset
        do throws(RecordDefect) {
            return try cursor.next()
        } catch { throw .malformedRecord(error, index: index, position: begin) }
    }

    /// Finds the records that break a rule of the topic.
    private func checkEach(_ bytes: UnsafeRawBufferPointer) throws(BatchRefusal) {
        var cursor = unsafe RecordCursor(bytes)
        var indexes: [Int] = []
        var first: RecordRefusal?
        for index in 0..<Int(header.recordCount) {
            let begin = cursor.offset
            let record = try Self.next(&cursor, index: index)
            let (time, overflow) = header.baseTimestamp.rawValue.addingReportingOverflow(record.timestampDelta)
            guard !overflow else { throw .malformedRecord(.timestampOverflow, index: index, position: begin) }
            guard let refusal = refusal(of: record, Timestamp(time), index: index) else { continue }
            first = first ?? refusal
            if indexes.count <= namedCountMax { indexes.append(index) }
        }
        guard let first else { return }
        throw .refusedRecords(indexes: indexes.count <= namedCountMax ? indexes : [], first: first)
    }

    /// The most records that a refusal lists. Each takes about eight bytes in the response.
    private var namedCountMax: Int { header.totalByteCount / 8 }

    /// A record without a timestamp (−1) is always in range.
    private func refusal(of record: RecordCursor.Summary, _ timestamp: Timestamp, index: Int) -> RecordRefusal? {
        if rules.requiresKeys, !record.hasKey { return .missingKey(index: index) }
        let isInRange = timestamp >= rules.earliestTimestamp && timestamp <= rules.latestTimestamp
        guard timestamp != .none, !isInRange else { return nil }
        return .timestampOutOfRange(
            index: index, timestamp, earliest: rules.earliestTimestamp, latest: rules.latestTimestamp)
    }
}
