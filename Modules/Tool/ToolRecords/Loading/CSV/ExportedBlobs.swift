// SPDX-License-Identifier: Apache-2.0

import Primitives
import SchemaRegistry
import Text

/// Respells the `BLOB`s in a column of a query's export as the encoder of its field takes bytes.
struct ExportedBlobs {
    private struct Ambiguity: Error {}

    private static let typeNames = Set(
        ["bytes", "fixed", "google.protobuf.BytesValue"].flatMap { [$0, "map<\($0)>"] })

    private let field: FieldTree
    private let isBase64: Bool
    private let isKnownExport: Bool

    /// Nil if the field has no bytes.
    ///
    /// - Parameter isKnownExport: If not, a text without an escape may be in the encoder's spelling.
    init?(in field: FieldTree, of format: SchemaFormat, isKnownExport: Bool) {
        guard format != .json, Self.hasBytes(field) else { return nil }
        self.field = field
        self.isKnownExport = isKnownExport
        isBase64 = format == .protobuf
    }

    /// Whether the field is bytes, or a list or a map of them.
    static func isBytes(_ field: FieldTree) -> Bool { typeNames.contains(field.typeName) }

    /// Nil if the cell has a text that can be meant as Base64 or as its own bytes.
    func restoring(in cell: JSONValue) -> JSONValue? { try? restoring(in: cell, as: field) }

    private func restoring(in value: JSONValue, as type: FieldTree) throws -> JSONValue {
        switch value {
        case .string(let text) where Self.isBytes(type):
            guard let bytes = ExportedBytes.unescaped(blob: text) else { return value }
            guard isKnownExport || !isBase64 || text.isEmpty || text.contains("\\") else { throw Ambiguity() }
            return .string(
                isBase64 ? Base64.encode(bytes) : String(String.UnicodeScalarView(bytes.map(Unicode.Scalar.init))))
        case .array(let elements):
            let element = type.kind == .array ? type.children.first ?? type : type
            return .array(try elements.map { try restoring(in: $0, as: element) })
        case .object(let members) where type.typeName.hasPrefix("map<"):
            var entry = type
            entry.typeName = String(type.typeName.dropFirst("map<".count).dropLast())
            return .object(try members.map { JSONMember($0.name, try restoring(in: $0.value, as: entry)) })
        case .object(let members):
            return .object(
                try members.map { member in
                    let inner = type.children.first { $0.name == member.name }
                    return try inner.map { JSONMember(member.name, try restoring(in: member.value, as: $0)) } ?? member
                })
        default: return value
        }
    }

    private static func hasBytes(_ type: FieldTree) -> Bool {
        isBytes(type) || type.children.contains(where: hasBytes)
    }
}
