// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol

/// Reads SQL by PostgreSQL's lexical rules.
///
/// It is no security boundary: DuckDB's parser checks that whatever runs is one SELECT.
struct Lexer {
    /// The rewrites recurse into brackets.
    private static let depthMax = 64
    private static let closers = ["(": ")", "[": "]", "{": "}"]
    private static let escapes: [Unicode.Scalar: UInt8] = ["b": 8, "t": 9, "n": 10, "f": 12, "r": 13]

    private let bytes: [UInt8]
    private var position = 0

    static func tokens(of text: String) throws(PostgresError) -> [Token] {
        var lexer = Lexer(bytes: Array(text.utf8))
        var (tokens, open) = ([Token](), [(group: Token, before: [Token])]())
        while let token = try lexer.next() {
            if token.kind == .group {
                guard open.count < depthMax else {
                    throw PostgresError(.programLimitExceeded, "a statement nests at most \(depthMax) brackets")
                }
                open.append((token, exchange(&tokens, with: [])))
            } else if token.key == ")" || token.key == "]" || token.key == "}" {
                guard var (group, before) = open.popLast(), closers[group.key] == token.key else {
                    throw PostgresError(.syntaxError, "syntax error at or near \"\(token.text)\"")
                }
                (group.children, group.closing) = (tokens, token.space + token.text)
                before.append(group)
                tokens = before
            } else {
                tokens.append(token)
            }
        }
        if let bracket = open.last?.group.text {
            throw PostgresError(.syntaxError, "syntax error at end of input: \"\(bracket)\" is not closed")
        }
        return tokens
    }

    /// A byte as a scalar, which is zero after the end.
    private func peek(_ distance: Int = 0) -> Unicode.Scalar {
        Unicode.Scalar(position + distance < bytes.count ? bytes[position + distance] : 0)
    }

    private static func isDigit(_ byte: Unicode.Scalar) -> Bool { byte.value >= 0x30 && byte.value <= 0x39 }

    private static func isInName(_ byte: Unicode.Scalar) -> Bool {
        byte.value | 0x20 >= 0x61 && byte.value | 0x20 <= 0x7A || byte.value >= 0x80 || byte == "_" || isDigit(byte)
    }

    private func text(from start: Int) -> String { String(decoding: bytes[start..<position], as: UTF8.self) }

    private mutating func take(atMost count: Int = .max, while isPart: (Unicode.Scalar) -> Bool) -> String {
        let start = position
        while position < bytes.count, position - start < count, isPart(peek()) { position += 1 }
        return text(from: start)
    }

    private mutating func next() throws(PostgresError) -> Token? {
        let space = try skipSpace()
        guard position < bytes.count else { return nil }
        let (start, first) = (position, peek())
        switch first {
        case "'": return Token(.string, try quoted(), space: space)
        case "\"": return Token(.quotedName, try quoted(), space: space)
        case "e" where peek(1) == "'", "E" where peek(1) == "'":
            position += 1
            return Token(.string, try quoted(hasEscapes: true), space: space)
        case "$" where Self.isDigit(peek(1)):
            position += 1
            guard let number = UInt16(take(while: Self.isDigit)), number > 0 else {
                throw PostgresError(.undefinedParameter, "there is no parameter \(text(from: start).prefix(20))")
            }
            return Token(.parameter(Int(number)), text(from: start), space: space)
        case "$":
            if let text = try dollarQuoted() { return Token(.string, text, space: space) }
        case _ where Self.isDigit(first) || first == "." && Self.isDigit(peek(1)):
            _ = take { Self.isInName($0) || $0 == "." }
            if bytes[position - 1] | 0x20 == 0x65, peek() == "-" || peek() == "+", Self.isDigit(peek(1)) {
                position += 1
                _ = take(while: Self.isDigit)
            }
            return Token(.number, text(from: start), space: space)
        case _ where Self.isInName(first): return Token(.word, take { Self.isInName($0) || $0 == "$" }, space: space)
        default: break
        }
        position = start + (first == ":" && peek(1) == ":" ? 2 : 1)
        return Token(first == "(" || first == "[" || first == "{" ? .group : .symbol, text(from: start), space: space)
    }

    private mutating func skipSpace() throws(PostgresError) -> String {
        let start = position
        var depth = 0
        while position < bytes.count {
            if peek() == "/", peek(1) == "*" {
                (depth, position) = (depth + 1, position + 2)
            } else if depth > 0, peek() == "*", peek(1) == "/" {
                (depth, position) = (depth - 1, position + 2)
            } else if depth > 0 || peek() == " " || (9...13).contains(bytes[position]) {
                position += 1
            } else if peek() == "-", peek(1) == "-" {
                _ = take { $0 != "\n" && $0 != "\r" }
            } else {
                break
            }
        }
        guard depth == 0 else { throw PostgresError(.syntaxError, "unterminated /* comment") }
        let blanks = bytes[start..<position].filter { !UTF8.isContinuation($0) }.map { $0 == 10 ? $0 : 32 }
        return String(decoding: blanks, as: UTF8.self)
    }

    private mutating func quoted(hasEscapes: Bool = false) throws(PostgresError) -> String {
        let mark = peek()
        var content: [UInt8] = []
        position += 1
        while peek() != mark || peek(1) == mark {
            guard position < bytes.count else {
                throw PostgresError(.syntaxError, "unterminated quoted \(mark == "'" ? "string" : "identifier")")
            }
            if hasEscapes, peek() == "\\" {
                content += try escape()
            } else {
                content.append(bytes[position])
                position += peek() == mark ? 2 : 1
            }
        }
        position += 1
        guard let text = String(validating: content, as: UTF8.self), !content.contains(0) else {
            throw PostgresError(.characterNotInRepertoire, "a string has an invalid byte sequence for UTF8")
        }
        return text
    }

    /// DuckDB reads some of these escapes differently, so it gets the text that they stand for.
    private mutating func escape() throws(PostgresError) -> [UInt8] {
        func isHex(_ byte: Unicode.Scalar) -> Bool { byte.properties.isASCIIHexDigit }
        position += 1
        if let code = UInt16(take(atMost: 3) { $0 >= "0" && $0 <= "7" }, radix: 8) { return [UInt8(code & 0xFF)] }
        let letter = peek()
        position += 1
        if letter == "x", let byte = UInt8(take(atMost: 2, while: isHex), radix: 16) { return [byte] }
        guard letter == "u" || letter == "U" else { return [Self.escapes[letter] ?? UInt8(letter.value)] }
        let count = letter == "u" ? 4 : 8
        let digits = take(atMost: count, while: isHex)
        guard digits.count == count, let scalar = UInt32(digits, radix: 16).flatMap(Unicode.Scalar.init) else {
            throw PostgresError(.syntaxError, "invalid Unicode escape", hint: "Write \\uXXXX or \\UXXXXXXXX.")
        }
        return Array(String(scalar).utf8)
    }

    private mutating func dollarQuoted() throws(PostgresError) -> String? {
        position += 1
        let mark = Array("$\(take(while: Self.isInName))$".utf8)
        guard peek() == "$" else { return nil }
        let start = position + 1
        // A mark has no further `$`, so the comparisons take linear time.
        guard let end = bytes[start...].indices.first(where: { bytes[$0] == 0x24 && bytes[$0...].starts(with: mark) })
        else { throw PostgresError(.syntaxError, "unterminated dollar-quoted string") }
        position = end + mark.count
        return String(decoding: bytes[start..<end], as: UTF8.self)
    }
}
