// SPDX-License-Identifier: Apache-2.0

import Primitives

/// Finds the records of a JSON file: the elements of an array, which objects may wrap, or a sequence of values.
struct JSONSurvey: FileSurvey {
    /// An object with more arrays than this is not a wrapper, and the message lists no more.
    private static let arrayCountMax = 8

    private let options: FileOptions
    private var scanner: JSONScanner
    /// The paths of the arrays that have objects or arrays as elements.
    private var arrays: [String] = []
    /// The first two paths that have a value.
    private var members: [String] = []
    private var lastElement: (path: [String], line: Int64)?
    /// Whether a line has several records, so that its number does not tell them apart.
    private var sharesLines = false

    init(_ options: FileOptions) {
        self.options = options
        scanner = JSONScanner(options.encoding, entersObjects: options.recordsPath != ".")
    }

    var input: InputBuffer {
        get { scanner.input }
        set { scanner.input = newValue }
    }

    mutating func advance() throws(Failure) -> FileReading? {
        guard options.format == .json else {
            return FileReading(reader: JSONLinesReader(options.encoding), hasWholeRecords: options.format == .records)
        }
        while let item = try scanner.next() {
            if scanner.documentCount > 1, options.recordsPath == nil { return reading(at: nil) }
            let path = item.path.joined(separator: ".")
            if members.count < 2, !members.contains(path), item.text != SharedBytes("null") { members.append(path) }
            guard item.isElement else { continue }
            let isWanted = options.recordsPath.map { $0 == path } ?? (item.text[0] | 0x20 == UInt8(ascii: "{"))
            guard isWanted || item.path.isEmpty else { continue }
            if let lastElement, lastElement.path == item.path {
                sharesLines = lastElement.line == item.line
                // Two elements show all that is needed, unless there is a choice among arrays.
                if item.path.isEmpty || options.recordsPath != nil { return try conclude() }
            } else if !item.path.isEmpty, !arrays.contains(path), arrays.count < Self.arrayCountMax {
                arrays.append(path)
            }
            lastElement = (item.path, item.line)
        }
        return input.isComplete ? try conclude() : nil
    }

    private func conclude() throws(Failure) -> FileReading {
        guard scanner.documentCount > 0 else { throw Failure("the input has no JSON") }
        if let path = options.recordsPath {
            guard path == "." || arrays.contains(path) else { throw Failure("the input has no records in '\(path)'") }
            return reading(at: path == "." ? nil : path)
        }
        guard scanner.documentCount == 1, scanner.hasEnteredObject else { return reading(at: nil) }
        guard let path = arrays.first else {
            return reading(at: nil, notes: ["the input is one object without an array of records, so it is one record"])
        }
        if let other = members.first(where: { $0 != path }) {
            throw Failure(
                arrays.count > 1
                    ? "the input has several arrays that could be its records: \(arrays.joined(separator: ", "))"
                    : "the input has '\(other)' beside the array '\(path)', so it can be one record or several",
                advice: [
                    "To store only the elements of the array: --records-in \(path)",
                    "To store the whole object as one record: --records-in .",
                ])
        }
        return reading(at: path, notes: ["the records are the elements of '\(path)'"])
    }

    private func reading(at path: String?, notes: [String] = []) -> FileReading {
        // Inside a record, the lines of an array's elements do not matter.
        let countsRecords = sharesLines && (path != nil || lastElement?.path == [])
        return FileReading(
            reader: JSONReader(options.encoding, path: path, countsRecords: countsRecords),
            notes: notes, noun: countsRecords ? "record" : "line")
    }
}
