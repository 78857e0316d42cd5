// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy
internal import Text

/// A length of time as the `value` and the `unit` of a service level.
struct ODCSDuration {
    private static let units: [(name: String, milliseconds: Int64)] = [
        ("d", 86_400_000), ("h", 3_600_000), ("min", 60_000), ("s", 1_000),
    ]

    let value: JSONValue
    let unit: String?

    /// - Parameter milliseconds: Negative for "for ever".
    init(milliseconds: Int64) {
        let found = Self.units.first { milliseconds.isMultiple(of: $0.milliseconds) } ?? ("ms", 1)
        value = milliseconds < 0 ? "unlimited" : JSONValue(milliseconds / found.milliseconds)
        unit = milliseconds < 0 ? nil : found.name
    }

    /// Reads `value: 3` with `unit: y`, and also `value: 1.5 years` and ISO 8601's `P1Y6M`.
    ///
    /// - Returns: Milliseconds; -1 for "for ever".
    static func read(_ value: FileNode, unit: FileNode?) throws(ContractRefusal) -> Int64 {
        let (typed, unit) = (try value.text(), try unit?.text() ?? "")
        if RetentionText.isUnlimited(typed) { return -1 }
        let text = typed.contains(where: \.isLetter) ? typed : typed + unit
        do throws(DurationText.Refusal) {
            // Beside ODCS's units `d` and `y`, an `m` that stands alone is as ambiguous as an `M`.
            return try DurationText.read(text.filter(\.isLetter) == "m" ? text.uppercased() : text)
        } catch {
            switch error {
            case .ambiguous: throw value.refusal("is '\(text)', which \(error)")
            case .lacksUnit: throw value.refusal("needs a 'unit', such as d, h or min")
            case .malformed, .tooLong:
                throw value.refusal(
                    "is '\(text.prefix(60))': it has to be a number with its unit, such as 7 d, or unlimited")
            }
        }
    }
}
