// SPDX-License-Identifier: Apache-2.0

import RecordText
import Testing

@Suite("Keys of aggregates")
struct AggregateKeyTests {
    private static let keys: [(groups: [String?], key: String)] = [
        (["Rome", "A1"], "Rome/A1"), (["New York", "A/1"], "New%20York/A%2F1"), (["Köln"], "K%C3%B6ln"),
        (["2027-01-09T10:05:00Z", nil, "", "5%"], "2027-01-09T10:05:00Z/%00//5%25"), ([], "all"),
    ]

    @Test("group values are percent-encoded and joined", arguments: keys)
    func encoding(groups: [String?], key: String) {
        #expect(AggregateKey.bytes(of: groups.map { $0?.utf8 }) == Array(key.utf8))
    }
}
