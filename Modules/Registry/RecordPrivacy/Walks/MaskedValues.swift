// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// What the masked fields of one record held, and what its value shows. They decide about its key and headers.
struct MaskedValues {
    /// Further visible values are forgotten, which can only hide more.
    private static let shownCountMax = 1_024
    /// A shorter word, or a shorter number, turns up inside of unrelated texts by chance.
    private static let wordLengthMin = 4
    private static let numberLengthMin = 5
    /// The same for a text that is a part of a masked value.
    private static let partLengthMin = 8

    private(set) var hidden: [Scalar] = []
    private var shown: [Scalar] = []
    /// The first of `hidden`, folded when they are first needed.
    private var folded: [[UInt8]] = []

    mutating func reset() {
        hidden.removeAll(keepingCapacity: hidden.count <= Self.shownCountMax)
        shown.removeAll(keepingCapacity: true)
        folded.removeAll(keepingCapacity: folded.count <= Self.shownCountMax)
    }

    mutating func hide(_ scalar: Scalar, _ budget: WorkBudget) {
        if budget.spend(bytes: 64) { hidden.append(scalar) }
    }

    mutating func show(_ scalar: Scalar) {
        if shown.count < Self.shownCountMax { shown.append(scalar) }
    }

    func isShown(_ scalar: Scalar, _ budget: WorkBudget) -> Bool {
        budget.spend(steps: shown.count) && shown.contains { $0.isSame(as: scalar) }
    }

    /// Whether a key that is one string or number can be shown. These are the portal's rules, or stricter ones.
    mutating func isHarmless(bareKey key: Scalar, _ budget: WorkBudget) -> Bool {
        if key.isNumber {
            return !isHidden(key, budget) && (isShown(key, budget) || !isGivenAway(by: key, budget))
        }
        if isShown(key, budget) { return true }
        // What is left is a word with a number, such as `order-4711`.
        let text = key.text
        guard !hidden.isEmpty, budget.spend(steps: text.count), text.isUTF8 else { return false }
        let string = text.string
        let word = string.prefix(while: \.isLetter)
        let number = string.dropFirst(word.count).drop(while: "-_:/".contains)
        guard !word.isEmpty, !number.isEmpty, number.allSatisfy(\.isNumber) else { return false }
        guard !isGivenAway(by: key, budget) else { return false }
        let (letters, digits) = (Self.folded(SharedBytes(String(word))), Array(number.utf8))
        let whole = letters + digits
        return !folded.contains { $0 == letters || $0 == digits || Self.contains(whole, in: $0, budget) }
    }

    /// Whether a masked value is this very text, in any case and with any punctuation.
    private mutating func isHidden(_ scalar: Scalar, _ budget: WorkBudget) -> Bool {
        let text = Self.folded(scalar.text)
        return !fold(budget) || !text.isEmpty && folded.contains(text)
    }

    /// Whether the name of a header or member holds a masked value. A name has words that a value can have by chance.
    mutating func isInName(_ name: SharedBytes, _ budget: WorkBudget) -> Bool {
        guard !hidden.isEmpty else { return false }
        let text = Self.folded(name)
        return !fold(budget)
            || folded.contains {
                $0.count >= Self.partLengthMin
                    ? Self.contains($0, in: text, budget) : $0.count >= Self.wordLengthMin && $0 == text
            }
    }

    /// Whether a text repeats a masked value, or a telling part of one, in any case and with any punctuation.
    mutating func isGivenAway(by scalar: Scalar, _ budget: WorkBudget) -> Bool {
        guard !hidden.isEmpty else { return false }
        let bytes = scalar.text
        guard fold(budget), budget.spend(steps: bytes.count, bytes: 2 * bytes.count) else { return true }
        let text = Self.folded(bytes)
        guard !text.isEmpty else { return false }
        let words = Self.lowercased(bytes).split { !Self.isKept($0) }.filter { $0.count >= Self.wordLengthMin - 1 }
        let numbers = text.split { !Self.isDigit($0) }.filter { $0.count >= Self.numberLengthMin }.map(Array.init)
        return folded.contains { value in
            guard budget.spend(steps: 1 + words.count) else { return true }
            if value == text || words.contains(value[...]) { return true }
            let isLong = value.count >= Self.numberLengthMin
            if isLong || value.count == Self.wordLengthMin && !value.allSatisfy(Self.isDigit) {
                if Self.contains(value, in: text, budget) { return true }
            }
            if text.count >= Self.partLengthMin, Self.contains(text, in: value, budget) { return true }
            return numbers.contains { Self.contains($0, in: value, budget) }
        }
    }

    private mutating func fold(_ budget: WorkBudget) -> Bool {
        while folded.count < hidden.count {
            let text = hidden[folded.count].text
            guard budget.spend(text: 64 + text.count) else { return false }
            folded.append(Self.folded(text))
        }
        return budget.spend(steps: folded.count)
    }

    /// True also if the budget runs out.
    private static func contains(_ part: [UInt8], in whole: [UInt8], _ budget: WorkBudget) -> Bool {
        guard let first = part.first, part.count <= whole.count else { return false }
        guard budget.spend(steps: 1 + whole.count / 16) else { return true }
        for start in 0...whole.count - part.count where whole[start] == first {
            var length = 1
            while length < part.count, whole[start + length] == part[length] { length += 1 }
            if length == part.count || length > 16 && !budget.spend(steps: length / 16) { return true }
        }
        return false
    }

    /// Only the letters, in lower case, and the digits. All that is not ASCII counts as a letter.
    private static func folded(_ bytes: SharedBytes) -> [UInt8] {
        var text = lowercased(bytes)
        text.removeAll { !isKept($0) }
        return text
    }

    private static func lowercased(_ bytes: SharedBytes) -> [UInt8] {
        var text = bytes.array
        if text.contains(where: { $0 >= 0x80 }), bytes.isUTF8 { return Array(bytes.string.lowercased().utf8) }
        for index in text.indices where text[index] &- UInt8(ascii: "A") < 26 { text[index] |= 0x20 }
        return text
    }

    private static func isDigit(_ byte: UInt8) -> Bool { byte &- UInt8(ascii: "0") < 10 }
    private static func isKept(_ byte: UInt8) -> Bool {
        isDigit(byte) || byte &- UInt8(ascii: "a") < 26 || byte >= 0x80
    }
}
