// SPDX-License-Identifier: Apache-2.0

package import DuckDBProcess
package import Iceberg
internal import LakeRows
internal import Text

/// Describes the fields of a derived topic's schema, without which it could not be published as a product.
///
/// A comment such as `-- address.city: Where it goes` describes that field. Without one, an unchanged copy of a field
/// keeps that field's description.
package struct FieldDocumentation {
    /// By the dotted path of the output's field, in lower case.
    private(set) var texts: [String: String] = [:]
    private let tags: [String: [String]]

    package init() { tags = [:] }

    /// - Parameter tags: Those of the output's fields, by the same paths as their descriptions.
    package init(
        query: String, _ analysis: DerivedAnalysis, schemas: [TableName: IcebergSchema], tags: [String: [String]]
    ) {
        self.tags = tags
        let fields = schemas.mapValues { Dictionary($0.allFields.map { ($0.id, $0) }) { first, _ in first } }
        for column in analysis.columns {
            guard let source = column.copyOf, source.jsonPath.isEmpty, let field = fields[source.table]?[source.id]
            else { continue }
            let path = column.name.lowercased()
            inherit(from: field.type, at: path)
            // The comments of a table's own columns are notes for its writer.
            texts[path] =
                OwnColumn(field) == nil ? field.unmarkedDoc : "The \(field.name) of the record in \(source.table)"
        }
        for line in query.split(whereSeparator: \.isNewline) {
            guard let comment = line.firstMatch(of: #/--\s*+([\w.]++):\s*+(.+)/#) else { continue }
            let (path, mark) = (comment.1.lowercased(), IcebergField.encryptedMark)
            texts[path] = String(comment.2) + (texts[path]?.hasSuffix(mark) == true ? " \(mark)" : "")
        }
        // The output's table takes the mark from here, and so refuses to compare such text too.
        for column in analysis.columns {
            for (members, mark) in column.textMarks {
                let path = ([column.name.lowercased()] + members).joined(separator: ".")
                texts[path] = texts[path].map { "\(mark.text) \($0)" } ?? mark.text
            }
        }
    }

    /// The Avro schema with the description and the tags of each field.
    func added(to schema: JSONValue, below path: [String] = []) -> JSONValue {
        switch schema {
        case .array(let parts): return .array(parts.map { added(to: $0, below: path) })
        case .object(let members):
            let field = schema["type"] == "record" ? nil : schema["name"]?.stringValue
            let path = field.map { path + [$0.lowercased()] } ?? path
            let name = path.joined(separator: ".")
            let kept = members.filter { $0.name != "doc" || field == nil || texts[name] == nil }
            let described = JSONValue.object(kept.map { JSONMember($0.name, added(to: $0.value, below: path)) })
            guard field != nil else { return described }
            let tags = tags[name].map { JSONValue.array($0.map(JSONValue.string)) }
            return described.adding(
                JSONValue(omittingEmpty: ["doc": texts[name].map(JSONValue.string), "confluent:tags": tags]))
        default: return schema
        }
    }

    /// The JSON Schema with the description of each property.
    ///
    /// A property may have another name than its column, such as `a.b` for `a_x2Eb`, so its position finds the column.
    func added(toJSONSchema schema: JSONValue, of type: OutputType, below path: [String] = []) -> JSONValue {
        guard case .object(let members) = schema else { return schema }
        return .object(
            members.map { member in
                switch type {
                case .list(let element), .map(let element):
                    return JSONMember(member.name, added(toJSONSchema: member.value, of: element, below: path))
                default: break
                }
                guard case .record(let fields) = type, case .object(let properties) = member.value else {
                    return member
                }
                let described = zip(properties, fields).map { property, field in
                    let inner = path + [field.name.lowercased()]
                    let text = texts[inner.joined(separator: ".")].map(JSONValue.string)
                    let value = added(toJSONSchema: property.value, of: field.type, below: inner)
                    return JSONMember(property.name, value.adding(JSONValue(omittingEmpty: ["description": text])))
                }
                return JSONMember(member.name, .object(described))
            })
    }

    private mutating func inherit(from type: IcebergType, at path: String) {
        switch type {
        case .structure(let fields):
            for field in fields {
                let inner = "\(path).\(field.name.lowercased())"
                texts[inner] = field.unmarkedDoc
                inherit(from: field.type, at: inner)
            }
        case .list(let element), .map(_, let element): inherit(from: element.type, at: path)
        default: break
        }
    }
}
