// SPDX-License-Identifier: Apache-2.0

/// Finds elements in the answers of S3 and STS. Those that Myelin reads have no attributes and do not nest in themselves.
package struct XMLElements {
    private static let entities = ["amp": "&", "lt": "<", "gt": ">", "quot": "\"", "apos": "'"]

    private let bytes: ArraySlice<UInt8>

    package init(_ bytes: [UInt8]) { self.bytes = bytes[...] }
    private init(_ bytes: ArraySlice<UInt8>) { self.bytes = bytes }

    package func all(_ name: String) -> [XMLElements] {
        let (opening, closing) = (Array("<\(name)>".utf8), Array("</\(name)>".utf8))
        var (found, rest) = ([XMLElements](), bytes)
        while let start = rest.firstRange(of: opening)?.upperBound, let end = rest[start...].firstRange(of: closing) {
            found.append(XMLElements(rest[start..<end.lowerBound]))
            rest = rest[end.upperBound...]
        }
        return found
    }

    /// The text of the first element of this name.
    package subscript(name: String) -> String? {
        guard let element = all(name).first else { return nil }
        let parts = String(decoding: element.bytes, as: UTF8.self).split(
            separator: "&", omittingEmptySubsequences: false)
        return parts.dropFirst().reduce(String(parts[0])) { text, part in
            let name = part.prefix { $0 != ";" }
            let code = name.hasPrefix("#x") ? UInt32(name.dropFirst(2), radix: 16) : UInt32(name.dropFirst())
            let character = Self.entities[String(name)] ?? code.flatMap(UnicodeScalar.init).map(String.init)
            return text + (character.map { $0 + part.dropFirst(name.count + 1) } ?? "&\(part)")
        }
    }
}
