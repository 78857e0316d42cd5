// SPDX-License-Identifier: Apache-2.0

/// Suggests the intended name for a misspelled one.
public enum Spelling {
    /// Names longer than this never match.
    private static let byteCountMax = 128

    /// The known name with the smallest edit distance, if that is at most a third of its length (one edit is always
    /// allowed). The first name wins a tie.
    ///
    /// - Complexity: O(number of names × length of `name` × length of a known name).
    public static func nearest(to name: String, among known: some Sequence<String>) -> String? {
        var best: (name: String, distance: Int)?
        for candidate in known {
            let distance = distance(name, candidate)
            guard distance <= max(1, candidate.utf8.count / 3), distance < best?.distance ?? .max else { continue }
            best = (candidate, distance)
        }
        return best?.name
    }

    /// The Levenshtein distance in bytes.
    private static func distance(_ one: String, _ other: String) -> Int {
        let left = Array(one.utf8)
        let right = Array(other.utf8)
        guard left.count <= byteCountMax, right.count <= byteCountMax else { return .max }
        var row = Array(0...right.count)
        for (index, byte) in left.enumerated() {
            var diagonal = row[0]
            row[0] = index + 1
            for column in right.indices {
                let replaced = diagonal + (byte == right[column] ? 0 : 1)
                diagonal = row[column + 1]
                row[column + 1] = min(replaced, row[column] + 1, row[column + 1] + 1)
            }
        }
        return row[right.count]
    }
}
