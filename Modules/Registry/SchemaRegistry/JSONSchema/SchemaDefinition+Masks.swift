// SPDX-License-Identifier: Apache-2.0

package import Text

extension SchemaDefinition {
    /// The schema as a masked reader gets it, without the keys inside masked objects. Those can be data, such as the
    /// names of diagnoses, which an inferred schema has taken from the records.
    ///
    /// The result accepts all that the schema does. Avro and Protobuf stay as they are, because a reader cannot decode
    /// a record without all its fields, and so does a schema that refers to its own properties.
    ///
    /// - Parameter masks: A topic's masked fields.
    package func withoutKeys(maskedBy masks: [String], _ budget: WorkBudget) -> SchemaDefinition {
        guard format == .json, !masks.isEmpty, !text.contains("#/properties/") else { return self }
        var shown = self
        guard let document = try? JSONValue(parsing: text, budget: budget) else {
            shown.text = "{}"
            return shown
        }
        let closed = Self.withoutKeys(document, at: masks.flatMap(FieldPath.readings))
        if closed != document { shown.text = closed.indentedText }
        return shown
    }

    /// The keywords of JSON Schema that list an object's keys, or whose meaning depends on that list.
    private static let keyKeywords = ["properties", "required", "additionalProperties"]

    /// - Parameter paths: What is left of each mask at the place that the subschema describes.
    private static func withoutKeys(_ subschema: JSONValue, at paths: [FieldPath]) -> JSONValue {
        guard case .object(var keywords) = subschema else { return subschema }
        if paths.contains(where: \.isComplete), keywords.contains(where: { $0.name == "properties" }) {
            keywords.removeAll { keyKeywords.contains($0.name) }
        }
        for (index, keyword) in keywords.enumerated() {
            switch (keyword.name, keyword.value) {
            case ("items", let inner), ("additionalProperties", let inner):
                keywords[index].value = withoutKeys(inner, at: paths)
            case ("anyOf", .array(let parts)), ("allOf", .array(let parts)):
                keywords[index].value = .array(parts.map { withoutKeys($0, at: paths) })
            case ("oneOf", .array(let parts)):
                // Without their keys, several of the alternatives can match one value.
                let opened = parts.map { withoutKeys($0, at: paths) }
                if opened != parts { keywords[index].value = .array([.object([JSONMember("anyOf", .array(opened))])]) }
            case ("properties", .object(let properties)):
                keywords[index].value = .object(
                    properties.map { property in
                        let steps = FieldPath.steps(ofMember: property.name)
                        return JSONMember(
                            property.name, withoutKeys(property.value, at: paths.map { $0.passing(steps) }))
                    })
            default: break
            }
        }
        return .object(keywords)
    }
}
