// SPDX-License-Identifier: Apache-2.0

internal import RowStore
internal import Synchronization
internal import Tenancy

/// The rows that reads have found by their ids since any row has last changed. A request asks for the same few rows
/// again and again, and decoding one costs more than the rest of its check.
final class DecodedRows: Sendable {
    private static let countMax = 256

    /// A nil value says that there is no such row.
    private let state = Mutex<(mark: TableMark?, rows: [RowKey: (any Row)?])>((nil, [:]))

    /// - Parameter mark: That of the snapshot in which `decode` looks.
    func row<R: Row>(_ id: String, at mark: TableMark, decode: () throws -> R?) rethrows -> R? {
        let key = RowKey(kind: R.kind, id: id)
        switch state.withLock({ $0.mark == mark ? $0.rows[key] : nil }) {
        case .some(nil): return nil
        case .some(let row as R): return row
        default: break
        }
        let row = try decode()
        state.withLock { state in
            if state.mark != mark || state.rows.count >= Self.countMax { state = (mark, [:]) }
            state.rows[key] = .some(row)
        }
        return row
    }
}
