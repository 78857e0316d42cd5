// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// Texts reduced to their letters, in lower case, and their digits. All that is not ASCII counts as a letter.
///
/// They share one buffer, which is used again for the next record.
struct FoldedTexts {
    private static let keptCapacityMax = 16_384

    /// What follows the last text is left from earlier ones.
    private(set) var bytes: [UInt8] = []
    /// Where each text is in `bytes`.
    private(set) var texts: [Range<Int>] = []
    /// The parts of the last text that punctuation separated.
    private(set) var words: [Range<Int>] = []

    /// Where all texts are in `bytes`.
    var whole: Range<Int> { 0..<(texts.last?.upperBound ?? 0) }

    static func isDigit(_ byte: UInt8) -> Bool { byte &- UInt8(ascii: "0") < 10 }
    static func isLetter(_ byte: UInt8) -> Bool { (byte | 0x20) &- UInt8(ascii: "a") < 26 }

    mutating func reset() {
        guard !texts.isEmpty else { return }
        let isSmall = bytes.capacity + texts.capacity <= Self.keptCapacityMax
        if isSmall { texts.removeAll(keepingCapacity: true) } else { self = FoldedTexts() }
    }

    /// - Returns: False, with nothing added, if the budget has run out.
    mutating func append(_ original: SharedBytes, _ budget: WorkBudget) -> Bool {
        guard budget.spend(steps: 1 + original.count / 8, bytes: 64 + 4 * original.count) else { return false }
        let text = original.isASCII || !original.isUTF8 ? original : SharedBytes(original.string.lowercased())
        let start = whole.upperBound
        words.removeAll(keepingCapacity: true)
        if bytes.count < start + text.count { bytes += repeatElement(0, count: start + text.count - bytes.count) }
        texts.append(Self.fold(text, into: &bytes, at: start, words: &words))
        return true
    }

    /// - Returns: Where the folded text is.
    private static func fold(_ text: SharedBytes, into bytes: inout [UInt8], at start: Int, words: inout [Range<Int>])
        -> Range<Int>
    {
        // Unlike the array, its span does not check at each byte that it is not shared.
        var target = bytes.mutableSpan
        var (end, wordStart) = (start, start)
        for index in 0..<text.count + 1 {
            let byte = index < text.count ? text[index] : 0
            if isDigit(byte) || isLetter(byte) || byte >= 0x80 {
                target[end] = byte < 0x80 ? byte | 0x20 : byte
                end += 1
            } else {
                if end - wordStart >= MaskedValues.wholeWordLengthMin { words.append(wordStart..<end) }
                wordStart = end
            }
        }
        return start..<end
    }

    /// Whether a part of these bytes is a part of others.
    func has(_ range: Range<Int>, equalTo part: Range<Int>, of other: FoldedTexts) -> Bool {
        range.count == part.count && matchCount(from: range.lowerBound, part, of: other) == part.count
    }

    /// Whether a part of these bytes contains a part of others. True also if the budget runs out.
    func has(_ range: Range<Int>, around part: Range<Int>, of other: FoldedTexts, _ budget: WorkBudget) -> Bool {
        guard !part.isEmpty, part.count <= range.count else { return false }
        guard budget.spend(steps: 1 + range.count / 16) else { return true }
        let (first, last) = (other.bytes[part.lowerBound], other.bytes[part.upperBound - 1])
        for start in range.lowerBound..<range.upperBound - part.count + 1
        where bytes[start] == first && bytes[start + part.count - 1] == last {
            let count = matchCount(from: start, part, of: other)
            if count == part.count || count > 16 && !budget.spend(steps: count / 16) { return true }
        }
        return false
    }

    private func matchCount(from start: Int, _ part: Range<Int>, of other: FoldedTexts) -> Int {
        var count = 0
        while count < part.count, bytes[start + count] == other.bytes[part.lowerBound + count] { count += 1 }
        return count
    }
}
