// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// Words DuckDB's errors for dead letters and statuses.
enum ErrorText {
    private static let lengthMax = 500
    /// Of a record's line. Values beyond it count as unknown.
    private static let knownByteCountMax = 64 << 10
    /// What DuckDB's usual messages about values are made of.
    private static let vocabulary = words(
        in: """
            Could not convert cast string to when casting from source column Type with value can't be because the is \
            out of range for destination type Overflow in addition subtraction multiplication division Division by zero \
            invalid date time timestamp field format expected parse according specifier Malformed JSON at byte input \
            More than one row returned a subquery used as an expression scalar subqueries can only return single \
            cannot take logarithm square root negative number has no infinite or \
            BOOL INT8 INT16 INT32 INT64 INT128 FLOAT DOUBLE DECIMAL DATE TIMESTAMP UUID
            """.utf8)

    /// Such as `InvalidInputError`.
    static func name(ofKind kind: String) -> String {
        kind.prefix(40).split { !$0.isLetter }.map { $0.prefix(1).uppercased() + $0.dropFirst() }.joined() + "Error"
    }

    static func shortened(_ message: String) -> String { String(message.unicodeScalars.prefix(lengthMax)) }

    /// The message with `…` for each word that is not DuckDB's own, the query's, or in the record's line.
    ///
    /// Such a word may be from any row of a lookup, and no erasure of that row's person would find it in a letter.
    static func withoutLookups(_ message: String, query: String, line: SharedBytes) -> String {
        let record = line.slice(from: 0, count: min(line.count, knownByteCountMax)).array
        let known = vocabulary.union(words(in: query.utf8)).union(words(in: record))
        var rest = Array(shortened(message).utf8)[...]
        var text: [UInt8] = []
        while let first = rest.first {
            let piece = rest.prefix { isSeparator($0) == isSeparator(first) }
            text += isSeparator(first) || known.contains(piece) ? piece : ArraySlice("…".utf8)
            rest = rest.dropFirst(piece.count)
        }
        return String(decoding: text, as: UTF8.self)
    }

    private static func words(in text: some Sequence<UInt8>) -> Set<ArraySlice<UInt8>> {
        Set(Array(text).split(whereSeparator: isSeparator))
    }

    private static func isSeparator(_ byte: UInt8) -> Bool { " \n\"'(),:[]{}".utf8.contains(byte) }
}
