// SPDX-License-Identifier: Apache-2.0

import SchemaRegistry
import Testing
import Text

@Suite("the keys inside masked objects")
struct MaskedKeysTests {
    private static let visits = SchemaDefinition(
        .json,
        """
        {"properties": {"id": {"type": "integer"}, "visits": {"type": "array", "items": {"properties": {"diagnoses": {
          "type": "object", "properties": {"flu": {}}, "required": ["flu"], "additionalProperties": false}}}}}}
        """)

    @Test("a JSON Schema loses them, and still accepts its records", arguments: ["diagnoses", "visits.Diagnoses?"])
    func hidden(mask: String) throws {
        let expected = """
            {"properties": {"id": {"type": "integer"}, "visits": {"type": "array", "items": {"properties": {"diagnoses": {
              "type": "object"}}}}}}
            """
        let shown = Self.visits.withoutKeys(maskedBy: [mask], WorkBudget())
        #expect(try JSONValue(parsing: shown.text) == JSONValue(parsing: expected))
    }

    @Test("an optional object loses them too, in the form that Confluent's serializers write")
    func optional() throws {
        let schema = SchemaDefinition(
            .json, #"{"properties": {"diagnoses": {"oneOf": [{"type": "null"}, {"properties": {"flu": {}}}]}}}"#)
        let expected = #"{"properties": {"diagnoses": {"oneOf": [{"anyOf": [{"type": "null"}, {}]}]}}}"#
        let shown = schema.withoutKeys(maskedBy: ["diagnoses"], WorkBudget())
        #expect(try JSONValue(parsing: shown.text) == JSONValue(parsing: expected))
    }

    @Test("a schema without a masked object keeps its text")
    func unchanged() {
        #expect(Self.visits.withoutKeys(maskedBy: ["id", "flu"], WorkBudget()) == Self.visits)
    }
}
