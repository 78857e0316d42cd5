// SPDX-License-Identifier: Apache-2.0

import PortalService
import SchemaRegistry
import Testing

@Suite("the fields that differ between two versions")
struct FieldChangeTests {
    @Test(
        "added, changed and removed fields are found in every format",
        arguments: [
            (
                .avro,
                #"{"type":"record","name":"R","fields":[{"name":"same","type":"string"},{"name":"id","type":"int"},"#
                    + #"{"name":"gone","type":"string"}]}"#,
                #"{"type":"record","name":"R","fields":[{"name":"same","type":"string"},{"name":"id","type":"string"},"#
                    + #"{"name":"new","type":["null","string"]}]}"#
            ),
            (
                .json, #"{"properties":{"same":{"type":"string"},"id":{"type":"integer"},"gone":{"type":"string"}}}"#,
                #"{"properties":{"same":{"type":"string"},"id":{"type":"string"},"new":{"type":"string"}}}"#
            ),
            (
                .protobuf, #"syntax = "proto3"; message R { string same = 1; int32 id = 2; string gone = 3; }"#,
                #"syntax = "proto3"; message R { string same = 1; string id = 2; string new = 4; }"#
            ),
        ] as [(SchemaFormat, String, String)])
    func formats(format: SchemaFormat, old: String, new: String) throws {
        let trees = try [old, new].map { FieldTree(of: try ParsedSchema(format, SchemaSource($0))) }
        let changes = FieldChange.all(from: trees[0], to: trees[1])
        try #require(changes.map(\.path) == ["id", "new", "gone"])
        #expect(changes[0].before?.hasPrefix("int") == true && changes[0].after?.hasPrefix("string") == true)
        #expect(changes[1].before == nil && changes[2].after == nil)
        #expect(FieldChange.all(from: trees[1], to: trees[1]).isEmpty)
    }
}
