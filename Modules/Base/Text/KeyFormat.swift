// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// What the bytes of a topic's keys mean, as its setting `myelin.key.format` says.
///
/// - SeeAlso: docs/reference/topics.md
package enum KeyFormat: String, CaseIterable, Sendable {
    /// A key is decoded by its schema id, unless it may be a number or a UUID that only looks like one.
    case auto
    /// A key is decoded by its schema id, whichever subject has the schema.
    case schema
    case string
    /// As Kafka's `IntegerSerializer` and `LongSerializer` write them: 4 or 8 bytes, big endian.
    case int, long
    /// In 16 bytes.
    case uuid

    package static let settingName = "myelin.key.format"

    package init(setting: String?) { self = setting.flatMap { Self(rawValue: $0.lowercased()) } ?? .auto }

    /// Whether people write such a key in another way than it is stored.
    package var isBinary: Bool { self == .int || self == .long || self == .uuid }

    /// Whether a key has the size of a long or a UUID. Every long below 2^56 begins like a schema id.
    package static func mayBeBinary(_ key: SharedBytes) -> Bool { key.count == 8 || key.count == 16 }

    /// Whether a key that begins like a schema id is decoded by that schema.
    ///
    /// - Parameter isSchemaOfTopic: Whether a subject connects the schema with the topic's keys.
    package func decodes(_ key: SharedBytes, isSchemaOfTopic: @autoclosure () -> Bool) -> Bool {
        self == .schema || self == .auto && (!Self.mayBeBinary(key) || isSchemaOfTopic())
    }

    /// Nil unless the format is binary and the key has its size.
    package func text(of key: SharedBytes) -> String? {
        switch (self, key.count) {
        case (.int, 4): String(key.loadBigEndian(at: 0) as Int32)
        case (.long, 8): String(key.loadBigEndian(at: 0) as Int64)
        case (.uuid, 16):
            [0..<4, 4..<6, 6..<8, 8..<10, 10..<16].map { key.array[$0].hexadecimal }.joined(separator: "-")
        default: nil
        }
    }

    /// The reverse of `text(of:)`, which also takes a UUID in upper case.
    package func key(from text: String) -> SharedBytes? {
        func bytes(_ number: some FixedWidthInteger) -> [UInt8] {
            stride(from: number.bitWidth - 8, through: 0, by: -8).map { UInt8(truncatingIfNeeded: number >> $0) }
        }
        let stored: [UInt8]? =
            switch self {
            case .auto, .schema, .string: nil
            case .int: Int32(text).map { bytes($0) }
            case .long: Int64(text).map { bytes($0) }
            case .uuid: UInt128(text.filter { $0 != "-" }, radix: 16).map { bytes($0) }
            }
        guard let key = stored.map({ SharedBytes($0) }), self.text(of: key) == text.lowercased() else { return nil }
        return key
    }
}
