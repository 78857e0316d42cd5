// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension JSONCursor {
    // MARK: Checking

    /// Accepts exactly the values that `JSONValue` parses, without building a tree.
    ///
    /// - Returns: The place of the value.
    package mutating func checkValue(_ names: inout JSONNames) throws(JSONFault) -> Range<Int> {
        skipSpace()
        let start = position
        textBits = 0
        try passValue(&names)
        guard textBits & 0x8080_8080_8080_8080 == 0 || bytes.isUTF8(in: start..<position) else {
            throw JSONFault(.invalidUTF8, at: start)
        }
        return start..<position
    }

    @inline(__always)
    private mutating func passValue(_ names: inout JSONNames) throws(JSONFault) {
        // Most values are strings or numbers, which need no token.
        if skipSpace() == UInt8(ascii: "\"") {
            _ = try readString()
        } else if Self.isDigit(next) {
            _ = try readNumber()
        } else {
            try passToken(&names)
        }
    }

    @inline(__always)
    private mutating func passToken(_ names: inout JSONNames) throws(JSONFault) {
        switch try readToken() {
        case .object: try passMembers(&names)
        case .array: try passElements(&names)
        case .string, .number, .boolean, .null: break
        }
    }

    private mutating func passMembers(_ names: inout JSONNames) throws(JSONFault) {
        var object = names.open()
        while try readName(of: &object, among: &names) != nil { try passValue(&names) }
    }

    private mutating func passElements(_ names: inout JSONNames) throws(JSONFault) {
        while try hasElement() { try passValue(&names) }
    }

    // MARK: Building

    /// Reads one value that fills the whole input.
    mutating func readDocument(_ budget: WorkBudget?) throws(JSONFault) -> JSONValue {
        guard bytes.isUTF8(in: 0..<bytes.count) else { throw JSONFault(.invalidUTF8, at: 0) }
        var names = JSONNames()
        let value = try readValue(&names, budget)
        try finish()
        return value
    }

    private mutating func readValue(_ names: inout JSONNames, _ budget: WorkBudget?) throws(JSONFault) -> JSONValue {
        guard budget?.spend(bytes: JSONValue.valueByteCount) != false else {
            throw JSONFault(.overBudget, at: position)
        }
        switch try readToken() {
        case .object:
            var members: [JSONMember] = []
            var object = names.open()
            while let name = try readName(of: &object, among: &names) {
                members.append(JSONMember(name.text(in: bytes), try readValue(&names, budget)))
            }
            return .object(members)
        case .array:
            var elements: [JSONValue] = []
            while try hasElement() { elements.append(try readValue(&names, budget)) }
            return .array(elements)
        case .string(let string): return .string(string.text(in: bytes))
        case .number(let place): return .number(bytes.text(in: place))
        case .boolean(let value): return .boolean(value)
        case .null: return .null
        }
    }

    // MARK: Skipping

    /// Finds the end of a value or a name by its quotes and brackets alone. Use it for JSON that has been checked, or
    /// that will be.
    ///
    /// - Returns: Its place; nil if there is none, or if it does not end.
    @inline(__always)
    package mutating func skipValue() -> Range<Int>? {
        let first = Unicode.Scalar(skipSpace())
        let start = position
        switch first {
        case "\"": guard skipString() else { return nil }
        case "{", "[": guard skipBrackets() else { return nil }
        default: skipAll { $0 > 0x20 && $0 != UInt8(ascii: ",") && $0 | 0x20 != UInt8(ascii: "}") }
        }
        return position > start ? start..<position : nil
    }

    /// Skips the next element, name or member's value, and the comma or colon after it. Nil at a closing bracket.
    package mutating func skipItem() -> Range<Int>? {
        guard let place = skipValue() else { return nil }
        if !take(",") { skip(":") }
        return place
    }

    private mutating func skipBrackets() -> Bool {
        var depth = 0
        repeat {
            // This bit is all that tells a brace from a square bracket.
            skipAll { $0 != UInt8(ascii: "\"") && $0 | 0x20 != UInt8(ascii: "{") && $0 | 0x20 != UInt8(ascii: "}") }
            guard position < bytes.count else { return false }
            if next == UInt8(ascii: "\"") {
                guard skipString() else { return false }
            } else {
                depth += next | 0x20 == UInt8(ascii: "{") ? 1 : -1
                position += 1
            }
        } while depth > 0
        return true
    }

    @inline(__always)
    private mutating func skipString() -> Bool {
        repeat {
            position = min(position + (next == UInt8(ascii: "\\") ? 2 : 1), bytes.count)
            skipText()
            if skip("\"") { return true }
        } while position < bytes.count
        return false
    }
}
