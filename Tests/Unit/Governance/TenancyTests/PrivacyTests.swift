// SPDX-License-Identifier: Apache-2.0

import Primitives
import Tenancy
import TestRows
import Testing

@Suite("privacy requests")
struct PrivacyTests {
    private static let day: Int64 = 86_400_000
    private var world: TenancyWorld
    private let officer: Account

    init() throws {
        world = try TenancyWorld()
        var account = try world.account(.stranger)
        account.isPrivacyOfficer = true
        officer = account
    }

    private static func wish(_ action: PrivacyRequest.Action, at time: Int64 = 1_000) -> PrivacyRequest {
        PrivacyRequest("p1", action, subjectCount: 2, in: ["production"], by: "ann", at: Timestamp(time))
    }

    @discardableResult
    private mutating func open(_ action: PrivacyRequest.Action) throws -> PrivacyRequest {
        let officer = officer
        return try world.rows.decide(at: 1_000) {
            try $0.privacy.open(Self.wish(action), subjects: ["canary", "bob"], key: 7, by: officer)
        }
    }

    @discardableResult
    private mutating func add(to request: PrivacyRequest) throws -> PrivacyPlace {
        let place = PrivacyPlace("orders", id: .zero, in: "production", .named, of: request)
        try world.rows.decide { try $0.privacy.add([place]) }
        return try #require(try world.rows.find(PrivacyPlace.self, place.id))
    }

    private func stored() throws -> PrivacyRequest { try #require(try world.rows.find(PrivacyRequest.self, "p1")) }
    private func keepsHashes() throws -> Bool { try world.rows.find(PrivacySubjects.self, "p1") != nil }

    private mutating func finish(_ result: String) throws {
        let request = try stored()
        let outcome = PrivacyRequest.Outcome(
            result: result, foundCount: 1, reportHash: "5e", reportPartCount: 1, at: Timestamp(2_000))
        let verdict = PrivacyVerdict("{}", found: SubjectSet([0]), of: "p1")
        #expect(try world.rows.decide(at: 2_000) { try $0.privacy.finish(request, outcome, verdict) })
    }

    private static func topic(_ name: String, _ set: (inout PrivacyInventory.Topic) -> Void = { _ in })
        -> PrivacyInventory.Topic
    {
        var topic = PrivacyInventory.Topic(name, id: .zero)
        set(&topic)
        return topic
    }

    @Test(
        "a request is due on the same day of the next month, or on its last",
        // From 15 January, 31 January and 31 December 1970.
        arguments: [(14, 45), (30, 58), (364, 395)] as [(Int64, Int64)])
    func deadline(made: Int64, due: Int64) {
        #expect(Self.wish(.find, at: made * Self.day + 5).dueAt == Timestamp(due * Self.day + 5))
    }

    @Test("only privacy officers and the platform's administrators make one", arguments: TenancyWorld.Person.allCases)
    mutating func roles(person: TenancyWorld.Person) throws {
        let account = try world.account(person)
        let made = try? world.rows.decide {
            try $0.privacy.open(Self.wish(.find), subjects: ["a", "b"], key: 7, by: account)
        }
        #expect((made != nil) == (person == .platformAdmin))
    }

    @Test("a group of the provider gives the role and takes it, but not one that an administrator has given")
    mutating func groups() throws {
        let (rules, admin) = (SignInRules(privacyGroups: ["Legal"]), try world.account(.platformAdmin))
        var account = try world.account(.viewer)
        func signIn(_ groups: [String]) throws -> Bool {
            account = try world.rows.decide { [account] in try $0.members.setGroups(groups, of: account, by: rules) }
            return account.handlesPrivacy
        }
        #expect(try [signIn(["legal"]), signIn([])] == [true, false])
        account = try world.rows.decide { [account] in
            try $0.accounts.edit(
                account.email, isDisabled: nil, isPlatformAdmin: nil, isPrivacyOfficer: true, by: admin)
        }
        #expect(try [signIn(["legal"]), signIn([])] == [true, true] && !account.isPlatformAdmin)
    }

    @Test("a reference that names a subject is refused without being quoted")
    mutating func reference() throws {
        var wish = Self.wish(.erase)
        wish.reference = "for canary"
        let officer = officer
        let refusal = #expect(throws: TenancyRefusal.self) {
            try world.rows.decide { try $0.privacy.open(wish, subjects: ["canary", "bob"], key: 7, by: officer) }
        }
        #expect(!String(describing: refusal).contains("canary"))
    }

    @Test("originals get orders, and every other topic is searched after them")
    func places() {
        var inventory = PrivacyInventory()
        inventory.topics = [
            Self.topic("orders") { $0.field = "key" },
            Self.topic("letters") { ($0.field, $0.origins, $0.holdsLetters) = ("key", ["orders", "gone"], true) },
            Self.topic("tail") { $0.origins = ["orders"] },
            Self.topic("mirror") { ($0.field, $0.source) = ("key", .reachable) },
            Self.topic("abroad") { ($0.field, $0.source) = ("key", .foreign("far")) },
            Self.topic("orphan") { ($0.field, $0.origins) = ("header:id", ["gone"]) },
            Self.topic("people") { $0.isPersonal = true },
            Self.topic("sums"), Self.topic("sums-tail") { $0.origins = ["sums"] }, Self.topic("weather"),
        ]
        inventory.deleted = [Self.topic("orders") { $0.isPersonal = true }, Self.topic("rain")]
        inventory.derived = ["sums"]
        let places = inventory.places(of: Self.wish(.erase), in: "production")
        let expected = [
            "orders named ordering key", "letters copy waiting key", "tail copy waiting key", "mirror copy waiting key",
            "abroad named ordering key", "orphan named ordering header:id", "people personal waiting -",
            "sums derived waiting -", "sums-tail copy waiting -", "weather everywhere waiting -",
            "orders personal done -", "rain everywhere done -",
        ]
        #expect(places.map { "\($0.topic) \($0.reason) \($0.phase) \($0.field ?? "-")" } == expected)
        #expect(Set(places.map(\.id)).count == places.count)
        #expect(places[1].deletedOrigins == ["gone"] && places[4].foreignSource == "far" && places[10].obstacle != nil)
    }

    @Test("a derived topic is never read by its origin's subject, and is searched also when that is deleted")
    func derivedPlaces() {
        var inventory = PrivacyInventory()
        inventory.topics = [
            Self.topic("orders") { $0.field = "key" },
            Self.topic("sums") { ($0.origins, $0.isDerived) = (["orders"], true) },
            Self.topic("orphan") { ($0.origins, $0.isDerived) = (["gone"], true) },
        ]
        let places = inventory.places(of: Self.wish(.erase), in: "production")
        #expect(places.map(\.field) == ["key", nil, nil] && places.map(\.phase) == [.ordering, .waiting, .waiting])
    }

    @Test("a copy gets its own order if records remain or no order has reached it, unless that would erase others")
    func ownOrder() {
        func phase(_ set: (inout PrivacyPlace) -> Void) -> PrivacyPlace.Phase {
            var place = PrivacyPlace("copy", id: .zero, in: "production", .copy, of: Self.wish(.erase))
            (place.isOrderable, place.isReached) = (true, true)
            set(&place)
            place.endScan(of: .erase, at: Timestamp(0))
            return place.phase
        }
        #expect(phase { _ in } == .done)
        #expect(phase { $0.isReached = false } == .ordering)
        #expect(phase { $0.found = SubjectSet([0]) } == .ordering)
        #expect(phase { ($0.found, $0.orderHash) = (SubjectSet([0]), "5e") } == .done, "the last scan ends it")
        #expect(phase { ($0.found, $0.hasForeignLetters) = (SubjectSet([0]), true) } == .done)
    }

    @Test("of two portals that take the same step, one counts")
    mutating func steps() throws {
        let place = try add(to: try open(.find))
        var next = place
        next.readCount = 10
        let counted = try (0..<2).map { _ in try world.rows.decide { try $0.privacy.advance(place, to: next) } }
        try world.rows.decide { try $0.privacy.add([place]) }
        #expect(try counted == [true, false] && world.rows.find(PrivacyPlace.self, place.id)?.readCount == 10)
    }

    @Test("a repeated request remembers whom it has erased, and drops its hashes when it is certified")
    mutating func repeating() throws {
        let officer = officer
        let place = try add(to: try open(.erase))
        var certificate = ErasureCertificate(id: "production/o", text: "", limits: [])
        certificate.reached = ["", "far"].map { .init("orders", inCluster: $0, found: SubjectSet([1])) }
        try world.rows.decide { try $0.privacy.take(certificate, hash: "5e", for: place) { "cluster \($0)" } }
        #expect(try world.rows.find(PrivacyPlace.self, place.id)?.phase == .waiting, "a scan follows the order")
        try finish("unknown")
        #expect(try stored().state == .incomplete && !stored().isCertified && keepsHashes())

        let again = try world.rows.decide { try $0.privacy.repeat("p1", in: ["production"], by: officer) }
        try add(to: again)
        let places = try world.rows.all(PrivacyPlace.self, where: "request", is: "p1")
        #expect(places.map(\.environment) == ["cluster far", "production"] && places.map(\.attempt) == [1, 2])
        #expect(places.allSatisfy { $0.erased == SubjectSet([1]) } && places[1].orderHash == nil)
        try finish("passed")
        #expect(try stored().isCertified && !keepsHashes())
    }

    @Test("an export keeps its hashes and positions for a week")
    mutating func export() throws {
        let place = PrivacyPlace("orders", id: .zero, in: "production", .named, of: try open(.export))
        try world.rows.decide { $0.put(PrivacyFinds([4], in: place, partition: 0)) }
        try finish("passed")
        for (time, isKept) in [(1_999 + 7 * Self.day, true), (2_000 + 7 * Self.day, false)] {
            try world.rows.decide(at: time) { try $0.privacy.forget("p1", atMost: 10) }
            #expect(try keepsHashes() == isKept)
            #expect(try world.rows.all(PrivacyFinds.self, where: "request", is: "p1").isEmpty != isKept)
        }
        #expect(try stored().forgetsAt == nil)
    }

    @Test("officers are reminded a week and a day before the deadline and after it, until the request is closed")
    mutating func reminders() throws {
        let due = try open(.find).dueAt.rawValue
        try finish("unknown")
        var seen: [String] = []
        for days: Int64 in [-8, -7, -2, -1, 0, 89, 90] {
            let time = due + days * Self.day
            try world.rows.decide(at: time) { try $0.privacy.watchDeadline(of: "p1") }
            let notices = try world.rows.notices.list(for: officer, at: Timestamp(time)).filter(\.isCondition)
            seen.append(notices.map { "\($0.type) \(($0.raisedAt.rawValue - due) / Self.day)" }.joined())
            #expect(
                try world.rows.notices.list(for: world.account(.admin), at: Timestamp(time)).allSatisfy {
                    $0.audience != .privacy
                })
        }
        let expected = [
            "", "privacy.due -7", "privacy.due -7", "privacy.due -1", "privacy.overdue 0", "privacy.overdue 0", "",
        ]
        #expect(seen == expected)
        #expect(try stored().state == .closed && !keepsHashes())
    }
}
