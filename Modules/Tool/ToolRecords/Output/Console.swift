// SPDX-License-Identifier: Apache-2.0

import Synchronization

/// The reader of standard output has gone away, as in `myelin … | head`.
package struct OutputClosed: Error {
    package init() {}
}

/// Standard output and standard error, kept in order. Standard output is buffered.
package final class Console: Sendable {
    package enum Stream: Sendable { case output, error }

    private static let bufferBytesMax = 64 << 10

    /// Bytes of standard output that are not written yet.
    private let buffer = Mutex<[UInt8]>([])
    private let sink: @Sendable (Stream, [UInt8]) throws -> Void

    /// - Parameter sink: Takes all bytes it is given, or throws `OutputClosed`.
    package init(sink: @escaping @Sendable (Stream, [UInt8]) throws -> Void) { self.sink = sink }

    /// Adds bytes to standard output.
    package func write(_ bytes: [UInt8]) throws {
        let full: [UInt8]? = buffer.withLock { buffer in
            buffer += bytes
            guard buffer.count >= Self.bufferBytesMax else { return nil }
            defer { buffer.removeAll(keepingCapacity: true) }
            return buffer
        }
        if let full { try sink(.output, full) }
    }

    /// Adds a line to standard output.
    package func print(_ line: String = "") throws { try write(Array((line + "\n").utf8)) }

    /// Writes what is buffered.
    package func flush() throws {
        let rest = buffer.withLock { buffer in
            defer { buffer.removeAll(keepingCapacity: true) }
            return buffer
        }
        if !rest.isEmpty { try sink(.output, rest) }
    }

    /// Flushes standard output, then writes to standard error at once. Write errors are ignored.
    package func note(_ text: String, terminator: String = "\n") {
        try? flush()
        try? sink(.error, Array((text + terminator).utf8))
    }

    /// Writes a sentence of the tool's own to standard error, and below it what to do.
    package func tell(_ message: String, advice: [String] = []) {
        note("myelin: \(message.printable)")
        for line in advice { note("        \(line.printable)") }
    }
}
