// SPDX-License-Identifier: Apache-2.0

package import Iceberg
internal import LakeRows
package import Tenancy

/// Why a commit may remove files or columns. `TableRound.commit` refuses a change that its warrant does not cover.
///
/// - SeeAlso: docs/contributing/decisions/0060-loss-gate.md
package enum Warrant: Equatable, Sendable {
    /// The new files have the rows of the old ones: they were merged, or read from the topic again.
    case sameRows
    /// All files are replaced, and have the values of the dropped columns in wider ones.
    case widening
    /// An order and a configured retention are acceptances in themselves.
    case erasure, retention
    /// All rows stay, and masks take values. The count has those that the topic cannot supply again.
    case masks(LossCount)

    /// - Returns: A clause; nil if the change may be committed.
    package static func objection(
        to change: TableChange, of schema: IcebergSchema, under warrant: Warrant?, _ masking: LakeMasking
    ) -> String? {
        let dropsColumns = change.schema?.dropsValues(of: schema)
        guard dropsColumns == true || !change.removed.isEmpty else { return nil }
        let before = change.removed.reduce(0) { $0 + $1.recordCount }
        let after = change.added.reduce(0) { $0 + $1.recordCount }
        let miscount = before == after ? nil : "it replaces \(before) rows by \(after)"
        switch warrant {
        case nil: return "it removes files or columns without a warrant"
        case .sameRows: return dropsColumns == true ? "it drops a column" : miscount
        case .widening: return miscount
        case .erasure, .retention: return dropsColumns == true ? "it drops a column" : nil
        case .masks(let count):
            let accepted = masking.change?.isAccepted == true ? masking.change?.loss : nil
            return count.isCovered(by: accepted) ? miscount : "it deletes values whose loss nobody has accepted"
        }
    }
}

/// The rows that would lose a value, and whose records the topic no longer has.
package struct LossCount: Equatable, Sendable {
    package private(set) var rowCount: Int64 = 0
    /// By the column's path.
    package private(set) var columns: [String: Int64] = [:]

    package init() {}

    package mutating func add(rowLosing paths: Set<String>) {
        rowCount += 1
        for path in paths { columns[path, default: 0] += 1 }
    }

    package mutating func add(_ other: LossCount) {
        rowCount += other.rowCount
        columns.merge(other.columns, uniquingKeysWith: +)
    }

    package func isCovered(by loss: MaskLoss?) -> Bool {
        rowCount <= loss?.rowCount ?? 0 && columns.allSatisfy { $0.value <= loss?.columns[$0.key] ?? 0 }
    }
}
