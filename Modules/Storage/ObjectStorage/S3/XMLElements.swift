// SPDX-License-Identifier: Apache-2.0

internal import Glibc

/// Finds elements in the answers of S3 and STS. Those that Myelin reads have no attributes and do not nest in
/// themselves.
struct XMLElements {
    private static let entities = ["amp": "&", "lt": "<", "gt": ">", "quot": "\"", "apos": "'"]

    private let xml: String

    init(_ bytes: [UInt8]) { xml = String(decoding: bytes, as: UTF8.self) }
    private init(xml: String) { self.xml = xml }

    /// Searches with the C library, because this module is not optimized and a page of a list is long.
    func all(_ name: String) -> [XMLElements] {
        let (opening, closing) = ("<\(name)>", "</\(name)>")
        return unsafe xml.withCString { text in
            var found: [XMLElements] = []
            var rest = unsafe text
            while let tag = unsafe strstr(rest, opening), let end = unsafe strstr(tag, closing) {
                let start = unsafe tag + opening.utf8.count
                let content = unsafe UnsafeRawBufferPointer(start: start, count: end - start)
                found.append(XMLElements(xml: unsafe String(decoding: content, as: UTF8.self)))
                unsafe rest = UnsafePointer(end)
            }
            return found
        }
    }

    /// The name of the outermost element; nil if there is none.
    var root: String? {
        var rest = xml.utf8[...]
        while let opening = rest.firstIndex(of: UInt8(ascii: "<")) {
            rest = rest[opening...].dropFirst()
            let name = String(decoding: rest.prefix { !" \t\r\n/>".utf8.contains($0) }, as: UTF8.self)
            if !name.hasPrefix("?"), !name.hasPrefix("!") { return name }
        }
        return nil
    }

    /// The text of the first element of this name.
    subscript(name: String) -> String? { all(name).first?.text }

    var text: String {
        guard unsafe strstr(xml, "&") != nil else { return xml }
        let parts = xml.split(separator: "&", omittingEmptySubsequences: false)
        return parts.dropFirst().reduce(String(parts[0])) { text, part in
            let name = part.prefix { $0 != ";" }
            let code = name.hasPrefix("#x") ? UInt32(name.dropFirst(2), radix: 16) : UInt32(name.dropFirst())
            let character = Self.entities[String(name)] ?? code.flatMap(UnicodeScalar.init).map(String.init)
            return text + (character.map { $0 + part.dropFirst(name.count + 1) } ?? "&\(part)")
        }
    }
}
