// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import MyelinClient
import PortalAPI
import PortalService
import Primitives
import Tenancy
import TestNode
import Testing
import WireProtocol

@Suite("the jobs of privacy requests", .timeLimit(.minutes(5)))
struct PrivacyJobTests {
    /// The topic `orders` with 6,000 records of `ann`, which is more than one slice of an export takes.
    private func fill(_ portal: TestPortal) async throws {
        let subject = Admin.ConfigSetting.with { ($0.name, $0.value) = ("myelin.erasure.subject", "key") }
        _ = try await portal.node.client.createTopic("orders", partitions: 2, configs: [subject])
        let client = try MyelinClient(bootstrap: portal.node.address, createsTopics: false)
        let producer = Producer(client)
        let records = (0..<2_000).map {
            ProducerRecord(topic: "orders", key: SharedBytes($0 % 4 == 0 ? "bob" : "ann"), value: SharedBytes("1"))
        }
        for round in 0..<4 {
            let partition = TopicPartition(topic: "orders", partition: PartitionIndex(Int32(round % 2)))
            _ = try await producer.append(records, to: partition, ifEndsAt: Offset(Int64(round / 2 * 2_000)))
        }
        await producer.close()
        await client.close()
    }

    @Test("two portals that work on one export count each record once, and it can be downloaded for a week")
    func export() async throws {
        try await TestPortal.with(running: [.usage]) { portal, root in
            try await fill(portal)
            let wish = PrivacyWish(kind: .export, subjects: ["nobody", "ann"])
            let id = try await portal.service.privacy.open(wish, key: "once", by: root).id
            #expect(try await portal.service.privacy.open(wish, key: "once", by: root).id == id)
            await #expect(throws: RetryRefusal.reusedKey) {
                try await portal.service.privacy.open(
                    PrivacyWish(kind: .export, subjects: ["a", "b"]), key: "once", by: root)
            }
            try await TestPortal(on: portal.node, in: "other", running: [.usage]).closing { other in
                async let first: Void = portal.run(.privacyWork, .privacyDesk)
                try await other.run(.privacyWork, .privacyDesk)
                try await first
            }
            await portal.service.catchUp()
            let item = try await portal.service.privacy.request(id, for: root)
            #expect(item.state == .done && item.notFound == [1])
            #expect(
                try await portal.rows(PrivacyPlace.self).map { [$0.readCount, $0.foundCount] } == [[8_000, 6_000]])
            var lineCount = 0
            try await portal.service.privacy.export(id, for: root).write { lineCount += $0.count { $0 == 10 } }
            #expect(lineCount == 6_000)

            portal.pass(seconds: 7 * 86_400)
            await #expect(throws: TenancyRefusal.self) { try await portal.service.privacy.export(id, for: root) }
            try await portal.run(.privacyDesk)
            #expect(try await portal.rows(PrivacySubjects.self).isEmpty)
            #expect(try await portal.rows(PrivacyFinds.self).isEmpty)
            await #expect(throws: RetryRefusal.reusedKey) {
                try await portal.service.privacy.open(
                    PrivacyWish(kind: .export, subjects: ["a", "b"]), key: "once", by: root)
            }
        }
    }

    @Test("a key that comes with other people after a day is refused, and does not return the earlier order")
    func reusedKey() async throws {
        try await TestPortal.with { portal, root in
            try await portal.store.change { _ = try $0.tenants.create("pay", by: root) }
            try await portal.store.change { draft in
                var plan = TopicPlan(name: "orders")
                plan.settings = ["myelin.erasure.subject": "key"]
                _ = try draft.topics.create(plan, of: "pay", in: "production", by: root)
            }
            try await portal.provision()
            func erase(_ person: String) async throws -> String {
                let wish = ErasureWish(topic: "pay.orders", subjects: [person], reference: nil)
                return try await portal.service.erasure.erase(wish, in: nil, key: "once", by: root).id
            }
            let id = try await erase("ann")
            #expect(try await erase("ann") == id)
            portal.pass(seconds: 2 * 86_400)
            await #expect(throws: RetryRefusal.reusedKey) { try await erase("bob") }
        }
    }

    @Test("an order that has left data has the stage failed, and no time of certification")
    func failedOrder() async throws {
        try await TestPortal.with { portal, root in
            try await portal.store.change { draft in
                let seen = Erasure(
                    "e", of: "orders", in: "production", subjectCount: 1, reference: "", by: root.email, at: draft.now)
                try draft.erasures.note(seen, query: "")
                let time = draft.now
                try draft.erasures.certify(
                    ErasureCertificate(id: seen.id, text: "", limits: []), hash: "", result: "failed",
                    erasedRecordCount: 0, at: time, query: "")
            }
            let item = try await portal.service.erasure.erasure("e", in: nil, for: root).item
            #expect(item.stage == .failed && item.result == .failed && item.certifiedAt == nil)
        }
    }

    @Test("a request that is closed before it has looked does not pass")
    func closing() async throws {
        try await TestPortal.with { portal, root in
            let id = try await portal.service.privacy.open(PrivacyWish(kind: .erase, subjects: ["ann"]), by: root).id
            _ = try await portal.service.privacy.close(id, by: root)
            try await portal.run(.privacyWork, .privacyDesk)
            let item = try await portal.service.privacy.request(id, for: root)
            #expect(item.state == .closed && item.result == .unknown && !item.isCertified)
            #expect(try await portal.rows(PrivacySubjects.self).isEmpty)
        }
    }
}
