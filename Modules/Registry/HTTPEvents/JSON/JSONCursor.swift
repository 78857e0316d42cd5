// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry

/// Checks the syntax of JSON (RFC 8259) and finds where its values end, without allocating.
///
/// A record that is stored as it was sent needs no tree, and building one would take most of its time.
struct JSONCursor {
    /// As in `JSONValue`, with which the rest of the platform reads the records.
    private static let depthMax = 64

    private let bytes: SharedBytes
    private(set) var position: Int

    init(_ bytes: SharedBytes, at position: Int = 0) {
        self.bytes = bytes
        self.position = position
        skipSpace()
    }

    var isAtEnd: Bool { position == bytes.count }

    /// Steps over `character` and the space after it, if it is next.
    @inline(__always)
    mutating func take(_ character: Unicode.Scalar) -> Bool {
        guard skip(character) else { return false }
        skipSpace()
        return true
    }

    mutating func readValue() throws(EventRefusal) -> JSONSlice {
        let place = try readPlace()
        guard bytes.isUTF8(in: place) else { throw .malformed("The JSON is not valid UTF-8.") }
        return JSONSlice(bytes: bytes.slice(place))
    }

    /// Like `readValue`, for bytes that are known to be UTF-8.
    mutating func readPlace() throws(EventRefusal) -> Range<Int> {
        let start = position
        try passValue(depth: 1)
        defer { skipSpace() }
        return start..<position
    }

    /// The next element, name or member's value in valid JSON. Steps over the comma or colon after it.
    mutating func readItem() -> Range<Int>? {
        guard let place = try? readPlace() else { return nil }
        if !take(",") { _ = take(":") }
        return place
    }

    func finish() throws(EventRefusal) {
        guard isAtEnd else { throw expected("the end of the body") }
    }

    @inline(never)
    func expected(_ wanted: String) -> EventRefusal {
        let lineEnds = (0..<position).lazy.filter { bytes[$0] == 0x0a }
        let place = "line \(lineEnds.count + 1), column \(position - (lineEnds.last ?? -1))"
        return .malformed("The body is not valid JSON: expected \(wanted) at \(place).")
    }

    // MARK: Values

    private mutating func passValue(depth: Int) throws(EventRefusal) {
        switch Unicode.Scalar(next) {
        case "\"": try passString()
        case "{": try passItems(until: "}", depth: depth)
        case "[": try passItems(until: "]", depth: depth)
        case "-", "0"..."9": try passNumber()
        case "t": try pass(word: "true")
        case "f": try pass(word: "false")
        case "n": try pass(word: "null")
        default: throw expected("a value")
        }
    }

    private mutating func passItems(until end: Unicode.Scalar, depth: Int) throws(EventRefusal) {
        guard depth <= Self.depthMax else {
            throw .malformed("Arrays and objects are nested deeper than \(Self.depthMax) levels.")
        }
        position += 1
        skipSpace()
        if skip(end) { return }
        repeat {
            if end == "}" {
                try passString()
                skipSpace()
                guard take(":") else { throw expected("':'") }
            }
            try passValue(depth: depth + 1)
            skipSpace()
        } while take(",")
        guard skip(end) else { throw expected("',' or '\(end)'") }
    }

    private mutating func passString() throws(EventRefusal) {
        guard skip("\"") else { throw expected("a name in double quotes") }
        while true {
            skipText()
            if skip("\"") { return }
            guard skip("\\") else { throw expected("the end of the string") }
            try passEscape()
        }
    }

    private mutating func passEscape() throws(EventRefusal) {
        switch Unicode.Scalar(next) {
        case "\"", "\\", "/", "b", "f", "n", "r", "t": position += 1
        case "u":
            position += 1
            let count = skipAll { Self.isDigit($0) || (UInt8(ascii: "a")...UInt8(ascii: "f")).contains($0 | 0x20) }
            guard count >= 4 else { throw expected("a hexadecimal digit") }
        default: throw expected("a valid escape")
        }
    }

    private mutating func passNumber() throws(EventRefusal) {
        skip("-")
        if !skip("0") { try passDigits() }
        if skip(".") { try passDigits() }
        if skip("e") || skip("E") {
            if !skip("+") { skip("-") }
            try passDigits()
        }
        // Otherwise `007` or `2026-1` would pass for several records.
        guard !Self.isDigit(next), next != UInt8(ascii: "-") else { throw expected("the end of the number") }
    }

    private mutating func passDigits() throws(EventRefusal) {
        guard skipAll(Self.isDigit) > 0 else { throw expected("a digit") }
    }

    private mutating func pass(word: String) throws(EventRefusal) {
        for character in word.unicodeScalars where !skip(character) { throw expected("a value") }
    }

    // MARK: Bytes

    /// Zero at the end.
    @inline(__always)
    private var next: UInt8 { position < bytes.count ? bytes[position] : 0 }

    static func isDigit(_ byte: UInt8) -> Bool { byte &- UInt8(ascii: "0") < 10 }

    @discardableResult @inline(__always)
    private mutating func skip(_ character: Unicode.Scalar) -> Bool {
        guard next == UInt8(ascii: character) else { return false }
        position += 1
        return true
    }

    /// Moves to the next quote, backslash or control character, eight bytes at a time.
    @inline(__always)
    mutating func skipText() {
        let ones: UInt64 = 0x0101_0101_0101_0101
        while position <= bytes.count - 8 {
            let word = (bytes.loadBigEndian(at: position) as UInt64).byteSwapped
            // Each subtraction sets the high bit of a byte that is sought. Its borrow only disturbs later bytes.
            let quotes = (word ^ (0x22 * ones)) &- ones
            let backslashes = (word ^ (0x5c * ones)) &- ones
            let controls = word &- 0x20 * ones
            let found = (quotes | backslashes | controls) & ~word & (0x80 * ones)
            guard found == 0 else {
                position += found.trailingZeroBitCount / 8
                return
            }
            position += 8
        }
        skipAll { $0 >= 0x20 && $0 != UInt8(ascii: "\"") && $0 != UInt8(ascii: "\\") }
    }

    /// - Returns: How many bytes were skipped.
    @discardableResult @inline(__always)
    private mutating func skipAll(_ isSkipped: (UInt8) -> Bool) -> Int {
        var end = position
        while end < bytes.count, isSkipped(bytes[end]) { end += 1 }
        defer { position = end }
        return end - position
    }

    @inline(__always)
    private mutating func skipSpace() { skipAll { $0 == 0x20 || $0 == 0x0a || $0 == 0x0d || $0 == 0x09 } }
}
