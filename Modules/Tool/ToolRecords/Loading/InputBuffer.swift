// SPDX-License-Identifier: Apache-2.0

import Primitives
import Text

/// The part of a file that has arrived and is not read yet, as UTF-8.
package struct InputBuffer {
    /// Brokers take about 1 MiB unless configured otherwise. A low limit finds an unclosed quote early.
    package static let rowByteCountMax = 8 << 20

    private static let byteOrderMark: [UInt8] = [0xef, 0xbb, 0xbf]
    private static let binaryFormats: [(signature: [UInt8], name: String, advice: String)] = [
        ([0x50, 0x4b, 3, 4], "a workbook or a ZIP archive", "Save the sheet as CSV, or unpack the archive."),
        ([0xd0, 0xcf, 0x11, 0xe0], "an Excel workbook", "Save the sheet as CSV."),
        ([0x1f, 0x8b], "compressed with gzip", "Unpack it into a pipe: gzip -dc FILE | myelin topic produce …"),
        ([0x50, 0x41, 0x52, 0x31, 0x15], "a Parquet file", "Export it as CSV or JSON."),
    ]

    private(set) var bytes = SharedBytes.empty
    /// The first byte that is not read yet.
    private(set) var position = 0
    /// The line of `position`, counted from 1.
    private(set) var line: Int64 = 1
    /// Whether `bytes` reaches to the end of the file.
    private(set) var isComplete = false
    private var decoder: TextDecoder

    init(_ encoding: TextEncoding) { decoder = TextDecoder(encoding) }

    /// - Parameter chunk: Nil at the end of the file.
    package mutating func append(_ chunk: [UInt8]?) throws(Failure) {
        if line == 1, bytes.isEmpty, let chunk { try Self.checkIsText(chunk) }
        let text: [UInt8]? = if let chunk { decoder.decode(chunk) } else { decoder.finish() }
        guard let text else {
            throw Failure(
                "the input is not valid \(decoder.encoding.rawValue) in or after line \(line)",
                advice: ["Save it as UTF-8."])
        }
        bytes = SharedBytes(bytes.slice(position..<bytes.count).array + text)
        position = 0
        isComplete = chunk == nil
    }

    mutating func advance(to end: Int, lineCount: Int) {
        position = end
        line += Int64(lineCount)
    }

    /// Files that were joined have byte order marks in their midst too.
    mutating func skipByteOrderMark() {
        if position < bytes.count, bytes[position] == 0xef, bytes.has(Self.byteOrderMark, at: position) {
            position += Self.byteOrderMark.count
        }
    }

    /// Refuses the row at `position` if it is too long when it reaches to `end`.
    func checkLength(upTo end: Int) throws(Failure) {
        guard end - position > Self.rowByteCountMax else { return }
        throw Failure(
            "the row that begins in line \(line) is longer than the limit of \(Self.rowByteCountMax >> 20) MiB",
            advice: ["Check whether a quotation mark or a bracket in it is not closed."])
    }

    /// Refuses the row from `position` to `end` if it is not UTF-8.
    func checkEncoding(upTo end: Int) throws(Failure) {
        // Of a first character in ASCII, UTF-16 makes one zero byte.
        if line == 1, position + 1 < bytes.count, bytes[position] == 0 || bytes[position + 1] == 0 {
            let encoding: TextEncoding = bytes[position] == 0 ? .utf16BigEndian : .utf16LittleEndian
            throw Failure(
                "line 1 has zero bytes, as UTF-16 without a byte order mark has",
                advice: ["If it is UTF-16: --encoding \(encoding.rawValue)"])
        }
        guard !bytes.isUTF8(in: position..<end) else { return }
        throw Failure(
            "line \(line) is not UTF-8, and the file does not say which encoding it has",
            advice: [
                "If Excel saved it in Western Europe or the Americas: --encoding windows-1252",
                "Otherwise save it as UTF-8, or convert it with iconv.",
            ])
    }

    private static func checkIsText(_ start: [UInt8]) throws(Failure) {
        guard let format = binaryFormats.first(where: { start.starts(with: $0.signature) }) else { return }
        throw Failure("the input is \(format.name), not text", advice: [format.advice])
    }
}

extension SharedBytes {
    func has(_ text: [UInt8], at start: Int) -> Bool {
        start + text.count <= count && text.indices.allSatisfy { self[start + $0] == text[$0] }
    }
}

extension [UInt8] {
    mutating func append(_ range: Range<Int>, of bytes: SharedBytes) {
        bytes.withUnsafeBytes { append(contentsOf: UnsafeRawBufferPointer(rebasing: $0[range])) }
    }
}
