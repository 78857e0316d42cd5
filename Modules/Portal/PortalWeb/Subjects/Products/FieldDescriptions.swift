// SPDX-License-Identifier: Apache-2.0

internal import SchemaRegistry
internal import Text
internal import Transport

/// Writes descriptions into a JSON Schema. It reaches the properties that the text spells out, and follows no `$ref`.
struct FieldDescriptions {
    private let definition: SchemaDefinition
    /// Nil for another format.
    private let document: JSONValue?

    init(of definition: SchemaDefinition) async throws {
        self.definition = definition
        document = try await WorkLane.run { budget in
            definition.format == .json ? try JSONValue(parsing: definition.text, budget: budget) : nil
        }
    }

    /// The fields that can get a description.
    var paths: Set<[String]> {
        var paths: Set<[String]> = []
        _ = Self.editing(document ?? .null, at: []) { path, _ in paths.insert(path) }
        return paths
    }

    /// - Parameters:
    ///   - texts: By the paths of their fields.
    ///   - masks: The objects that they hide lose their keys.
    func adding(_ texts: [[String]: String], closing masks: [String]) async throws -> SchemaDefinition {
        guard let document else { return definition }
        var described = definition
        let edited = Self.editing(document, at: []) { path, keywords in
            guard let description = texts[path] else { return }
            keywords.removeAll { $0.name == "description" }
            keywords.append(JSONMember("description", .string(description)))
        }
        described.text = edited.indentedText
        return try await WorkLane.run { [described] in described.withoutKeys(maskedBy: masks, $0) }
    }

    /// - Parameters:
    ///   - isProperty: False for the root, and for the elements of an array or a map, which have its path.
    ///   - edit: Gets the path and the keywords of each property.
    private static func editing(
        _ schema: JSONValue, at path: [String], isProperty: Bool = false, _ edit: ([String], inout [JSONMember]) -> Void
    ) -> JSONValue {
        guard case .object(var keywords) = schema else { return schema }
        for (index, keyword) in keywords.enumerated() {
            switch (keyword.name, keyword.value) {
            case ("items", let inner), ("additionalProperties", let inner):
                keywords[index].value = editing(inner, at: path, edit)
            case ("properties", .object(let properties)):
                let described = properties.map {
                    JSONMember($0.name, editing($0.value, at: path + [$0.name], isProperty: true, edit))
                }
                keywords[index].value = .object(described)
            default: break
            }
        }
        if isProperty { edit(path, &keywords) }
        return .object(keywords)
    }
}
