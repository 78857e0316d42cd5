// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

extension [(String, String)] {
    package var formEncoded: String { map { "\($0.formEncoded)=\($1.formEncoded)" }.joined(separator: "&") }
}

extension String {
    /// The string with everything except ASCII letters, digits and `-._~` percent-encoded.
    package var formEncoded: String {
        utf8.map { byte in
            let character = Character(UnicodeScalar(byte))
            let isPlain = character.isASCII && (character.isLetter || character.isNumber || "-._~".contains(character))
            return isPlain ? String(character) : "%\(byte < 16 ? "0" : "")\(String(byte, radix: 16, uppercase: true))"
        }.joined()
    }

    /// The string with its percent escapes decoded; nil if an escape is malformed or the result is not UTF-8.
    package var percentDecoded: String? {
        let bytes = SharedBytes(self)
        guard let decoded = bytes.percentDecoded else { return self }
        // An escape is two bytes longer than what it stands for.
        guard bytes.count - decoded.count == 2 * utf8.count(where: { $0 == UInt8(ascii: "%") }) else { return nil }
        return String(validating: decoded.array, as: UTF8.self)
    }
}
