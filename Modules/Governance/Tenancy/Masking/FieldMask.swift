// SPDX-License-Identifier: Apache-2.0

package import Text

/// Hides the masked fields of a topic. Whatever shows, searches or exports records for a person must pass them through
/// it first.
///
/// Where a name can be read in two ways, both are hidden: showing too little is the smaller harm.
///
/// - SeeAlso: docs/portal/schemas.md
package struct FieldMask: Sendable {
    package static let placeholder = "•••"
    /// How often JSON in a string may itself hold JSON in a string. Anything deeper is hidden.
    private static let embeddingCountMax = 4

    /// A key or a value.
    package enum Content: Sendable {
        /// Bytes that no schema has decoded.
        case undecoded([UInt8])
        /// - Parameter synonyms: For a name in `value`, the other names that the schema gives the field.
        case decoded(JSONValue, synonyms: [String: [String]] = [:])
    }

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

    package var isEmpty: Bool { paths.isEmpty }

    /// The texts that a person may see of a record's key and value. What the budget does not cover is hidden.
    package func showing(key: Content?, value: Content?, budget: WorkBudget = WorkBudget(.record)) -> (
        key: String?, value: String?
    ) {
        var walk = Walk(paths: paths, budget: budget)
        // The value goes first: a key that is one bare number is hidden if a masked field has that number.
        let value = value.map { walk.text(of: $0) }
        walk.showsBareNumbers = true
        return (key.map { walk.text(ofKey: $0) }, value)
    }

    /// The text that a person may see of a header's value. A header counts as a field with a string.
    package func showing(header name: String, value: [UInt8], budget: WorkBudget = WorkBudget(.record)) -> String {
        var walk = Walk(paths: paths, budget: budget)
        let text = String(decoding: value, as: UTF8.self)
        guard paths.isEmpty || String(validating: value, as: UTF8.self) != nil else { return Self.placeholder }
        return walk.masking(JSONMember(name, .string(text)), below: paths).stringValue ?? Self.placeholder
    }

    /// Whether a field of a schema is hidden, by itself or with a field around it.
    ///
    /// - Parameter field: The names that lead to it.
    package func hides(field: [String]) -> Bool {
        let steps = field.flatMap(FieldPath.steps(ofMember:))
        return paths.contains { $0.passing(steps).isComplete }
    }

    /// The names and paths that hide none of a schema's fields.
    ///
    /// - Parameter fields: For each field, the names that lead to it.
    package func unmatched(among fields: [[String]]) -> [String] {
        let fields = Set(fields.map { $0.flatMap(FieldPath.steps(ofMember:)) })
        func hides(_ path: FieldPath) -> Bool { fields.contains { path.passing($0).isComplete } }
        return entries.filter { !hides(FieldPath(name: $0)) }.flatMap(FieldPath.list)
            .filter { !hides(FieldPath(path: $0)) }
    }

    /// The masking of one record.
    private struct Walk {
        let paths: [FieldPath]
        let budget: WorkBudget
        var synonyms: [String: [String]] = [:]
        /// The strings and numbers that were hidden so far.
        var hidden: Set<String> = []
        /// The strings that were shown so far.
        var shown: Set<String> = []
        var embeddingCount = 0
        /// Numbers are common keys. As a whole value, a number could be the content of any field.
        var showsBareNumbers = false

        mutating func text(ofKey key: Content) -> String {
            switch key {
            case .decoded(.string(let text), _) where isHarmless(key: text): return JSONValue.string(text).text
            case .undecoded(let bytes):
                if let text = String(validating: bytes, as: UTF8.self), isHarmless(key: text) { return text }
            case .decoded: break
            }
            return text(of: key)
        }

        /// Whether a key repeats a visible field of the value, or is a word with a number (`order-4711`) while the
        /// value's masked fields hold something else.
        private func isHarmless(key: String) -> Bool {
            // A walk that has ended early does not know all hidden values.
            guard budget.spend(steps: key.utf8.count) else { return false }
            if shown.contains(key) { return true }
            let word = key.prefix(while: \.isLetter).lowercased()
            let number = String(key.drop(while: \.isLetter).drop(while: "-_:/".contains))
            guard !hidden.isEmpty, !word.isEmpty, !number.isEmpty, number.allSatisfy(\.isNumber) else { return false }
            return !hidden.contains { text in
                guard budget.spend(steps: 1 + text.utf8.count * (1 + key.utf8.count / 16)) else { return true }
                let folded = text.lowercased().filter { $0.isLetter || $0.isNumber }
                // A long number gives a masked one away also without its prefix or its last digits.
                let overlaps =
                    min(folded.count, number.count) > 4 && (folded.contains(number) || number.contains(folded))
                return folded == word || folded == number || folded.contains(word + number) || overlaps
            }
        }

        mutating func text(of content: Content) -> String {
            switch content {
            case .decoded(let value, let names):
                synonyms = names
                return (paths.isEmpty ? value : maskingUnnamed(value)).text(within: budget) ?? placeholder
            case .undecoded(let bytes):
                guard !paths.isEmpty else { return String(decoding: bytes, as: UTF8.self) }
                guard let value = try? JSONValue(parsing: bytes.trimmingPrefix([0xef, 0xbb, 0xbf]), budget: budget)
                else {
                    return placeholder
                }
                return text(of: .decoded(value))
            }
        }

        /// A string outside of any field could be the content of every field.
        private mutating func maskingUnnamed(_ value: JSONValue) -> JSONValue {
            switch value {
            case .string: .string(placeholder)
            case .number(let text) where !showsBareNumbers || hidden.contains(text): .string(placeholder)
            case .array(let elements): .array(elements.map { maskingUnnamed($0) })
            default: masking(value, below: paths)
            }
        }

        /// - Parameter paths: What is left of each path after the fields around the member.
        mutating func masking(_ member: JSONMember, below paths: [FieldPath]) -> JSONValue {
            let names = [member.name] + synonyms[member.name, default: []]
            let nameByteCount = names.reduce(0) { $0 + 1 + $1.utf8.count }
            guard budget.spend(steps: nameByteCount * (1 + paths.count / 16)) else { return .string(placeholder) }
            let steps = names.flatMap(FieldPath.steps(ofMember:))
            let rests = paths.map { $0.passing(steps) }
            guard rests.contains(where: \.isComplete) else { return masking(member.value, below: rests) }
            remember(member.value)
            return .string(placeholder)
        }

        private mutating func masking(_ value: JSONValue, below paths: [FieldPath]) -> JSONValue {
            switch value {
            case .null, .boolean, .number: value
            case .string(let text): .string(shown.insert(maskingEmbedded(text, below: paths)).memberAfterInsert)
            case .array(let elements): .array(elements.map { masking($0, below: paths) })
            case .object(let members): .object(members.map { JSONMember($0.name, masking($0, below: paths)) })
            }
        }

        /// Outboxes and connectors put whole documents into strings.
        private mutating func maskingEmbedded(_ text: String, below paths: [FieldPath]) -> String {
            guard budget.spend(steps: 1 + text.utf8.count / 16) else { return placeholder }
            let start = text.unicodeScalars.lazy.filter { !$0.properties.isWhitespace && $0 != "[" }
            guard !paths.isEmpty, start.starts(with: ["{", "\""]) else { return text }
            guard embeddingCount < embeddingCountMax, let value = try? JSONValue(parsing: text, budget: budget) else {
                return placeholder
            }
            embeddingCount += 1
            defer { embeddingCount -= 1 }
            let masked = masking(value, below: paths)
            return masked == value ? text : masked.text
        }

        private mutating func remember(_ value: JSONValue) {
            switch value {
            case .null, .boolean: break
            case .number(let text), .string(let text): hidden.insert(text)
            case .array(let elements): for element in elements { remember(element) }
            case .object(let members): for member in members { remember(member.value) }
            }
        }
    }
}
