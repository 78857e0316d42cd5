// SPDX-License-Identifier: Apache-2.0

extension StringProtocol {
    /// The text without surrounding whitespace, including the no-break spaces that pasted text often has.
    package var trimmingSpaces: String {
        guard let last = lastIndex(where: { !$0.isWhitespace }) else { return "" }
        return String(self[...last].drop(while: \.isWhitespace))
    }
}
