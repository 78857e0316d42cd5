// SPDX-License-Identifier: Apache-2.0

internal import Tenancy
internal import Text
internal import Transport

/// What a browser sent in a query or a form, by name.
package struct FormValues: Sendable {
    private var values: [String: String] = [:]
    /// Whether the browser asks for a preview, which must change nothing.
    package private(set) var isPreview = false

    /// - Parameter text: As browsers encode forms: `a=1&b=two+words`. Of a repeated name, the first value counts.
    package init(_ text: String) {
        for pair in text.split(separator: "&") {
            let sides = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map { side in
                let spaced = String(side).replacing("+", with: " ")
                return spaced.percentDecoded ?? spaced
            }
            if values[sides[0]] == nil { values[sides[0]] = sides.count == 2 ? sides[1] : "" }
        }
        // A button beside a field takes the value that the portal has proposed for it.
        if let taken = values.removeValue(forKey: "take")?.split(separator: "=", maxSplits: 1), taken.count == 2 {
            values[String(taken[0])] = String(taken[1])
            isPreview = true
        }
        if values.removeValue(forKey: "preview") != nil { isPreview = true }
    }

    /// The value without the spaces around it, unless it is a password; empty if the browser sent none.
    package subscript(_ name: String) -> String {
        get {
            let value = exactly(name) ?? ""
            return name.lowercased().hasSuffix("password") ? value : value.trimmingSpaces
        }
        set { values[name] = newValue }
    }

    /// The value as it was typed, for fields in which every space counts; nil if the browser sent none.
    package func exactly(_ name: String) -> String? {
        // Browsers send each line break as CR LF.
        values[name]?.replacing("\r\n", with: "\n")
    }

    /// The fields that were not left empty, sorted by name.
    package var filledFields: [(name: String, value: String)] {
        values.keys.sorted().compactMap { name in filled(name).map { (name, $0) } }
    }

    /// nil for a field that was left empty.
    package func filled(_ name: String) -> String? {
        let value = self[name]
        return value.contains { !$0.isWhitespace } ? value : nil
    }

    /// A number, as `Words.number` reads it; nil for a field that was left empty.
    ///
    /// - Parameter rule: What the form says beside the field if it has anything but a number in `range`.
    package func number(
        _ name: String, digitCount: Int = 0, unit: String, in range: ClosedRange<Int64>, else rule: String
    ) throws -> Int64? {
        guard let text = filled(name) else { return nil }
        guard let number = Words.number(text, digitCount: digitCount, unit: unit), range.contains(number) else {
            throw TenancyRefusal.invalid(field: name, rule, validValue: "")
        }
        return number
    }

    package func merging(_ other: FormValues) -> FormValues {
        var merged = self
        merged.values.merge(other.values) { mine, _ in mine }
        merged.isPreview = isPreview || other.isPreview
        return merged
    }
}
