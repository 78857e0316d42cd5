// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminFrontEnd
import AdminProtocol
import BrokerNode
import ClusterControl
import ClusterSecurity
import Foundation
import KafkaAdminProtocol
import KafkaProtocol
import Metadata
import Primitives
import RecordBatch
import Settings
import TestNode
import Testing
import Transport
import WireProtocol

/// Two nodes get the same history of operations, one on Kafka's port and one on the RPC port.
@Suite("Admin: both ports decide alike", .serialized, .timeLimit(.minutes(5)))
struct BothPortsTests {
    /// Refusals that the ports have always named differently: Kafka's code, then the RPC's.
    private static let releasedDifferences: [APIKey: [String]] = [
        // Kafka tells a client that may describe a missing topic that there is none to delete.
        .deleteTopics: ["UNKNOWN_TOPIC_OR_PARTITION", "TOPIC_AUTHORIZATION_FAILED"],
        // For an internal topic.
        .deleteRecords: ["INVALID_TOPIC_EXCEPTION", "POLICY_VIOLATION"],
    ]

    @Test("every request that stands for an operation is compared with its twin")
    func everyOperation() {
        let twins = TwinRequests.all(on: NodeID(1))
        func request<Method: DeclaredMethod>(of _: Method) -> Any.Type { Method.Request.self }
        for type in everyRequest.map({ $0 as Any.Type }) + Admin.catalogue.map({ request(of: $0) })
        where type is any OperationRequest.Type || type is any OperationCall.Type {
            #expect(twins.contains { $0.types.contains(ObjectIdentifier(type)) }, "\(type) has no TwinRequests")
        }
    }

    @Test("an operation has the same verdict, effect and audit record, whatever the ACLs, resource and quota")
    func matrix() async throws {
        try await AdminNode.with { source in
            try await PortUnderTest.with { kafka in
                try await PortUnderTest.with { rpc in
                    try await compare(kafka, rpc, mirroring: source)
                }
            }
        }
    }

    private func compare(_ kafka: PortUnderTest, _ rpc: PortUnderTest, mirroring source: AdminNode) async throws {
        let twins = TwinRequests.all(on: kafka.node.node.nodeID)
        /// The verdicts by API and resource.
        func round(_ rules: [Admin.AccessRule], isThrottled: Bool = false) async throws -> [APIKey: [String: String]] {
            for port in [kafka, rpc] { try await port.reset(to: rules, isThrottled: isThrottled) }
            let granted = rules.map { "\($0.operation) \($0.resourceType)" }
            var verdicts: [APIKey: [String: String]] = [:]
            for twin in twins {
                var isAnyDone = false
                for name in twin.resources {
                    // The broker stops reading from a connection that it has throttled.
                    let first = try await twin.askKafka(name, isThrottled ? kafka.connect() : kafka.kafka)
                    let second = await twin.askRPC(name, rpc.node.client)
                    #expect(
                        first == second || Self.releasedDifferences[twin.api] == [first, second],
                        "\(twin.api) and \(twin.method.name) of '\(name)' with \(granted)")
                    verdicts[twin.api, default: [:]][name] = second
                    isAnyDone = isAnyDone || !second.hasSuffix("AUTHORIZATION_FAILED")
                }
                guard twin.method.isMutating, isAnyDone else { continue }
                let states = (kafka: try await kafka.state(), rpc: try await rpc.state())
                #expect(states.kafka == states.rpc, "after \(twin.api) with \(granted)")
            }
            return verdicts
        }
        let producer = try KafkaTestClient(port: source.node.kafkaAddress.port)
        _ = try await source.client.createTopic("mirror", partitions: 1)
        try await producer.produce("mirror", times: [source.now, source.now])
        for port in [kafka, rpc] { try await port.prepare(mirroring: source) }

        let allowed = try await round(PortUnderTest.everything)
        #expect(!allowed.values.flatMap(\.values).contains { $0.hasSuffix("AUTHORIZATION_FAILED") })
        for api in [APIKey.deleteRecords, .createPartitions, .deleteTopics] {
            let done = allowed[api, default: [:]].filter { $0.value == "NONE" }.keys
            #expect(done.contains("orders") && !done.contains(where: InternalTopic.isInternal), "\(api)")
            #expect(done.contains("mirror") == (api == .deleteTopics), "\(api)")
        }
        #expect(try await round([]).values.flatMap(\.values).allSatisfy { $0.hasSuffix("AUTHORIZATION_FAILED") })
        for kinds in [[ResourceKind.cluster], [.topic, .group, .transactionalID]] {
            for operation in kinds[0].operations {
                _ = try await round(kinds.filter { $0.operations.contains(operation) }.map { .allow(operation, $0) })
            }
        }
        // Only Kafka's port takes this rule for the permission to delete any topic.
        try await rpc.administrator.alterAccess(
            adding: [.allow(.all, .cluster)], removing: [.with { $0.resourceType = "topic" }])
        let denial = await #expect(throws: RPCError.self) { try await rpc.node.client.deleteTopics(["orders"]) }
        #expect(denial?.reason == "TOPIC_AUTHORIZATION_FAILED")
        let throttled = try await round(PortUnderTest.everything, isThrottled: true)
        // The first round has deleted the mirror. To create `orders`, which exists, costs nothing.
        let absent = ["mirror", "missing"]
        for (api, expected) in [(APIKey.deleteTopics, absent + ["orders"]), (.createTopics, absent)] {
            let refused = throttled[api, default: [:]].filter { $0.value == "THROTTLING_QUOTA_EXCEEDED" }.keys
            #expect(refused.sorted() == expected, "\(api)")
        }
        let refusal = try await rpc.node.client.deleteTopics(["orders"]).first?.error
        #expect(refusal?.isRetryable == true && refusal?.retryAfterMilliseconds != 0)

        let actions = Set(twins.flatMap { [$0.api.name, $0.method.name] })
        let (first, second) = (try await kafka.audit(of: actions), try await rpc.audit(of: actions).dropLast())
        #expect(first.count == second.count && first.count > twins.count)
        // An RPC call also names the target of a reset and the change of a voter, which Kafka's API names imply.
        let difference = zip(first, second).first { kafka, rpc in
            let isWordier = ["GroupOffsetReset", "VoterChange"].contains(rpc.action)
            var detail = kafka.detail ?? ""
            if rpc.action == "TopicTrim" { detail.replace("INVALID_TOPIC_EXCEPTION", with: "POLICY_VIOLATION") }
            let isSame = isWordier ? rpc.detail?.hasPrefix(detail) == true : detail == rpc.detail ?? ""
            return !isSame || kafka.resources != rpc.resources || kafka.outcome != rpc.outcome
        }
        #expect(difference == nil)
    }

    @Test("neither port describes more groups at once than the limit")
    func limit() async throws {
        try await AdminNode.with { node in
            let names = (0...20_000).map { "\($0)" }
            let twin = TwinRequests(
                DescribeGroupsRequest.self, Admin.groupDescribe, kafka: { $0.groups = names },
                rpc: { request, _ in request.groupIDs = names })
            let kafka = try KafkaTestClient(port: node.node.kafkaAddress.port)
            #expect(try await twin.askKafka("", kafka) == "INVALID_REQUEST")
            #expect(await twin.askRPC("", node.client) == "INVALID_REQUEST")
        }
    }
}

/// The suite's time limit ends the wait.
private func until(_ condition: () async throws -> Bool) async throws {
    while try await !condition() { try await Task.sleep(for: .milliseconds(10)) }
}

/// A node that enforces ACLs. Its Kafka client and its RPC client are both anonymous.
private struct PortUnderTest {
    static let everything = [ResourceKind.cluster, .topic, .group, .transactionalID].map {
        Admin.AccessRule.allow(.all, $0)
    }

    let node: AdminNode
    let kafka: KafkaTestClient
    /// It calls itself a broker, so no ACL binds it and it is not audited.
    let administrator: AdminClient

    static func with(_ body: (Self) async throws -> Void) async throws {
        let settings = ["authorizer.class.name": "StandardAuthorizer", "transaction.state.log.num.partitions": "1"]
        try await AdminNode.with(settings) { node in
            let hello = Hello.node(NodeID(7), role: .broker, clusterID: "")
            let port = Self(
                node: node, kafka: try KafkaTestClient(port: node.node.kafkaAddress.port),
                administrator: try AdminClient(address: node.address, hello: hello))
            try await body(port)
            await port.administrator.close()
        }
    }

    func connect() throws -> KafkaTestClient { try KafkaTestClient(port: node.node.kafkaAddress.port) }

    /// Creates the mirror, which then stands still, and the internal topics.
    func prepare(mirroring source: AdminNode) async throws {
        try await administrator.alterAccess(adding: Self.everything)
        _ = try await administrator.call(
            Admin.linkCreate,
            .with {
                ($0.name, $0.source, $0.topics) = ("link", ["\(source.node.kafkaAddress)"], ["mirror"])
                $0.omittedParts = ["settings", "groups", "acls", "quotas", "schemas", "users"]
            })
        try await until { try await administrator.topics(["mirror"]).first?.recordCount == 2 }
        _ = try await administrator.call(Admin.linkAlter, .with { ($0.name, $0.isPaused) = ("link", true) })
        _ = try await administrator.rpc.call(Admin.usageStart, .init())
        _ = try await administrator.createTopics(InternalTopic.allCases.map { topic in .with { $0.name = topic.name } })
        try await kafka.findCoordinator(of: "queue")
        var transaction = FindCoordinatorRequest()
        (transaction.key, transaction.keyType) = ("orders", 1)
        _ = try await kafka.call(transaction, version: 2)
        try await until { (try? await administrator.rpc.call(Admin.transactionList, .init())) != nil }
        try await until { (try? await administrator.groups()) != nil }
        try await until { try await administrator.topics([InternalTopic.audit.name]).first?.error == nil }
    }

    /// Restores the topic `orders`, the share group `queue` and the user `carol`, and leaves the clients only `rules`.
    func reset(to rules: [Admin.AccessRule], isThrottled: Bool) async throws {
        try await administrator.alterAccess(adding: Self.everything)
        _ = try await administrator.deleteTopics(["orders", "missing"])
        _ = try await administrator.createTopic("orders", partitions: 1)
        try await until { try await kafka.produce("orders", times: [node.now, node.now]).errorCode == 0 }
        var share = AlterShareGroupOffsetsRequest()
        share.groupID = "queue"
        try #require(try await kafka.call(share, version: 0).firstErrorCode == 0)
        try await administrator.setPassword("secret", of: "carol", for: .scramSHA256)
        try await administrator.alterAccess(removing: [.with { $0.principal = "User:*" }])
        if !rules.isEmpty { try await administrator.alterAccess(adding: rules) }
        guard isThrottled else { return }
        try await administrator.alterQuotas(
            of: [.with { $0.type = "user" }], [.with { ($0.key, $0.limit) = ("controller_mutation_rate", 0.001) }])
    }

    /// All that an operation can change, without ids and times.
    func state() async throws -> [String] {
        let topics = try await administrator.describeTopics(TwinRequests.topics).map { topic in
            let configs = topic.configs.filter { $0.origin == .topic }.map { "\($0.name)=\($0.value ?? "")" }
            return "\(topic.name) \(topic.partitions.map { "\($0.replicas) \($0.logStartOffset)" }) \(configs)"
        }
        let groups = try await administrator.groupLag().map { group in
            "\(group.groupID) \(group.partitions.map { "\($0.topic) \($0.committedOffset?.rawValue ?? -1)" })"
        }
        return try await topics + groups + administrator.accessRules().rules.map { "\($0)" }
            + administrator.users().map(\.name) + administrator.quotas().map { "\($0)" }
    }

    /// Denials are left out, because they are tallied and written later.
    func audit(of actions: Set<String>) async throws -> [AuditEntry] {
        let kafka = try connect()
        var (entries, next) = ([AuditEntry](), Int64(0))
        while case .inline(let run) = try await kafka.fetch(InternalTopic.audit.name, from: next).records, !run.isEmpty
        {
            var batches = Batches(run)
            while let batch = try batches.next() {
                var records = try Records(batch, using: Decompressor())
                for record in try records.remaining() {
                    entries.append(try JSONDecoder().decode(AuditEntry.self, from: Data(record.value?.array ?? [])))
                    next += 1
                }
            }
        }
        return entries.filter { actions.contains($0.action) && $0.outcome != "denied" }
    }
}

extension Admin.AccessRule {
    fileprivate static func allow(_ operation: AccessOperation, _ kind: ResourceKind) -> Self {
        .with {
            ($0.resourceType, $0.resourceName) = (kind.word, kind == .cluster ? ResourcePattern.clusterName : "*")
            ($0.principal, $0.operation, $0.permission) = ("User:*", operation.word, "allow")
        }
    }
}
