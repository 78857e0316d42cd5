// SPDX-License-Identifier: Apache-2.0

import Settings
import Tenancy
import Testing

/// The aggregate `stock` reads `sales` and `returns`, and joins `people`.
@Suite("the people in the groups of an aggregate")
struct GroupPrivacyTests {
    private static let topics = ["sales", "returns", "people"]

    private func field(_ name: String, of source: Int = 0) -> LineageField {
        LineageField(source: source, topic: Self.topics[source], path: name.split(separator: ".").map(String.init))
    }

    private func copy(_ fields: LineageField...) -> Grouping.Key { .init(name: "out", sources: fields, copies: fields) }

    private func subjects(_ sales: String, _ returns: String = "", people: String = "") -> [String: Protection] {
        let all = [sales, returns, people].map { Protection(subject: ErasureSubject.read($0) ?? .unnamed) }
        return Dictionary(uniqueKeysWithValues: zip(Self.topics, all))
    }

    private func query(
        _ keys: Grouping.Key..., picks: [Grouping.Pick] = [], joining pair: [LineageField] = [],
        isAnonymous: Bool = false,
        under subjects: [String: Protection]
    ) -> QueryLineage {
        var query = QueryLineage(
            sources: Self.topics.map { .init(topic: $0, schema: "") }, columns: [], keepsKey: false)
        query.equalities = [pair]
        query.grouping = Grouping(inputCount: 2, keys: keys, picks: picks)
        query.grouping?.isAnonymous = isAnonymous
        let places = GroupPrivacy(of: query, under: subjects)?.commonPlaces ?? []
        query.grouping?.subjectPlaces = isAnonymous ? [] : places
        return query
    }

    private func refusal(_ query: QueryLineage, _ subjects: [String: Protection]) -> String {
        GroupPrivacy(of: query, under: subjects)?.refusal ?? ""
    }

    @Test("a key column names people only if it has the subject of every personal input unchanged")
    func inputs() {
        let both = subjects("field:buyer", "key")
        func places(_ key: Grouping.Key, under subjects: [String: Protection]) -> [Int]? {
            query(copy(field("store")), key, under: subjects).grouping?.subjectPlaces
        }
        #expect(places(copy(field("after.Buyer"), field("_key", of: 1)), under: both) == [1])
        #expect(places(copy(field("buyer"), field("maker", of: 1)), under: subjects("field:buyer")) == [1])
        for key in [
            copy(field("buyer"), field("key", of: 1)), copy(field("buyer"), field("seller"), field("_key", of: 1)),
            copy(field("buyer"), field("_key", of: 1), field("id", of: 2)),
            .init(name: "out", sources: [field("buyer"), field("_key", of: 1)], copies: []),
        ] { #expect(places(key, under: both) == [], "\(key)") }
    }

    @Test("a personal lookup has to be joined once, on the column that names the input's people")
    func lookups() {
        let all = subjects("field:buyer", people: "field:id")
        var joined = query(copy(field("buyer")), joining: [field("buyer"), field("id", of: 2)], under: all)
        #expect(joined.grouping?.subjectPlaces == [0] && refusal(joined, all).isEmpty)
        joined.sources[2].isMixed = true
        #expect(GroupPrivacy(of: joined, under: all)?.commonPlaces == [])
        let other = query(copy(field("buyer")), joining: [field("seller"), field("id", of: 2)], under: all)
        #expect(refusal(other, all).contains("Either group by") && refusal(other, all).contains("--anonymous"))
    }

    @Test("an anonymous aggregate keeps no subject, and no text of one personal record")
    func anonymity() {
        let personal = subjects("field:buyer.id")
        func refusal(_ key: String, picking pick: LineageField? = nil, isText: Bool = false) -> String {
            let picks = pick.map { [Grouping.Pick(function: "max", sources: [$0], isText: isText)] } ?? []
            return self.refusal(query(copy(field(key)), picks: picks, isAnonymous: true, under: personal), personal)
        }
        #expect(refusal("buyer.city", picking: field("cents")).isEmpty)
        #expect(refusal("store", picking: field("name", of: 2), isText: true).isEmpty)
        for key in ["buyer.id", "buyer", "data.buyer.id.part", "_value", "_key"] {
            #expect(refusal(key).contains("the column 'out'"), "\(key)")
        }
        #expect(refusal("store", picking: field("buyer.id")).contains("max keeps the erasure subject"))
        #expect(refusal("store", picking: field("note"), isText: true).contains("max keeps a text"))
    }

    @Test("where a record names several people, a group keeps nothing of the others but totals")
    func severalPeople() {
        let two = subjects("field:buyer,seller")
        let spent = query(copy(field("buyer")), under: two)
        #expect(refusal(spent, two).isEmpty)
        #expect(DerivedLineage(of: "stock", in: "", spent).remark(onErasureIn: ["sales"], given: two) != nil)
        #expect(query(copy(field("buyer")), copy(field("seller")), under: two).grouping?.subjectPlaces == [0, 1])
        let name = Grouping.Pick(function: "max", sources: [field("seller_name")], isText: true)
        #expect(refusal(query(copy(field("buyer")), picks: [name], under: two), two).contains("groups of others"))
    }

    @Test("a stamped source counts by the fields in which its own query has put the people")
    func stampedSource() {
        let stamped = subjects("header:myelin.subject")
        var declared = query(copy(field("buyer")), isAnonymous: true, under: stamped)
        declared.grouping?.valueSubjects = ["sales": "field:buyer"]
        #expect(refusal(declared, stamped).contains("is not anonymous"))
        #expect(GroupPrivacy(of: declared, under: stamped)?.commonPlaces == [0])
    }

    @Test("a later subject is a gap until the same groups are declared anonymous, and for good if they have it")
    func laterSubject() {
        let later = subjects("field:buyer")
        func gaps(_ queries: QueryLineage...) -> [String] {
            var lineage = DerivedLineage(of: "stock", in: "", queries[0])
            lineage.queries = queries
            return lineage.untracedSources(among: later, by: DerivedLineage.headerSubject)
        }
        let (byStore, byBuyer) = (query(copy(field("store")), under: [:]), query(copy(field("buyer")), under: [:]))
        let declared = query(copy(field("store")), isAnonymous: true, under: later)
        #expect(gaps(byStore) == ["sales"] && gaps(byStore, declared) == [])
        #expect(gaps(query(copy(field("name")), under: [:]), declared) == ["sales"])
        #expect(gaps(byBuyer, query(copy(field("buyer")), under: later)) == ["sales"])
        #expect(gaps(query(copy(field("email")), under: subjects("field:email"))) == ["sales"])
    }
}
