// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess

/// The records of one run for which an inner join has found no row of a lookup.
package struct UnmatchedRecords {
    package static let error = "NoMatch"

    /// Their numbers within the slice.
    private(set) var numbers: Set<Int> = []
    let reason: String

    /// Takes their line from the end of what a `ResidentQuery` has printed, which leaves the rows.
    init(takingFrom text: inout [UInt8], of analysis: DerivedAnalysis) {
        reason =
            "The join finds no row of \(analysis.lookups.map(\.description).joined(separator: " or ")) for this record. "
            + "Retry it once there is one. LEFT JOIN would keep such records, and SEMI JOIN would drop them."
        guard analysis.unmatchedText != nil else { return }
        let start = text.dropLast().lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
        numbers = Set(String(decoding: text[start...], as: UTF8.self).split { !$0.isNumber }.compactMap { Int($0) })
        text.removeSubrange(start...)
    }
}
