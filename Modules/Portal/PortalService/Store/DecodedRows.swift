// SPDX-License-Identifier: Apache-2.0

internal import RowStore
internal import Synchronization
internal import Tenancy

/// The answers to small questions that reads have asked since any row has last changed. A request asks for the same few
/// rows again and again, and decoding one costs more than the rest of its check.
final class DecodedRows: Sendable {
    /// An empty answer counts as a row.
    private static let rowCountMax = 256
    private static let answerRowCountMax = 16

    private let state = Mutex<(mark: TableMark?, rowCount: Int, answers: [[String]: any Sendable])>((nil, 0, [:]))

    /// - Parameters:
    ///   - question: All that the answer depends on, besides the type of the rows.
    ///   - mark: That of the snapshot in which `decode` looks.
    func rows<R: Row>(_ question: [String], at mark: TableMark, decode: () throws -> [R]) rethrows -> [R] {
        let key = [R.kind] + question
        let known = state.withLock { $0.mark == mark ? $0.answers[key] : nil }
        if let known, type(of: known) == [R].self, let rows = known as? [R] { return rows }
        let rows = try decode()
        guard rows.count <= Self.answerRowCountMax else { return rows }
        state.withLock { state in
            if state.mark != mark || state.rowCount >= Self.rowCountMax { state = (mark, 0, [:]) }
            state.answers[key] = rows
            state.rowCount += max(1, rows.count)
        }
        return rows
    }
}
