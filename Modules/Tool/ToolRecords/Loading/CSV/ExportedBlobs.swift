// SPDX-License-Identifier: Apache-2.0

import Primitives
import SchemaRegistry
import Text

/// Respells the `BLOB`s in a column of a query's export as the encoder of its field takes bytes.
struct ExportedBlobs {
    private static let typeNames = Set(
        ["bytes", "fixed", "google.protobuf.BytesValue"].flatMap { [$0, "map<\($0)>"] })

    private let field: FieldTree
    private let isBase64: Bool
    private let isKnownExport: Bool

    /// Nil if the field has no bytes.
    ///
    /// - Parameter isKnownExport: If not, a text without an escape may be in the encoder's spelling, and stays.
    init?(in field: FieldTree, of format: SchemaFormat, isKnownExport: Bool) {
        guard format != .json, Self.hasBytes(field) else { return nil }
        self.field = field
        self.isKnownExport = isKnownExport
        isBase64 = format == .protobuf
    }

    func restoring(in cell: JSONValue) -> JSONValue { restoring(in: cell, as: field) }

    private func restoring(in value: JSONValue, as type: FieldTree) -> JSONValue {
        switch value {
        case .string(let text) where Self.typeNames.contains(type.typeName):
            guard isKnownExport || text.contains("\\"), let bytes = ExportedBytes.unescaped(blob: text) else {
                return value
            }
            return .string(
                isBase64 ? Base64.encode(bytes) : String(String.UnicodeScalarView(bytes.map(Unicode.Scalar.init))))
        case .array(let elements):
            let element = type.kind == .array ? type.children.first ?? type : type
            return .array(elements.map { restoring(in: $0, as: element) })
        case .object(let members) where type.typeName.hasPrefix("map<"):
            var entry = type
            entry.typeName = String(type.typeName.dropFirst("map<".count).dropLast())
            return .object(members.map { JSONMember($0.name, restoring(in: $0.value, as: entry)) })
        case .object(let members):
            return .object(
                members.map { member in
                    let inner = type.children.first { $0.name == member.name }
                    return inner.map { JSONMember(member.name, restoring(in: member.value, as: $0)) } ?? member
                })
        default: return value
        }
    }

    private static func hasBytes(_ type: FieldTree) -> Bool {
        typeNames.contains(type.typeName) || type.children.contains(where: hasBytes)
    }
}
