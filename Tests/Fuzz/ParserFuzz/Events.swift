// SPDX-License-Identifier: Apache-2.0

import HTTPEvents
import Harness
import Primitives
import RecordBatch
import SchemaRegistry
import SchemaValidation
import Text

/// Sends the bytes as a body of each format, to a topic without a schema and to one for each kind of schema.
func checkEvents(_ bytes: SharedBytes) {
    checkEventSyntax(bytes)
    let attribute = String(decoding: bytes.array, as: UTF8.self)
    let formats: [(EventCall, key: String, headers: [String: String])] = [
        (.events, "id", ["content-type": "application/x-www-form-urlencoded"]),
        (.events, "data.id", ["content-type": "application/cloudevents+json"]),
        (.events, "id", ["ce-specversion": "1.0", "ce-id": attribute, "ce-source": "s", "ce-type": "t"]),
        (.restProxy(cluster: "c"), "", [:]),
    ]
    let definitions: [SchemaDefinition?] = [
        nil, SchemaDefinition(.json, #"{"properties":{"id":{"type":"integer"}}}"#),
        SchemaDefinition(.protobuf, #"syntax = "proto3"; message A { int64 id = 1; repeated A more = 2; }"#),
        SchemaDefinition(
            .avro,
            """
            {"type":"record","name":"A","fields":[{"name":"id","type":"long"},
            {"name":"more","type":["null","string",{"type":"array","items":"A"}]}]}
            """),
    ]
    for definition in definitions {
        var image = RegistryImage()
        if let definition {
            image.replay(.version(SchemaVersion(VersionKey("t-value", 1), id: SchemaID(1), definition)))
        }
        var validator = RecordValidator(RecordRequirements(topic: "t", level: .payload), image: image)
        var cache = SchemaCache()
        for (call, key, headers) in formats {
            let request = EventRequest(call, topic: "t", query: ["key": key], headers: headers, body: bytes.array)
            for value in values(of: request, image) where call == .events && definition != nil {
                require((try? validator.check(.value, value, schemas: &cache)) != nil, "a stored value is invalid")
            }
        }
    }
}

/// HTTP produce takes exactly the objects that the rest of the platform can parse.
private func checkEventSyntax(_ bytes: SharedBytes) {
    let stored = values(of: EventRequest(.events, topic: "t", query: [:], headers: [:], body: bytes.array))
    if case .object? = try? JSONValue(parsing: bytes, dialect: .lenient) {
        require(stored.count == 1, "an object is refused")
    }
    for value in stored {
        require((try? JSONValue(parsing: value, dialect: .lenient)) != nil, "invalid JSON is stored")
    }
}

private func values(of request: EventRequest, _ image: RegistryImage = RegistryImage()) -> [SharedBytes] {
    var encoder = EventEncoder(RecordRequirements(topic: "t"), image: image)
    let results = try? encoder.records(of: request, at: .none, rights: .unrestricted, budget: WorkBudget())
    return (results ?? []).compactMap { try? $0.get().record.value }
}
