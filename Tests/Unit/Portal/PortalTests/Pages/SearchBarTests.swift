// SPDX-License-Identifier: Apache-2.0

import PortalWeb
import Primitives
import RecordSearch
import Testing

@Suite("The search bar of the Records page")
struct SearchBarTests {
    typealias Filters = [SearchTerms.Name: String]

    /// It is 2027-12-31, 12:00 UTC.
    private var bar: SearchBar { SearchBar(at: Timestamp(1_830_254_400_000)) }

    private static let comparisons: [(String, String)] = [
        ("cents < -1000", "cents < -1000"), ("cents<-1000", "cents < -1000"), ("cents:>5", "cents > 5"),
        ("store:Frome", "store = Frome"), ("store = “New York”", "store = “New York”"), ("cents ≥ 5", "cents ≥ 5"),
        ("a=1 b=2", "a = 1 and b = 2"), ("a=1 AND b=2 Or c=3", "a = 1 and b = 2 or c = 3"),
        ("a=1 || b=2", "a = 1 or b = 2"), ("tip IS NOT NULL", "tip is not null"), ("has:tip", "tip != null"),
        (#""store": "Frome","#, #""store" = "Frome""#), (#""cents": 5,"#, #""cents" = 5"#),
        ("at > 2027-01-31 14:30", "at > 2027-01-31 14:30"), ("at < 2 hours ago", "at < 2 hours ago"),
        (#"to={"city": "a b"}"#, #"to = {"city": "a b"}"#), (#""key" = 5"#, #""key" = 5"#),
        ("items[0].sku=7", "items[0].sku = 7"), ("from = Rome", "from = Rome"), ("field:refund", "refund"),
        ("NOT store:Rome", "store != Rome"), ("-store:“New York”", "store != “New York”"), ("!a!=1", "a = 1"),
        ("a=1 and not has:tip", "a = 1 and tip = null"), ("not tip is null", "tip is not null"),
        ("cents between 10 and 50", "cents >= 10 and cents <= 50"), (#"store:"Ro*""#, #"store = "Ro*""#),
    ]

    @Test("a comparison becomes a condition that the search understands", arguments: comparisons)
    func comparison(typed: String, condition: String) throws {
        #expect(try bar.read(typed) == SearchTerms([.field: condition]))
        #expect(RecordFilter(field: condition) { _, _ in Timestamp(0) }.flaw == nil)
    }

    private static let others: [(String, Filters)] = [
        ("", [:]), ("key:Bexley", [.key: "Bexley"]), ("KEY: ‘a b’", [.key: "a b"]), ("key=urn:a", [.key: "urn:a"]),
        (#"key:" a""#, [.key: #"" a""#]), (#"key:{"id": 1}"#, [.key: #"{"id": 1}"#]),
        ("header:till=4", [.header: "till=4"]), ("Header:till = “a b”", [.header: "till=a b"]),
        ("header:trace kettle", [.header: "trace", .contains: "kettle"]),
        ("partition:3 offset>=1,200", [.partition: "3", .offset: "1,200"]), ("order:oldest", [.order: "oldest"]),
        ("Last 15 Minutes", [.from: "15 Minutes", .order: "newest"]), ("2h", [.from: "2h", .order: "newest"]),
        ("past hour", [.from: "1 hour", .order: "newest"]), ("2h ago", [.from: "2h ago"]),
        ("yesterday", [.from: "yesterday", .to: "yesterday", .order: "newest"]),
        ("2027-01-31 14:30", [.from: "2027-01-31 14:30"]),
        ("9:45..11:00", [.from: "2027-12-31 09:45", .to: "2027-12-31 11:00"]),
        ("since:2027-01-31 14:30 until:now", [.from: "2027-01-31 14:30", .to: "now"]),
        ("war and peace", [.contains: "war and peace"]), ("last order", [.contains: "last order"]),
        ("“key:a”", [.contains: "key:a"]), ("it's 20270131", [.contains: "it's 20270131"]),
        ("not found", [.contains: "not found"]), ("-1000", [.contains: "-1000"]),
        ("“NOT store:Rome”", [.contains: "NOT store:Rome"]), ("“a OR b*”", [.contains: "a OR b*"]),
        ("we like tea in Rome", [.contains: "we like tea in Rome"]),
        ("torn between tea and coffee", [.contains: "torn between tea and coffee"]),
        ("4711", [.contains: "4711"]), ("4711d", [.contains: "4711d"]), ("sorry!", [.contains: "sorry!"]),
        ("https://example.com/a", [.contains: "https://example.com/a"]), ("Error: no", [.contains: "Error: no"]),
        (#"{"id": 42, "a"#, [.contains: #"{"id": 42, "a"#]),
        (
            "cents < -1000 and key:Bexley out of stock last 15m",
            [.field: "cents < -1000", .key: "Bexley", .contains: "out of stock", .from: "15m", .order: "newest"]
        ),
    ]

    @Test("keywords, periods and text become their filters, and each can be typed again", arguments: others)
    func filters(typed: String, filters: Filters) throws {
        #expect(try bar.read(typed) == SearchTerms(filters))
        for (name, value) in filters {
            #expect(try bar.read(bar.text(for: name, value)) == SearchTerms([name: value]))
        }
    }

    @Test(
        "a text that is not understood is refused with its cause",
        arguments: [
            ("cents >", "'cents >' has no value"), ("key:", "'key:' has no value"), ("> 5", "no field"),
            ("“kettle", "not closed"), (#""""#, "no text"), ("key:a key:b", "one key"), ("a key:b c", "one text"),
            ("key:a or key:b", "only join two comparisons"), ("a=1 and", "Nothing follows"),
            ("NOT Rome", "store != Rome"), ("-Rome", "negated"), ("not cents < 5", "negated"), ("-key:a", "negated"),
            ("store:Ro*", "wildcards"), ("key:B*", "wildcards"), ("store like 'Ro%'", "wildcards"),
            ("store in (Rome, Oslo)", "store = Rome or"), ("store NOT IN(Rome)", "no lists"),
            ("Rome OR Oslo", "cannot join words"), ("cents:[10 TO 50]", "cents >= 10"),
            ("offset between 1 and 5", "no range"), ("cents not between 1 and 5", "negated"),
            ("(a=1 or b=2)", "parentheses"), ("offset < 5", "cannot be compared with '<'"),
            ("header:tries>5", "A header cannot be compared"), (String(repeating: "a", count: 4_001), "4000 bytes"),
        ])
    func refusals(typed: String, cause: String) {
        let refusal = #expect(throws: SearchBar.Refusal.self) { try bar.read(typed) }
        #expect(refusal?.message.contains(cause) == true, "\(refusal?.message ?? "")")
    }

    @Test("a new comparison narrows each alternative, and any other filter replaces its like")
    func adding() throws {
        let present = try bar.read("a=1 or b=2 key:x from:2027-01-01 to:2027-01-02")
        let expected: Filters = [
            .field: "a = 1 and c = 3 or b = 2 and c = 3", .key: "y", .from: "1h", .order: "newest",
        ]
        #expect(present.adding(try bar.read("c=3 key:y last 1h")) == SearchTerms(expected))
        #expect(SearchTerms(expected).adding(try bar.read("offset:5"))[.order] == nil)
        #expect(try bar.read("a=1").adding(bar.read("field:tip"))[.field] == "a = 1 and tip != null")
    }

    @Test("comparisons are removed one by one, unless they are alternatives")
    func removing() {
        let terms = SearchTerms([.field: "a>1 && title=war and peace AND c<3"])
        #expect(terms.comparisons == ["a>1", "title=war and peace", "c<3"])
        #expect(terms.removing(comparison: "a>1")[.field] == "title=war and peace and c<3")
        #expect(SearchTerms([.field: "a=1 or b=2"]).comparisons == ["a=1 or b=2"])
    }
}
