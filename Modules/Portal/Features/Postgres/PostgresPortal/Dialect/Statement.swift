// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol

/// One statement of the text that a client has sent.
struct Statement: Sendable {
    let text: String
    /// The highest `n` of its `$n`.
    let parameterCount: Int

    /// The statements of a text, without the empty ones.
    static func split(_ text: String) throws(PostgresError) -> [Statement] {
        text.allSatisfy { $0.isWhitespace || $0 == ";" } ? [] : [Statement(text: text, parameterCount: 0)]
    }
}
