// SPDX-License-Identifier: Apache-2.0

/// Finds the innermost exception of a Java stack trace.
enum RootCause {
    private static let lengthMax = 500
    private static let mark = "Caused by: "
    /// After these words, converters and database drivers quote the record at which they have failed.
    private static let quotations = [
        "Struct{", "Record{", "{\"", "[Source:", "Unrecognized token", "input string", "dup key", "Duplicate entry",
        "Key (", "Failing row", "VALUES (", "invalid input syntax",
    ]

    /// Such as `PSQLException: FATAL: database "shop" does not exist`; nil for an empty trace.
    static func of(_ trace: String) -> String? {
        var exceptions: [String] = []
        // Frames and suppressed exceptions begin with a tab.
        for line in trace.split(whereSeparator: \.isNewline) where !line.hasPrefix("\t") {
            if line.hasPrefix(mark) || exceptions.isEmpty {
                exceptions.append(String(line.trimmingPrefix(mark)))
            } else {
                exceptions[exceptions.count - 1] += " " + line.drop(while: \.isWhitespace)
            }
        }
        guard let root = exceptions.last.map(shortened) else { return nil }
        // A bare EOFException says little without the exception that wraps it.
        guard !root.contains(" "), let outer = exceptions.last(where: { $0.contains(" ") }) else { return root }
        return "\(shortened(outer)) (\(root))"
    }

    /// Whether `cause` is `earlier` with other text in place of its hidden secrets.
    static func reveals(_ cause: String, hiddenIn earlier: String) -> Bool {
        var pieces = earlier.split(separator: ConnectorSecrets.hidden, omittingEmptySubsequences: false)
        guard pieces.count > 1 else { return false }
        // A long cause is cut elsewhere if the secret has another length.
        if earlier.hasSuffix("…") { pieces.removeLast() }
        return cause.hasPrefix(pieces[0]) && pieces.allSatisfy { $0.isEmpty || cause.contains($0) }
    }

    private static func shortened(_ exception: String) -> String {
        let type = exception.prefix { $0 != ":" }
        let dot = type.contains(" ") ? nil : type.lastIndex(of: ".")
        let whole = dot.map { exception[$0...].dropFirst() } ?? exception[...]
        let text = Substring(whole.unicodeScalars.prefix(lengthMax))
        let end = quotations.compactMap { text.firstRange(of: $0)?.upperBound }.min() ?? text.endIndex
        return String(text[..<end]) + (end < whole.endIndex ? "…" : "")
    }
}
