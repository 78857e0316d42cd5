// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import Text

/// The key in the path of a lookup, and what it can mean in a topic.
package struct RequestedKey: Sendable {
    /// An index notes so many forms of its topic's keys.
    package static let formCountMax = 16

    /// The key of an aggregate's only group if its value is the empty text.
    private static let emptyGroup = "%C0"
    private static let digits = Array("0123456789ABCDEF".utf8)

    /// The path as one key, in which a slash and `%2F` are the same.
    let whole: SharedBytes
    private let plain: KeyName
    /// The path as an aggregate's key, in which only a slash separates groups.
    private let groups: KeyName

    package init(path: String) throws {
        let segments = try path.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false).map {
            try Self.decoded(SharedBytes(Array($0)))
        }
        whole = SharedBytes(Array(segments.joined(separator: [UInt8(ascii: "/")])))
        plain = KeyName(plain: whole)
        let spelled = Array(segments.map(Self.encoded).joined(separator: [UInt8(ascii: "/")]))
        groups = KeyName(groups: path.isEmpty ? SharedBytes(Self.emptyGroup) : SharedBytes(spelled))
    }

    /// Spells a group's value as `StateValue.keyText` does. Its escapes for NULL and for a zero byte come out as they
    /// were requested.
    private static func encoded(_ value: [UInt8]) -> [UInt8] {
        var text: [UInt8] = []
        for byte in value {
            switch Unicode.Scalar(byte) {
            case "a"..."z", "A"..."Z", "0"..."9", "-", ".", "_", "~", ":": text.append(byte)
            default: text += [UInt8(ascii: "%"), digits[Int(byte >> 4)], digits[Int(byte & 0xf)]]
            }
        }
        return text
    }

    private static func decoded(_ segment: SharedBytes) throws -> [UInt8] {
        let (encoded, decoded) = (segment.array, segment.percentDecoded ?? segment)
        // An escape is two bytes longer than what it stands for.
        guard encoded.count - decoded.count == 2 * encoded.count(where: { $0 == UInt8(ascii: "%") }) else {
            throw ReaderRefusal(400, "The key is not percent-encoded. Write a percent sign as %25.")
        }
        return decoded.array
    }

    /// The names that the request stands for in a topic whose keys have these forms, the most literal first.
    package func names(among forms: Set<KeyName.Form>, format: KeyFormat) -> [KeyName] {
        if case .groups? = forms.first { return [groups] }
        var names = [KeyName(bytes: whole, form: plain.form), plain]
        if let key = text.flatMap(format.key(from:)) { names.append(KeyName(plain: key, format: format)) }
        return forms.count == 1 ? names + abbreviated(among: forms) : names
    }

    /// The JSON keys that consist of just the requested text: a string, or an object with one field.
    package func abbreviated(among forms: Set<KeyName.Form>) -> [KeyName] {
        guard let text, !forms.contains(plain.form) || plain.form == .text else { return [] }
        if case .fields = plain.form { return [] }
        var values = [JSONValue.string(text)]
        if let scalar = try? JSONValue(parsing: text), scalar.stringValue == nil, scalar.text == text {
            values.insert(scalar, at: 0)
        }
        let documents = forms.flatMap { form -> [JSONValue] in
            switch form {
            case .quoted: [.string(text)]
            case .fields(let names) where names.count == 1: values.map { .object([JSONMember(names[0], $0)]) }
            default: []
            }
        }
        return documents.compactMap(KeyName.init(json:))
    }

    /// Why the absence of `names` does not show that the key is missing; nil if it does.
    package func doubt(among forms: Set<KeyName.Form>, format: KeyFormat) -> ReaderRefusal? {
        if forms.contains(.binary), plain.form != .binary, format != .string {
            return ReaderRefusal(
                409,
                "The topic has binary keys that the broker cannot read. Set \(KeyFormat.settingName) to int, long, uuid "
                    + "or string, register their schema, or percent-encode the key's bytes.")
        }
        let isAbbreviated = forms.count == 1 && !abbreviated(among: forms).isEmpty
        guard !isAbbreviated, !forms.contains(plain.form), !forms.contains(groups.form), forms.count < Self.formCountMax
        else { return nil }
        let advice = forms.compactMap { form -> String? in
            switch form {
            case .groups(let count): "\(Wording.count(count, "group")), joined with unescaped slashes"
            case .fields([]): "a JSON document"
            case .fields(let names): "a JSON object with the fields \(names.joined(separator: ", "))"
            case .quoted: "a JSON string"
            case .text, .binary: nil
            }
        }
        return advice.isEmpty
            ? nil : ReaderRefusal(400, "A key of this topic is \(advice.sorted().joined(separator: "; or ")).")
    }

    private var text: String? { String(validating: whole.array, as: UTF8.self) }
}
