// SPDX-License-Identifier: Apache-2.0

import Primitives
import Text

/// Cuts a stream of JSON into values that are small enough to be records. It steps into the outermost arrays, and on
/// request into the objects around them, so that a document of any size needs little memory.
struct JSONScanner {
    struct Item {
        /// The names that lead to the value, or to its array.
        let path: [String]
        let isElement: Bool
        /// Valid JSON.
        let text: SharedBytes
        let line: Int64
    }

    private enum Expectation { case value, valueOrEnd, name, nameOrEnd, colon, commaOrEnd }

    /// Deeper objects are handed out whole.
    private static let objectDepthMax = 8

    var input: InputBuffer
    /// How many outermost values have begun.
    private(set) var documentCount = 0
    private(set) var hasEnteredObject = false
    private let entersObjects: Bool
    /// The closing brackets of the open objects, and of at most one array inside them.
    private var closers: [Unicode.Scalar] = []
    private var path: [String] = []
    private var expectation = Expectation.value
    private var names = JSONNames()

    init(_ encoding: TextEncoding, entersObjects: Bool) {
        input = InputBuffer(encoding)
        self.entersObjects = entersObjects
    }

    /// - Returns: Nil if `input` has no further complete value.
    mutating func next() throws(Failure) -> Item? {
        while let next = skipSpace() {
            switch expectation {
            case .valueOrEnd where next == closers.last, .nameOrEnd where next == closers.last,
                .commaOrEnd where next == closers.last:
                closers.removeLast()
                input.advance(to: input.position + 1, lineCount: 0)
                endValue()
            case .commaOrEnd:
                guard next == "," else { throw unexpected("',' or '\(closers.last ?? "]")'") }
                step(expecting: closers.last == "]" ? .value : .name)
            case .colon:
                guard next == ":" else { throw unexpected("':'") }
                step(expecting: .value)
            case .name, .nameOrEnd:
                guard next == "\"" else { throw unexpected("a member's name in double quotes") }
                guard let name = try readValue() else { return nil }
                path.append((try? JSONValue(parsing: name, dialect: .lenient))?.stringValue ?? "")
                expectation = .colon
            case .value, .valueOrEnd:
                let (line, isElement, isDocument) = (input.line, closers.last == "]", closers.isEmpty)
                if !isElement, next == "[" || next == "{" && entersObjects && closers.count < Self.objectDepthMax {
                    if isDocument { documentCount += 1 }
                    if next == "{" { hasEnteredObject = true }
                    closers.append(next == "[" ? "]" : "}")
                    step(expecting: next == "[" ? .valueOrEnd : .nameOrEnd)
                    continue
                }
                guard let text = try readValue() else { return nil }
                if isDocument { documentCount += 1 }
                defer { endValue() }
                return Item(path: path, isElement: isElement, text: text, line: line)
            }
        }
        if input.isComplete, let closer = closers.last {
            throw Failure("the input ends in line \(input.line) before its closing '\(closer)', so it is cut off")
        }
        return nil
    }

    /// - Returns: The next byte; nil if more input is needed.
    private mutating func skipSpace() -> Unicode.Scalar? {
        // A byte order mark or a line end may not have arrived in full.
        let end = input.bytes.count - (input.isComplete ? 0 : 2)
        while input.position < end {
            let (position, byte) = (input.position, input.bytes[input.position])
            if byte.isWhiteSpace {
                input.advance(to: position + 1, lineCount: input.bytes.endsLine(at: position) ? 1 : 0)
            } else {
                if closers.isEmpty { input.skipByteOrderMark() }
                if input.position == position { return Unicode.Scalar(byte) }
            }
        }
        return nil
    }

    private mutating func step(expecting next: Expectation) {
        input.advance(to: input.position + 1, lineCount: 0)
        expectation = next
    }

    private mutating func endValue() {
        if closers.last == "}" { path.removeLast() }
        expectation = closers.isEmpty ? .value : .commaOrEnd
    }

    /// - Returns: Nil if the value may go on in input that has not arrived.
    private mutating func readValue() throws(Failure) -> SharedBytes? {
        let (bytes, start) = (input.bytes, input.position)
        var cursor = JSONCursor(bytes, at: start, dialect: .lenient)
        let checked = try? cursor.checkValue(&names)
        if checked == nil {
            names = JSONNames()
            cursor = JSONCursor(bytes, at: start)
        }
        // Without a value at all, the cursor stays at the start.
        let end = (checked ?? cursor.skipValue())?.upperBound ?? cursor.position
        // A number that is cut off can look complete.
        guard end < bytes.count || input.isComplete else {
            try input.checkLength(upTo: end)
            return nil
        }
        guard checked != nil else { throw input.jsonFailure(upTo: min(max(end, start + 1), bytes.count)) }
        try input.checkLength(upTo: end)
        input.advance(to: end, lineCount: (start..<end).count(where: bytes.endsLine))
        return bytes.slice(start..<end)
    }

    private func unexpected(_ wanted: String) -> Failure {
        let found = input.bytes.text(in: input.position..<min(input.position + 4, input.bytes.count)).prefix(1)
        return Failure("line \(input.line) is not valid JSON: Expected \(wanted), not '\(found)'.")
    }
}

extension InputBuffer {
    /// Says why the bytes from `position` to `end` are not one JSON value.
    func jsonFailure(upTo end: Int, advice: [String] = []) -> Failure {
        do { try checkEncoding(upTo: end) } catch { return error }
        do {
            _ = try JSONValue(parsing: bytes.slice(position..<end), dialect: .lenient)
            return Failure("line \(line) is not valid JSON", advice: advice)
        } catch {
            // The error's path is `line 2, column 7`, counted from the start of the value.
            let lineInValue = Int64(error.path.dropFirst("line ".count).prefix { $0 != "," }) ?? 1
            return Failure("line \(line + lineInValue - 1) is not valid JSON: \(error.message)", advice: advice)
        }
    }
}
