// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The masks of a derived topic's origins that the portal has followed through its query.
///
/// A query can give a masked field another name, which only the portal knows. Masked readers of the output therefore
/// wait while an origin has any other mask. The list is an entry of the output's `myelin.masked.columns`.
/// - SeeAlso: docs/reference/derived-topics.md
package struct ReviewedSources: Equatable, Sendable {
    /// Stands in place of a table.
    private static let name = "(sources)"
    /// Keeps the entry in the setting while no origin has a mask.
    private static let mark = "reviewed"

    private let words: Set<String>

    /// - Parameter masks: Those of each origin, in the order of `myelin.copy.of`, which a link's prefix leaves alone.
    package init(masks: [[String]]) {
        let words = masks.enumerated().flatMap { place, masks in
            masks.map { mask in
                let name = Array(mask.utf8.dropLast(mask.hasSuffix("?") ? 1 : 0))
                return "\(place).\(String(CRC32C.checksum(of: name), radix: 16))"
            }
        }
        self.words = Set(words + [Self.mark])
    }

    /// Nil if the topic is no output of a query.
    package init?(in setting: String) {
        guard let listed = KnownColumns(setting).tables[Self.name] else { return nil }
        words = Set(listed.keys)
    }

    package func covers(_ present: ReviewedSources) -> Bool { words.isSuperset(of: present.words) }

    /// The setting with this entry in the place of the one that it has.
    package func written(into setting: String) -> String {
        var known = KnownColumns(setting)
        known.tables[Self.name] = Dictionary(uniqueKeysWithValues: words.map { ($0, true) })
        return known.description
    }
}
