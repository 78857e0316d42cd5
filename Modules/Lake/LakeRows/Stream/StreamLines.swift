// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// The lines of records that are numbered from 0. Each line has its record's number under the column id 0.
///
/// It is not thread-safe.
package final class StreamLines {
    private let buffer: LineBuffer
    /// Where the line of each record begins, and then where the last one ends.
    private var bounds = [0]
    /// By number, why a record has no line. No text quotes a value.
    package private(set) var errors: [Int: String] = [:]
    /// The numbers of the lines that give a column a kind of value which its mark does not name.
    package private(set) var withNewKinds: [Int] = []
    /// By number, the values that a line has only roughly.
    package private(set) var inexactValues: [Int: [InexactValue]] = [:]
    /// What is left of the capacity. A row counts at least a byte for each value, since nulls take memory in DuckDB.
    private var room: Int

    /// - Parameter capacity: In bytes. The last line may exceed it.
    package init(capacity: Int) {
        // Growing would copy the lines and touch twice the memory. Pages that stay untouched cost nothing.
        buffer = LineBuffer(capacity: capacity + 64 << 10)
        room = capacity
    }

    package var recordCount: Int { bounds.count - 1 }
    package var isFull: Bool { room <= 0 }

    /// Shares the memory, so it is valid only until the next record is added.
    package subscript(records: Range<Int>) -> SharedBytes {
        let start = bounds[records.lowerBound]
        return buffer.finished.slice(from: start, count: bounds[records.upperBound] - start)
    }

    /// Adds a record that has no line.
    package func skip(error: String? = nil) {
        errors[recordCount] = error
        bounds.append(buffer.count)
    }

    func append(_ row: Row, hasNewKind: Bool) {
        guard row.error == nil else { return skip(error: row.error) }
        if hasNewKind { withNewKinds.append(recordCount) }
        if !row.inexactValues.isEmpty { inexactValues[recordCount] = row.inexactValues }
        buffer.append(contentsOf: row.line)
        buffer.rewind(to: buffer.count - "}\n".utf8.count)
        buffer.append(literal: ",\"0\":")
        buffer.append(integer: Int64(recordCount))
        buffer.append(literal: "}\n")
        bounds.append(buffer.count)
        room -= max(row.line.count, row.cellCount)
    }
}
