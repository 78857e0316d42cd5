// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// A schema in the language JSON Schema, drafts 4 to 2020-12; a text that names none is read as draft 7.
///
/// As in Confluent's registry, `format` is a remark and no rule, and `$dynamicRef` leads where `$ref` would.
public struct JSONSchema: Schema {
    let document: JSONValue
    /// The first one is the whole.
    let subschemas: [JSONSubschema]
    /// Whether a keyword asks which parts of a value other keywords have described.
    let usesUnevaluated: Bool

    public init(_ source: SchemaSource, limits: SchemaLimits = SchemaLimits()) throws(SchemaError) {
        var reader = try JSONSchemaReader(source, limits: limits)
        try reader.read()
        document = reader.document
        subschemas = reader.subschemas
        usesUnevaluated = reader.usesUnevaluated
    }

    var title: String? { document["title"]?.stringValue }

    /// The text without white space: the order of keys is a part of what a schema is.
    public var canonicalText: String { document.text }

    /// The text with the members of all objects in order.
    public var normalizedText: String { document.withSortedMembers.text }

    /// Whether this schema takes all values that `writer` takes, by the rules of Confluent's registry.
    ///
    /// They compare keyword by keyword. So a few changes are called incompatible that are harmless, and `if`, `contains` and
    /// `propertyNames` may change freely.
    public func incompatibilities(readingDataOf writer: JSONSchema) -> [Incompatibility] {
        var comparison = JSONSchemaComparison(writer: writer.subschemas, reader: subschemas)
        return comparison.run()
    }

    /// What is wrong with `value` by this schema, each with its place in the value; empty when it is valid.
    public func validate(_ value: JSONValue) -> [SchemaError] {
        var validation = JSONSchemaValidation(self)
        return validation.run(value)
    }
}

extension [JSONSubschema] {
    /// The place of a schema in its document as a JSON pointer, for example `/properties/name`.
    func path(of index: Int) -> String {
        var steps: [String] = []
        var next: Int? = index
        while let index = next {
            if let step = self[index].step { steps.append(step.rawValue) }
            next = self[index].parent
        }
        return steps.reversed().pointer
    }
}

extension Sequence<String> {
    /// The JSON pointer (RFC 6901) that takes these steps.
    var pointer: String {
        map { step in
            "/" + step.map { $0 == "~" ? "~0" : $0 == "/" ? "~1" : String($0) }.joined()
        }.joined()
    }
}
