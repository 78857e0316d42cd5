// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol

/// One statement of the text that a client has sent.
struct Statement: Sendable {
    /// Its comments have become white space.
    let text: String
    /// The highest `n` of its `$n`.
    let parameterCount: Int
    /// The Unicode scalars before it in the client's text; nil if the lexer has spelled a string in another way.
    let start: Int?

    /// The statements of a text, without the empty ones.
    static func split(_ text: String) throws(PostgresError) -> [Statement] {
        guard text.utf8.count <= 4 * byteCountMax else {
            throw PostgresError(
                .programLimitExceeded, "the statements of one message have at most \(4 * byteCountMax) bytes")
        }
        let tokens = try Lexer.tokens(of: text)
        let isInPlace = zip(tokens.sql.unicodeScalars, text.unicodeScalars).allSatisfy { $0 == $1 || $0 == " " }
        var start = 0
        return tokens.split(omittingEmptySubsequences: false) { $0.key == ";" }.compactMap { part in
            let text = part.sql
            // The semicolon has white space of its own.
            defer { start += text.unicodeScalars.count + tokens[part.endIndex...].prefix(1).sql.unicodeScalars.count }
            guard !part.isEmpty else { return nil }
            return Statement(text: text, parameterCount: highestParameter(in: part), start: isInPlace ? start : nil)
        }
    }

    /// Its tokens, with literals in place of the parameters. A prepared statement keeps only its smaller text.
    func tokens(with parameters: [Parameter]) throws(PostgresError) -> [Token] {
        guard parameterCount <= parameters.count else {
            throw PostgresError(.undefinedParameter, "there is no parameter $\(parameterCount)")
        }
        var values: [Token] = []
        for parameter in parameters.prefix(parameterCount) { values.append(try Self.token(of: parameter)) }
        var room = Self.byteCountMax - text.utf8.count
        func substituted(_ tokens: [Token]) -> [Token] {
            tokens.map { token in
                var result = token
                if case .parameter(let number) = token.kind { result = values[number - 1] }
                if result.kind != token.kind { room -= result.text.utf8.count }
                (result.space, result.children) = (token.space, substituted(token.children))
                return result
            }
        }
        let tokens = substituted(try Lexer.tokens(of: text))
        guard room >= 0 else { throw Self.tooLong }
        return tokens
    }

    /// With its values and rewrites. It is the limit of any query.
    static let byteCountMax = 64 << 10
    static let tooLong = PostgresError(
        .programLimitExceeded, "a statement has at most \(byteCountMax) bytes with the values of its parameters")

    private static func token(of parameter: Parameter) throws(PostgresError) -> Token {
        // A string may be a pattern, a format or an array, which the rewrites have to see.
        let tokens = parameter.literal.utf8.first == UInt8(ascii: "'") ? try Lexer.tokens(of: parameter.literal) : []
        guard tokens.count == 1 else { return Token(.verbatim, "(\(parameter.literal))") }
        // pgJDBC sends a date as text with an offset, which DuckDB cannot read. Beside a time with a zone, the date
        // means the midnight of that offset.
        guard (14...17).contains(tokens[0].text.utf8.count),
            let date = tokens[0].text.wholeMatch(of: #/([0-9]{4}-[0-9]{2}-[0-9]{2}) ([+-][0-9]{2}(?::[0-9]{2})?)/#)
        else { return tokens[0] }
        return Token(
            .verbatim,
            "(CASE WHEN TIMESTAMPTZ '\(date.1) 00:00:00\(date.2)' = DATE '\(date.1)' THEN DATE '\(date.1)' "
                + "ELSE error('a date has the offset of another time zone than the connection: send a LocalDate') END)")
    }

    private static func highestParameter(in tokens: some Sequence<Token>) -> Int {
        tokens.reduce(0) { highest, token in
            if case .parameter(let number) = token.kind { return max(highest, number) }
            return max(highest, highestParameter(in: token.children))
        }
    }
}
