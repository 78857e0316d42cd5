// SPDX-License-Identifier: Apache-2.0

package import MyelinClient
package import Primitives

/// A record and the number of the line, or of the value on the command line, that it was made of.
package struct LineRecord: Sendable {
    package let line: Int64
    package let record: ProducerRecord
    /// Whether the key and the value are bytes to store, whatever schemas there are.
    let isEncoded: Bool

    package init(line: Int64, record: ProducerRecord, isEncoded: Bool = false) {
        (self.line, self.record, self.isEncoded) = (line, record, isEncoded)
    }
}

extension [LineRecord] {
    /// Of all keys and values.
    package var byteCount: Int { reduce(0) { $0 + ($1.record.key?.count ?? 0) + ($1.record.value?.count ?? 0) } }
}

/// Makes records of what is read, and says once what is odd about it.
package struct RecordReader {
    let rule: RecordLine
    let topic: String
    let partition: PartitionIndex?
    /// Lines are bytes, not text: each is a record, as it stands.
    let isRaw: Bool
    /// A file can be mended and read again, so what is no text ends the command. What a pipe brings is gone: it is
    /// stored.
    let isFile: Bool
    let console: Console

    private var lines: TextLines
    private var hasToldOfBytes = false
    private var hasToldOfKeys = false
    /// Lines that made no record.
    package private(set) var blankCount: Int64 = 0

    package init(
        _ rule: RecordLine, to topic: String, _ partition: PartitionIndex?, isRaw: Bool, isFile: Bool, console: Console
    ) {
        self.rule = rule
        self.topic = topic
        self.partition = partition
        self.isRaw = isRaw
        self.isFile = isFile
        self.console = console
        lines = TextLines(isRaw: isRaw)
    }

    package mutating func read(_ bytes: [UInt8]) throws -> [LineRecord] { try records(of: lines.split(bytes)) }

    /// What a last line without an end makes.
    package mutating func finish() throws -> [LineRecord] { try records(of: lines.finish()) }

    private mutating func records(of lines: [TextLine]) throws -> [LineRecord] {
        try lines.compactMap { line in
            if !isRaw {
                // Spreadsheets leave such rows behind. With --empty-as-null an empty value is meant.
                guard !line.isBlank && line.bytes != rule.separator || rule.emptyIsNull else {
                    blankCount += 1
                    return nil
                }
                if !line.isText { try noteBytes(in: line) }
            }
            let record = rule.record(from: line.bytes, to: topic, partition)
            if let separator = rule.separator, record.key == nil { noteMissing(separator, in: line) }
            return LineRecord(line: line.number, record: record)
        }
    }

    private mutating func noteBytes(in line: TextLine) throws {
        let cause =
            line.bytes.contains(0)
            ? "line \(line.number) has zero bytes, as UTF-16 without a byte order mark has"
            : "line \(line.number) is not UTF-8, as text in an old encoding is not"
        let advice = [
            "Convert it, for example with: iconv -f \(line.bytes.contains(0) ? "UTF-16LE" : "WINDOWS-1252") -t UTF-8",
            "Or say that lines are bytes, not text: --raw",
        ]
        guard !isFile else { throw Failure(cause, advice: advice) }
        if !hasToldOfBytes { console.tell("\(cause); it is stored as it stands", advice: advice) }
        hasToldOfBytes = true
    }

    private mutating func noteMissing(_ separator: [UInt8], in line: TextLine) {
        guard !hasToldOfKeys else { return }
        hasToldOfKeys = true
        console.tell("line \(line.number) has no '\(SafeText.text(of: separator))': such lines have a value and no key")
    }
}
