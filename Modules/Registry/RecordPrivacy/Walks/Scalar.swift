// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// A string or a number in a record, in the form in which its format has it at hand.
enum Scalar {
    case bytes(SharedBytes)
    case string(String)
    case integer(Int64)
    /// Any other number, as JSON writes it.
    case number(String)

    init(_ real: Double) { self = Int64(exactly: real).map(Scalar.integer) ?? .number("\(real)") }
    init(_ real: Float) { self = Int64(exactly: real).map(Scalar.integer) ?? .number("\(real)") }
    init(unsigned value: UInt64) { self = Int64(exactly: value).map(Scalar.integer) ?? .number("\(value)") }

    /// `17.0` and `1.7e1` are the integer 17.
    init(number text: String) {
        self = (Int64(text) ?? JSONNumber(text).integer.map { Int64($0) }).map(Scalar.integer) ?? .number(text)
    }

    /// - Precondition: 16 bytes.
    init(uuid bytes: SharedBytes) {
        precondition(bytes.count == 16, "a UUID of \(bytes.count) bytes")
        var text = ByteWriter(capacity: 36)
        for index in 0..<32 {
            if index == 8 || index == 12 || index == 16 || index == 20 { text.writeUTF8("-") }
            let digit = index % 2 == 0 ? bytes[index / 2] >> 4 : bytes[index / 2] & 15
            text.writeUInt8(digit < 10 ? UInt8(ascii: "0") + digit : UInt8(ascii: "a") + digit - 10)
        }
        self = .bytes(text.shared)
    }

    var isNumber: Bool {
        switch self {
        case .bytes, .string: false
        case .integer, .number: true
        }
    }

    /// A number is written in decimal.
    var text: SharedBytes {
        switch self {
        case .bytes(let bytes): bytes
        case .string(let text), .number(let text): SharedBytes(text)
        case .integer(let value): SharedBytes(String(value))
        }
    }

    /// Whether both are the same string, or the same number.
    func isSame(as other: Scalar) -> Bool {
        switch (self, other) {
        case (.integer(let one), .integer(let other)): one == other
        case (.number(let one), .number(let other)), (.string(let one), .string(let other)): one == other
        case (.bytes(let one), .bytes(let other)): one == other
        case (.bytes(let bytes), .string(let text)), (.string(let text), .bytes(let bytes)):
            bytes.count == text.utf8.count && bytes == SharedBytes(text)
        default: false
        }
    }
}

extension SharedBytes {
    var isASCII: Bool { isASCII(in: 0..<count) }

    var isUTF8: Bool { isUTF8(in: 0..<count) }

    /// Whether the bytes are UTF-8 without control characters other than tabs and line ends.
    var isText: Bool {
        for index in 0..<count where self[index] < 0x20 && !"\t\n\r".utf8.contains(self[index]) { return false }
        return isUTF8
    }

    var string: String { unsafe withUnsafeBytes { unsafe String(decoding: $0, as: UTF8.self) } }

    subscript(range: Range<Int>) -> SharedBytes { slice(from: range.lowerBound, count: range.count) }

    func dropping(first count: Int) -> SharedBytes { slice(from: count, count: self.count - count) }
}
