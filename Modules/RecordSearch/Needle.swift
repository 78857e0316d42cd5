// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// A text that is looked for inside of others, in any letter case.
struct Needle: Sendable {
    private let lowercased: [UInt8]
    /// Whether every writer of JSON spells the text with the same bytes. Otherwise it may be escaped, as `\u00fc` is.
    private let hasOneSpelling: Bool

    init(_ text: String) {
        lowercased = Array(text.lowercased().utf8)
        hasOneSpelling = text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || " -_.@".contains($0)) }
    }

    func occurs(in bytes: SharedBytes) -> Bool {
        if occursLiterally(in: bytes) { return true }
        guard !hasOneSpelling else { return false }
        let text = JSONValue(document: bytes)?.text ?? String(decoding: bytes.array, as: UTF8.self)
        return occursLiterally(in: SharedBytes(text.lowercased()))
    }

    private func occursLiterally(in bytes: SharedBytes) -> Bool {
        guard let first = lowercased.first, bytes.count >= lowercased.count else { return lowercased.isEmpty }
        for start in 0...bytes.count - lowercased.count where Self.lowercase(bytes[start]) == first {
            var count = 1
            while count < lowercased.count, Self.lowercase(bytes[start + count]) == lowercased[count] { count += 1 }
            if count == lowercased.count { return true }
        }
        return false
    }

    private static func lowercase(_ byte: UInt8) -> UInt8 { byte &- UInt8(ascii: "A") < 26 ? byte | 0x20 : byte }
}

extension JSONValue {
    /// Nil unless the bytes are a JSON object, array or string.
    init?(document bytes: SharedBytes) {
        guard let start = (0..<bytes.count).first(where: { (0x21..<0x7f).contains(bytes[$0]) }),
            "{[\"".utf8.contains(bytes[start]),
            let value = try? JSONValue(parsing: bytes.array.trimmingPrefix([0xef, 0xbb, 0xbf]))
        else { return nil }
        self = value
    }
}
