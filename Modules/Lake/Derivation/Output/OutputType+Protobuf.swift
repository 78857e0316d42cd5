// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import SchemaRegistry
internal import Text

extension OutputType {
    /// The value as the other formats show it.
    ///
    /// - Parameter value: In Protobuf's JSON, which has other names, 64-bit numbers in strings, and no empty field.
    func withoutProtobufForms(_ value: JSONValue?) -> JSONValue {
        func part(_ name: String, _ width: Int) -> String {
            (value?[name].flatMap { Int($0.text) } ?? 0).zeroPadded(to: width)
        }
        switch (self, value) {
        case (.list(let element), .array(let elements)?): return .array(elements.map(element.withoutProtobufForms))
        case (.map(let element), .object(let members)?):
            return .object(members.map { JSONMember($0.name, element.withoutProtobufForms($0.value)) })
        case (.list, .none): return .array([])
        case (.map, .none): return .object([])
        case (.record(let fields), let value?):
            return .object(
                fields.map { JSONMember($0.name, $0.type.withoutProtobufForms(value[ProtoName.camelCase($0.name)])) })
        case (.long, .string(let digits)?), (.decimal, .string(let digits)?): return .number(digits)
        case (.date, _?): return .string("\(part("year", 4))-\(part("month", 2))-\(part("day", 2))")
        case (.time, _?):
            let fraction = part("nanos", 1) == "0" ? "" : ".\(part("nanos", 9).prefix(6))"
            return .string("\(part("hours", 2)):\(part("minutes", 2)):\(part("seconds", 2))\(fraction)")
        default: return value ?? .null
        }
    }
}
