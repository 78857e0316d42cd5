// SPDX-License-Identifier: Apache-2.0

/// Writes text into SQL, as DuckDB and PostgreSQL both read it.
package enum SQLQuoting {
    package static func literal(_ text: String) -> String { quoted(text, by: "'") }
    package static func name(_ text: String) -> String { quoted(text, by: "\"") }

    private static func quoted(_ text: String, by mark: Unicode.Scalar) -> String {
        // By bytes, because a mark with an accent behind it is another character, and still ends the text.
        let parts = text.utf8.split(separator: UInt8(ascii: mark), omittingEmptySubsequences: false)
        return "\(mark)\(parts.map { String(Substring($0)) }.joined(separator: "\(mark)\(mark)"))\(mark)"
    }
}
