// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import LakeRows
internal import Primitives
internal import RecordBatch

/// Collects the output and the failures of a slice, record by record.
struct SliceOutput {
    let input: SliceInput
    private let limits: DerivationLimits
    private let keepsKeys: Bool
    private var slice = DerivedSlice()
    private var byteCount = 0

    init(of input: SliceInput, _ plan: DerivationPlan, _ limits: DerivationLimits) {
        self.input = input
        self.limits = limits
        keepsKeys = plan.query.key == nil
    }

    /// The numbers of the records that are not dealt with.
    var open: Range<Int> { slice.inputCount..<input.records.count }

    var isFull: Bool { byteCount >= limits.outputByteCountMax / 2 || slice.records.count >= limits.outputCountMax / 2 }

    mutating func passDeletions() { slice.passesDeletions = true }

    /// Deals with the next records, unless their rows exceed the limits of a run.
    mutating func maybeAdd(_ encoded: EncodedRows, of numbers: Range<Int>, _ unmatched: UnmatchedRecords) -> Bool {
        precondition(numbers.lowerBound == slice.inputCount, "\(numbers) do not follow \(slice.inputCount) records")
        let addedByteCount = encoded.rows.reduce(0) { $0 + byteCount(of: $1) }
        guard encoded.rows.count <= limits.outputCountMax, addedByteCount <= limits.outputByteCountMax else {
            return false
        }
        byteCount += addedByteCount
        slice.records.reserveCapacity(encoded.rows.count)
        var rest = encoded.rows[...]
        for number in numbers {
            let rows = rest.prefix { $0.number == number }
            rest = rest.dropFirst(rows.count)
            if let reason = input.lines.errors[number] {
                failNext(error: "UnreadableRecord", reason: reason)
            } else if unmatched.numbers.contains(number) {
                addDeletion(for: input.records[number])
                failNext(error: UnmatchedRecords.error, reason: unmatched.reason)
            } else if rows.contains(where: { byteCount(of: $0) > limits.recordByteCountMax }) {
                failNext(error: "RecordTooLarge", reason: "A row has more than \(limits.recordByteCountMax) bytes.")
            } else if let misfit = rows.lazy.compactMap(\.misfit).first {
                failNext(error: "ConversionError", reason: misfit)
            } else {
                addNext(rows, in: encoded)
            }
        }
        return true
    }

    /// Deals with the next records of an aggregate.
    ///
    /// - Parameter groups: What the partial query has printed for those of them that have a match.
    mutating func add(groups: [UInt8], of numbers: Range<Int>, _ unmatched: UnmatchedRecords) {
        if !groups.isEmpty { slice.partialGroups.append(groups) }
        byteCount += groups.count
        if numbers == input.records.indices {
            slice.groupedRecords = input.records
        } else {
            slice.groupedRecords += input.records[numbers]
        }
        _ = maybeAdd(EncodedRows(), of: numbers, unmatched)
    }

    mutating func failNext(error: String, reason: String) {
        slice.failures.append(FailedRecord(origin: input.records[slice.inputCount], error: error, reason: reason))
        slice.inputCount += 1
    }

    func finished() -> DerivedSlice {
        var slice = slice
        slice.isCut = input.isCut || !open.isEmpty
        for part in input.parts {
            let next = max(part.numbers.lowerBound, slice.inputCount)
            let isDone = next >= part.numbers.upperBound
            slice.nextOffsets[part.index] = isDone ? part.end : input.records[next].record.offset
            if isDone, part.awaitsSchema { slice.awaitingSchemas.insert(part.index) }
        }
        return slice
    }

    private mutating func addNext(_ rows: ArraySlice<EncodedRows.Row>, in encoded: EncodedRows) {
        let origin = input.records[slice.inputCount]
        slice.inputCount += 1
        if rows.isEmpty { addDeletion(for: origin) }
        for row in rows {
            let key = keepsKeys ? origin.record.key : row.key.map { encoded[$0] }
            slice.records.append(DerivedRecord(origin: origin, key: key, value: encoded[row.value]))
        }
    }

    /// The query has no state that tells whether the key has had a row. A tombstone says nothing about a key column.
    private mutating func addDeletion(for origin: InputRecord) {
        guard slice.passesDeletions, !origin.record.isRepeat, keepsKeys || origin.record.value == nil else { return }
        slice.records.append(DerivedRecord(origin: origin, key: keepsKeys ? origin.record.key : nil, value: .empty))
    }

    private func byteCount(of row: EncodedRows.Row) -> Int {
        row.value.count + ((keepsKeys ? input.records[row.number].record.key?.count : row.key?.count) ?? 0)
    }
}
