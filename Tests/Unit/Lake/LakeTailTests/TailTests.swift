// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Iceberg
import LakeTail
import Primitives
import Synchronization
import TestDuckDB
import Testing
import WireProtocol

@Suite("The tail of a topic without a table", .needsDuckDB)
struct TailTests {
    private let topic = ModelTopic()

    private func numbers(_ range: Range<Int>) -> [String] { range.map { #"{"n":\#($0)}"# } }

    @Test("concurrent and later callers share one reading")
    func sharing() async throws {
        topic.write(numbers(0..<3))
        async let (first, second) = (topic.rows(), topic.rows())
        #expect(try await [first.recordCount, second.recordCount] == [3, 3])
        topic.write(numbers(3..<4))
        #expect(try await topic.select("count(*), sum(n)") == "[[4,6]]")
        #expect(topic.fetchedCount == 4)
    }

    @Test("a value that widens a column keeps the values in files and in open lines")
    func widening() async throws {
        topic.write(numbers(0..<20_000))
        let sealed = try await topic.rows()
        #expect(sealed.files.count == 1 && sealed.openLines == nil)
        topic.write([#"{"n":1,"note":"new"}"#])
        #expect(try await topic.select("count(n), count(note)") == "[[20001,1]]")
        topic.write([#"{"n":0.5}"#])
        #expect(try await topic.select("count(n), sum(n)::DOUBLE") == "[[20002,199990001.5]]")
    }

    @Test("a mask that only the cluster has so far holds for rows that were read before")
    func mask() async throws {
        topic.write([#"{"n":1,"email":"ann@example.org"}"#])
        #expect(try await topic.select("*").contains("ann@"))
        topic.state.withLock { $0.configs["myelin.masked.fields"] = "email" }
        #expect(try await !topic.select("*").contains("ann@"))
        #expect(try await topic.select("n") == "[[1]]")
    }

    @Test("nothing is kept during an erasure, or from before it", arguments: [false, true])
    func erasure(isSeenRunning: Bool) async throws {
        topic.write([#"{"ann":1}"#])
        topic.write(numbers(1..<2))
        var order = Admin.ErasureDescription()
        (order.id, order.topic, order.topics, order.stage) = ("order", "shop.orders", ["shop.sales"], .erasing)
        if isSeenRunning { topic.state.withLock { [order] in $0.orders = [order] } }
        #expect(try await topic.rows().recordCount == 2)
        order.stage = .certified
        topic.state.withLock { [order] in ($0.orders, $0.batches) = ([order], [$0.batches[1]]) }
        let rows = try await topic.rows()
        #expect(rows.recordCount == 1 && !rows.columns.schema.fields.contains { $0.name == "ann" })
    }

    @Test("rows tell when an open transaction holds back later records")
    func openTransaction() async throws {
        for number in 0..<3 { topic.write(numbers(number..<number + 1)) }
        topic.state.withLock { $0.unstableStart = 1 }
        let held = try await topic.rows()
        #expect(held.recordCount == 1 && held.isHeldBack)
        topic.state.withLock { $0.unstableStart = nil }
        let all = try await topic.rows()
        #expect(all.recordCount == 3 && !all.isHeldBack)
    }

    @Test("the rows of a mirror reach its link's time, unless an open transaction holds records back")
    func mirror() async throws {
        topic.write(numbers(0..<1))
        #expect(try await topic.rows().link == nil)
        topic.state.withLock { $0.link = (Timestamp(7), numbers(1..<2)) }
        let rows = try await topic.rows()
        #expect(rows.recordCount == 2 && rows.link?.completeTime == Timestamp(7))
        #expect(rows.link?.isReached(by: rows.ends) == true)
        topic.state.withLock { $0.unstableStart = 2 }
        let held = try await topic.rows()
        #expect(held.link?.isReached(by: held.ends) == false)
    }

    @Test("records that retention has deleted are gone")
    func retention() async throws {
        topic.write(numbers(0..<3))
        #expect(try await topic.select("n") == "[[0],[1],[2]]")
        topic.state.withLock { $0.start = 2 }
        #expect(try await topic.select("n") == "[[2]]")
    }

    @Test("a compacted topic is read again only if its log has lost something", arguments: [0, 1])
    func compaction(newCount: Int) async throws {
        topic.state.withLock { $0.configs["cleanup.policy"] = "compact" }
        for number in 0..<3 {
            topic.write(numbers(number..<number + 1))
            #expect(try await topic.rows().recordCount == number + 1)
        }
        #expect(topic.fetchedCount == 3)
        topic.state.withLock { _ = $0.batches.removeFirst() }
        // The log then has its former size again.
        if newCount > 0 { topic.write(numbers(3..<4)) }
        #expect(try await topic.select("min(n), count(*)") == "[[1,\(2 + newCount)]]")
    }

    @Test("records that a new leader lacks are gone", arguments: 0...2)
    func truncation(newCount: Int) async throws {
        topic.write(numbers(0..<1))
        topic.write(numbers(1..<2))
        #expect(try await topic.rows().recordCount == 2)
        topic.state.withLock { ($0.batches, $0.end, $0.formerEnd, $0.epoch) = ([$0.batches[0]], 1, 1, 1) }
        if newCount > 0 { topic.write(numbers(10..<10 + newCount)) }
        #expect(try await topic.select("count(*), count(*) FILTER (n = 1)") == "[[\(1 + newCount),0]]")
    }

    @Test("a long topic is refused without a fetch, and read from a time on")
    func long() async throws {
        let topic = ModelTopic(recordCountMax: 5)
        for start in [0, 3, 6] { topic.write(numbers(start..<start + 3)) }
        await #expect(throws: TailRefusal.tooLong(recordCount: 9)) { try await topic.rows() }
        await #expect(throws: TailRefusal.tooLong(recordCount: 8)) { try await topic.rows(.since(Timestamp(1_001))) }
        #expect(topic.fetchedCount == 0)
        #expect(try await topic.select("n", .since(Timestamp(1_007))) == "[[7],[8]]")
        #expect(try await topic.select("n", .since(Timestamp(1_006))) == "[[6],[7],[8]]")
        topic.write(numbers(9..<12))
        #expect(try await topic.select("n", .since(Timestamp(1_010))) == "[[10],[11]]")
    }

    @Test("a partition or a registry that does not answer is refused", arguments: [false, true])
    func outage(isOfRegistry: Bool) async throws {
        topic.write(numbers(0..<1))
        topic.state.withLock { ($0.hasRegistry, $0.isReadable) = (!isOfRegistry, isOfRegistry) }
        await #expect(throws: TailRefusal.self) { try await topic.rows() }
        topic.state.withLock { ($0.hasRegistry, $0.isReadable) = (true, true) }
        #expect(try await topic.rows().recordCount == 1)
    }

    @Test("a tail goes when it is idle, or its edition is over", arguments: [false, true])
    func review(isIdle: Bool) async throws {
        _ = try await topic.rows()
        await topic.tails.review(at: .seconds(1)) { $0 }
        #expect(!topic.tails.isEmpty)
        await topic.tails.review(at: .seconds(isIdle ? 300 : 2)) { isIdle ? $0 : [] }
        #expect(topic.tails.isEmpty)
    }
}

@Suite("The columns of a table and its tail")
struct CombinedColumnsTests {
    private func combined(_ old: IcebergType, _ new: IcebergType, id: Int = 9, fills: Bool = false) -> CombinedColumns {
        let added = IcebergField(id: 20, name: "added", type: .long)
        return CombinedColumns(
            IcebergSchema(fields: [IcebergField(id: id, name: "n", type: new), added]),
            after: IcebergSchema(fields: [IcebergField(id: 1, name: "n", type: old)]), fillsNewColumns: fills)
    }

    @Test("the table's files are read by a column's former id if the cast is exact")
    func exact() {
        let decimal = IcebergType.decimal(precision: 38, scale: 4)
        let top = combined(.long, decimal)
        #expect(top.unsettled.isEmpty && top.stored.fields[0] == IcebergField(id: 1, name: "n", type: decimal))
        let inner = combined(
            .structure([IcebergField(id: 2, name: "a", type: .long)]),
            .structure([IcebergField(id: 8, name: "a", type: decimal)]), id: 1)
        #expect(inner.unsettled.isEmpty && inner.stored.allFields.map(\.id) == [1, 2, 20])
    }

    @Test(
        "any other widening waits for the worker, and so do the new columns",
        arguments: [
            (IcebergType.long, IcebergType.double), (.long, .string), (.long, .long), (.date, .timestamp),
            (.decimal(precision: 38, scale: 4), .decimal(precision: 38, scale: 9)),
        ])
    func inexact(old: IcebergType, new: IcebergType) { #expect(combined(old, new).unsettled == ["n", "added"]) }

    @Test("a new column waits only if earlier rows may get values in it")
    func new() {
        #expect(combined(.long, .long, id: 1).unsettled.isEmpty)
        #expect(combined(.long, .long, id: 1, fills: true).unsettled == ["added"])
    }
}
