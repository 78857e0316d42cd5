// SPDX-License-Identifier: Apache-2.0
import Glibc
import Synchronization
import Text

/// Splits what DuckDB prints into lines, and bounds it.
final class LineReader: Sendable {
    private struct State {
        var line: [UInt8] = []
        var room: Int
        var callCount = 0
        var isWhole = true
    }

    private let byteCountMax: Int
    private let beginsWithPlan: Bool
    private let lineBytesMax: Int
    private let singleLineCount: Int
    private let read: @Sendable ([UInt8]) throws -> Bool
    private let state: Mutex<State>

    /// - Parameters:
    ///   - beginsWithPlan: Whether the first line is that of a `QueryPlan`, which has a limit of its own.
    ///   - lineBytesMax: Bounds the reader's memory where `byteCountMax` does not.
    ///   - singleLineCount: After this many lines, `read` gets all that have arrived in one call, with the line breaks
    ///     between them.
    ///   - read: Returns false if it has no room for a line. It then gets no more.
    init(
        byteCountMax: Int, beginsWithPlan: Bool = false, lineBytesMax: Int = .max, singleLineCount: Int = .max,
        read: @escaping @Sendable ([UInt8]) throws -> Bool
    ) {
        (self.byteCountMax, self.beginsWithPlan, self.lineBytesMax) = (byteCountMax, beginsWithPlan, lineBytesMax)
        (self.singleLineCount, self.read) = (singleLineCount, read)
        state = Mutex(State(room: beginsWithPlan ? QueryPlan.byteCountMax : byteCountMax))
    }

    /// The lines that `run` passes to a reader, as JSON. Too many of them count as a lack of memory.
    static func values(byteCountMax: Int, _ run: (LineReader) async throws -> Void) async throws -> [JSONValue] {
        let values = Mutex<[JSONValue]>([])
        let reader = LineReader(byteCountMax: byteCountMax) { line in
            let value = try JSONValue(parsing: line, depthMax: 200)
            values.withLock { $0.append(value) }
            return true
        }
        try await run(reader)
        guard reader.isWhole else { throw DuckDBFault.outOfMemory }
        return values.withLock { $0 }
    }

    /// Whether `read` has taken all lines.
    var isWhole: Bool { state.withLock { $0.isWhole } }

    /// - Returns: False if the process has to end, because it goes on printing what nobody reads.
    @Sendable func add(_ part: ArraySlice<UInt8>) throws -> Bool {
        try state.withLock { state in
            guard state.isWhole else { return part.isEmpty }
            var rest = part
            while state.isWhole,
                let end = state.callCount < singleLineCount ? rest.indexOfNewline : rest.lastIndexOfNewline
            {
                state.callCount += 1
                state.room -= state.line.count + end + 1 - rest.startIndex
                state.isWhole = try state.room >= 0 && read(state.line + rest[..<end])
                if beginsWithPlan, state.callCount == 1 { state.room = byteCountMax }
                (state.line, rest) = ([], rest[(end + 1)...])
            }
            state.line += rest
            if state.line.count > min(state.room, lineBytesMax) { state.isWhole = false }
            // An answer asks for one row more than it takes, and its process can stay.
            return state.isWhole || state.room >= 0 && rest.isEmpty
        }
    }
}

extension ArraySlice<UInt8> {
    /// By the C library, because this module is not optimized.
    var indexOfNewline: Int? {
        unsafe withUnsafeBytes { bytes in
            guard let first = bytes.baseAddress, let found = unsafe memchr(first, 10, bytes.count) else { return nil }
            return unsafe startIndex + first.distance(to: UnsafeRawPointer(found))
        }
    }

    /// Tries the end first, since rows are much shorter than a part.
    fileprivate var lastIndexOfNewline: Int? {
        guard var last = suffix(256).indexOfNewline ?? indexOfNewline else { return nil }
        while let next = self[(last + 1)...].indexOfNewline { last = next }
        return last
    }
}
