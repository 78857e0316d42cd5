// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Reads JSON (RFC 8259) from untrusted bytes, token by token and in linear time. Tokens are places in those bytes, so
/// reading allocates nothing.
///
/// It asks for its `JSONDialect` only where strict JSON has a fault, so ordinary documents cost the same in both.
/// A caller that reads single tokens has to check that the bytes are UTF-8.
package struct JSONCursor {
    package enum Token {
        /// The opening brace. `readName` leads through the members.
        case object
        /// The opening bracket. `hasElement` leads through the elements.
        case array
        case string(JSONString)
        case number(Range<Int>)
        case boolean(Bool)
        case null
    }

    let bytes: SharedBytes
    /// The end of the last token. Each operation first skips the white space after it.
    package internal(set) var position: Int
    /// The bitwise or of the bytes in strings, and of some after them. Without a high bit, the strings are ASCII.
    var textBits: UInt64 = 0
    let dialect: JSONDialect
    private let depthMax: Int
    /// How many arrays and objects are open.
    private var depth = 0
    /// Whether the last token has opened an array or object.
    private var hasJustOpened = false

    package init(_ bytes: SharedBytes, at position: Int = 0, dialect: JSONDialect = .strict, depthMax: Int = 64) {
        self.bytes = bytes
        self.position = position
        self.dialect = dialect
        self.depthMax = depthMax
    }

    package var isAtEnd: Bool {
        mutating get {
            skipSpace()
            return position == bytes.count
        }
    }

    /// Reads a scalar value, or the start of an array or object.
    @inline(__always)
    package mutating func readToken() throws(JSONFault) -> Token {
        switch Unicode.Scalar(skipSpace()) {
        case "\"": return .string(try readString())
        case "{": return try open(.object)
        case "[": return try open(.array)
        case "t": return try read("true", as: .boolean(true))
        case "f": return try read("false", as: .boolean(false))
        case "n": return try read("null", as: .null)
        case "-", "0"..."9": return .number(try readNumber())
        default: return .number(try readNonFinite(from: position, or: "a value"))
        }
    }

    /// Moves to the next element of the innermost array, or else past its end.
    @inline(__always)
    package mutating func hasElement() throws(JSONFault) -> Bool { try hasItem(before: "]", "',' or ']'") }

    /// Moves to the value of the innermost object's next member, or else past the object's end.
    @inline(__always)
    package mutating func readName(of object: inout JSONNames.Object, among names: inout JSONNames) throws(JSONFault)
        -> JSONString?
    {
        guard try hasItem(before: "}", "',' or '}'") else {
            names.close(object)
            return nil
        }
        guard skipSpace() == UInt8(ascii: "\"") else { throw expected("a member's name in double quotes") }
        let start = position
        let name = try readString()
        guard names.insert(name, of: bytes, into: &object) || dialect == .lenient else {
            throw JSONFault(.repeatedName(name.text(in: bytes), depth: depth), at: start)
        }
        guard take(":") else { throw expected("':'") }
        return name
    }

    /// Steps over `character` if it is next.
    @discardableResult @inline(__always)
    package mutating func take(_ character: Unicode.Scalar) -> Bool {
        skipSpace()
        return skip(character)
    }

    /// Steps over `text` if it is next.
    package mutating func take(exactly text: SharedBytes) -> Bool {
        skipSpace()
        guard bytes.count - position >= text.count, bytes.slice(from: position, count: text.count) == text else {
            return false
        }
        position += text.count
        return true
    }

    /// Requires that only white space is left.
    package mutating func finish() throws(JSONFault) {
        guard isAtEnd else { throw expected("the end of the document") }
    }

    package func expected(_ wanted: StaticString) -> JSONFault { JSONFault(.expected(wanted), at: position) }

    // MARK: Tokens

    @inline(__always)
    private mutating func open(_ token: Token) throws(JSONFault) -> Token {
        guard depth < depthMax else { throw JSONFault(.tooDeep(depthMax: depthMax), at: position) }
        position += 1
        depth += 1
        hasJustOpened = true
        return token
    }

    @inline(__always)
    private mutating func hasItem(before end: Unicode.Scalar, _ wanted: StaticString) throws(JSONFault) -> Bool {
        let isFirst = exchange(&hasJustOpened, with: false)
        if take(end) {
            depth -= 1
            return false
        }
        guard isFirst || skip(",") else { throw expected(wanted) }
        return true
    }

    @inline(__always)
    private mutating func read(_ word: StaticString, as token: Token) throws(JSONFault) -> Token {
        let (start, count) = (position, word.utf8CodeUnitCount)
        for index in 0..<count where !skip(Unicode.Scalar(unsafe word.utf8Start[index])) {
            throw JSONFault(.expected("a value"), at: start)
        }
        return token
    }

    @inline(__always)
    mutating func readNumber() throws(JSONFault) -> Range<Int> {
        let start = position
        skip("-")
        if !skip("0") {
            guard Self.isDigit(next) else { return try readNonFinite(from: start, or: "a digit") }
            skipAll(Self.isDigit)
        }
        if skip(".") { try readDigits() }
        if skip("e") || skip("E") {
            if !skip("+") { skip("-") }
            try readDigits()
        }
        // Where values may follow each other, `007` or `2026-1` would otherwise pass for several.
        guard !Self.isDigit(next), next != UInt8(ascii: "-") else { throw expected("the end of the number") }
        return start..<position
    }

    @inline(never)
    private mutating func readNonFinite(from start: Int, or wanted: StaticString) throws(JSONFault) -> Range<Int> {
        guard dialect == .lenient else { throw expected(wanted) }
        for word in ["NaN", "Infinity", "-Infinity"] {
            let place = start..<start + word.utf8.count
            guard place.upperBound <= bytes.count, bytes.text(in: place) == word else { continue }
            position = place.upperBound
            return place
        }
        throw expected(wanted)
    }

    @inline(__always)
    private mutating func readDigits() throws(JSONFault) {
        guard Self.isDigit(next) else { throw expected("a digit") }
        skipAll(Self.isDigit)
    }

    // MARK: Bytes

    /// Zero at the end.
    @inline(__always)
    var next: UInt8 { position < bytes.count ? bytes[position] : 0 }

    static func isDigit(_ byte: UInt8) -> Bool { byte &- UInt8(ascii: "0") < 10 }

    @discardableResult @inline(__always)
    mutating func skip(_ character: Unicode.Scalar) -> Bool {
        guard next == UInt8(ascii: character) else { return false }
        position &+= 1
        return true
    }

    @inline(__always)
    mutating func skipAll(_ isSkipped: (UInt8) -> Bool) {
        var end = position
        while end < bytes.count, isSkipped(bytes[end]) { end += 1 }
        position = end
    }

    /// - Returns: The byte after the white space; zero at the end.
    @discardableResult @inline(__always)
    mutating func skipSpace() -> UInt8 {
        if next > 0x20 { return next }
        skipAll { $0 == 0x20 || $0 == 0x0a || $0 == 0x0d || $0 == 0x09 }
        return next
    }
}
