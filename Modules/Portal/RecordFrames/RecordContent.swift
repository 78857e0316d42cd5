// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch

/// What the records in both directions have in common.
///
/// - SeeAlso: docs/contributing/formats/record-frames.md
package enum RecordFrames {
    package static let mediaType = "application/vnd.myelin.records"
    package static let version: UInt8 = 1
}

/// A body that is cut short, has another version or is not of this format.
package struct MalformedFrames: Error {
    package init() {}
}

extension ByteWriter {
    package mutating func writeFrame(key: SharedBytes?, value: SharedBytes?, headers: [RecordHeader]) {
        writeFrame(key)
        writeFrame(value)
        writeVarint32(Int32(headers.count))
        for header in headers {
            writeFrame(header.key)
            writeFrame(header.value)
        }
    }

    mutating func writeFrame(_ texts: [String]) {
        writeVarint32(Int32(texts.count))
        for text in texts { writeFrame(SharedBytes(text)) }
    }

    private mutating func writeFrame(_ bytes: SharedBytes?) {
        writeVarint32(Int32(bytes?.count ?? -1))
        if let bytes { writeBytes(bytes) }
    }
}

extension ByteReader {
    package mutating func readFrameContent() throws -> (key: SharedBytes?, value: SharedBytes?, headers: [RecordHeader])
    {
        let (key, value) = (try readFrameBytes(), try readFrameBytes())
        return (
            key, value,
            try readFrameList { RecordHeader(key: try $0.readFrameBytes() ?? .empty, value: try $0.readFrameBytes()) }
        )
    }

    mutating func readFrameTexts() throws -> [String] {
        try readFrameList { String(decoding: try $0.readFrameBytes()?.array ?? [], as: UTF8.self) }
    }

    mutating func readFrameList<Item>(_ read: (inout ByteReader) throws -> Item) throws -> [Item] {
        let count = Int(try readVarint32())
        guard (0...remaining).contains(count) else { throw MalformedFrames() }
        return count == 0 ? [] : try (0..<count).map { _ in try read(&self) }
    }

    private mutating func readFrameBytes() throws -> SharedBytes? {
        let count = Int(try readVarint32())
        guard count >= -1 else { throw MalformedFrames() }
        return count == -1 ? nil : try readBytes(count: count)
    }
}
