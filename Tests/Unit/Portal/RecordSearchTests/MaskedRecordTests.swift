// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import RecordPrivacy
import RecordSearch
import SchemaRegistry
import Testing
import Text

private func record(_ value: String?, key: String? = nil, headers: [(String, String)] = []) -> Record {
    Record(
        timestamp: Timestamp(1), key: key.map { SharedBytes($0) }, value: value.map { SharedBytes($0) },
        headers: headers.map { RecordHeader(key: SharedBytes($0), value: SharedBytes($1)) })
}

private func viewing<Value>(_ masks: [String], _ work: (MaskedView?) -> Value) -> Value {
    guard !masks.isEmpty else { return work(nil) }
    let mask = TopicMask(fields: masks, scope: SchemaScope(topic: "orders"))
    return RecordMasker().viewing(by: mask, registry: RegistryImage(), isLatest: true, work)
}

private func texts(_ record: Record, _ masks: [String], _ budget: WorkBudget = WorkBudget(.record)) -> RecordTexts {
    viewing(masks) { RecordTexts(record, RecordSchemas(), through: $0, budget) }
}

/// The offsets of the candidates, and those of the records that were not decoded.
private func search(_ records: [Record], _ filter: RecordFilter, _ masks: [String] = []) -> (
    hits: [Int64], undecoded: [Int64]
) {
    var builder = BatchBuilder()
    for record in records { builder.append(record) }
    let batch = builder.build(using: Compressor(), baseOffset: .zero)
    var sieve = RecordSieve(filter: filter, period: Timestamp(0)...Timestamp(1), isBackward: false)
    sieve.hasMasks = !masks.isEmpty
    var progress = RecordSieve.Progress(rest: Offset(0)..<Offset(Int64(records.count)))
    var undecoded: [Int64] = []
    viewing(masks) { view in
        sieve.sift(
            [batch], &progress, through: view, confirms: { _ in true }, isEnough: { _ in false },
            undecoded: { undecoded.append($2.rawValue) })
    }
    return (progress.hits.map(\.offset.rawValue), undecoded)
}

@Suite("Records under masks")
struct MaskedRecordTests {
    private func shown(_ text: String, masking entries: String...) -> String? {
        texts(record(text), entries).value?.encoded
    }

    private func shown(keys: [String], _ value: String?, masking entries: String...) -> [String?] {
        keys.map { texts(record(value, key: $0), entries).key?.encoded }
    }

    @Test(
        "a name or path hides its field, however either is spelled",
        arguments: [
            ("straße", #"{"stra_e":"S","stra_u00dfe":"S","strasse":"P"}"#), ("氏名", #"{"__":"S","id":"P"}"#),
            ("card_number", #"{"card_u005fnumber":"S","card":"P"}"#), ("*名", #"{"氏名":"S","id":"P"}"#),
            ("email", #"{"Email":"S","id":"P"}"#), ("cardNumber", #"{"card_number":"S","card":"P"}"#),
            (" E-Mail ", #"[{"to":{"email":["S"]}}]"#), ("email, phone", #"{"email":"S","phone":"S","id":"P"}"#),
            ("email;phone\nfax", #"{"email":"S","phone":"S","fax":"S"}"#), ("first name", #"{"firstName":"S"}"#),
            ("customer.phone", #"{"customer":{"phone":"S","id":"P"},"shop":{"phone":"P"},"phone":"P"}"#),
            ("customer.phone", #"{"after":{"customer":{"shop.Person":{"phone":{"string":"S"}}}}}"#),
            ("customer.phone", #"{"customer.phone":"S","customer_phone":"S"}"#), ("phone", #"{"customer.phone":"S"}"#),
            ("$.items[*].price", #"{"items":[{"price":"S"}],"price":"P"}"#), ("/items/0/a", #"{"items":[{"a":"S"}]}"#),
            ("customer.*", #"{"customer":{"a":"S"},"id":"P"}"#), ("*mail*", #"{"workEmails":"S","mai":"P"}"#),
            ("email", #"{"payload":"{\"email\":\"S\",\"id\":\"P\"}"}"#), ("email", #"{"cut":"{\"email\":\"S"}"#),
            ("email", #"{"email":"S","id":"P","email":"S","n":NaN}"#),
            ("@", #"{"@":"S","_":"P"}"#), ("email", "\u{feff}" + #"{"email":"S","id":"P"}"#),
        ])
    func hiding(entry: String, record: String) throws {
        let text = try #require(shown(record, masking: entry))
        #expect(!text.contains("S"))
        #expect(text.ranges(of: "P").count == record.ranges(of: "P").count)
    }

    @Test(
        "text in which no field can be located is hidden",
        arguments: ["ann@example.com", "email=S", #"{"email":"S""#, #""S""#, #"["S"]"#])
    func unreadable(text: String) {
        #expect(shown(text, masking: "email")?.filter { !#"[""]"#.contains($0) } == "•••")
        #expect(shown(text) == text)
    }

    @Test("a key follows the rule of values, and a number is hidden if a masked field has it")
    func keys() {
        let keys = shown(keys: [#"{"Card":1}"#, "7", "4711", "ann"], #"{"card":"4711","id":7}"#, masking: "card")
        #expect(keys == [#"{"Card":"•••"}"#, "7", #""•••""#, "•••"])
    }

    @Test("a key that is text is shown if a visible field of the value repeats it")
    func repeatedKeys() {
        let keys = shown(keys: ["ann", #""ann""#, "a@b", #""a@b""#], #"{"id":"ann","email":"a@b"}"#, masking: "email")
        #expect(keys == ["ann", #""ann""#, "•••", #""•••""#])
    }

    @Test("a key that is a word with a number is shown if the masked fields hold something else")
    func numberedKeys() {
        let value = #"{"name":"Ann","email":"lee7@example.com","card":"41 11"}"#
        let keys = shown(
            keys: ["order-7", "ann-7", "Lee_7", "card:4111", "order-7a"], value, masking: "name, email, card")
        #expect(keys == ["order-7", "•••", "•••", "•••", "•••"])
        #expect(shown(keys: ["order-7"], nil, masking: "card") == ["•••"])
        #expect(shown(keys: ["caller-5551234"], #"{"card":"+1 555 1234"}"#, masking: "card") == ["•••"])
    }

    @Test("a search masks a record as a page does, also if one byte of it is lost or changed")
    func searching() {
        let text =
            #"{"a": [1, -0.5, {"card": "4711"}, {}], "b": {"card": {"x": [10, true]}, "y": "ö"}, "z": null, "aa": "ann"} "#
        var values = [text, #"{"t":[{"key":"card","value":"4711"}]}"#, #"{"t":"eyJjYXJkIjoxfQ=="}"#].map {
            Array($0.utf8)
        }
        for index in values[0].indices {
            for replacement in ["", "0", "\"", "\\", ",", " "] {
                var value = values[0]
                value.replaceSubrange(index...index, with: replacement.utf8)
                values.append(value)
            }
        }
        viewing(["card"]) { view in
            for value in values {
                for key in ["ann", "10", "o-4711"] {
                    let sent = Record(timestamp: Timestamp(1), key: SharedBytes(key), value: SharedBytes(value))
                    let both = [view?.remainder(of: sent, WorkBudget()), view?.remainder(toSearch: sent, WorkBudget())]
                        .map { $0?.record }
                    let documents = both.map { try? JSONValue(parsing: $0?.value?.array ?? []) }
                    #expect((both[0] == nil) == (both[1] == nil))
                    #expect(both[0]?.key == both[1]?.key && documents[0] == documents[1])
                }
            }
        }
    }

    @Test("a value that is a bare number is hidden")
    func bareNumber() { #expect(shown("4111", masking: "card") == #""•••""#) }

    @Test("a header is a field")
    func headers() {
        let sent = record("{}", headers: [("E-Mail", "S"), ("user", #"{"email":"S"}"#), ("trace", "abc")])
        #expect(texts(sent, ["email"]).headers.map(\.value) == ["•••", #"{"email":"•••"}"#, "abc"])
    }

    @Test("a field is marked under every name that its schema gives it")
    func synonyms() {
        let marked = viewing(["email"]) { $0?.marked(["m": ""], synonyms: ["m": ["email"]], WorkBudget()) }
        #expect(marked == ["m": "•••"])
    }

    @Test("no masked value is shown, at whichever step the budget runs out")
    func exhausted() {
        let sent = record(#"{"a":[1,"{\"card\":4711}"],"card":4711,"z":"end"}"#, key: "order-4711")
        var refusalCount = 0
        for count in 0..<300 {
            let budget = WorkBudget(WorkLimits(stepCountMax: count, byteCountMax: .max))
            let shown = texts(sent, ["card"], budget)
            #expect(shown.key?.encoded.contains("4711") == false && shown.value?.encoded.contains("4711") == false)
            if budget.refusal != nil { refusalCount += 1 }
        }
        #expect((10..<300).contains(refusalCount))
    }

    @Test("a guess at a masked value makes no candidate, and changes no warning", arguments: ["4711", "4712", "null"])
    func guesses(guess: String) {
        let records = [record(#"{"card":"4711","n":1}"#, key: "4711", headers: [("h", "4711")]), record("card 4711")]
        var filters = [RecordFilter(key: guess), RecordFilter(header: "h=\(guess)")]
        filters += ["=", "!="].map { RecordFilter(field: "card\($0)\(guess)") }
        if guess != "null" { filters.append(RecordFilter(text: guess)) }
        for filter in filters {
            let found = search(records, filter, ["card"])
            #expect(found.hits.isEmpty && found.undecoded == [1])
        }
        #expect(search(records, RecordFilter(field: "n=1"), ["card"]).hits == [0])
    }
}

@Suite("Change events in tables and conditions")
struct RowChangeTests {
    private static let old = #"{"id":1,"name":"Ann","city":"Rome"}"#
    private static let new = #"{"id":1,"name":"Anne","city":"Oslo"}"#
    private let events = [("c", "null", old), ("u", old, new), ("d", new, "null")].map {
        record(
            #"{"before":\#($1),"after":\#($2),"source":{"version":"3","connector":"pg","name":"shop"},"op":"\#($0)"}"#)
    }

    @Test(
        "a name is a column of the row, and a path starts at the envelope",
        arguments: [
            ("city=Rome", [0, 1]), ("city != Rome", [1, 2]), ("after.city=Rome", [0]), ("name=shop", []),
            ("source.name=shop", [0, 1, 2]), ("op=d", [2]), ("_operation=delete", [2]), ("_changed=city", [1]),
        ] as [(String, [Int64])])
    func conditions(condition: String, hits: [Int64]) {
        #expect(search(events, RecordFilter(field: condition)).hits == hits)
    }

    @Test("nothing tells whether a masked column has changed")
    func masked() throws {
        let value = try #require(texts(events[1], ["name"]).value?.encoded)
        let fields = try #require(RecordFields(of: value, WorkBudget()))
        #expect(fields.all.map(\.text) == ["update", #"["city"]"#, "1", "•••", "Oslo"])
        #expect(fields.change?.columns?.map(\.before.text) == ["Rome"])
        #expect(search(events, RecordFilter(field: "_changed=name"), ["name"]).hits.isEmpty)
    }
}
