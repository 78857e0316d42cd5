// SPDX-License-Identifier: Apache-2.0

import Glibc

/// Cuts a stream of bytes into lines.
package struct LineSplitter: Sendable {
    /// A longer line is no record: brokers take about 1 MiB unless configured otherwise.
    package static let lineBytesMax = 64 << 20

    private var rest: [UInt8] = []

    package init() {}

    /// Lines that `bytes` completed, without their line feeds.
    package mutating func split(_ bytes: [UInt8]) throws -> [[UInt8]] {
        var lines: [[UInt8]] = []
        var begin = bytes.startIndex
        while let end = Self.lineFeed(in: bytes, from: begin) {
            lines.append(rest.isEmpty ? Array(bytes[begin..<end]) : rest + bytes[begin..<end])
            rest.removeAll()
            begin = end + 1
        }
        rest += bytes[begin...]
        guard rest.count <= Self.lineBytesMax else {
            throw Failure("a line is longer than \(Self.lineBytesMax >> 20) MiB")
        }
        return lines
    }

    private static func lineFeed(in bytes: [UInt8], from start: Int) -> Int? {
        bytes.withUnsafeBytes { bytes in
            guard let base = bytes.baseAddress, let found = memchr(base + start, 0x0a, bytes.count - start) else {
                return nil
            }
            return UnsafeRawPointer(found) - base
        }
    }

    /// The last line, where no line feed ends it.
    package mutating func finish() -> [UInt8]? {
        defer { rest.removeAll() }
        return rest.isEmpty ? nil : rest
    }
}
