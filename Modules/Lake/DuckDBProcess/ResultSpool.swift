// SPDX-License-Identifier: Apache-2.0
import Synchronization
public import Text

/// The rows of a query in an unnamed file, so that a slow reader holds neither DuckDB nor memory.
///
/// One query fills it, and then one reader empties it.
public final class ResultSpool: Sendable {
    /// The disk and the descriptors that spools share.
    public final class Room: Sendable {
        public static let spoolCountMax = 64

        public let byteCountMax: Int
        fileprivate let used = Mutex((spoolCount: 0, byteCount: 0))

        public init(byteCountMax: Int) { self.byteCountMax = byteCountMax }
    }

    private struct State {
        /// Nil once it is closed.
        var file: UnnamedFile?
        /// Whole lines that are not written yet, and later the start of the next line to read.
        var buffer: [UInt8] = []
        var writtenByteCount = 0, readByteCount = 0, rowCount = 0
        /// Has no rows.
        var header = QueryResult()
        var checksRows = false
    }

    public static let rowByteCountMax = 16 << 20
    private static let partByteCount = 256 << 10
    /// Only values of these types can be nested too deeply or repeat a name.
    private static let nestedTypes = ["JSON", "VARIANT", "STRUCT", "MAP", "UNION", "["]

    private let room: Room
    private let state: Mutex<State>

    /// - Parameter folder: Chooses the disk.
    public init(in folder: String, sharing room: Room) throws {
        let file = try UnnamedFile(in: folder)
        try room.used.withLock { used in
            guard used.spoolCount < Room.spoolCountMax else { throw DuckDBFault.crowded }
            used.spoolCount += 1
        }
        self.room = room
        state = Mutex(State(file: file))
    }

    deinit { close() }

    public var rowCount: Int { state.withLock { $0.rowCount } }

    /// Frees the file. A later read fails.
    public func close() {
        let (file, byteCount) = state.withLock { ($0.file.take(), $0.writtenByteCount) }
        guard file != nil else { return }
        room.used.withLock { $0 = ($0.spoolCount - 1, $0.byteCount - byteCount) }
    }

    /// The next rows, as a `QueryResult` has them; nil after the last one.
    public func read() throws -> [[JSONValue]]? {
        guard var lines = try nextLines()?[...] else { return nil }
        var part = state.withLock { $0.header }
        while let end = lines.indexOfNewline {
            _ = try part.add(Array(lines[..<end]), rowCountMax: .max)
            lines = lines[(end + 1)...]
        }
        return part.rows
    }

    /// Empty in the middle of a long line.
    private func nextLines() throws -> [UInt8]? {
        try state.withLock { state -> [UInt8]? in
            guard let file = state.file else { throw DuckDBFault.cancelled }
            let count = min(Self.partByteCount, state.writtenByteCount - state.readByteCount)
            guard count > 0 else { return nil }
            let bytes = try file.read(at: state.readByteCount, count: count)
            state.readByteCount += count
            guard let last = bytes.lastIndex(of: UInt8(ascii: "\n")) else {
                state.buffer += bytes
                return []
            }
            return exchange(&state.buffer, with: Array(bytes[(last + 1)...])) + bytes[...last]
        }
    }

    /// - Parameter lines: Without the last line break.
    /// - Throws: `ParseError` for a row that `read` would fail on, so that no reader gets a part of such a result.
    func add(_ lines: [UInt8], under header: QueryResult) throws {
        let isFull = try state.withLock { state in
            if state.rowCount == 0 {
                state.header = header
                state.checksRows = header.types.contains { type in
                    Self.nestedTypes.contains { type.firstRange(of: $0) != nil }
                }
            }
            var unchecked = state.checksRows ? lines[...] : []
            while !unchecked.isEmpty {
                let end = unchecked.indexOfNewline ?? unchecked.endIndex
                var trial = state.header
                _ = try trial.add(Array(unchecked[..<end]), rowCountMax: 1)
                unchecked = unchecked[end...].dropFirst()
            }
            state.buffer += lines
            state.buffer.append(UInt8(ascii: "\n"))
            state.rowCount += lines[...].newlines.count + 1
            return state.buffer.count >= Self.partByteCount
        }
        if isFull { try flush() }
    }

    func flush() throws {
        try state.withLock { state in
            guard let file = state.file else { throw DuckDBFault.cancelled }
            let (bytes, offset) = (exchange(&state.buffer, with: []), state.writtenByteCount)
            try room.used.withLock { used in
                guard used.byteCount + bytes.count <= room.byteCountMax else { throw DuckDBFault.crowded }
                used.byteCount += bytes.count
            }
            state.writtenByteCount += bytes.count
            try file.write(bytes, at: offset)
        }
    }
}
