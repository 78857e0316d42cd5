// SPDX-License-Identifier: Apache-2.0
import Text

/// How an answer spells the values of one type, where DuckDB's JSON would surprise. A list has its elements' spelling.
indirect enum CellSpelling: Sendable {
    case asPrinted
    /// DuckDB writes the float 0.1 as the double 0.10000000149011612.
    case float
    /// Inferred amounts and their products have a decimal of 38 digits, whose scale says nothing about them.
    case amount
    case time
    case map(values: CellSpelling)
    case structure([CellSpelling])

    private static let depthMax = 128

    /// - Parameter type: As `DESCRIBE` prints it, such as `STRUCT("paid at" TIMESTAMP)[]`.
    init(of type: String) {
        var rest = type[...]
        if type.utf8.contains(UInt8(ascii: "(")) {
            rest.replace(#/"[^"]*"|'[^']*'/#.matchingSemantics(.unicodeScalar), with: "_")
        }
        self.init(taking: &rest, depth: 0)
    }

    private init(taking rest: inout Substring, depth: Int) {
        let name = rest.prefix { !"(),[".contains($0) }
        rest = rest[name.endIndex...]
        let hasAllDigits = rest.hasPrefix("(38,")
        var parts: [CellSpelling] = []
        if rest.first == "(", depth < Self.depthMax {
            repeat {
                rest = rest.dropFirst().trimmingPrefix(" ")
                if name == "STRUCT" { rest = rest.drop { $0 != " " }.dropFirst() }
                parts.append(CellSpelling(taking: &rest, depth: depth + 1))
            } while rest.first == ","
            rest = rest.dropFirst()
        }
        while rest.first == "[" { rest = rest.drop { $0 != "]" }.dropFirst() }
        self =
            switch name {
            case "FLOAT": .float
            case "DECIMAL" where hasAllDigits: .amount
            case "MAP": .map(values: parts.last ?? .asPrinted)
            case "STRUCT": .structure(parts)
            default: name.hasPrefix("TIMESTAMP") ? .time : .asPrinted
            }
    }

    func applied(to value: JSONValue) -> JSONValue {
        switch (self, value) {
        case (.asPrinted, _): value
        case (_, .array(let elements)): .array(elements.map(applied))
        case (.float, .number(let text)): .number(Float(text)?.description ?? text)
        case (.amount, .number(let text)) where text.drop(while: { $0 != "." }).count > 4:
            .number(Self.withoutPadding(text))
        case (.time, .string(let text)): .string(Self.standardTime(text))
        case (.map(let values), .object(let members)):
            .object(members.map { JSONMember($0.name, values.applied(to: $0.value)) })
        case (.structure(let parts), .object(let members)) where parts.count == members.count:
            .object(zip(parts, members).map { JSONMember($1.name, $0.applied(to: $1.value)) })
        default: value
        }
    }

    private static func withoutPadding(_ decimal: String) -> String {
        var digits = decimal
        while digits.contains("."), digits.last == "0" || digits.last == "." { digits.removeLast() }
        return digits
    }

    /// `2027-01-31 18:00:00+00` as RFC 3339 has it. Other years than those of four digits stay as they are.
    private static func standardTime(_ text: String) -> String {
        var bytes = Array(text.utf8)
        guard bytes.count > 11, bytes[10] == UInt8(ascii: " "), bytes[11] != UInt8(ascii: "(") else { return text }
        bytes[10] = UInt8(ascii: "T")
        let time = String(decoding: bytes, as: UTF8.self)
        return time.hasSuffix("+00") ? time.dropLast(3) + "Z" : time
    }
}
