// SPDX-License-Identifier: Apache-2.0

extension LakeHead.Gap {
    /// A predicate, such as "lacks the offsets 3 to 7 of partition 0".
    public var problem: String {
        "\(isCompacted ? "may lack deletions among" : "lacks") the offsets \(from) to \(to - 1) of partition \(partition)"
    }
}

extension LakeHead {
    /// Keep the row and its warnings small.
    private static let splitCountMax = 20, splitColumnCountMax = 8, pathLengthMax = 120

    public mutating func note(splits: [[String]], hasRawValues: Bool) {
        splitColumns = Self.shortened(splits)
        self.hasRawValues = hasRawValues ? true : nil
    }

    public mutating func note(collisions: [[String]]) { collidingColumns = Self.shortened(collisions) }

    private static func shortened(_ groups: [[String]]) -> [[String]]? {
        let kept = groups.prefix(splitCountMax).map { paths in
            paths.prefix(splitColumnCountMax).map { String($0.unicodeScalars.suffix(pathLengthMax)) }
        }
        return kept.isEmpty ? nil : kept
    }

    public var errorWarning: String? {
        guard errorCount > 0 else { return nil }
        return (errorCount == 1 ? "1 record was" : "\(errorCount) records were")
            + " not read in full. See _partition, _offset and _error where _error is not null."
    }

    /// Sentences about values that a query of one column misses. They name columns, so they are for readers only.
    public var columnWarnings: [String] {
        let raw =
            "Some rows have their value in _value or _value_bytes, and null in the other columns. "
            + "Their records are not JSON objects, or are older than those columns. In the second case, "
            + "'myelin table rebuild' reads them again."
        let collisions = (collidingColumns ?? []).map { paths in
            "Names are equal in SQL whatever their case, so the columns \(paths.joined(separator: " and ")) "
                + "hold different fields. A query of the first misses the values of the second."
        }
        return (splitColumns ?? []).map(Self.warning(aboutSplit:)) + collisions + (hasRawValues == true ? [raw] : [])
    }

    /// What the readers of an answer should know. Whatever makes it wrong is a `TableFlaw` instead.
    public var queryWarnings: [String] { columnWarnings + [errorWarning, lostRowsWarning].compactMap(\.self) }

    static func warning(aboutSplit paths: [String]) -> String {
        "A field has several types, so its values are split between the columns \(paths.joined(separator: " and ")). "
            + "A query of one of them misses the others' values."
    }
}
