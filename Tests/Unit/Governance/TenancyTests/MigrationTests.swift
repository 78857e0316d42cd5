// SPDX-License-Identifier: Apache-2.0

import OrderedCollections
import Primitives
import Tenancy
import TestRows
import Testing

private struct Counter: Row {
    static let kind = "counter"
    var id: String
    /// The numbers of the migrations that have seen it, in their order.
    var seen: [Int] = []
}

private func counting(_ number: Int, oneAtATime: Bool = false) -> RowMigration {
    RowMigration(number, "count", of: Counter.self, oneAtATime: oneAtATime) { counter, draft in
        draft.put(Counter(id: counter.id, seen: counter.seen + [number]))
    }
}

@Suite("the list of migrations")
struct MigrationListTests {
    private static let ids = (1_000..<1_250).map { "\($0)" }
    private var rows = MemoryRows()

    init() throws { try rows.decide { draft in for id in Self.ids { draft.put(Counter(id: id)) } } }

    /// Each step gets a new list, like a portal that has just started. Returns how many rows each step has written.
    private mutating func run(_ list: [RowMigration]) throws -> [Int] {
        var counts: [Int] = []
        while try RowMigrations(list).areDue(in: rows) {
            let count = try rows.decide { [rows] draft in
                _ = try RowMigrations(list).step(through: rows, in: &draft)
                return draft.changes.count
            }
            counts.append(count)
        }
        return counts
    }

    private func seen() throws -> Set<[Int]?> { Set(try Self.ids.map { try rows.find(Counter.self, $0)?.seen }) }

    @Test("each row passes each migration once, in their order and in bounded steps")
    mutating func once() throws {
        #expect(try run([counting(2), counting(1)]) == [101, 101, 51, 101, 101, 51, 1])
        #expect(try seen() == [[1, 2]])
        #expect(try rows.migrationProgress()?.finished == 2)
    }

    @Test("a later release runs only its new migrations, and an earlier one none after that")
    mutating func releases() throws {
        _ = try run([counting(1)])
        #expect(try run([counting(1), counting(2, oneAtATime: true)]).max() == 2)
        #expect(try run([counting(1)]).isEmpty)
        #expect(try seen() == [[1, 2]] && rows.migrationProgress()?.finished == 2)
    }

    @Test("a step that fails names its row, and the next one goes on where the last good one has ended")
    mutating func failure() throws {
        let failing = RowMigration(1, "count", of: Counter.self) { counter, draft in
            guard counter.id != "1150" else { throw TenancyRefusal.forbidden(needs: "luck") }
            draft.put(Counter(id: counter.id, seen: counter.seen + [1]))
        }
        let fault = #expect(throws: MigrationFault.self) { try run([failing]) }
        #expect(fault?.description.hasPrefix("migration 1 fails on the row counter/1150") == true)
        #expect(try rows.migrationProgress()?.lastID == "1099")
        _ = try run([counting(1)])
        #expect(try seen() == [[1]])
    }

    @Test("an unused portal writes nothing, and its first change has the progress")
    func unused() throws {
        var rows = MemoryRows()
        let migrations = RowMigrations([counting(1)])
        try rows.decide { try migrations.noteNothingWasDue(in: &$0) }
        #expect(try !migrations.areDue(in: rows) && rows.migrationProgress() == nil)
        try rows.decide { draft in
            draft.put(Counter(id: "new"))
            try migrations.noteNothingWasDue(in: &draft)
        }
        #expect(try !migrations.areDue(in: rows))
    }
}

@Suite("the migrations of the core")
struct CoreMigrationTests {
    private var world: TenancyWorld

    init() throws { world = try .provisioned() }

    private mutating func removeIndexes(from id: String) throws {
        var request = try #require(try world.request(id))
        (request.topic, request.application) = (nil, nil)
        try world.rows.decide { $0.put(request) }
    }

    @Test("rows of the present form stay as they are")
    mutating func present() throws {
        _ = try world.act(as: .developer) {
            try $0.applications.create("cdc", of: "pay", in: "production", as: .connect, by: $1)
        }
        let migrations = RowMigrations(features: [])
        while try migrations.areDue(in: world.rows) {
            let changing = try world.rows.decide { [rows = world.rows] in try migrations.step(through: rows, in: &$0) }
            #expect(changing?.number == nil)
        }
    }

    @Test("an open request gets its indexes, and goes to its topic's present owner")
    mutating func request() throws {
        try removeIndexes(from: "open")
        try world.act(as: .platformAdmin) { try $0.tenants.create("bank", by: $1) }
        try world.give("pay.orders", to: "bank")
        try world.rows.migrate()
        let request = try #require(try world.request("open"))
        #expect([request.topic, request.application, request.decider] == ["pay.orders", "web.shop", "bank"])
    }

    @Test("an open request whose topic is gone ends")
    mutating func requestWithoutTopic() throws {
        try removeIndexes(from: "open")
        try world.see("pay.orders", id: nil)
        #expect(try world.request("open")?.state == .open)
        try world.rows.migrate()
        #expect(try world.request("open")?.state == .revoked)
    }
}
