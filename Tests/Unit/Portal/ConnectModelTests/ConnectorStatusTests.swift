// SPDX-License-Identifier: Apache-2.0

import ConnectModel
import OrderedCollections
import Primitives
import Tenancy
import TestRows
import Testing

@Suite("the states of connectors")
struct ConnectorStatusTests {
    private var world: TenancyWorld
    private let worker: ConnectWorker
    private var connector = Connector("crm", of: "pay", in: "production", className: "Postgres", direction: .source)
    private let storage = WorkerStorage(of: "pay.cdc", tenant: "pay", in: "production")

    init() throws {
        world = try .provisioned(features: [ConnectRules()])
        worker = ConnectWorker(of: "pay", in: "production", url: "http://127.0.0.1:8083")
        connector.config = ["connector.class": "io.debezium.connector.postgresql.PostgresConnector", "slot.name": "s1"]
        try world.rows.decide { [worker, connector] in
            $0.put(worker)
            $0.put(connector)
        }
    }

    private func seen(_ task: ConnectorState, name: String = "crm") -> ConnectorStatus {
        var status = ConnectorStatus(name, of: "pay", in: "production", worker: nil, isRegistered: true)
        status.isManaged = name == "crm"
        status.process = "w:8083"
        status.take(config: connector.config)
        status.take(
            ConnectorTask(id: 0, state: .running), tasks: [ConnectorTask(id: 0, state: task, trace: "a.B: lost")])
        return status
    }

    @discardableResult
    private mutating func look(_ seen: [ConnectorStatus], at second: Int64, asked: Int64? = nil) throws -> (
        restarts: [String], writes: Int
    ) {
        try world.rows.decide(at: second * 1_000) { [worker] in
            let due = try $0.connectors.record(seen, from: worker, askedAt: Timestamp((asked ?? second) * 1_000))
            return (due, $0.changes.count)
        }
    }

    private func entries() throws -> [ConnectorEntry] { try world.rows.connectors.entries(of: "pay", in: "production") }

    private func notices(_ type: NoticeType) throws -> [String] {
        try world.rows.all(Notice.self, where: "type", is: type.rawValue).map(\.text)
    }

    @Test("two portals restart a failed task once after each delay, and tell the team after the third restart")
    mutating func backoff() throws {
        var restarts: [Int64] = []
        for second in stride(from: Int64(100), through: 260, by: 5) {
            let first = try look([seen(.failed)], at: second)
            let other = try look([seen(.failed)], at: second)
            if first.restarts == ["crm"] { restarts.append(second) }
            #expect(other.restarts.isEmpty && other.writes == 0)
            #expect(try notices(.connectorFailed).count == (second < 140 ? 0 : 1))
        }
        #expect(restarts == [105, 115, 135, 175, 255])
        #expect(try notices(.connectorFailed).allSatisfy { $0.contains("B: lost") && $0.contains("slot 's1'") })
        try look([seen(.running)], at: 300)
        #expect(try notices(.connectorFailed).count == 1)
        try look([seen(.running)], at: 360)
        #expect(try notices(.connectorFailed).isEmpty)
        try look([seen(.running)], at: 900)
        try look([seen(.failed)], at: 910)
        let again = try look([seen(.failed)], at: 915)
        #expect(again.restarts == ["crm"])
    }

    @Test("a failed check of a running source warns until a check of its present settings passes")
    mutating func failedCheck() throws {
        connector.className = DatabaseProduct.postgresql.className
        try world.rows.decide { [connector] in $0.put(connector) }
        try look([seen(.running)], at: 100)
        for (time, count) in [(Timestamp(219_000), 0), (Timestamp(220_000), 1)] {
            #expect(try world.rows.connectors.sourcesToCheck(on: worker, runningFor: 120, at: time).count == count)
        }
        var outdated = connector
        outdated.changedAt = Timestamp(1)
        let steps: [(Connector, String?, Int)] = [(connector, "refused", 1), (outdated, nil, 1), (connector, nil, 0)]
        for (source, error, count) in steps {
            try world.rows.decide(at: 220_000) { try $0.connectors.record(checkError: error, of: source) }
            try look([seen(.running)], at: 220)
            #expect(try notices(.connectorFailed).count == count)
            #expect(try entries()[0].warnings.filter { $0.hasSuffix("refused") }.count == count)
        }
    }

    @Test("a running source is unknown until it is measured, and failing while its position stands still")
    mutating func standstill() throws {
        try look([seen(.running)], at: 100)
        let steps: [(FlowProgress?, FlowHealth.State, writes: Bool)] = [
            (nil, .unknown, false), (.steady, .healthy, true), (.steady, .healthy, false),
            (.stalled(since: Timestamp(1)), .failing, true), (.stalled(since: Timestamp(2)), .failing, false),
            (nil, .failing, false), (.steady, .healthy, true), (.stalled(since: Timestamp(3)), .failing, true),
        ]
        for (progress, state, writes) in steps {
            var measurement = ConnectorMeasurement()
            measurement.progress = progress
            let hasWritten = try world.rows.decide(at: 200_000) { [connector] in
                try $0.connectors.record(measurement, of: connector)
                return !$0.changes.isEmpty
            }
            try look([seen(.running)], at: 200)
            #expect(try entries().map(\.health.state) == [state] && hasWritten == writes)
            #expect(try notices(.connectorFailed).count { $0.contains("drop the slot") } == (state == .failing ? 1 : 0))
        }
        for (state, health) in [(ConnectorState.paused, FlowHealth.State.paused), (.running, .unknown)] {
            try look([seen(state)], at: 300)
            #expect(try entries().map(\.health.state) == [health] && notices(.connectorFailed).isEmpty)
        }
    }

    @Test("a trace from before a save does not show the former secret", arguments: [ConnectorState.running, .failed])
    mutating func formerSecret(before: ConnectorState) throws {
        var status = seen(.running)
        status.take(ConnectorTask(id: 0, state: before, trace: "B: [hidden] is wrong"), tasks: [])
        try look([status], at: 100)
        let shown = status.cause
        connector.changedAt = Timestamp(101_000)
        try world.rows.decide { [connector] in $0.put(connector) }
        for (second, trace, cause) in [(Int64(102), "B: hunter2 is wrong", shown), (131, "B: lost", "B: lost")] {
            status.take(ConnectorTask(id: 0, state: .failed, trace: trace), tasks: [])
            try look([status], at: second)
            #expect(try entries().map(\.cause) == [cause])
        }
    }

    @Test("an unchanged worker costs no write, and a late answer replaces nothing")
    mutating func quiet() throws {
        try look([seen(.running), seen(.running, name: "own")], at: 100)
        let same = try look([seen(.running), seen(.running, name: "own")], at: 5_000)
        let late = try look([seen(.failed)], at: 5_001, asked: 99)
        #expect(same.writes == 0 && late.writes == 0)
    }

    @Test("a connector that was made on the worker is told of at once, and not restarted")
    mutating func direct() throws {
        try look([seen(.failed, name: "own")], at: 100)
        #expect(try notices(.connectorFailed).count == 1)
        let later = try look([seen(.failed, name: "own")], at: 200)
        #expect(later.restarts.isEmpty)
        #expect(try entries().map(\.state) == [.missing, .failed])
    }

    @Test("the team is warned of the slot of a paused, an unreachable and a deleted source")
    mutating func slot() throws {
        try look([seen(.paused)], at: 100)
        #expect(try notices(.connectorSlot).count == 1)
        try look([seen(.running)], at: 110)
        #expect(try notices(.connectorSlot).isEmpty)
        for (time, count) in [(Int64(120_000), 0), (240_000, 2)] {
            try world.rows.decide(at: time) { [worker] in
                try $0.connectors.record(fault: "no answer", of: worker, askedAt: Timestamp(time))
            }
            #expect(try notices(.workerUnreachable).count { $0.contains("slot 's1'") } == count)
        }
        #expect(try entries().map { "\($0.state) \($0.warnings.count)" } == ["unreachable 1"])
        _ = try world.act(as: .admin) { [connector] in try $0.connectors.delete(connector, by: $1) }
        try look([seen(.running)], at: 250)
        #expect(try entries().isEmpty && notices(.workerUnreachable).isEmpty)
        #expect(try notices(.connectorSlot).map { $0.contains("was deleted") } == [true])
    }

    @Test("the storage of the registered worker adds no second entry", arguments: ["w:8083", "other:8083"])
    mutating func sameWorker(process: String) throws {
        try look([seen(.running), seen(.running, name: "own")], at: 100)
        var stored = StoredConnectors()
        stored.apply(key: "status-connector-own", value: Array(#"{"state":"RUNNING","worker_id":"\#(process)"}"#.utf8))
        try world.rows.decide(at: 101_000) { [storage] in
            try $0.connectors.record(stored.statuses(in: storage), in: storage, askedAt: Timestamp(101_000))
        }
        #expect(try entries().count == (process == "w:8083" ? 2 : 3))
    }

    @Test(
        "storage records give a state without secrets, in either order, until their tombstones",
        arguments: [false, true])
    func records(isReversed: Bool) throws {
        let records = [
            ("connector-a-1", #"{"properties":{"topics.regex":"pay.*","db.password":"hunter2"}}"#),
            ("status-connector-a-1", #"{"state":"RUNNING","trace":null}"#),
            ("status-task-a-1-10", #"{"state":"FAILED","trace":"a.B: hunter2 is wrong\n\tat c"}"#),
            ("status-topic-pay.orders:connector-a-1", "{}"), ("status-task-", "{"), ("status-connector-x", "[]"),
        ]
        var stored = StoredConnectors()
        for (key, value) in isReversed ? records.reversed() : records {
            stored.apply(key: key, value: Array(value.utf8))
        }
        let statuses = stored.statuses(in: storage)
        try #require(statuses.map(\.name) == ["a-1"])
        #expect(statuses[0].tasks == [ConnectorTask(id: 10, state: .failed, cause: "B: [hidden] is wrong")])
        #expect(statuses[0].state == .failed && statuses[0].direction == .sink)
        #expect(statuses[0].topics == ["pay.orders"])
        for (key, _) in records { stored.apply(key: key, value: nil) }
        #expect(stored.statuses(in: storage).isEmpty)
    }

    @Test(
        "the cause is the innermost message, without the record that it quotes",
        arguments: [
            (
                "a.B: outer\n\tat x\nCaused by: c.D: FATAL: no\n  Hint: ask\n\t... 3 more\n\tSuppressed: e.F",
                "D: FATAL: no Hint: ask"
            ),
            ("a.B: cannot read\nCaused by: java.io.EOFException\n\tat x", "B: cannot read (EOFException)"),
            ("a.B: E11000 dup key: { email: \"ann@example.com\" }", "B: E11000 dup key…"),
            ("it ended. Try again", "it ended. Try again"),
        ])
    func rootCause(trace: String, cause: String) {
        #expect(ConnectorTask(id: 0, state: .failed, trace: trace).cause == cause)
    }
}
