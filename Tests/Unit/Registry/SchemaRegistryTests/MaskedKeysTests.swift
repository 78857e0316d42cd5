// SPDX-License-Identifier: Apache-2.0

import Primitives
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

    private static let flu = #"{"properties": {"flu": {}}}"#

    @Test(
        "no reference, definition or other keyword keeps them, and every reference that is left has a target",
        arguments: [
            (
                ##"{"properties": {"diagnoses": {"$ref": "#/$defs/D"}}, "$defs": {"D": \##(flu)}}"##,
                ##"{"properties": {"diagnoses": {"$ref": "#/$defs/D"}}, "$defs": {"D": {}}}"##
            ),
            (
                ##"{"$ref": "#/definitions/V", "definitions": {"V": {"properties": {"diagnoses": \##(flu)}}}}"##,
                ##"{"$ref": "#/definitions/V", "definitions": {"V": {"properties": {"diagnoses": {}}}}}"##
            ),
            (
                ##"{"properties": {"next": {"$ref": "#"}, "diagnoses": {"$ref": "#d"}}, "$defs": {"D": {"$id": "#d", "required": ["flu"]}}}"##,
                ##"{"properties": {"next": {"$ref": "#"}, "diagnoses": {"$ref": "#d"}}, "$defs": {"D": {"$id": "#d"}}}"##
            ),
            (
                ##"{"properties": {"diagnoses": {"properties": {"flu": {"$ref": "#/$defs/Flu"}}}}, "$defs": {"Flu": {}}}"##,
                ##"{"properties": {"diagnoses": {}}, "$defs": {}}"##
            ),
            (
                ##"{"properties": {"diagnoses": \##(flu), "day": {"$ref": "#/properties/diagnoses/properties/flu"}}}"##,
                #"{"properties": {"diagnoses": {}, "day": {}}}"#
            ),
            (
                #"{"properties": {"diagnoses": {"items": [\#(flu)], "not": {"required": ["flu"]}, "default": {"flu": 1}}}}"#,
                #"{"properties": {"diagnoses": {"items": [{}]}}}"#
            ),
            (
                #"{"if": {"properties": {"diagnoses": \#(flu)}}, "then": false, "examples": [{"diagnoses": {"flu": 1}}]}"#,
                "{}"
            ),
            (
                #"{"patternProperties": {"^v": {"properties": {"diagnoses": {"patternProperties": {"flu": {}}}}}}}"#,
                #"{"patternProperties": {"^v": {"properties": {"diagnoses": {}}}}}"#
            ),
        ])
    func indirect(text: String, expected: String) throws {
        let shown = SchemaDefinition(.json, text).withoutKeys(maskedBy: ["diagnoses"], WorkBudget())
        #expect(try JSONValue(parsing: shown.text) == JSONValue(parsing: expected))
        _ = try ParsedSchema(.json, SchemaSource(shown.text), budget: WorkBudget())
    }

    @Test("a definition keeps them for an unmasked field that uses it too")
    func shared() {
        let schema = SchemaDefinition(
            .json,
            ##"{"properties": {"a": {"$ref": "#/$defs/D"}, "b": {"$ref": "#/$defs/D"}}, "$defs": {"D": \##(Self.flu)}}"##
        )
        #expect(schema.withoutKeys(maskedBy: ["a"], WorkBudget()) == schema)
        #expect(!schema.withoutKeys(maskedBy: ["a", "b"], WorkBudget()).text.contains("flu"))
    }

    @Test("a schema of another subject loses them, unless the reader needs it for a topic that it reads in full")
    func referenced() throws {
        let common = SchemaVersion(
            VersionKey(SubjectName("common"), 1), id: SchemaID(1), SchemaDefinition(.json, Self.flu))
        var user = SchemaDefinition(.json, #"{"properties": {"diagnoses": {"$ref": "common.json"}}}"#)
        user.references = [SchemaReference(name: "common.json", subject: "common", version: 1)]
        var image = RegistryImage()
        image.replay(.version(common))
        for name in ["visits-value", "audit-value"] {
            image.replay(.version(SchemaVersion(VersionKey(SubjectName(name), 1), id: SchemaID(2), user)))
        }
        func showsKeys(_ masks: [String: [String]]) -> Bool {
            image.definition(of: common, WorkBudget()) { masks[$0.rawValue] }.text.contains("flu")
        }
        #expect(!showsKeys(["visits-value": ["diagnoses"]]))
        #expect(!showsKeys(["visits-value": ["diagnoses"], "common": ["diagnoses"]]))
        #expect(showsKeys(["visits-value": ["diagnoses"], "audit-value": []]))
        #expect(showsKeys(["visits-value": ["diagnoses"], "common": []]))
        #expect(showsKeys(["visits-value": ["name"]]))
    }

    @Test("a schema without a masked object keeps its text")
    func unchanged() {
        #expect(Self.visits.withoutKeys(maskedBy: ["id", "flu"], WorkBudget()) == Self.visits)
    }
}
