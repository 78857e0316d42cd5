// SPDX-License-Identifier: Apache-2.0

internal import Text

/// A topic's masks, as far as they name the columns of a captured row.
struct ColumnMasks {
    private static let envelopes = [[], ["payload"]].flatMap { [$0, $0 + ["before"], $0 + ["after"]] }

    /// For each name or path, all that can be left of it at the row.
    private var masks: [(text: String, paths: Set<FieldPath>)] = []

    init(_ entries: [String]) { for entry in entries { add(entry) } }

    mutating func add(_ entry: String) {
        for text in FieldPath.list(entry) {
            let paths = (FieldPath.readings(of: text) + [FieldPath(name: entry)]).flatMap { path in
                Self.envelopes.map(path.passing)
            }
            masks.append((text, Set(paths.filter { !$0.isComplete })))
        }
    }

    func hides(_ column: String) -> Bool {
        let steps = FieldPath.steps(ofMember: column)
        return masks.contains { $0.paths.contains { $0.passing(steps).isComplete } }
    }

    /// Whether a mask depends on the column's name, as `profile.phone` does on `profile`.
    func names(_ column: String) -> Bool { unmatched(among: [column]).count < masks.count }

    func unmatched(among columns: some Sequence<String>) -> [String] {
        let steps = columns.flatMap(FieldPath.steps(ofMember:))
        return masks.filter { $0.paths.allSatisfy { $0.passing(steps) == $0 } }.map(\.text)
    }
}
