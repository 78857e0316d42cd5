// SPDX-License-Identifier: Apache-2.0

import Testing
import Text
import TextFiles

@Suite("lists of subjects")
struct SubjectListTests {
    private func refusal(_ text: String, _ options: SubjectList.Options = .init()) -> SubjectList.Refusal? {
        #expect(throws: SubjectList.Refusal.self, "\(text)") { try SubjectList(text, options) }
    }

    @Test(
        "a list has the same keys however it was saved",
        arguments: [
            "004711\n004712", "\u{feff}004711\r\n\r\n 004712 \r\n", "004711\r004712\r", "\"004711\"\n\"004712\"",
            "004711;\n;\n004712;", "\t004711\n\t004712", "sep=|\n004711|\n004712|", "Customer ID\n004711\n004712",
            "customerId,\n004711,\n004712,", "=\"004711\"\n\"=\"\"004712\"\"\"", "004711\n004712\n004711",
            "004711\u{a0}\n004712", "```csv\n004711\n004712\n```", "Week 12\n\nid\n004711\n004712",
        ])
    func saved(text: String) throws { #expect(try SubjectList(text).subjects == ["004711", "004712"]) }

    @Test("UTF-16 is read, and a code page or a workbook is named")
    func encodings() throws {
        let utf16: [UInt8] = [0xff, 0xfe] + "Jörg\r\nann".utf16.flatMap { [UInt8($0), 0] }
        #expect(try SubjectList(saved: utf16).subjects == ["Jörg", "ann"])
        for (bytes, cause) in [([0x4a, 0xf6, 0x72], "UTF-8"), ([0x50, 0x4b, 3, 4, 0], "workbook")]
            as [([UInt8], String)]
        {
            #expect(
                #expect(throws: SubjectList.Refusal.self) { try SubjectList(saved: bytes) }?.problem.contains(cause)
                    == true)
        }
    }

    @Test("one of several columns is taken only when it is named, and no row may lack its key")
    func columns() throws {
        let table = "Requests of week 12;\n\nName;Card\n\"Lee;\nAnn\";0042\nBob;0043\n"
        #expect(refusal(table)?.wayOut == .column)
        let list = try SubjectList(table, .init(column: "card"))
        #expect(list.subjects == ["0042", "0043"] && list.lines == [4, 6])
        #expect(try SubjectList("Ann,c-1\nBob,c-2", .init(column: "2")).subjects == ["c-1", "c-2"])
        #expect(refusal(table + "Eve;", .init(column: "Card"))?.problem == "line 7 has nothing in that column")
        #expect(refusal(table, .init(column: "id"))?.problem.contains("title") == true)
    }

    @Test(
        "a row that does not fit its header is refused with its line, also as verbatim",
        arguments: [
            ("name,ticket,customer\nExample, Inc.,10115,20001", "customer", "line 2 has 4 cells, but line 1 has 3"),
            ("name,ticket,customer,note\nExample, Inc.,10115,20001,", "customer", "line 2 has 5 cells"),
            ("name,ticket,customer,\nExample, Inc.,10115,20001", "customer", "line 2 has a cell behind the last title"),
            ("name;customer;ticket\nAnn;20001;7\n20002;10116", "customer", "line 3 has 2 cells"),
            ("Sample,10116,20002\nExample, Inc.,10115,20001", "3", "line 2 has 4 cells"),
            ("ticket,customer\n1,2\ncustomer,ticket\n3,4", "customer", "line 3 has the titles in another order"),
        ])
    func shiftedRow(table: String, column: String, problem: String) throws {
        for isVerbatim in [false, true] {
            let refusal = try #require(self.refusal(table, .init(isVerbatim: isVerbatim, column: column)))
            #expect(refusal.problem.hasPrefix(problem) && refusal.wayOut == nil)
        }
    }

    @Test(
        "a row of sums and the footer of a query are questioned",
        arguments: ["id,name\n1001,Ann\n2003,Total", "name;id\nAnn;1001\nErgebnis;1", "id\n1001\n(1 row)"])
    func sums(table: String) throws {
        let refusal = try #require(self.refusal(table, .init(column: "id")))
        #expect(refusal.problem.hasPrefix("line 3 ") && refusal.wayOut == .verbatim)
        #expect(try SubjectList("id,total\n1001,5", .init(column: "id")).subjects == ["1001"])
    }

    @Test("rows between two stray quotation marks get a note")
    func swallowedRows() throws {
        let list = try SubjectList("id,n\n1001,\"Bud\n1002,x\n1003,Lee\"", .init(column: "id"))
        #expect(list.notes.contains { $0.hasPrefix("line 2 has a quoted cell") })
    }

    @Test("a quotation mark behind a no-break space does not become a part of a key")
    func quoteBehindSpace() {
        #expect(refusal("n,id\nAnn,\u{a0}\"c-1\"", .init(column: "id"))?.problem.contains("quotation") == true)
    }

    @Test("a separator inside quotation marks is a part of its cell")
    func quotedSeparator() throws {
        let table = "name,ticket,customer\n\"Example, Inc.\",10115,20001"
        #expect(try SubjectList(table, .init(column: "customer")).subjects == ["20001"])
    }

    @Test(
        "a mangled key is refused with its line and cause, but never quoted, and passes as verbatim",
        arguments: [
            ("4.00638E+12", "exponent"), ("4E+12", "exponent"), ("\"4,00638E+12\"", "exponent"), ("4711.0", "decimal"),
            ("\"4,711\"", "thousands"), ("1.234.567", "thousands"), ("ann\u{200b}@x.org", "U+200B"),
            ("\u{202a}4711\u{202c}", "U+202A"), ("J\u{fffd}rg", "U+FFFD"), ("3-Mar", "date"), ("01/02/2024", "date"),
            ("2024-02-01", "date"), ("'004711", "apostrophe"), ("#N/A", "error"), ("ann bob", "blank"),
            ("\"ann", "quotation"), ("Total", "sum"), ("NULL", "missing value"), ("\\N", "missing value"),
            ("------", "neither"), ("[", "neither"), ("<a@example.org>", "mail program"), ("1001|a", "bars"),
        ])
    func mangled(key: String, cause: String) throws {
        let refusal = try #require(self.refusal("c-1\n\(key)"))
        #expect(refusal.problem.hasPrefix("line 2 ") && refusal.problem.contains(cause) && !"\(refusal)".contains(key))
        #expect(try SubjectList("c-1\n\(key)", .init(isVerbatim: true)).subjects == ["c-1", key])
    }

    @Test(
        "ordinary keys are not questioned",
        arguments: [
            "12e45", "192.168.100.200", "auth0|4711", "o'neil@example.com", "123-45-6789", "+4915112345678", "-5",
            "3fa85f64-5717-4562-b3fc-2c963f66afa6", "山田",
        ])
    func ordinary(key: String) throws {
        let list = try SubjectList("c-1\n\(key)")
        #expect(list.subjects == ["c-1", key] && list.notes.isEmpty)
    }

    @Test("mixed lengths get a warning, and an unknown title and rounded cards a refusal")
    func wholeList() throws {
        #expect(try SubjectList("4711\n104713").notes.first?.contains("leading zeros") == true)
        #expect(try SubjectList("004711\n13").notes.isEmpty)
        #expect(refusal("Kundennummer\nc-1\nc-2")?.problem.contains("may be a title") == true)
        #expect(refusal("4006381333931110\n4006381333931120")?.problem.contains("15th digit") == true)
        #expect(refusal("id\n;\n")?.problem == "the list has no subject")
        #expect(refusal((0...10_000).map { "c-\($0)" }.joined(separator: "\n"))?.problem.contains("10001") == true)
    }
}
