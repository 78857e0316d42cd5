// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Why a `JSONCursor` has stopped. Many callers only try whether bytes are JSON, so it is worded on demand.
package struct JSONFault: Error {
    package enum Reason: Sendable {
        case expected(StaticString)
        case controlCharacter, invalidEscape, unpairedSurrogate, invalidUTF8
        /// The outermost object has the depth 1.
        case repeatedName(String, depth: Int)
        case tooDeep(depthMax: Int)
        case overBudget
    }

    package let reason: Reason
    private let position: Int

    init(_ reason: Reason, at position: Int) {
        self.reason = reason
        self.position = position
    }

    /// Whether the grammar permits what was refused.
    package var isAmbiguity: Bool {
        switch reason {
        case .repeatedName, .unpairedSurrogate: true
        default: false
        }
    }

    /// The fault in words, with its line and column.
    package func error(in bytes: SharedBytes) -> ParseError {
        let message: String
        switch reason {
        case .invalidUTF8: return ParseError("The document is not valid UTF-8.")
        case .overBudget: return .overBudget
        case .expected(let wanted) where position == bytes.count:
            message = "The document ends where \(wanted) is expected."
        case .expected(let wanted):
            message =
                "Expected \(wanted), not '\(bytes.text(in: position..<min(position + 4, bytes.count)).prefix(1))'."
        case .controlCharacter: message = "A control character in a string has to be escaped."
        case .invalidEscape: message = "The string has an invalid escape."
        case .unpairedSurrogate: message = "The string has an unpaired surrogate."
        case .repeatedName(let name, _): message = "The object has two members '\(name)'."
        case .tooDeep(let depthMax): message = "Arrays and objects are nested deeper than \(depthMax) levels."
        }
        let lineEnds = (0..<position).lazy.filter { bytes[$0] == 0x0a }
        return ParseError(message, at: "line \(lineEnds.count + 1), column \(position - (lineEnds.last ?? -1))")
    }
}
