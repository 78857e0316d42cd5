// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Settings
internal import Text

/// Tells which fields of a schema a topic's masks hide. The records themselves are masked by `RecordPrivacy`.
///
/// Where a name can be read in two ways, both are hidden: showing too little is the smaller harm.
///
/// - SeeAlso: docs/guides/schemas.md
package struct FieldMask: Sendable {
    package static let placeholder = "•••"

    private let entries: [String]
    private let paths: [FieldPath]

    /// - Parameter entries: A topic's masked fields, as people typed them.
    package init(_ entries: [String]) {
        self.entries = entries
        paths = entries.flatMap(FieldPath.readings)
    }

    /// The masked field that hides the field at a path.
    package static func entry(for path: [String]) -> String {
        // Names are compared without such characters, and in a mask they would separate names.
        let steps = path.map { $0.filter { $0.isLetter || $0.isNumber || "._-".contains($0) } }.filter { !$0.isEmpty }
        return steps.isEmpty ? path.last ?? "*" : steps.joined(separator: ".")
    }

    /// Whether a mask may match no field. People end it with `?` for a field that is rare, or that is yet to come.
    /// Names are compared without punctuation, so it hides the same as without that mark.
    private static func isOptional(_ entry: String) -> Bool { entry.hasSuffix("?") || entry == "*" }

    /// The masks that `present` lacks, with or without a `?`.
    package static func additions(in masks: [String], to present: [String]) -> [String] {
        Protection(maskedFields: present).missingMasks(of: Protection(maskedFields: masks))
    }

    package var isEmpty: Bool { paths.isEmpty }

    /// Whether a field of a schema is hidden, by itself or with a field around it.
    ///
    /// - Parameter field: The names that lead to it.
    package func hides(field: [String]) -> Bool {
        let steps = field.flatMap(FieldPath.steps(ofMember:))
        return paths.contains { $0.passing(steps).isComplete }
    }

    /// The masks that are not optional, and have a name or path that hides none of the fields.
    ///
    /// - Parameter fields: For each field, the names that lead to it.
    package func unmatched(among fields: [[String]]) -> [String] {
        let fields = Set(fields.map { $0.flatMap(FieldPath.steps(ofMember:)) })
        func hides(_ path: FieldPath) -> Bool { fields.contains { path.passing($0).isComplete } }
        func isMatched(_ text: String) -> Bool { FieldPath.readings(of: text).contains(where: hides) }
        // An entry is either one name, which stays the same without its separators, or a list.
        return entries.filter { entry in
            let parts = FieldPath.list(entry)
            return !Self.isOptional(entry) && !isMatched(parts.joined())
                && !parts.allSatisfy { Self.isOptional($0) || isMatched($0) }
        }
    }
}

extension FieldMask {
    /// Says that masks match no field, and what to do about it, as a clause.
    ///
    /// - Parameter fields: Those whose names may be suggested, each as the names that lead to it.
    package static func mismatch(of masks: [String], among fields: [[String]]) -> String {
        let names = Set(fields.compactMap(\.last)).filter { $0.utf8.count <= 200 }.sorted()
        let described = masks.map { mask in
            let nearest = nearest(to: mask, among: names)
            return "'\(mask)'" + (nearest.isEmpty ? "" : " (nearest: \(nearest.joined(separator: ", ")))")
        }
        return "no field matches \(listing(described)). Correct the name, or write '\(masks[0])?' for a field that is "
            + "rare or yet to come"
    }

    /// Up to three names that are a misspelling of the mask's last name, or that contain it or are a part of it.
    private static func nearest(to mask: String, among names: [String]) -> [String] {
        func letters(_ name: some StringProtocol) -> String { name.lowercased().filter { $0.isLetter || $0.isNumber } }
        let typed = mask.split(whereSeparator: "./".contains).last.map(letters) ?? ""
        let misspelled = Spelling.nearest(to: typed, among: names.map(letters))
        let related = names.filter { name in
            let known = letters(name)
            return known != misspelled && min(known.count, typed.count) >= 3
                && (known.contains(typed) || typed.contains(known))
        }
        return Array((names.filter { letters($0) == misspelled } + related).prefix(3))
    }
}
