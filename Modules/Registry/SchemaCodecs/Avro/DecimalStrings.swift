// SPDX-License-Identifier: Apache-2.0

/// What a JSON string means where an Avro decimal is expected.
///
/// Avro's JSON encoding writes a decimal's bytes as characters, so `"12"` is 125.94 to a program and 12 to a person. No
/// single string can settle that, and a wrong guess stores a wrong amount.
public enum DecimalStrings: Sendable {
    case bytes
    case numbers
    /// A string that a person could have typed is refused, and any other is bytes. One that only a program writes
    /// decides for `bytes`.
    case undecided

    /// Whether the text could be a number in some notation, a note such as `N/A` or `12 EUR`, or Base64, in which
    /// Connect's JSON writes a decimal.
    static func looksTyped(_ text: String) -> Bool {
        let (characters, signs) = (text.unicodeScalars, "0123456789+-.,'_/()%$£¥ \u{a0}\t\r\n".unicodeScalars)
        // Many small amounts are one or two letters.
        guard characters.count > 2 else {
            return text.isEmpty || characters.allSatisfy(signs.contains) && characters.contains(where: isDigit)
        }
        return characters.allSatisfy { signs.contains($0) || (0x20...0x7e).contains($0.value) }
    }

    /// Whether the text has a control character other than white space.
    static func isBinary(_ text: String) -> Bool {
        text.unicodeScalars.contains { $0.properties.generalCategory == .control && !$0.properties.isWhitespace }
    }

    private static func isDigit(_ character: Unicode.Scalar) -> Bool { ("0"..."9").contains(character) }
}
