// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import ClusterSecurity
import Foundation
import KafkaAdminProtocol
import KafkaProtocol
import Metadata
import Primitives
import RecordBatch
import Settings
import Shard
import StorageEngine
import Testing

/// Two brokers that keep `__audit`; the first leads it.
private struct AuditedCluster {
    let cluster: HandDrivenCluster
    let topic: PartitionID

    init() throws {
        cluster = HandDrivenCluster(
            brokerCount: 2,
            settings: try BrokerSettings(SettingLayers(flags: ["myelin.audit.enable": "true"])))
        topic = PartitionID(topic: cluster.create("__audit", on: [1, 2]), index: PartitionIndex(0))
        cluster.create("orders")
        try cluster.produce(9, to: "orders")
        cluster.run(milliseconds: 1_000)
    }

    /// Trims a topic, which needs no controller; how long that took.
    func act(before offset: Int64) throws -> Int64 {
        let start = cluster.now
        try cluster.delete(before: offset, of: "orders")
        return cluster.now.milliseconds(since: start)
    }

    func verification() throws -> AuditVerification {
        var verification = AuditVerification(hasBeginning: true)
        for (place, found) in try entries().enumerated() {
            verification.verify(found.entry, found.bytes, at: Int64(place))
        }
        verification.finish()
        return verification
    }

    /// - Parameter count: Nil for all.
    func entries(last count: Int? = nil) throws -> [(entry: AuditEntry, bytes: [UInt8])] {
        var partition = FetchRequest.FetchPartition()
        partition.partitionMaxBytes = 1 << 20
        if let count { partition.fetchOffset = try fetch(partition)?.highWatermark.advanced(by: -count) ?? 0 }
        guard case .inline(let run)? = try fetch(partition)?.records else { return [] }
        var batches = Batches(run)
        var found: [(AuditEntry, [UInt8])] = []
        while let batch = try batches.next() {
            var records = try Records(batch, using: Decompressor())
            for record in try records.remaining() {
                let bytes = record.value?.array ?? []
                found.append((try JSONDecoder().decode(AuditEntry.self, from: Data(bytes)), bytes))
            }
        }
        return found.suffix(count ?? found.count)
    }

    private func fetch(_ partition: FetchRequest.FetchPartition) throws -> FetchResponse.PartitionData? {
        var topic = FetchRequest.FetchTopic()
        (topic.topic, topic.partitions) = ("__audit", [partition])
        var request = FetchRequest()
        request.topics = [topic]
        return try cluster.ask(request, version: 11).responses.first?.partitions.first
    }
}

@Suite("the audit of a broker")
struct AuditingTests {
    @Test("an act is answered when every in-sync replica has its record")
    func kept() throws {
        let audited = try AuditedCluster()
        #expect(try audited.act(before: 3) < 100)
        #expect(try audited.entries().map(\.entry.action) == ["Start", "DeleteRecords"])
    }

    @Test("every request that changes the cluster is on record, and no other")
    func everyRequest() throws {
        let audited = try AuditedCluster()
        let orders = audited.cluster.create("payments")
        func ask<Request: SampleRequest>(_: Request.Type) throws {
            guard Request.apiKey != .produce else { return }
            let version = Request.validVersions.upperBound
            _ = try audited.cluster.ask(Request.sample("payments", orders, version: version), version: version)
        }
        for request in BrokerNodeTests.everyRequest { try ask(request) }
        let recorded = Set(try audited.entries().map(\.entry.action))
        #expect(
            recorded == [
                "Start", "OffsetCommit", "CreateTopics", "DeleteTopics", "DeleteRecords", "WriteTxnMarkers",
                "CreateAcls",
                "DeleteAcls", "AlterConfigs", "AlterReplicaLogDirs", "CreatePartitions", "DeleteGroups", "ElectLeaders",
                "IncrementalAlterConfigs", "AlterPartitionReassignments", "OffsetDelete", "AlterClientQuotas",
                "AlterUserScramCredentials", "UpdateFeatures", "UnregisterBroker", "AddRaftVoter", "RemoveRaftVoter",
                "AlterShareGroupOffsets", "DeleteShareGroupOffsets",
            ])
    }

    @Test("in an outage the first act waits two seconds, the next ones do not, and all are on record afterwards")
    func outage() throws {
        let audited = try AuditedCluster()
        audited.cluster.broker(NodeID(2)).isPaused = true
        let first = try audited.act(before: 3)
        #expect(first >= 1_900 && first < 2_200)
        #expect(try audited.act(before: 5) < 100)
        #expect(try audited.act(before: 7) < 100)
        audited.cluster.broker(NodeID(2)).isPaused = false
        audited.cluster.run(milliseconds: 20_000)
        #expect(try audited.act(before: 9) < 100)
        let verification = try audited.verification()
        #expect(verification.findings.isEmpty)
        // The start and four acts.
        #expect(verification.chains.values.map(\.last.sequence) == [4])
    }

    @Test("records that wait in an outage outlast a crash, and the chains stay whole")
    func crash() throws {
        let audited = try AuditedCluster()
        let cluster = audited.cluster
        cluster.publish([.partitionChanged(PartitionChangeRecord(id: audited.topic, leader: NodeID.none))])
        for offset: Int64 in [3, 5] { _ = try audited.act(before: offset) }
        cluster.restartFromHistory(1)
        let election = PartitionChangeRecord(id: audited.topic, leader: NodeID(1))
        cluster.publish([cluster.broker(NodeID(1)).registration, .partitionChanged(election)])
        cluster.run(milliseconds: 20_000)
        let verification = try audited.verification()
        #expect(verification.findings.isEmpty)
        // The start and two acts of the first run, and the start of the second.
        #expect(verification.chains.values.map(\.last.sequence).sorted() == [0, 2])
    }

    @Test("a full spool refuses changes but no repair, and logins are counted meanwhile")
    func full() throws {
        let audited = try AuditedCluster()
        let cluster = audited.cluster
        let shard: BrokerShard = cluster.broker(NodeID(1)).shard
        func createTopic() throws -> Int16 {
            try cluster.ask(CreateTopicsRequest.sample("new", .zero, version: 7), version: 7).firstErrorCode
        }
        cluster.broker(NodeID(2)).isPaused = true
        let client = ClientIdentity(host: "192.0.2.1", listener: "")
        let names = Array(repeating: "topic:" + String(repeating: "x", count: 290), count: 100)
        while shard.auditing?.obstacle == nil {
            shard.audit(AuditEvent("Large", by: client, at: shard.wallClock, on: names)) {}
            cluster.run(milliseconds: 1)
        }
        #expect(try createTopic() == ErrorCode.notEnoughReplicas.rawValue)
        _ = try audited.act(before: 3)
        shard.audit(AuditEvent(AuditEvent.login, by: client, at: shard.wallClock))
        cluster.broker(NodeID(2)).isPaused = false
        cluster.run(milliseconds: 20_000)
        #expect(shard.auditing?.obstacle == nil)
        let last = try audited.entries(last: 3).map(\.entry.action)
        #expect(Set(last) == ["DeleteRecords", "CreateTopics", "Login"])
    }

    @Test("a start goes on from where the one before it had come to")
    func restart() throws {
        let audited = try AuditedCluster()
        _ = try audited.act(before: 3)
        let before = try #require(try audited.entries().last)
        audited.cluster.restartFromHistory(1)
        let link = AuditLink(
            writer: before.entry.writer, sequence: 1, hash: try #require(AuditSeal.read(before.bytes)).stated)
        let election = PartitionChangeRecord(id: audited.topic, leader: NodeID(1))
        audited.cluster.publish([audited.cluster.broker(NodeID(1)).registration, .partitionChanged(election)])
        audited.cluster.run(milliseconds: 3_000)
        #expect(try audited.entries().last?.entry.continues == link)
    }
}
