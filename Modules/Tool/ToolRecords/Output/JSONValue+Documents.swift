// SPDX-License-Identifier: Apache-2.0

package import Text

// A document is what a command prints for programs, as JSON or YAML.

extension JSONValue {
    package static func integer(_ value: some BinaryInteger) -> JSONValue { .number(String(value)) }
    /// Null for infinity and NaN, which JSON cannot represent.
    package static func double(_ value: Double) -> JSONValue { value.isFinite ? .number(value.description) : .null }
    package static func optional(_ value: Int64?) -> JSONValue { value.map { .integer($0) } ?? .null }
    package static func optional(_ value: String?) -> JSONValue { value.map { .string($0) } ?? .null }
    package static func strings(_ values: [String]) -> JSONValue { .array(values.map { .string($0) }) }

    /// JSON over several lines, indented by two.
    package var json: String { text(in: JSONStyle(.indented, .tool)) }

    /// JSON in one line.
    package var jsonLine: String { text(in: JSONStyle(.spaced, .tool)) }
}
