// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The suffix of a Kafka setting's name gives its unit, as in `retention.ms` and `retention.bytes`.
extension PolicySubject {
    private var isTime: Bool { text.hasSuffix(".ms") }
    private var isSize: Bool { text.hasSuffix(".bytes") }

    /// A plain number, or one with a unit: `7d`, `1GiB`.
    func number(in text: String) -> Int64? {
        Int64(text) ?? (isTime ? DurationText.parse(text) : isSize ? SizeText.parse(text) : nil)
    }

    /// Reads a bound of a rule, and refuses a time that has two readings.
    func bound(in text: String) throws(PolicyRuleProblem) -> Int64? {
        if isTime, let refusal = DurationText.ambiguity(of: text) {
            throw .ambiguousTime(self.text, text, readings: refusal.description)
        }
        return number(in: text)
    }

    /// The value as a comparable number. A negative time or size means unlimited and becomes `Int64.max`.
    package func quantity(of value: String) -> Int64? {
        number(in: value).map { (isTime || isSize) && $0 < 0 ? .max : $0 }
    }

    /// Formats a number in the largest unit that represents it exactly.
    func text(of number: Int64) -> String {
        let units: [(String, Int64)] =
            isTime
            ? [("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1000)]
            : isSize ? [("TiB", 1 << 40), ("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10)] : []
        guard number > 0, let (name, size) = units.first(where: { number.isMultiple(of: $0.1) }) else {
            return String(number)
        }
        return "\(number / size)\(name)"
    }

    /// Formats a value with a unit if it is a number, and otherwise returns it unchanged.
    func text(of value: String) -> String { Int64(value).map { text(of: $0) } ?? value }
}
