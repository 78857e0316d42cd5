// SPDX-License-Identifier: Apache-2.0

/// The key of an aggregate's row: its group values, each percent-encoded, joined with `/`.
///
/// The lake worker writes such keys, and brokers find them by the path of a URL.
/// - SeeAlso: docs/reference/http.md
public enum AggregateKey {
    /// Every record with such a key has this header, also a tombstone. Its value has no meaning. Without the header,
    /// a broker could not tell the group `New York` from an ordinary key that is spelled `New%20York`.
    public static let headerName = "myelin.groups"

    private static let digits = Array("0123456789ABCDEF".utf8)

    /// - Parameter groups: The text of each value in UTF-8, or nil for NULL. An aggregate without `GROUP BY` has none.
    public static func bytes(of groups: [(some Sequence<UInt8>)?]) -> [UInt8] {
        guard !groups.isEmpty else { return Array("all".utf8) }
        var key: [UInt8] = []
        for (place, group) in groups.enumerated() {
            if place > 0 { key.append(UInt8(ascii: "/")) }
            if let group {
                for byte in group { append(byte, to: &key) }
            } else {
                append(0, to: &key)
            }
        }
        return key
    }

    /// Keeps the unreserved characters of RFC 3986, and the colon of a time.
    private static func append(_ byte: UInt8, to key: inout [UInt8]) {
        switch Unicode.Scalar(byte) {
        case "a"..."z", "A"..."Z", "0"..."9", "-", ".", "_", "~", ":": key.append(byte)
        default: key += [UInt8(ascii: "%"), digits[Int(byte >> 4)], digits[Int(byte & 0xf)]]
        }
    }
}
