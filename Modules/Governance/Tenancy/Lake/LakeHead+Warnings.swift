// SPDX-License-Identifier: Apache-2.0

internal import Text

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
        let kept = splits.prefix(Self.splitCountMax).map { paths in
            paths.prefix(Self.splitColumnCountMax).map { String($0.unicodeScalars.suffix(Self.pathLengthMax)) }
        }
        splitColumns = kept.isEmpty ? nil : kept
        self.hasRawValues = hasRawValues ? true : nil
    }

    /// The top-level columns of the table and of its current state in which a field is split; nil if `splitColumns`
    /// may lack some.
    var columnsWithSplits: Set<String>? {
        let splits = splitColumns ?? []
        guard splits.count < Self.splitCountMax, splits.allSatisfy({ $0.count < Self.splitColumnCountMax }),
            splits.joined().allSatisfy({ $0.unicodeScalars.count < Self.pathLengthMax })
        else { return nil }
        // The current state of a change stream has the members of `after` as its columns.
        return Set(
            splits.joined().flatMap { $0.split(separator: ".").prefix($0.hasPrefix("after.") ? 2 : 1) }.map(String.init)
        )
    }

    public var errorWarning: String? { Self.warning(ofErrors: errorCount) }

    /// For this number of rows with an `_error`; nil if there are none.
    public static func warning(ofErrors count: Int64) -> String? {
        guard count > 0 else { return nil }
        return "\(Wording.count(count, "record was", plural: "records were")) not read in full. "
            + "See _partition, _offset and _error where _error is not null."
    }

    /// For a table that infers no columns. In one that does, only a value without fields is outside them.
    public var rawValuesWarning: String? {
        guard hasRawValues == true else { return nil }
        return "Some rows have their value only in _value or _value_bytes, and null in the other columns, "
            + "because no schema describes their records."
    }

    /// They name columns, so they are for readers only.
    public var splitWarnings: [String] { (splitColumns ?? []).map(Self.warning(aboutSplit:)) }

    static func warning(aboutSplit paths: [String]) -> String {
        "A field has several types, so its values are split between the columns \(paths.joined(separator: " and ")). "
            + "A query of one of them misses the others' values."
    }
}
