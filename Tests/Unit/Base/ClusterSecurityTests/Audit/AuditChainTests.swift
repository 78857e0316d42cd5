// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Foundation
import Primitives
import Testing

/// Records as a broker writes them, and as an auditor reads them.
private struct Writer {
    var chain: AuditChain
    var records: [[UInt8]] = []

    init(_ name: String, continuing former: AuditLink? = nil) {
        chain = AuditChain(writer: name, continuing: former)
    }

    mutating func write(_ actions: String...) {
        for action in actions { write(AuditEvent(action, by: caller(), at: Timestamp(1_000), on: ["topic:orders"])) }
    }

    mutating func write(_ event: AuditEvent) {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        records.append(chain.add(event) { try! [UInt8](encoder.encode($0)) })
    }
}

private func caller(_ name: String = "ann", _ proof: ClientIdentity.Proof = .sasl(.scramSHA256)) -> ClientIdentity {
    ClientIdentity(.user(name), by: proof, host: "10.0.0.7", listener: "CLIENTS")
}

private func read(_ record: [UInt8]) -> AuditEntry? { try? JSONDecoder().decode(AuditEntry.self, from: Data(record)) }

private func verify(_ records: [[UInt8]], hasBeginning: Bool = true) -> AuditVerification {
    var verification = AuditVerification(hasBeginning: hasBeginning)
    for (place, record) in records.enumerated() { verification.verify(read(record), record, at: Int64(place)) }
    verification.finish()
    return verification
}

private func flaws(_ records: [[UInt8]], hasBeginning: Bool = true) -> [AuditVerification.Flaw] {
    verify(records, hasBeginning: hasBeginning).findings.map(\.flaw)
}

@Suite("the audit's chain")
struct AuditChainTests {
    private let written: [[UInt8]] = {
        var writer = Writer("1-a")
        writer.write("Start", "CreateTopics", "DeleteTopics", "CreateAcls")
        return writer.records
    }()

    @Test("an action in the portal names the person and the portal, and the hash covers both")
    func portal() throws {
        var event = AuditEvent("TopicDelete", by: caller("ann@example.com\n", .portal), at: Timestamp(1_000))
        (event.reporter, event.accountID) = (.user("CN=portal-1"), "a1")
        var writer = Writer("1-a")
        writer.write("Start")
        writer.write(event)
        let actor = try #require(read(writer.records[1])).actor
        #expect([actor.user.name, actor.user.uid, actor.invokedBy] == ["ann@example.com\\u{a}", "a1", "CN=portal-1"])
        #expect(read(writer.records[0])?.actor.invokedBy == nil)
        #expect(flaws(writer.records).isEmpty)
        let forged = String(decoding: writer.records[1], as: UTF8.self).replacing("ann@", with: "ben@")
        #expect(flaws([writer.records[0], Array(forged.utf8)]) == [.altered])
    }

    @Test("a portal without a certificate is told from a client without a login")
    func unnamedPortal() throws {
        var (client, writer) = (ClientIdentity(host: "127.0.0.1", listener: ""), Writer("1-a"))
        for node in [nil, .portal] as [ClientIdentity.NodeRole?] {
            client.node = node
            writer.write(AuditEvent("TopicDelete", by: client, at: Timestamp(1_000)))
        }
        #expect(writer.records.map { read($0)?.actor.user.name } == ["ANONYMOUS", "myelin-portal"])
    }

    @Test("an entry says who did what to what, from where and when")
    func entry() throws {
        let entry = try #require(read(written[2]))
        #expect(entry.action == "DeleteTopics")
        #expect(entry.actor.user.name == "ann")
        #expect(entry.resources.map(\.type) == ["topic"])
        #expect(entry.resources.map(\.name) == ["orders"])
        #expect(entry.source.ip == "10.0.0.7")
        #expect(entry.time == 1_000)
        #expect(entry.metadata.sequence == 2)
        #expect(entry.outcome == "done")
    }

    @Test("what was written verifies, also when a batch came twice")
    func whole() {
        #expect(flaws(written) == [])
        #expect(flaws(Array(written[..<3]) + written[1...]) == [])
        #expect(verify(written).chains["1-a"]?.count == 4)
    }

    @Test("writers do not disturb each other")
    func writers() {
        var other = Writer("2-b")
        other.write("Start", "Login", "Login", "Login")
        #expect(flaws(zip(written, other.records).flatMap { [$0, $1] }) == [])
    }

    @Test("every changed byte is found")
    func changedBytes() {
        for place in written[1].indices {
            var records = written
            records[1][place] ^= 1
            #expect(!flaws(records).isEmpty, "byte \(place)")
        }
    }

    @Test("every record that is missing is found, the last one of a broker that started again too")
    func missing() {
        var next = Writer("1-b", continuing: AuditLink(writer: "1-a", sequence: 3, hash: hash(of: written[3])))
        next.write("Start", "Login")
        let records = written + next.records
        #expect(flaws(records) == [])
        for place in records.indices.dropLast() {
            var fewer = records
            fewer.remove(at: place)
            #expect(flaws(fewer) != [], "record \(place)")
        }
        #expect(flaws(next.records) == [.missing(0...3)])
    }

    @Test("records in another order are found")
    func order() {
        #expect(flaws([written[0], written[2], written[1], written[3]]) == [.missing(1...1), .outOfOrder])
    }

    @Test("a record that was written anew with a hash that fits does not fit the next one")
    func replaced() {
        var forger = Writer("1-a")
        forger.write("Start", "Login")
        #expect(flaws([written[0], forger.records[1], written[2], written[3]]) == [.replaced])
    }

    @Test("what retention removed is not called tampering")
    func retention() {
        #expect(flaws(Array(written[2...]), hasBeginning: false) == [])
        #expect(flaws(Array(written[2...])) == [.missing(0...1)])
        #expect(verify(Array(written[2...]), hasBeginning: false).chains["1-a"]?.first == 2)
    }

    private func hash(of record: [UInt8]) -> String { String(decoding: record.suffix(66).dropLast(2), as: UTF8.self) }

    @Test(
        "names forge nothing",
        arguments: [
            ("a\r\nb", #"a\u{d}\u{a}b"#), ("\u{1b}[2J", #"\u{1b}[2J"#), ("x\u{202e}y", #"x\u{202e}y"#),
            (#"DOMAIN\ann"#, #"DOMAIN\ann"#), (#"\u{d}"#, #"\u{5c}u{d}"#), ("Jörg 東", "Jörg 東"), ("\"}", "\"}"),
            ("a\u{2028}b\u{200b}", #"a\u{2028}b\u{200b}"#),
        ])
    func names(name: String, shown: String) throws {
        #expect(AuditText.escaped(name) == shown)
        var writer = Writer("1-a")
        writer.write(AuditEvent("Login", by: caller(name), at: Timestamp(0), on: ["group:\(name)"]))
        let entry = try #require(read(writer.records[0]))
        #expect(entry.actor.user.name == shown)
        #expect(entry.resources.map(\.name) == [shown])
        #expect(writer.records[0].allSatisfy { $0 >= 0x20 })
        #expect(flaws(writer.records) == [])
    }
}

@Suite("counting refusals together")
struct AuditTallyTests {
    private func refusal(_ name: String = "ann", _ resource: String = "topic:a", host: String = "h") -> AuditEvent {
        let identity = ClientIdentity(.user(name), by: caller(name).proof, host: host, listener: "CLIENTS")
        return AuditEvent("Fetch", by: identity, at: Timestamp(5), on: [resource], .denied)
    }

    private func at(_ seconds: Int64) -> Instant { Instant(nanoseconds: seconds * 1_000_000_000) }

    @Test("the first is told at once, equal ones after it as one")
    func equal() throws {
        var tally = AuditTally()
        #expect(tally.record(refusal(), at: at(0)) == refusal())
        for number in 0..<1_000 { #expect(tally.record(refusal("ann", "topic:\(number)"), at: at(1)) == nil) }
        #expect(tally.record(refusal("ben"), at: at(1)) != nil)
        #expect(tally.takeDue(at: at(9)).isEmpty)
        let told = tally.takeDue(at: at(11))
        #expect(told.map(\.count) == [1_000])
        #expect(told[0].resources.count == 10)
        #expect(tally.takeDue(at: at(31)).isEmpty)
        #expect(tally.isEmpty)
    }

    @Test("what goes on for a day is told some hundred times")
    func longFlood() {
        var tally = AuditTally()
        var (count, told) = (0, 0)
        for second in 0..<Int64(86_400) {
            let first = tally.record(refusal(), at: at(second))
            let events = tally.takeDue(at: at(second)) + (first.map { [$0] } ?? [])
            told += events.count
            count += events.reduce(0) { $0 + $1.count }
        }
        count += tally.takeAll().reduce(0) { $0 + $1.count }
        #expect(count == 86_400)
        #expect(told < 200)
    }

    @Test("claiming another name each time changes nothing, and coming from everywhere has a bound")
    func manySources() {
        var tally = AuditTally()
        var told = 0
        for number in 0..<10_000 {
            var login = AuditEvent("Login", by: caller("user\(number)", .none), at: Timestamp(5), .failed)
            if tally.record(login, at: at(0)) != nil { told += 1 }
            login.client = ClientIdentity(login.client.principal, host: "host\(number)", listener: "CLIENTS")
            if tally.record(login, at: at(0)) != nil { told += 1 }
        }
        #expect(told <= 201)
        let rest = tally.takeDue(at: at(10))
        #expect(rest.count == 2)
        #expect(told + rest.reduce(0) { $0 + $1.count } == 20_000)
        #expect(rest.contains { $0.resources.contains("user:user3") })
    }
}
