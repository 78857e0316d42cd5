// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension UInt8 {
    @inlinable public static var tab: UInt8 { UInt8(ascii: "\t") }
    @inlinable public static var lineFeed: UInt8 { UInt8(ascii: "\n") }
    @inlinable public static var carriageReturn: UInt8 { UInt8(ascii: "\r") }
    @inlinable public static var space: UInt8 { UInt8(ascii: " ") }
    @inlinable public static var quote: UInt8 { UInt8(ascii: "\"") }
    @inlinable public static var apostrophe: UInt8 { UInt8(ascii: "'") }
    @inlinable public static var comma: UInt8 { UInt8(ascii: ",") }
    @inlinable public static var backslash: UInt8 { UInt8(ascii: "\\") }

    @inlinable public var isLineEnd: Bool { self == .lineFeed || self == .carriageReturn }
    @inlinable public var isWhiteSpace: Bool { self == .space || self == .tab || isLineEnd }
}

extension SharedBytes {
    /// Whether a line ends with this byte. Lines end with LF, CR LF or CR.
    @inlinable public func endsLine(at index: Int) -> Bool {
        self[index] == .lineFeed
            || self[index] == .carriageReturn && (index + 1 == count || self[index + 1] != .lineFeed)
    }
}
