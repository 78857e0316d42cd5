// SPDX-License-Identifier: Apache-2.0

import Primitives
import Text

/// Reads the records of a JSON document.
struct JSONReader: RowReader {
    let blankCount: Int64 = 0

    private var scanner: JSONScanner
    private let path: String?
    private let countsRecords: Bool
    private var recordCount: Int64 = 0

    /// - Parameters:
    ///   - path: Of the array with the records; nil for the outermost values, or their elements if they are arrays.
    ///   - countsRecords: Whether records are numbered from 1, and not by their lines.
    init(_ encoding: TextEncoding, path: String?, countsRecords: Bool) {
        scanner = JSONScanner(encoding, entersObjects: path != nil)
        self.path = path
        self.countsRecords = countsRecords
    }

    var input: InputBuffer {
        get { scanner.input }
        set { scanner.input = newValue }
    }

    mutating func writeRow(to json: inout [UInt8]) throws(Failure) -> Int64? {
        while let item = try scanner.next() {
            guard path == nil || item.isElement && item.path.joined(separator: ".") == path else { continue }
            json.appendCompact(item.text)
            recordCount += 1
            return countsRecords ? recordCount : item.line
        }
        return nil
    }
}

/// Reads one JSON value from each line. A line is handed out as soon as it ends, so that a pipe is not held up.
struct JSONLinesReader: RowReader {
    private static let advice = ["If the file is one JSON document, or its records span lines: --input json"]

    var input: InputBuffer
    private(set) var blankCount: Int64 = 0
    private var names = JSONNames()

    init(_ encoding: TextEncoding) { input = InputBuffer(encoding) }

    mutating func writeRow(to json: inout [UInt8]) throws(Failure) -> Int64? {
        while let end = try lineEnd() {
            let (text, line) = (input.bytes.slice(input.position..<end), input.line)
            var cursor = JSONCursor(text, dialect: .lenient)
            let isBlank = cursor.isAtEnd
            if !isBlank {
                guard (try? cursor.checkValue(&names)) != nil, cursor.isAtEnd else {
                    throw input.jsonFailure(upTo: end, advice: line == 1 ? Self.advice : [])
                }
                var start = JSONCursor(text)
                guard line > 1 || !(start.take("[") && start.take("{")) else {
                    throw Failure("line 1 is an array of objects, not one record", advice: Self.advice)
                }
                json.appendCompact(text)
            }
            input.advance(to: min(end + 1, input.bytes.count), lineCount: 1)
            guard isBlank else { return line }
            blankCount += 1
        }
        return nil
    }

    /// - Returns: Nil if the line is not complete.
    private mutating func lineEnd() throws(Failure) -> Int? {
        input.skipByteOrderMark()
        let bytes = input.bytes
        var end = input.position
        while end < bytes.count, !bytes.endsLine(at: end) { end += 1 }
        try input.checkLength(upTo: end)
        guard !input.isComplete else { return input.position < bytes.count ? end : nil }
        // A line feed may follow a carriage return in the next chunk.
        return end + 1 < bytes.count || end < bytes.count && bytes[end] == .lineFeed ? end : nil
    }
}

extension [UInt8] {
    /// Appends valid JSON without the white space between its tokens. Strings and numbers stay as they are written.
    fileprivate mutating func appendCompact(_ json: SharedBytes) {
        var (start, position, isInString) = (0, 0, false)
        while position < json.count {
            let byte = json[position]
            if byte == .quote {
                isInString.toggle()
            } else if byte == .backslash {
                position += 1
            } else if byte <= .space, !isInString {
                if start < position { append(start..<position, of: json) }
                start = position + 1
            }
            position += 1
        }
        append(start..<json.count, of: json)
    }
}
