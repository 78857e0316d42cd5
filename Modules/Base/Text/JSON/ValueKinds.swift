// SPDX-License-Identifier: Apache-2.0

/// Kinds of JSON values, such as those that one field has had.
public struct ValueKinds: OptionSet, Hashable, Sendable {
    @inlinable public static var numbers: ValueKinds { ValueKinds(rawValue: 1) }
    /// Strings that are dates or times in ISO 8601.
    @inlinable public static var times: ValueKinds { ValueKinds(rawValue: 2) }
    @inlinable public static var booleans: ValueKinds { ValueKinds(rawValue: 4) }
    @inlinable public static var objects: ValueKinds { ValueKinds(rawValue: 8) }
    @inlinable public static var lists: ValueKinds { ValueKinds(rawValue: 16) }
    /// All other strings.
    @inlinable public static var strings: ValueKinds { ValueKinds(rawValue: 32) }

    public let rawValue: UInt8

    @inlinable public init(rawValue: UInt8) { self.rawValue = rawValue }
}

extension ValueKinds: CustomStringConvertible {
    /// Tables store these words.
    private static let names: [(kind: ValueKinds, name: String)] = [
        (.numbers, "numbers"), (.times, "times"), (.booleans, "booleans"), (.objects, "objects"), (.lists, "lists"),
        (.strings, "strings"),
    ]

    /// Reads a `description`.
    package init(describedBy text: Substring) {
        let words = text.split { !$0.isLetter }
        self = ValueKinds(Self.names.filter { words.contains($0.name[...]) }.map(\.kind))
    }

    /// Such as "numbers, times and strings".
    public var description: String {
        let names = Self.names.filter { contains($0.kind) }.map(\.name)
        return [names.dropLast().joined(separator: ", "), names.last ?? ""].filter { !$0.isEmpty }
            .joined(separator: " and ")
    }
}
