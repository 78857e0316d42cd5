// SPDX-License-Identifier: Apache-2.0

import DataContracts
import SchemaRegistry
import Tenancy
import Testing

struct FlinkScriptTests {
    @Test("a query's tables are told from its columns")
    func names() {
        let names = FlinkScript.names(
            in: "SELECT EXTRACT(HOUR FROM o.at) FROM TUMBLE(TABLE `Shop`.orders) o, crm.people")
        #expect(names.ofTables == ["shop.orders"])
        #expect(names.all.contains("crm.people"))
    }

    @Test("the fields of a nested record are optional in the columns and in the reader schema")
    func envelope() throws {
        let text = """
            {"type": "record", "name": "Envelope", "fields": [
              {"name": "before", "type": ["null", {"type": "record", "name": "Value", "fields": [
                {"name": "id", "type": "int", "default": 0}, {"name": "city", "type": ["null", "string"]}]}]},
              {"name": "after", "type": ["null", "Value"]}, {"name": "op", "type": "string"}]}
            """
        var script = FlinkScript(FlinkSettings(user: "shop.sums", clientConfig: [:]), registryURL: "http://registry")
        script.read(
            .init(topic: "shop.orders", database: "shop", name: "orders"),
            schema: try ParsedSchema(.avro, SchemaSource(text)))
        for part in [
            "`before` ROW<`id` INT, `city` STRING>,", "`after` ROW<`id` INT, `city` STRING>,", "`op` STRING NOT NULL",
            #"{"name":"id","type":["int","null"],"default":0}"#, #"{"name":"op","type":"string"}"#,
        ] {
            #expect(script.text.contains(part), "\(script.text)")
        }
    }

    @Test("only a stated lateness gives a table a watermark, behind which Flink drops records")
    func lateness() {
        func text(lateBy milliseconds: Int64?) -> String {
            var script = FlinkScript(
                FlinkSettings(user: "shop.sums", clientConfig: [:]), registryURL: nil,
                latenessMilliseconds: milliseconds)
            script.read(.init(topic: "shop.orders", database: "shop", name: "orders"), schema: nil)
            return script.text
        }
        #expect(!text(lateBy: nil).contains("WATERMARK"))
        #expect(text(lateBy: 90_061_500).contains("`_timestamp` - INTERVAL '1 01:01:01.500' DAY(3) TO SECOND(3)"))
        #expect(FlinkScript.hasWindow("FROM TABLE(Tumble (TABLE shop.orders))"))
        #expect(!FlinkScript.hasWindow("SELECT session, shop(1) FROM shop.orders"))
    }

    @Test("a key stays a name, and a comment does not swallow the end of the query")
    func quoting() {
        var script = FlinkScript(FlinkSettings(user: "shop.sums", clientConfig: [:]), registryURL: nil)
        script.run(
            "SELECT 1 -- one", into: .init(topic: "shop.out", database: "shop", name: "out"), key: ["a`\u{301}b"])
        #expect(script.text.contains("PRIMARY KEY (`a``\u{301}b`)"))
        #expect(script.text.hasSuffix(") AS\nSELECT 1 -- one\n;\n"))
    }
}
