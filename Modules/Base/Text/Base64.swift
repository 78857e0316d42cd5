// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials

/// Bytes as text (RFC 4648).
public enum Base64 {
    public static func encode(_ bytes: some Collection<UInt8>) -> String { Data(bytes).base64EncodedString() }

    /// The URL-safe alphabet without padding, as tokens and OAuth use it.
    public static func encodeURLSafe(_ bytes: some Collection<UInt8>) -> String {
        Data(bytes).base64EncodedString(options: [.base64URLAlphabet, .omitPaddingCharacter])
    }

    /// The bytes of a text exactly as `encode` writes it; nil for any other text.
    public static func decodeCanonical(_ text: String) -> [UInt8]? {
        Data(base64Encoded: text).flatMap { $0.base64EncodedString() == text ? Array($0) : nil }
    }

    /// The bytes of a text in the standard or the URL-safe alphabet, with or without padding; nil for any other text.
    public static func decode(_ text: String) -> [UInt8]? {
        // Foundation reads only the standard alphabet with padding, and accepts padding in the wrong place.
        let pad = UInt8(ascii: "=")
        var digits = Array(text.utf8.prefix { $0 != pad })
        let padding = repeatElement(pad, count: -digits.count & 3)
        let rest = text.utf8.dropFirst(digits.count)
        guard padding.count < 3, rest.isEmpty || rest.elementsEqual(padding) else { return nil }
        for index in digits.indices {
            if digits[index] == UInt8(ascii: "-") { digits[index] = UInt8(ascii: "+") }
            if digits[index] == UInt8(ascii: "_") { digits[index] = UInt8(ascii: "/") }
        }
        digits += padding
        return Data(base64Encoded: Data(digits)).map { Array($0) }
    }
}
