// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The changes to a payload, in the order of their places. Everything else is copied as it is.
struct Splices {
    private struct Splice {
        let removed: Range<Int>
        /// In `inserted`.
        var replacement: Range<Int>
    }

    /// What a budget counts for one change.
    static let byteCount = 64

    private var splices: [Splice] = []
    private var inserted = ByteWriter()
    /// How many bytes longer the payload becomes; negative if it shrinks.
    private(set) var growth = 0

    var count: Int { splices.count }

    /// - Parameter write: Writes the replacement, and tells whether it could.
    mutating func replace(_ range: Range<Int>, by write: (inout ByteWriter) -> Bool) -> Bool {
        let slot = reserve(range)
        return fill(slot, by: write)
    }

    /// Holds the place of a length, which is known only after the changes behind it.
    mutating func reserve(_ range: Range<Int>) -> Int {
        let end = splices.last?.removed.upperBound ?? 0
        precondition(range.lowerBound >= end, "a change at \(range.lowerBound) follows one up to \(end)")
        if splices.capacity == 0 { splices.reserveCapacity(8) }
        splices.append(Splice(removed: range, replacement: 0..<0))
        return splices.count - 1
    }

    mutating func fill(_ slot: Int, by write: (inout ByteWriter) -> Bool) -> Bool {
        let start = inserted.count
        let isWritten = write(&inserted)
        splices[slot].replacement = start..<inserted.count
        growth += inserted.count - start - splices[slot].removed.count
        return isWritten
    }

    /// Gives up the place that was reserved last.
    mutating func cancel() { splices.removeLast() }

    /// Nil if nothing changes.
    func applied(to original: SharedBytes) -> SharedBytes? {
        guard !splices.isEmpty else { return nil }
        return unsafe SharedBytes(count: original.count + growth) { target in
            var (read, written) = (0, 0)
            func copy(_ part: Range<Int>, of source: UnsafeRawBufferPointer) {
                precondition(part.upperBound <= source.count, "bytes up to \(part.upperBound) of \(source.count)")
                // Proof: `growth` is what the splices add, so the parts' sizes add up to that of the target.
                unsafe UnsafeMutableRawBufferPointer(rebasing: target[written...])
                    .copyMemory(from: UnsafeRawBufferPointer(rebasing: source[part]))
                written += part.count
            }
            unsafe original.withUnsafeBytes { source in
                for splice in splices {
                    unsafe copy(read..<splice.removed.lowerBound, of: source)
                    unsafe inserted.bytes.withUnsafeBytes { unsafe copy(splice.replacement, of: $0) }
                    read = splice.removed.upperBound
                }
                unsafe copy(read..<source.count, of: source)
            }
            precondition(written == original.count + growth, "\(written) bytes of \(original.count) + \(growth)")
        }
    }
}
