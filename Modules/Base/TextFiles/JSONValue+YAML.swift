// SPDX-License-Identifier: Apache-2.0

package import Text
internal import Yams

extension JSONValue {
    /// YAML 1.2, fields in the same order as in JSON, a line feed at the end.
    package func yaml() throws -> String { try Yams.serialize(node: node, allowUnicode: true) }

    private var node: Node {
        switch self {
        case .null: Node("null", Tag(.null))
        case .boolean(let value): Node(value ? "true" : "false", Tag(.bool))
        case .number(let text):
            Int64(text).map { Node(String($0), Tag(.int)) }
                ?? (Double(text)?.isFinite == true
                    ? Node(Self.portable(number: self.text(in: JSONStyle(.compact, .tool))))
                    : Node((Double(text) ?? .nan).description, Tag(.float)))
        case .string(let text): Node(text, Tag(.str), Self.style(of: text))
        case .array(let elements): .sequence(Node.Sequence(elements.map(\.node)))
        case .object(let members):
            .mapping(Node.Mapping(members.map { (JSONValue.string($0.name).node, $0.value.node) }))
        }
    }

    /// YAML 1.1, which PyYAML follows, reads a number with an exponent as a string unless it has a dot and the exponent
    /// has a sign.
    private static func portable(number: String) -> String {
        let parts = number.split(whereSeparator: { $0 == "e" || $0 == "E" })
        guard parts.count == 2 else { return number }
        let fraction = parts[0].utf8.contains(UInt8(ascii: ".")) ? "" : ".0"
        let sign = parts[1].first?.isNumber == true ? "+" : ""
        return "\(parts[0])\(fraction)e\(sign)\(parts[1])"
    }

    /// Quotes a string that YAML would otherwise read as a number, a bool or null. Several lines stay lines.
    private static func style(of value: String) -> Node.Scalar.Style {
        if value.utf8.contains(UInt8(ascii: "\n")) { return .literal }
        // The resolver's patterns are slow, and of the texts that begin with a letter they match only short words.
        if value.first?.isLetter == true, value.utf8.count > "false".utf8.count { return .any }
        return Resolver.default.resolveTag(of: Node(value)) == .str && !value.isEmpty ? .any : .doubleQuoted
    }
}
