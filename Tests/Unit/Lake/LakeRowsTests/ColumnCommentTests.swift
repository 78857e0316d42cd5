// SPDX-License-Identifier: Apache-2.0

import Iceberg
import LakeRows
import SchemaRegistry
import Testing
import Text

@Suite("The comments of columns")
struct ColumnCommentTests {
    private func schema(_ words: String) -> String {
        """
        {"type": "record", "name": "Sale", "fields": [
          {"name": "store", "type": "string", "doc": "\(words)"},
          {"name": "next", "type": ["null", "Sale"], "doc": "\(words)"},
          {"name": "lines", "type": {"type": "array", "items":
            {"type": "record", "name": "Line", "fields": [{"name": "count", "type": "int", "doc": "\(words)"}]}}}]}
        """
    }

    private func comments(of table: Table, after version: SchemaVersion) throws -> [String?] {
        try table.writer.prepare(in: table.scope, table.image)
        _ = try table.row(#"{"store": "Oslo", "next": null, "lines": []}"#, version)
        #expect(table.columns == "store string, next string as JSON, lines [{count int}]")
        return ["store", "next", "count"].map { name in table.writer.schema.allFields.first { $0.name == name }?.doc }
    }

    @Test("they follow the latest version, and neither make nor remove the mark of JSON text")
    func follow() throws {
        let table = Table()
        let first = table.register(.avro, schema(#"In\n  euros"#))
        #expect(try comments(of: table, after: first) == ["In euros", "JSON text. In euros", "In euros"])
        table.register(.avro, schema("JSON text"))
        try table.resume()
        #expect(try comments(of: table, after: first) == [#""JSON text""#, "JSON text. JSON text", #""JSON text""#])
        table.register(.avro, schema(""))
        #expect(try comments(of: table, after: first) == [nil, "JSON text", nil])
    }

    @Test("they mark the columns that any version encrypts, once")
    func encrypted() throws {
        let table = Table()
        let rules = try RuleSet(JSONValue(parsing: #"{"domainRules":[{"name":"all","type":"ENCRYPT"}]}"#))
        let first = table.register(.avro, schema("In euros"), rules: rules)
        let marked = ["In euros [encrypted]", "JSON text. In euros [encrypted]", "In euros"]
        #expect(try comments(of: table, after: first) == marked)
        try table.resume()
        #expect(try comments(of: table, after: first) == marked)
        table.register(.avro, schema(""))
        #expect(try comments(of: table, after: first) == ["[encrypted]", "JSON text. [encrypted]", nil])
        #expect(table.writer.schema.encryptedPaths == [["store"], ["next"]])
    }

    @Test("an encrypted payload keeps its bytes, even if they happen to fit the schema")
    func encryptedPayload() throws {
        let table = Table()
        let rules = try RuleSet(JSONValue(parsing: #"{"encodingRules":[{"name":"all","type":"ENCRYPT_PAYLOAD"}]}"#))
        let version = table.register(.avro, schema(""), rules: rules)
        let row = try table.row(#"{"store": "Oslo", "next": null, "lines": []}"#, version)
        #expect(row.contains("_value_bytes") && row.contains("encrypted as a whole") && !row.contains("Oslo"))
    }
}
