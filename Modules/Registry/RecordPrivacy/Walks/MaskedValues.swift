// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// What the masked fields of one record held, and what its value shows. They decide about its key and headers.
struct MaskedValues {
    /// A masked value that is shorter turns up by chance: as a word of a text, as letters or digits within a word.
    static let wholeWordLengthMin = 3
    private static let wordLengthMin = 4
    private static let numberLengthMin = 5
    /// The same for a text that is a part of a masked value.
    private static let partLengthMin = 8
    /// Further visible values of a kind are forgotten, which can only hide more.
    private static let shownCountMax = 1_024

    private(set) var hidden: [Scalar] = []
    /// The first of `hidden`, folded when they are first needed.
    private var folded = FoldedTexts()
    /// The text that is being judged.
    private var probe = FoldedTexts()
    /// The record's value. Most of what it shows is noted by its place, which needs no reference counting.
    private var value = SharedBytes.empty
    private var shownPlaces: [Range<Int>] = []
    private var shownIntegers: [Int64] = []
    private var shownOthers: [Scalar] = []

    mutating func reset(for value: SharedBytes) {
        self.value = value
        if !hidden.isEmpty { hidden.removeAll(keepingCapacity: hidden.count <= Self.shownCountMax) }
        folded.reset()
        probe.reset()
        if !shownPlaces.isEmpty { shownPlaces.removeAll(keepingCapacity: true) }
        if !shownIntegers.isEmpty { shownIntegers.removeAll(keepingCapacity: true) }
        if !shownOthers.isEmpty { shownOthers.removeAll(keepingCapacity: true) }
    }

    mutating func hide(_ scalar: Scalar, _ budget: WorkBudget) {
        if budget.spend(bytes: 64) { hidden.append(scalar) }
    }

    mutating func show(textAt place: Range<Int>) {
        if shownPlaces.count < Self.shownCountMax { shownPlaces.append(place) }
    }

    mutating func show(_ scalar: Scalar) {
        if case .integer(let integer) = scalar {
            if shownIntegers.count < Self.shownCountMax { shownIntegers.append(integer) }
        } else if shownOthers.count < Self.shownCountMax {
            shownOthers.append(scalar)
        }
    }

    /// Whether a masked field or header has exactly this value, and no visible field has it.
    func isOnlyHidden(_ scalar: Scalar, _ budget: WorkBudget) -> Bool {
        hidden.contains(where: scalar.isSame) && !isShown(scalar, budget)
    }

    func isShown(_ scalar: Scalar, _ budget: WorkBudget) -> Bool {
        guard budget.spend(steps: shownOthers.count + (shownPlaces.count + shownIntegers.count) / 16) else {
            return false
        }
        if case .integer(let integer) = scalar { return shownIntegers.contains(integer) }
        if shownOthers.contains(where: scalar.isSame) { return true }
        guard !scalar.isNumber else { return false }
        let text = scalar.text
        return shownPlaces.contains { $0.count == text.count && value[$0] == text }
    }

    /// Whether a key that is one string or number can be shown. These are the portal's rules, or stricter ones.
    mutating func isHarmless(bareKey key: Scalar, _ budget: WorkBudget) -> Bool {
        if key.isNumber {
            guard isGivenAway(by: key, budget) else { return true }
            return budget.refusal == nil && !isHidden(probe.whole) && isShown(key, budget)
        }
        if isShown(key, budget) { return true }
        // What is left is a word with a number, such as `order-4711`.
        let text = key.text
        func end(from start: Int, while isPart: (UInt8) -> Bool) -> Int {
            (start..<text.count).first { !isPart(text[$0]) } ?? text.count
        }
        let wordEnd = end(from: 0, while: FoldedTexts.isLetter)
        let numberStart = end(from: wordEnd, while: "-_:/".utf8.contains)
        guard wordEnd > 0, numberStart < text.count, end(from: numberStart, while: FoldedTexts.isDigit) == text.count,
            !hidden.isEmpty, !isGivenAway(by: key, budget)
        else { return false }
        let whole = probe.whole
        return !isHidden(0..<wordEnd) && !isHidden(wordEnd..<whole.upperBound)
            && !folded.texts.contains { folded.has($0, around: whole, of: probe, budget) }
    }

    /// Whether the name of a header or member holds a masked value. A name has words that a value can have by chance.
    mutating func isInName(_ name: SharedBytes, _ budget: WorkBudget) -> Bool {
        guard !hidden.isEmpty else { return false }
        guard prepare(name, budget) else { return true }
        let whole = probe.whole
        return whole.count >= Self.wordLengthMin && isHidden(whole)
            || folded.texts.contains {
                $0.count >= Self.partLengthMin && probe.has(whole, around: $0, of: folded, budget)
            }
    }

    /// Whether a framework's own text holds a masked value. Short ones, such as `public`, stand there by chance.
    mutating func isQuoted(in text: SharedBytes, _ budget: WorkBudget) -> Bool {
        guard mayBeQuoted(inTextOf: text.count, budget) else { return false }
        guard prepare(text, budget) else { return true }
        let whole = probe.whole
        return folded.texts.contains {
            $0.count >= Self.partLengthMin && probe.has(whole, around: $0, of: folded, budget)
        }
    }

    /// False if the lengths alone rule it out.
    mutating func mayBeQuoted(inTextOf byteCount: Int, _ budget: WorkBudget) -> Bool {
        guard byteCount >= Self.partLengthMin, !hidden.isEmpty else { return false }
        return !foldHidden(budget) || folded.texts.contains { $0.count >= Self.partLengthMin && $0.count <= byteCount }
    }

    /// Whether a text repeats a masked value, or a telling part of one, in any case, with any punctuation, and also
    /// percent-encoded.
    mutating func isGivenAway(by scalar: Scalar, _ budget: WorkBudget) -> Bool {
        guard !hidden.isEmpty else { return false }
        let text = scalar.text
        return isGivenAway(byText: text, budget) || text.percentDecoded.map { isGivenAway(byText: $0, budget) } == true
    }

    private mutating func isGivenAway(byText text: SharedBytes, _ budget: WorkBudget) -> Bool {
        guard prepare(text, budget), budget.spend(steps: folded.texts.count * probe.words.count) else {
            return true
        }
        let whole = probe.whole
        guard !whole.isEmpty else { return false }
        if isHidden(whole) || probe.words.contains(where: isHidden) { return true }
        for value in folded.texts where value.count >= Self.wordLengthMin {
            let isTelling = value.count >= Self.numberLengthMin || !folded.bytes[value].allSatisfy(FoldedTexts.isDigit)
            if isTelling, probe.has(whole, around: value, of: folded, budget) { return true }
        }
        if whole.count >= Self.partLengthMin, isPartOfHidden(whole, budget) { return true }
        // A long number gives a masked one away also without its prefix or its last digits.
        var start = 0
        for end in 0...whole.count where end == whole.count || !FoldedTexts.isDigit(probe.bytes[end]) {
            if end - start >= Self.numberLengthMin, isPartOfHidden(start..<end, budget) { return true }
            start = end + 1
        }
        return false
    }

    /// Folds `text` into `probe`, and all masked values. False if the budget has run out.
    private mutating func prepare(_ text: SharedBytes, _ budget: WorkBudget) -> Bool {
        guard foldHidden(budget) else { return false }
        probe.reset()
        return budget.releasing { probe.append(text, budget) }
    }

    private mutating func foldHidden(_ budget: WorkBudget) -> Bool {
        while folded.texts.count < hidden.count {
            guard folded.append(hidden[folded.texts.count].text, budget) else { return false }
        }
        return budget.spend(steps: hidden.count)
    }

    /// - Parameter part: Of `probe`.
    private func isHidden(_ part: Range<Int>) -> Bool {
        folded.texts.contains { folded.has($0, equalTo: part, of: probe) }
    }

    private func isPartOfHidden(_ part: Range<Int>, _ budget: WorkBudget) -> Bool {
        !budget.spend(steps: folded.texts.count)
            || folded.texts.contains { folded.has($0, around: part, of: probe, budget) }
    }
}
