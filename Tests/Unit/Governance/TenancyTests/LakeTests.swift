// SPDX-License-Identifier: Apache-2.0

import Foundation
import Primitives
import Tenancy
import TestRows
import Testing

@Suite("the switch of tables, their terms, notices and meters, and a person's own access")
struct LakeTests {
    private static let row = "production/pay.orders"
    private var portal: TermsWorld

    init() throws {
        portal = try TermsWorld()
        try portal.review()
    }

    private var entry: LakeEntry { get throws { try #require(try portal.rows.lake.entry(Self.row)) } }

    private func tables() throws -> [String] {
        try portal.rows.all(LakeTable.self, where: "environment", is: "production").map {
            "\($0.fullName) \($0.lagSeconds)"
        }
    }

    private mutating func switchOn(
        _ topic: String = "pay.orders", lag: Int? = nil, name: String? = nil,
        as person: TenancyWorld.Person = .developer
    ) throws {
        try portal.act(as: person) {
            try $0.lake.switchOn(topic, in: "production", lagSeconds: lag, name: name, by: $1)
        }
    }

    private mutating func commit(reading byteCount: Int64 = 0, _ edit: (inout LakeHead) -> Void) throws {
        var head = try entry.head
        edit(&head)
        try portal.act(as: .admin) { draft, _ in try draft.lake.store(head, readByteCount: byteCount) }
    }

    /// An account in no tenant, which the request `own` lets read `pay.sales`.
    private mutating func analyst(_ email: String = "pay.ann@example.com", until end: Int64? = nil) throws -> Account {
        let account = try portal.act(as: .admin) { draft, _ in
            var account = try draft.accounts.register(name: "Ann", email: email, passwordHash: nil, admins: [])
            account.provedAt = draft.now
            draft.put(account)
            return account
        }
        try portal.act(as: .admin) { draft, _ in
            try draft.products.requestAccess(
                id: "own", toProduct: "pay.sales", for: nil, purpose: "SQL", expiresAt: end.map { Timestamp($0) },
                by: account)
        }
        #expect(try !reads(account))
        try portal.act(as: .admin) { try $0.requests.approve("own", reason: nil, by: $1) }
        return account
    }

    /// After the portal has applied the grants.
    private mutating func reads(_ account: Account, _ topic: String = "pay.orders") throws -> Bool {
        for grant in try portal.rows.all(TopicAccess.self, where: "environment", is: "production") {
            try portal.act(as: .admin) { draft, _ in try draft.confirm(grant) }
        }
        return try portal.rows.lake.mayRead(#require(try portal.world.topic(topic)), account, at: Timestamp(portal.now))
    }

    private func notices(of account: Account) throws -> [NoticeType] {
        try portal.rows.notices.list(for: account, at: Timestamp(portal.now)).map(\.type)
    }

    private mutating func keepState(_ isOn: Bool?) throws {
        try portal.act(as: .developer) {
            try $0.lake.set(LakeOptions(current: isOn), of: "pay.orders", in: "production", by: $1)
        }
    }

    @Test("a current state and another topic's table never share a name")
    mutating func currentName() throws {
        try switchOn()
        try keepState(true)
        try keepState(nil)
        #expect(throws: TenancyRefusal.self) { try switchOn("pay.refunds", name: "orders_current") }
        try keepState(false)
        try switchOn("pay.refunds", name: "orders_current")
        #expect(throws: TenancyRefusal.self) { try keepState(true) }
    }

    @Test("a current state is served once it is whole, and is withheld with its table")
    mutating func currentServing() throws {
        try switchOn()
        try keepState(true)
        try commit {
            $0.metadataFile = "history"
            $0.current = LakeCurrent()
            $0.current?.metadataFile = "state"
        }
        #expect(try entry.currentState?.head.metadataFile == nil)
        try commit {
            $0.current?.completeUntil = Timestamp(1)
            $0.custody[owes: .erasure] = true
        }
        let state = try #require(try portal.rows.lake.entry(named: "pay.Orders_Current", in: "production"))
        #expect(state.head.metadataFile == "state")
        #expect(try portal.rows.lake.reasonToWithhold(state, inRegion: nil)?.contains("erasure") == true)
    }

    @Test(
        "every topic's name gives one that all readers take",
        arguments: [
            ("shop.orders", "shop.orders"), ("my-team.Orders.eu-1", "my_team.orders_eu_1"), ("orders", "pay.orders"),
            ("system.2fa", "system_._2fa"), (".hidden", "pay._hidden"), ("shop.", "pay.shop_"),
        ])
    func names(topic: String, table: String) throws {
        var row = try #require(try portal.world.topic("pay.orders"))
        row.name = topic
        let (namespace, name) = LakeName.standard(for: row)
        #expect("\(namespace).\(name)" == table)
    }

    @Test("a name that is taken is refused with a free one, which a product's switch takes by itself")
    mutating func collision() throws {
        try switchOn("pay.refunds", name: "Pay.Orders")
        let message = "has to be given, because the table 'pay.orders' is that of topic 'pay.refunds'"
        #expect(throws: TenancyRefusal.invalid(field: "name", message, validValue: "orders_2")) { try switchOn() }
        #expect(throws: TenancyRefusal.self) { try switchOn(name: "a-b") }
        try portal.attempt(.setTables(product: "pay.sales", lagSeconds: 30))
        #expect(try tables() == ["pay.orders_2 30", "pay.orders 60"])
    }

    @Test("neither a table nor a current state takes the name by which SQL knows another topic")
    mutating func namesOfTopics() throws {
        try portal.act(as: .admin) { draft, _ in
            for name in ["pay.Orders", "pay.orders-current"] {
                var topic = try #require(try draft.find(OwnedTopic.self, Self.row))
                (topic.name, topic.createdAt) = (name, topic.createdAt.advanced(byMilliseconds: 1))
                draft.put(topic)
            }
        }
        let message = "has to be given, because SQL knows the earlier topic 'pay.orders' as 'pay.orders'"
        #expect(throws: TenancyRefusal.invalid(field: "name", message, validValue: "orders_2")) {
            try switchOn("pay.Orders")
        }
        try switchOn()
        #expect(throws: TenancyRefusal.self) { try keepState(true) }
        try switchOn("pay.orders-current", name: "other")
        try keepState(true)
    }

    @Test("a table gets the name of another topic's state only if a person chooses it", arguments: ["pay", "web"])
    mutating func namesOfStates(owner: String) throws {
        try portal.act(as: .admin) { draft, _ in
            var base = try #require(try draft.find(OwnedTopic.self, Self.row))
            var topic = base
            (base.tenant, topic.name) = (owner, "pay.orders-current")
            draft.put(base)
            draft.put(topic)
        }
        let message = "has to be given, because SQL knows the current state of 'pay.orders' as 'pay.orders_current'"
        #expect(throws: TenancyRefusal.invalid(field: "name", message, validValue: "orders_current_2")) {
            try switchOn("pay.orders-current")
        }
        try portal.act(as: .admin) { draft, _ in
            let topic = try #require(try draft.find(OwnedTopic.self, "production/pay.orders-current"))
            try draft.lake.keepCurrentState(of: topic, try #require(topic.topicID), by: "")
        }
        #expect(try tables() == ["pay.orders_current_2 60"])
        try portal.act(as: .admin) { try $0.lake.switchOff("pay.orders-current", in: "production", by: $1) }
        try switchOn("pay.orders-current", name: "orders_current")
        #expect(try tables() == ["pay.orders_current 60"])
    }

    @Test("a developer switches on, an administrator off, and the folder stays known until a worker deletes it")
    mutating func roles() throws {
        #expect(throws: TenancyRefusal.self) { try switchOn(as: .viewer) }
        #expect(throws: TenancyRefusal.self) { try switchOn(lag: 0) }
        try switchOn()
        let first = try entry.head
        #expect(throws: TenancyRefusal.self) {
            try portal.act(as: .developer) { try $0.lake.switchOff("pay.orders", in: "production", by: $1) }
        }
        try portal.act(as: .admin) { try $0.lake.switchOff("pay.orders", in: "production", by: $1) }
        try switchOn()
        #expect(try entry.head.folder != first.folder && portal.rows.find(LakeHead.self, first.id)?.state == .dropped)
    }

    @Test("a product's switch covers later topics, and bounds their lag")
    mutating func laterTopics() throws {
        try portal.attempt(.setTables(product: "pay.sales", lagSeconds: 30))
        try portal.world.setTopics(["orders", "refunds"])
        try switchOn(lag: 5)
        #expect(throws: TenancyRefusal.self) { try switchOn("pay.refunds", lag: 31) }
        #expect(throws: TenancyRefusal.self) {
            try portal.attempt(.setTable(topic: "pay.refunds", lagSeconds: nil), as: .admin)
        }
        try portal.attempt(.setTables(product: "pay.sales", lagSeconds: 20))
        #expect(try tables() == ["pay.orders 5", "pay.refunds 20"])
    }

    @Test("a higher lag and a deletion wait for the notice period", arguments: [nil, 61 as Int?], [false, true])
    mutating func notice(lag: Int?, isOfProduct: Bool) throws {
        #expect(try portal.terms().value(of: .table, of: "pay.orders") == nil)
        #expect(try portal.attempt(.setTables(product: "pay.sales", lagSeconds: 60)) == nil)
        let person = try analyst()
        let action: TermsAction =
            isOfProduct
            ? .setTables(product: "pay.sales", lagSeconds: lag) : .setTable(topic: "pay.orders", lagSeconds: lag)
        let change = try #require(try portal.attempt(action, as: .admin))
        try portal.act(as: .admin) { try $0.terms.announce(change.id, of: "pay.sales", reason: nil, by: $1) }
        #expect(try tables() == ["pay.orders 60"] && notices(of: person).contains(.termsAnnounced))
        portal.now += 14 * TermsWorld.day
        try portal.work()
        #expect(try tables() == (lag == nil ? [] : ["pay.orders 61"]) && portal.terms().version == 3)
        #expect(try portal.history().first?.remark == "It was announced." && notices(of: person) == [.termsChanged])
    }

    @Test("a shorter retention takes an administrator and the notice period, and a longer one neither")
    mutating func retention() throws {
        try portal.attempt(.setTables(product: "pay.sales", lagSeconds: 60))
        _ = try analyst()
        var head = try entry.head
        head.recordCount = 1
        try portal.act(as: .admin) { draft, _ in _ = try draft.lake.store(head) }
        let action = TermsAction.setTableRetention(topic: "pay.orders", days: 7)
        #expect(throws: TenancyRefusal.self) { try portal.attempt(action, as: .developer) }
        let change = try #require(try portal.attempt(action, as: .admin))
        #expect(change.losses(of: "pay.sales").text == "The table retention of pay.orders goes from forever to 7 days.")
        try portal.act(as: .admin) { try $0.terms.announce(change.id, of: "pay.sales", reason: nil, by: $1) }
        #expect(try entry.table.retentionDays == nil)
        portal.now += 14 * TermsWorld.day
        try portal.work()
        #expect(
            try entry.table.retentionDays == 7 && portal.terms().value(of: .tableRetention, of: "pay.orders") == "7")
        let version = try entry.head.version
        #expect(try portal.attempt(.setTableRetention(topic: "pay.orders", days: 0), as: .developer) == nil)
        #expect(try entry.table.retentionDays == nil && entry.head.version > version)
    }

    @Test(
        "a table takes from the lake only a later retention that keeps more rows",
        arguments: [(30, 1, 30), (0, 1, 0), (3, 1, 7), (30, -1, 7)])
    mutating func recordedRetention(days: Int, laterBy milliseconds: Int, result: Int) throws {
        let time = try setWeekOfRetention().rawValue
        try recover("\(days) 0 \(time + Int64(milliseconds))")
        #expect(try entry.table.retentionDays ?? 0 == result && entry.table.current == nil)
        #expect(try entry.table.retentionSetAt?.rawValue == time + Int64(max(0, milliseconds)))
    }

    @Test("a current state that has kept rows from expiring returns, unless it was switched off since")
    mutating func recordedState() throws {
        let text = "7 1 \(try setWeekOfRetention().rawValue)"
        try recover(text)
        #expect(try entry.table.current == true && RetentionSetting(of: entry.table)?.text == text)
        for options in [LakeOptions(current: false, retentionDays: 0), LakeOptions(retentionDays: 7)] {
            try portal.act(as: .admin) { try $0.lake.set(options, of: "pay.orders", in: "production", by: $1) }
        }
        try recover(text)
        #expect(try entry.table.current == nil)
    }

    @Test(
        "a table keeps rows for the whole days that cover its topic's retention",
        arguments: [
            (0, "delete", 1), (86_400_000, "delete", 1), (86_400_001, "compact,delete", 2), (-1, "delete", 0),
            (1_000, "compact", 0), (Int64.max, "delete", 0),
        ])
    func inheritedDays(milliseconds: Int64, policy: String, days: Int) {
        #expect(LakeRetention.dayCount(ofTopicRetention: milliseconds, cleanupPolicy: policy) == days)
    }

    @Test("a product's table of personal data inherits its retention, until a person chooses one")
    mutating func inheritedRetention() throws {
        try inheritWeekOfRetention()
        try portal.review()
        #expect(
            try entry.table.retentionDays == 7 && portal.terms().value(of: .tableRetention, of: "pay.orders") == nil)
        try portal.act(as: .admin) {
            try $0.lake.set(LakeOptions(retentionDays: 7), of: "pay.orders", in: "production", by: $1)
        }
        #expect(try entry.table.retentionDays == 7 && entry.table.inheritsRetention == nil)
    }

    @Test("a rollback of the portal's rows does not put the topic's retention in place of a longer, chosen one")
    mutating func recordedChoice() throws {
        try inheritWeekOfRetention()
        let time = try #require(try entry.table.retentionSetAt).rawValue
        try recover("7 0 \(time)")
        #expect(try entry.table.inheritsRetention == true)
        try recover("365 0 \(time + 1)")
        #expect(try entry.table.retentionDays == 365 && entry.table.inheritsRetention == nil)
    }

    private mutating func inheritWeekOfRetention() throws {
        var topic = try #require(try portal.rows.find(OwnedTopic.self, Self.row))
        topic.classification = .personal
        try portal.act(as: .admin) { draft, _ in draft.put(topic) }
        try portal.attempt(.setTables(product: "pay.sales", lagSeconds: 60))
        let table = try entry.table
        try #require(table.inheritsRetention == true)
        try portal.act(as: .admin) { draft, _ in try draft.lake.inheritRetention(days: 7, for: table) }
    }

    private mutating func setWeekOfRetention() throws -> Timestamp {
        try portal.attempt(.setTables(product: "pay.sales", lagSeconds: 60))
        try portal.act(as: .admin) {
            try $0.lake.set(LakeOptions(retentionDays: 7), of: "pay.orders", in: "production", by: $1)
        }
        return try #require(try entry.table.retentionSetAt)
    }

    private mutating func recover(_ text: String) throws {
        let recorded = try #require(RetentionSetting(text: text))
        let table = try entry.table
        try portal.act(as: .admin) { draft, _ in _ = try draft.lake.recover(recorded, for: table) }
    }

    @Test("a day expires when its last moment is old enough, and no day before 1971 does")
    func expiredDays() {
        let midnight = Timestamp(20_008 * 86_400_000)
        #expect(LakeRetention(dayCount: 7).expiredDays(at: midnight) == 365..<20_001)
        #expect(LakeRetention(dayCount: 7).expiredDays(at: midnight.advanced(byMilliseconds: -1)) == 365..<20_000)
        #expect(LakeRetention(dayCount: 36_500).expiredDays(at: midnight).isEmpty)
    }

    @Test("a person reads by their own grant, which opens nothing for others, until it expires after a warning")
    mutating func personalAccess() throws {
        let person = try analyst("web.ann@example.com", until: portal.now + 10 * TermsWorld.day)
        try portal.world.setTopics(["orders", "refunds"])
        try portal.act(as: .admin) { try $0.requests.revoke("sales", reason: nil, by: $1) }
        #expect(try reads(person) && reads(person, "pay.refunds") && !reads(portal.world.account(.stranger)))
        #expect(
            try portal.rows.products.readers(of: portal.world.product(), given: [:]).map(\.application) == [
                person.party
            ])
        try portal.work()
        #expect(try notices(of: person).contains(.accessExpiring))
        portal.now += 10 * TermsWorld.day
        #expect(try !reads(person), "before any job has stored the end")
        try portal.work()
        #expect(try !reads(person))
    }

    @Test(
        "a person's access ends with their account, when that is shut out, and when they give it up", arguments: 0...2)
    mutating func leaving(way: Int) throws {
        let person = try analyst()
        try portal.act(as: .platformAdmin) {
            switch way {
            case 0: try $0.accounts.delete(person.email, by: $1)
            case 1: _ = try $0.accounts.edit(person.email, isDisabled: true, isPlatformAdmin: nil, by: $1)
            default: _ = try $0.requests.revoke("own", reason: nil, by: person)
            }
        }
        #expect(try !reads(person) && portal.rows.find(ApprovalRequest.self, "own")?.state == .revoked)
    }

    @Test("a person keeps a topic that leaves its product for another team, which then decides")
    mutating func handover() throws {
        let person = try analyst()
        try portal.world.setTopics(["orders", "refunds"])
        try portal.act(as: .platformAdmin) {
            try $0.topics.adopt("pay.refunds", of: "web", in: "production", description: "", by: $1)
        }
        let carried = try portal.rows.requests.list(for: person).filter { $0.topic == "pay.refunds" }
        #expect(try reads(person, "pay.refunds") && carried.map(\.decider) == ["web"])
    }

    @Test("the owner hears once that a table has stopped, of a gap, and of its recovery")
    mutating func troubles() throws {
        try switchOn()
        let (owner, row) = (try portal.world.account(.viewer), Self.row)
        var heard: [[NoticeType]] = []
        for state in [LakeHead.State.current, .stopped, .stopped, .current] {
            try commit { $0.state = state }
            try portal.act(as: .admin) { draft, _ in try draft.lake.tellOwner(about: row) }
            heard.append(try notices(of: owner).filter { $0.rawValue.hasPrefix("table.") })
        }
        #expect(heard == [[], [.tableTroubled], [.tableTroubled], [.tableRecovered]])
        try commit { $0.gaps = [.init(partition: 0, from: 1, to: 5, cause: "retention", at: Timestamp(0))] }
        #expect(try notices(of: owner).contains(.tableGap))
        #expect(try entry.standing(at: Timestamp(portal.now + 61_000)).state == .stopped)
    }

    @Test("a current table is failing while its records become errors, or while its worker commits nothing")
    mutating func health() throws {
        try switchOn()
        let (owner, row, now) = (try portal.world.account(.viewer), Self.row, Timestamp(portal.now))
        for (failed, state) in [(Int64(10), FlowHealth.State.failing), (0, .healthy)] {
            try commit {
                $0.state = .current
                $0.outcomes = RecentOutcomes.adding(10, failed: failed, to: $0.outcomes)
            }
            try portal.act(as: .admin) { draft, _ in try draft.lake.judge(row) }
            #expect(try entry.health(at: now).state == state)
            #expect(try notices(of: owner).contains(.tableFailing) == (state == .failing))
        }
        var attended = try entry
        attended.lease = LakeLease(id: "w", host: "h", seenAt: now, leaseMilliseconds: 9_000_000)
        #expect(attended.health(at: now.advanced(byMilliseconds: 900_000)).cause?.contains("no progress") == true)
    }

    /// The kinds of the flaws for which the history and the current state are withheld.
    private func withholding() throws -> [[Substring]] {
        try [entry, #require(try entry.currentState)].map { served in
            let isWithheld = try portal.rows.lake.reasonToWithhold(served, inRegion: nil) != nil
            #expect(isWithheld == !served.openFlaws.isEmpty)
            return served.openFlaws.map { $0.name.prefix { $0 != ":" } }
        }
    }

    private mutating func accept(_ name: String, as person: TenancyWorld.Person = .admin) throws {
        try portal.act(as: person) { _ = try $0.lake.acceptLoss(name, of: "pay.orders", in: "production", by: $1) }
    }

    private mutating func computeState() throws {
        try switchOn()
        try keepState(true)
        try commit {
            ($0.metadataFile, $0.current) = ("history", LakeCurrent())
            $0.current?.metadataFile = "state"
            $0.current?.completeUntil = Timestamp(1)
        }
    }

    @Test("a gap withholds a table until an administrator accepts that very gap", arguments: ["trimmed", "compacted"])
    mutating func gaps(cause: String) throws {
        try computeState()
        let (owner, kind) = (try portal.world.account(.viewer), cause == "trimmed" ? "gap" as Substring : "deletions")
        try commit { $0.gaps = [.init(partition: 0, from: 1, to: 5, cause: cause, at: Timestamp(10))] }
        #expect(try withholding() == [[kind], [kind]] && notices(of: owner).contains(.tableGap))
        let first = try #require(try entry.openFlaws.first).name
        #expect(throws: TenancyRefusal.self) { try accept(first, as: .developer) }
        try accept(first)
        #expect(try withholding() == [[], []] && !notices(of: owner).contains(.tableGap))

        try commit { $0.gaps.append(.init(partition: 0, from: 7, to: 8, cause: cause, at: Timestamp(20))) }
        #expect(throws: TenancyRefusal.self) { try accept(first) }
        try commit { $0.current?.wholeSince = Timestamp(15) }
        #expect(try withholding() == [[kind], [kind]])
        try commit { $0.current?.wholeSince = Timestamp(21) }
        #expect(try withholding() == [[kind], []])
    }

    @Test("a current state that lacks its beginning is withheld until a later snapshot, and its history is not")
    mutating func beginning() throws {
        try computeState()
        try commit { $0.lacksRecordsBefore = Timestamp(10) }
        try commit { $0.current?.wholeSince = Timestamp(5) }
        #expect(try withholding() == [[], ["beginning"]])
        try commit { $0.current?.wholeSince = Timestamp(11) }
        #expect(try withholding() == [[], []])
    }

    @Test("the acceptance of a contradiction outlasts a new computation of the state, and ends with the contradiction")
    mutating func doubts() throws {
        try computeState()
        var doubts = StateDoubts()
        doubts.displacedCount = 1
        try commit { $0.current?.doubts = doubts }
        #expect(try withholding() == [[], ["replaced-rows"]])
        try accept("replaced-rows")
        var state = try entry.head.current
        state?.doubts?.displacedCount = 2
        try commit { $0.current?.discard() }
        try commit { $0.current = state }
        #expect(try withholding() == [[], []])
        try commit { $0.current?.doubts = nil }
        try commit { $0.current?.doubts = doubts }
        #expect(try withholding() == [[], ["replaced-rows"]])
    }

    @Test("split columns and a refill withhold a table, and rows with an error do not")
    mutating func partialColumns() throws {
        try computeState()
        try commit { $0.errorCount = 3 }
        try commit { $0.current?.skippedCount = 3 }
        #expect(try withholding() == [[], []])
        try commit {
            $0.note(splits: [["amount", "amount__2"]], hasRawValues: false)
            $0.custody.masking.refill(from: [])
        }
        #expect(try withholding() == [["split", "refill"], ["split", "refill"]])
        #expect(try portal.rows.lake.reasonToWithhold(entry, inRegion: nil)?.contains("amount") == false)
    }

    @Test("a derived topic has the warnings of the current state that it joins")
    mutating func lookupWarnings() throws {
        try switchOn()
        try keepState(true)
        let source = DerivedSource(
            table: "pay.orders_current", topic: "pay.orders", topicID: try #require(try entry.topic.topicID),
            schema: "{}")
        let definition = DerivedDefinition(query: "", input: source, lookups: [source], columns: [], schema: "{}")
        let derived = DerivedTopic("joined", of: "pay", in: "production", definition, by: "", at: Timestamp(1))
        #expect(try portal.rows.derived.lookupWarnings(of: derived).isEmpty)
        var state = LakeCurrent()
        state.skippedCount = 2
        try commit { $0.current = state }
        let warnings = try portal.rows.derived.lookupWarnings(of: derived)
        #expect(warnings.map { $0.contains("pay.orders_current") && $0.contains("no key") } == [true])
    }

    @Test("the owner hears of a split column, and the flaw names the columns that it concerns")
    mutating func splits() throws {
        try switchOn()
        let owner = try portal.world.account(.viewer)
        try commit { $0.note(splits: [], hasRawValues: false) }
        #expect(try !notices(of: owner).contains(.tableSplit) && entry.head.splitWarnings.isEmpty)
        try commit { $0.note(splits: [["amount", "amount__2"]], hasRawValues: true) }
        #expect(try notices(of: owner).contains(.tableSplit))
        #expect(try entry.head.splitWarnings.map { $0.contains("amount and amount__2") } == [true])
        #expect(try entry.openFlaws.map(\.columns) == [["amount", "amount__2"]])
        for column in ["amount", "id"] {
            let reason = try portal.rows.lake.reasonToWithhold(entry, inRegion: nil) { $0 == column }
            #expect((reason == nil) == (column == "id"))
        }
        try commit { $0.note(splits: [["after.at.x", "after.at.x__2"]], hasRawValues: false) }
        #expect(try entry.openFlaws.map(\.columns) == [["after", "at"]])
        try commit { $0.note(splits: (0..<30).map { ["f\($0)", "f\($0)__2"] }, hasRawValues: false) }
        #expect(try entry.openFlaws.map(\.columns) == [nil])
    }

    @Test("storage counts by day until the table is deleted, and a query for the team by which one reads")
    mutating func metering() throws {
        portal.now = TermsWorld.day - 3_600_000
        try switchOn()
        try commit(reading: 700) { $0.byteCount = 100 }
        portal.now += TermsWorld.day + 2 * 3_600_000
        let (entry, reader) = (try entry, try portal.world.account(.stranger))
        #expect(try reads(reader))
        // The third batch repeats the first, after another portal's.
        for (run, byteCount) in [("one", Int64(20)), ("other", 30), ("one", 20)] {
            try portal.act(as: .stranger) {
                let use = try $0.lake.use(queried: byteCount, of: entry.topic, by: $1, at: $0.now)
                try $0.lake.meter(queries: use, of: LakeUse.Batch(run: run, number: 0))
            }
        }
        try portal.act(as: .admin) { try $0.lake.switchOff("pay.orders", in: "production", by: $1) }
        let uses = try portal.rows.all(LakeUse.self, where: "topic", is: "pay.orders")
            .map { $0.accrued(until: Timestamp(9 * TermsWorld.day)) }
        #expect(uses.map(\.tenant) == ["", "web"] && uses[1].queriedBytes == [50])
        #expect(uses[0].byteHours == [100, 2_400, 100] && uses[0].readBytes == [700])
        try portal.act(as: .admin) { draft, _ in try draft.lake.forgetUse(uses[0].id, before: Timestamp(TermsWorld.day))
        }
        #expect(try portal.rows.find(LakeUse.self, uses[0].id)?.byteHours == [2_400, 100])
    }

    @Test("rows as they are first stored stay readable")
    func storedRows() throws {
        func read<R: Row>(_ type: R.Type, _ json: String) throws -> String {
            try JSONDecoder().decode(type, from: Data(json.utf8)).id
        }
        let names = #""environment":"production","topic":"pay.orders","createdAt":1"#
        let table = #""topicID":"AAAAAAAAAAAAAAAAAAAABw","namespace":"pay","name":"orders","uuid":"u","lagSeconds":60"#
        let use = #""tenant":"web","byteHours":[],"readBytes":[],"queriedBytes":[5],"byteCount":0,"measuredAt":1"#
        #expect(try read(LakeTable.self, #"{\#(names),\#(table),"createdBy":""}"#) == Self.row)
        #expect(try read(LakeUse.self, "{\(names),\(use)}") == "pay.orders/production/web")
    }
}
