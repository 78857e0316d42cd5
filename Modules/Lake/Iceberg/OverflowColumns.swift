// SPDX-License-Identifier: Apache-2.0

// Version 0.6.0 put a number that its column could not hold into an *overflow column*, whose comment names that column.
// A worker joins them when it takes such a table.
extension IcebergField {
    package var isOverflow: Bool { doc?.utf8.starts(with: "Numbers that do not fit the column ".utf8) == true }
}

extension IcebergSchema {
    /// Why a table with overflow columns is not served, as a clause; nil if it has none.
    package var overflowProblem: String? {
        guard allFields.contains(where: \.isOverflow) else { return nil }
        return "version 0.6.0 has split its numbers between several columns. It returns when an upgraded lake worker "
            + "has joined those"
    }
}
