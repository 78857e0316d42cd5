// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordSearch
import ResultRows
import Testing
import Text

struct ResultCSVTests {
    private func lines(_ printed: String, _ types: [String], mixed: ResultCSV.MixedColumns = .init()) throws -> String {
        var scanner = RowScanner(types: types)
        #expect(try scanner.scan(SharedBytes(printed)))
        return String(decoding: try ResultCSV(types: types, mixed: mixed).lines(of: scanner.take()), as: UTF8.self)
    }

    @Test(
        "a text gets an apostrophe if a spreadsheet or a program would read it as something else",
        arguments: [
            "=1+1", " @a", "＝1", "'tis", "01067", "1e5", "5 PM", "3 September 2027", "2027-02-30", "TRUE", "false",
            "5 €",
            "[1]", "{} ",
        ])
    func marked(text: String) throws {
        #expect(try lines(JSONValue.array([.string(text)]).text, ["VARCHAR"]) == "\"'\(text)\"\r\n")
    }

    @Test(
        "other texts stay as they are",
        arguments: [
            "Rome", "Zürich", "東京 1", "1é", "2027-02-28", "2027-02-28T10:00:00Z", "5 septembers", "may", "truer", "[1",
            "1 aaaaaaaaaaaaaaaamay",
        ])
    func plain(text: String) throws {
        #expect(try lines(JSONValue.array([.string(text)]).text, ["VARCHAR"]) == text + "\r\n")
    }

    @Test("each kind of value has its cell")
    func kinds() throws {
        let printed = #"""
            [null,true,-12345678901,123456789012.5,"","a\"b\n","a ",{"a":["x"]}]
            [-Infinity,false,0,1,"a;b","a\tb"," a",[NaN,-inf,null]]
            """#
        let expected = [
            ",true,-12345678901,'123456789012.5,\"\",\"a\"\"b\n\",\"a \"," + #""{""a"":[""x""]}""#,
            "\"'-Infinity\",false,0,1,\"a;b\",\"a\tb\",\" a\"," + #""[""NaN"",""-inf"",null]""#, "",
        ]
        #expect(try lines(printed, Array(repeating: "JSON", count: 8)) == expected.joined(separator: "\r\n"))
    }

    @Test("a mixed column has its numbers bare, and its texts in quotation marks")
    func mixed() throws {
        let mixed = ResultCSV.MixedColumns(positions: [0, 2], names: ["m"], kinds: [.numbers])
        let types = ["VARCHAR", "VARCHAR", "STRUCT(m VARCHAR, t VARCHAR)"]
        let found = try lines(#"["1.50","1.50",{"m":"7","t":"7"}] ["n/a","n/a",null]"#, types, mixed: mixed)
        #expect(found == #"1.50,"'1.50","{""m"":7,""t"":""7""}"\#r\#n"n/a",n/a,\#r\#n"#)
    }
}
