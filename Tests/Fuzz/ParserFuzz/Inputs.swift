// SPDX-License-Identifier: Apache-2.0

import Harness
import Primitives

extension SharedBytes {
    var utf8Text: String { String(decoding: array, as: UTF8.self) }

    /// The texts before and after the first form feed.
    var twoTexts: (String, String) {
        let parts = array.split(separator: 0x0c, maxSplits: 1, omittingEmptySubsequences: false)
        return (String(decoding: parts[0], as: UTF8.self), String(decoding: parts.dropFirst().joined(), as: UTF8.self))
    }

    /// The pieces that each follow their length, a varint. The last one may be short.
    var pieces: [SharedBytes] {
        var (reader, pieces) = (ByteReader(self), [SharedBytes]())
        while let count = try? reader.readUnsignedVarint32(),
            let piece = try? reader.readBytes(count: Swift.min(Int(count), reader.remaining))
        {
            pieces.append(piece)
        }
        return pieces
    }

    /// The first two pieces. Without a second one, the record is a tombstone.
    var record: (key: SharedBytes, value: SharedBytes?) { (pieces.first ?? .empty, pieces.dropFirst().first) }
}

/// If `input` can be read, it has to be read as the same value after it is written.
@discardableResult
func roundTrip<Input, Value: Equatable>(
    _ input: Input, read: (Input) throws -> Value?, write: (Value) -> Input, file: StaticString = #file,
    line: UInt = #line
) -> Value? {
    guard let value = try? read(input) else { return nil }
    let again = try? read(write(value))
    require(again == value, "\(value) became \(again as Any)", file: file, line: line)
    return value
}
