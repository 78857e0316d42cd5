// SPDX-License-Identifier: Apache-2.0
import Primitives
package import ResultRows
import Synchronization

/// The rows of a query in an unnamed file, so that a slow reader holds neither DuckDB nor memory.
///
/// One query fills it, and then one reader empties it. The last batch stays in memory, so a small result needs neither
/// a file nor room.
public final class ResultSpool: Sendable {
    /// The disk and the descriptors that spools share. One account can take three quarters of each.
    public final class Room: Sendable {
        private struct Use {
            var fileCount = 0, byteCount = 0
        }

        public static let fileCountMax = 64

        private let byteCountMax: Int
        private let uses = Mutex<[String: Use]>([:])

        public init(byteCountMax: Int) { self.byteCountMax = byteCountMax }

        public var byteCountMaxOfAccount: Int { byteCountMax / 4 * 3 }

        fileprivate func take(fileCount: Int, byteCount: Int, for account: String) throws(DuckDBFault) {
            let hasRoom = uses.withLock { uses in
                let own = uses[account] ?? Use()
                guard own.fileCount + fileCount <= Self.fileCountMax / 4 * 3,
                    own.byteCount + byteCount <= byteCountMaxOfAccount,
                    uses.values.reduce(fileCount, { $0 + $1.fileCount }) <= Self.fileCountMax,
                    uses.values.reduce(byteCount, { $0 + $1.byteCount }) <= byteCountMax
                else { return false }
                uses[account] = Use(fileCount: own.fileCount + fileCount, byteCount: own.byteCount + byteCount)
                return true
            }
            guard hasRoom else { throw .crowded }
        }

        fileprivate func release(fileOf byteCount: Int, for account: String) {
            uses.withLock { uses in
                uses[account]?.fileCount -= 1
                uses[account]?.byteCount -= byteCount
                if uses[account]?.fileCount == 0 { uses[account] = nil }
            }
        }
    }

    private struct State {
        var isClosed = false
        var file: UnnamedFile?
        /// What the spool has taken of its room, which goes with one file. It is 0 if it has taken none.
        var byteCount = 0
        /// The batches of the file that are not read yet.
        var stored: ArraySlice<(place: Range<Int>, rowCount: Int)> = []
        var last: RowBatch?
        var rowCount = 0, columnCount = 0
    }

    public static let rowByteCountMax = 16 << 20
    /// A batch ends with the rows that reach this size.
    static let batchByteCount = 256 << 10
    /// A read joins stored batches up to this size, because its caller checks the account's rights for each.
    private static let readByteCountMax = 1 << 20

    private let folder: String
    private let room: Room
    private let account: String
    private let state = Mutex(State())

    /// - Parameter folder: Chooses the disk.
    public init(in folder: String, sharing room: Room, for account: String) {
        (self.folder, self.room, self.account) = (folder, room, account)
    }

    deinit { close() }

    public var rowCount: Int { state.withLock { $0.rowCount } }
    /// Whether `read` can block.
    public var hasFile: Bool { state.withLock { $0.file != nil } }

    /// Frees the rows. A later read fails, unless all rows have been read.
    public func close() {
        state.withLock { state in
            state.isClosed = state.isClosed || !state.stored.isEmpty || state.last != nil
            (state.stored, state.last) = ([], nil)
            releaseFile(&state)
        }
    }

    /// Nil after the last row.
    package func read() throws(DuckDBFault) -> RowBatch? {
        try state.withLock { state throws(DuckDBFault) in
            guard !state.isClosed else { throw .cancelled }
            guard let file = state.file, let start = state.stored.first?.place.lowerBound else {
                return state.last.take()
            }
            let batches = state.stored.prefix {
                $0.place.lowerBound - start <= Self.readByteCountMax - Self.batchByteCount
            }
            let bytes = try file.read(at: start, count: batches.reduce(0) { $0 + $1.place.count })
            let rowCount = batches.reduce(0) { $0 + $1.rowCount }
            state.stored = state.stored.dropFirst(batches.count)
            if state.stored.isEmpty { releaseFile(&state) }
            return RowBatch(bytes: bytes, rowCount: rowCount, columnCount: state.columnCount)
        }
    }

    /// Adds the last rows.
    package func finish(with batch: RowBatch) {
        state.withLock { state in
            state.last = batch.rowCount > 0 ? batch : nil
            state.rowCount += batch.rowCount
        }
    }

    /// - Returns: False if the rows would not fit even into an empty room.
    func add(_ batch: RowBatch) throws(DuckDBFault) -> Bool {
        try state.withLock { state throws(DuckDBFault) in
            guard !state.isClosed else { throw .cancelled }
            let place = state.byteCount..<state.byteCount + batch.bytes.count
            guard place.upperBound <= room.byteCountMaxOfAccount else { return false }
            try room.take(fileCount: state.byteCount == 0 ? 1 : 0, byteCount: place.count, for: account)
            state.byteCount = place.upperBound
            if state.file == nil { state.file = try UnnamedFile(in: folder) }
            try state.file?.write(batch.bytes, at: place.lowerBound)
            state.stored.append((place, batch.rowCount))
            (state.rowCount, state.columnCount) = (state.rowCount + batch.rowCount, batch.columnCount)
            return true
        }
    }

    private func releaseFile(_ state: inout State) {
        if state.byteCount > 0 { room.release(fileOf: state.byteCount, for: account) }
        (state.file, state.byteCount) = (nil, 0)
    }
}
