// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import Text

/// One schema within a JSON Schema document, or a part of one that is compared by itself.
///
/// Schemas name each other by their index in `JSONSchema.subschemas`, so they may form cycles.
package struct JSONSubschema: Sendable {
    /// The enclosing subschema; nil for a document's root.
    package var parent: Int?
    /// The name or position that leads here from `parent`; nil for a part of the schema `parent`.
    package var step: PropertyName?
    package var shape = Shape.anything
    package var defaultValue: JSONValue?
    /// Validation does not check it, but some clients do.
    package var format: String?
    /// Whether Kafka Connect writes bytes under this schema: as a string or a number, depending on its settings.
    package var isConnectBytes = false
    /// From `confluent:tags`.
    package var tags: [String] = []
    /// The root of the schema resource that holds this schema: the nearest one with an `$id`, or the document.
    package var resource = 0
    /// The next schema on the way of a reference. `shape` has the end of that way, as far as the text tells it.
    package var link: Int?
    /// Set if the reference leads to the outermost schema with this dynamic anchor, where there is one.
    package var dynamicAnchor: PropertyName?
    /// Why no value can be checked against this schema.
    package var obstacle: String?

    package init(parent: Int? = nil, step: PropertyName? = nil) {
        self.parent = parent
        self.step = step
    }

    package var hasDefault: Bool { defaultValue != nil }

    package enum Shape: Sendable {
        case anything
        case nothing
        case null
        case boolean
        indirect case number(NumberRules)
        indirect case string(StringRules)
        indirect case array(ArrayRules)
        indirect case object(ObjectRules)
        /// Values in their `comparable` form.
        case enumeration(Set<JSONValue>)
        case constant(JSONValue)
        case reference(Int)
        case negation(Int)
        case conditional(if: Int, then: Int?, else: Int?)
        case combined(Combination, [Int])
        /// What several keywords of one schema ask; all of it has to hold.
        case parts([Int])
    }

    package enum Combination: String, CaseIterable, Sendable {
        case allOf, anyOf, oneOf
    }

    // In all rules, `isTyped` says that the schema names the type. Without that, values of other types pass.

    package struct NumberRules: Sendable {
        package var isTyped = false
        package var isInteger = false
        package var minimum: JSONNumber?
        package var maximum: JSONNumber?
        package var exclusiveMinimum: JSONNumber?
        package var exclusiveMaximum: JSONNumber?
        package var multipleOf: JSONNumber?

        package init() {}
    }

    package struct StringRules: Sendable {
        package var isTyped = false
        package var minLength: Int?
        package var maxLength: Int?
        package var pattern: TextPattern?

        package init(isTyped: Bool = false, minLength: Int? = nil, maxLength: Int? = nil, pattern: TextPattern? = nil) {
            self.isTyped = isTyped
            self.minLength = minLength
            self.maxLength = maxLength
            self.pattern = pattern
        }
    }

    package struct ArrayRules: Sendable {
        package var isTyped = false
        /// Schema of all elements; nil when they differ by position.
        package var items: Int?
        /// Schemas of the first elements.
        package var prefix: [Int]?
        /// Schema of the elements after `prefix`.
        package var additional: Int?
        package var unevaluated: Int?
        package var contains: Int?
        package var minContains: Int?
        package var maxContains: Int?
        /// Whether an element that `contains` describes is safe from `unevaluated`.
        package var containsEvaluates = false
        package var minItems: Int?
        package var maxItems: Int?
        package var isUnique = false

        package init() {}
    }

    package struct ObjectRules: Sendable {
        package var isTyped = false
        package var properties: [PropertyName: Int] = [:]
        package var patterns: [(pattern: TextPattern, schema: Int)] = []
        /// Schema of the properties that neither `properties` nor `patterns` describe.
        package var additional: Int?
        package var unevaluated: Int?
        package var names: Int?
        package var required: Set<PropertyName> = []
        /// For each property, the other properties that are required if it is present.
        package var dependentNames: [PropertyName: Set<PropertyName>] = [:]
        /// For each property, the schema that the object must match if it is present.
        package var dependentSchemas: [PropertyName: Int] = [:]
        package var minProperties: Int?
        package var maxProperties: Int?

        package init() {}
    }
}

extension JSONSubschema.Shape {
    /// The name used in messages.
    package var name: String {
        switch self {
        case .anything: "any value"
        case .nothing: "no value"
        case .null: "null"
        case .boolean: "boolean"
        case .number(let rules): rules.isInteger ? "integer" : "number"
        case .string: "string"
        case .array: "array"
        case .object: "object"
        case .enumeration: "an enumeration"
        case .constant: "a constant"
        case .reference: "a reference"
        case .negation: "'not'"
        case .conditional: "a condition"
        case .combined(let combination, _): "'\(combination.rawValue)'"
        case .parts: "several rules"
        }
    }
}

extension TextPattern {
    /// Why a pattern that is not supported cannot be checked.
    package var obstacle: String { "The pattern '\(text)' has syntax that cannot be checked." }
}

/// The name of an object's member, compared byte by byte.
package struct PropertyName: Name {
    package let rawValue: String

    package init(rawValue: String) { self.rawValue = rawValue }
}
