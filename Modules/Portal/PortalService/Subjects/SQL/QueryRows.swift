// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
package import ResultRows
internal import Synchronization

/// All rows of a query that has ended, for one reader.
///
/// The rows are freed with this object, by `close`, or when the reader misses the deadlines of an export.
package final class QueryRows: Sendable {
    package let columns: [String]
    /// DuckDB's names, one for each column.
    package let types: [String]
    package let warnings: [String]
    package let rowCount: Int

    private let spool: ResultSpool
    /// Nil for rows that come from no topic.
    private let check: RepeatedCheck?
    /// Whether the rows may take several parts. Otherwise all are under way once their query has ended.
    private let isLarge: Bool
    private let transfer: ExportTransfer
    /// Runs while the reader has its turn.
    private let watch: Mutex<Task<Void, any Error>>

    init(
        columns: [String], types: [String], warnings: [String], spool: ResultSpool, clock: PortalClock,
        check: RepeatedCheck?
    ) {
        (self.columns, self.types, self.warnings, self.rowCount) = (columns, types, warnings, spool.rowCount)
        (self.spool, self.check, isLarge) = (spool, check, spool.hasFile)
        transfer = ExportTransfer(clock: clock, close: spool.close)
        watch = Mutex(transfer.watchReader())
    }

    deinit { close() }

    /// Refuses after an erasure, a mask or a revocation. A caller that has kept a batch for a while asks again.
    package func requireUnchanged() async throws { try await check?.run() }

    /// The next rows, at least one and up to about 1 MiB of them; nil after the last one.
    ///
    /// - Throws: After an erasure, a mask or a revocation, and if the rows have been freed.
    package func next() async throws -> RowBatch? { try await next { $0 } }

    /// Like `next`, but converts the rows where that keeps no thread from serving requests.
    package func next<Part: Sendable>(converting convert: @escaping @Sendable (RowBatch) throws -> Part) async throws
        -> Part?
    {
        watch.withLock { $0.cancel() }
        let read: @Sendable () throws -> Part? = { [spool] in
            do {
                return try spool.read().map(convert)
            } catch DuckDBFault.cancelled {
                throw Abandoned()
            }
        }
        do {
            if transfer.isOverdue { spool.close() }
            guard let part = spool.hasFile ? try await ExportTransfer.convert(read) : try read() else { return nil }
            try await check?.run(listsOrders: isLarge)
            watch.withLock { $0 = transfer.watchReader() }
            return part
        } catch {
            close()
            // An erasure, a mask or a revocation frees the rows too.
            if error is Abandoned { try await requireUnchanged() }
            throw error
        }
    }

    package func close() {
        watch.withLock { $0.cancel() }
        spool.close()
    }
}

extension QueryRows {
    /// The rows were freed before their reader had them all.
    package struct Abandoned: Error, CustomStringConvertible {
        package var description: String { "the rows were not read in time: run the query again" }
    }
}
