// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import KafkaAdminProtocol
import KafkaFrontEnd
import KafkaProtocol
import Metadata
import Primitives
import Settings
import Testing

/// A request that the generator can make up, with what its table says it needs.
protocol SampleRequest: ProtocolRequest {
    static var needs: [SampleNeed] { get }
    /// - Parameters:
    ///   - name: Of every topic, group and transaction that it names.
    ///   - topic: The id of the topic.
    mutating func fill(_ name: String, _ topic: TopicID, version: Int16)
}

extension SampleRequest {
    static func sample(_ name: String, _ topic: TopicID, version: Int16) -> Self {
        var request = Self()
        request.fill(name, topic, version: version)
        return request
    }
}

struct SampleNeed {
    let operation: AccessOperation
    let kind: ResourceKind
    /// On the cluster; will do as well.
    let clusterOperation: AccessOperation?
    let versions: ClosedRange<Int16>

    init(
        _ operation: AccessOperation, _ kind: ResourceKind, orCluster: AccessOperation? = nil,
        in versions: ClosedRange<Int16>
    ) {
        (self.operation, self.kind, clusterOperation, self.versions) = (operation, kind, orCluster, versions)
    }

    func rule(
        _ permission: AccessControlEntry.Permission = .allow, on name: String,
        _ match: ResourcePattern.Match = .literal, to principal: Principal = RequestGateTests.alice.principal
    ) -> AccessControlEntry {
        AccessControlEntry(
            permission, operation, on: kind == .cluster ? .cluster : ResourcePattern(kind, name, match), to: principal)
    }

    /// From these versions on, the samples name topics by id alone.
    private static let idVersions: [APIKey: Int16] = [
        .produce: 13, .fetch: 13, .offsetCommit: 10, .offsetFetch: 10, .shareFetch: 1,
    ]

    func refusalCode(of api: APIKey, _ version: Int16, mayDescribe: Bool) -> ErrorCode {
        switch kind {
        case .topic:
            !mayDescribe && version >= Self.idVersions[api] ?? .max ? .unknownTopicID : .topicAuthorizationFailed
        case .group: .groupAuthorizationFailed
        case .transactionalID: .transactionalIDAuthorizationFailed
        default: .clusterAuthorizationFailed
        }
    }
}

@Suite("what the gate lets through")
struct RequestGateTests {
    static let alice = ClientIdentity(.user("alice"), by: .sasl(.scramSHA256), host: "10.0.0.1", listener: "SASL")
    private static let anonymous = ClientIdentity(host: "10.0.0.2", listener: "PLAINTEXT")
    private static let refusals: Set<Int16> = [29, 30, 31, 53]

    enum Rules: CaseIterable {
        case anonymous, none, literal, prefixed, wildcard, denied

        var isEnough: Bool { self == .literal || self == .prefixed || self == .wildcard }

        func entries(for need: SampleNeed) -> [AccessControlEntry] {
            switch self {
            case .anonymous: [need.rule(on: "orders")]
            // What is beside the name opens nothing.
            case .none: need.kind == .cluster ? [] : [need.rule(on: "order"), need.rule(on: "orders.", .prefixed)]
            case .literal: [need.rule(on: "orders")]
            case .prefixed: [need.rule(on: "ord", .prefixed)]
            case .wildcard: [need.rule(on: ResourcePattern.wildcard)]
            case .denied: [need.rule(on: ResourcePattern.wildcard), need.rule(.deny, on: "orders", to: .everybody)]
            }
        }
    }

    @Test("every request in every version is answered as the access rules say", arguments: Rules.allCases)
    func everyRequest(rules: Rules) throws {
        let cluster = try HandDrivenCluster.guarded()
        let topic = cluster.create("orders")
        for request in BrokerNodeTests.everyRequest { try check(request, rules, topic, in: cluster) }
    }

    private func check<Request: SampleRequest>(
        _: Request.Type, _ rules: Rules, _ topic: TopicID, in cluster: HandDrivenCluster
    ) throws {
        let client = rules == .anonymous ? Self.anonymous : Self.alice
        for version in Request.validVersions {
            let needs = needs(of: Request.self, version)
            guard let first = needs.first else { continue }
            let entries = needs.flatMap(rules.entries)
            let code = try cluster.with(entries) {
                try cluster.ask(sample(Request.self, topic, version), version: version, by: client).firstErrorCode
            }
            // Old answers of this API have no place for an error: they are empty.
            if Request.apiKey == .describeLogDirs, version < 3 { continue }
            // With the right to read or write, which a deny rule for those does not take away, comes that to describe.
            let mayDescribe = rules == .denied && first.operation != .describe
            let refusal = first.refusalCode(of: Request.apiKey, version, mayDescribe: mayDescribe).rawValue
            let isRefused = Self.refusals.contains(code) || code == refusal
            #expect(isRefused != rules.isEnough, "\(Request.apiKey) \(version): error \(code)")
            #expect(rules.isEnough || code == refusal, "\(Request.apiKey) \(version): error \(code)")
        }
    }

    @Test("a request needs all that its table lists, and a right to the cluster stands for one to a resource")
    func eachNeed() throws {
        let cluster = try HandDrivenCluster.guarded()
        let topic = cluster.create("orders")
        for request in BrokerNodeTests.everyRequest { try checkNeeds(request, topic, in: cluster) }
    }

    private func checkNeeds<Request: SampleRequest>(
        _: Request.Type, _ topic: TopicID, in cluster: HandDrivenCluster
    ) throws {
        let version = Request.validVersions.upperBound
        let needs = needs(of: Request.self, version)
        func code(with entries: [AccessControlEntry]) throws -> Int16 {
            try cluster.with(entries) {
                try cluster.ask(sample(Request.self, topic, version), version: version, by: Self.alice).firstErrorCode
            }
        }
        for (place, need) in needs.enumerated() {
            let others = needs.enumerated().filter { $0.offset != place }.map { $0.element.rule(on: "orders") }
            let refusal = need.refusalCode(of: Request.apiKey, version, mayDescribe: false)
            #expect(try code(with: others) == refusal.rawValue, "\(Request.apiKey) without \(need)")
            guard let operation = need.clusterOperation else { continue }
            let onCluster = AccessControlEntry(.allow, operation, on: .cluster, to: Self.alice.principal)
            #expect(!Self.refusals.contains(try code(with: others + [onCluster])), "\(Request.apiKey) by the cluster")
        }
    }

    @Test("by id, a hidden topic and a missing one get the same response")
    func hiddenAndMissing() throws {
        let cluster = try HandDrivenCluster.guarded()
        let topic = cluster.create("orders")
        let others = [SampleNeed(.read, .group, in: 0...0), SampleNeed(.write, .transactionalID, in: 0...0)]
        var metadata = sample(MetadataRequest.self, topic, 13)
        metadata.topics?[0].name = nil
        var deletion = sample(DeleteTopicsRequest.self, topic, 6)
        deletion.topics[0].name = nil
        let requests: [any ProtocolRequest] = [
            metadata, deletion, sample(ProduceRequest.self, topic, 13), sample(FetchRequest.self, topic, 18),
            sample(OffsetCommitRequest.self, topic, 10), sample(OffsetFetchRequest.self, topic, 10),
        ]
        func response<Request: ProtocolRequest>(to request: Request) throws -> String {
            let response = try cluster.ask(request, version: Request.validVersions.upperBound, by: Self.alice)
            #expect(response.firstErrorCode == ErrorCode.unknownTopicID.rawValue, "\(Request.apiKey)")
            return "\(response)"
        }
        try cluster.with(others.map { $0.rule(on: "orders") }) {
            let hidden = try requests.map { try response(to: $0) }
            cluster.publish([.topicRemoved(topic)])
            #expect(try requests.map { try response(to: $0) } == hidden)
        }
    }

    @Test("a client that may only describe a missing topic is told that there is none to delete")
    func deletingMissing() throws {
        let cluster = try HandDrivenCluster.guarded()
        let request = sample(DeleteTopicsRequest.self, .zero, 5)
        func code() throws -> ErrorCode? {
            ErrorCode(rawValue: try cluster.ask(request, version: 5, by: Self.alice).firstErrorCode)
        }
        let describing = [SampleNeed(.describe, .topic, in: 5...5).rule(on: "orders")]
        #expect(try code() == .topicAuthorizationFailed)
        #expect(try cluster.with(describing, code) == .unknownTopicOrPartition)
        cluster.create("orders")
        #expect(try cluster.with(describing, code) == .topicAuthorizationFailed)
    }

    @Test("a connection that loses its access is refused, and is not told that the topic is gone")
    func revokedByID() throws {
        let cluster = try HandDrivenCluster.guarded()
        let request = sample(FetchRequest.self, cluster.create("orders"), 13)
        let (client, connection) = (HandDrivenClient(), KafkaConnection(shard: cluster.brokers[0].shard))
        connection.opened(on: client, by: Self.alice)
        func code() throws -> Int16 {
            let start = client.output.count
            connection.received(cluster.frame(of: request, version: 13))
            cluster.run(milliseconds: 5)
            // The size, the correlation id and no tagged fields come first.
            var reader = ByteReader(SharedBytes(Array(client.output.dropFirst(start + 9))))
            return try FetchResponse(decoding: &reader, version: 13).firstErrorCode
        }
        #expect(try cluster.with([SampleNeed(.read, .topic, in: 13...13).rule(on: "orders")], code) == 0)
        #expect(try code() == ErrorCode.topicAuthorizationFailed.rawValue)
    }

    private func needs<Request: SampleRequest>(of _: Request.Type, _ version: Int16) -> [SampleNeed] {
        // The handler asks for the topics, which are lists within a list.
        let topics = SampleNeed(.describe, .topic, in: Request.validVersions)
        let needs = Request.needs.filter { $0.versions.contains(version) }
        switch Request.apiKey {
        case .offsetFetch, .describeShareGroupOffsets: return needs + [topics]
        // In later versions the sample is refused earlier, because it has no member id.
        case .consumerGroupHeartbeat where version == 0: return needs + [topics]
        // It looks at topics only in an open session, and then as ShareFetch does.
        case .shareAcknowledge: return needs.filter { $0.kind == .group }
        default: return needs
        }
    }

    private func sample<Request: SampleRequest>(_: Request.Type, _ topic: TopicID, _ version: Int16) -> Request {
        let sample = Request.sample("orders", topic, version: version)
        if var fetch = sample as? ShareFetchRequest {
            // The first request of a member that wants records.
            (fetch.memberID, fetch.maxRecords, fetch.forgottenTopicsData) = ("member", 1, [])
            fetch.topics[0].partitions[0].acknowledgementBatches = []
            return fetch as? Request ?? sample
        }
        // Without acknowledgement there is no answer.
        guard var produce = sample as? ProduceRequest else { return sample }
        produce.acks = -1
        return produce as? Request ?? sample
    }
}

extension HandDrivenCluster {
    /// A broker that checks access rules.
    static func guarded() throws -> HandDrivenCluster {
        HandDrivenCluster(
            settings: try BrokerSettings(
                SettingLayers(flags: ["authorizer.class.name": "StandardAuthorizer", "myelin.audit.enable": "false"])))
    }

    /// Runs `body` while access rules hold.
    func with<Answer>(_ entries: [AccessControlEntry], _ body: () throws -> Answer) rethrows -> Answer {
        publish(entries.map { .security(.entryAdded($0)) })
        defer { publish(entries.map { .security(.entryRemoved($0)) }) }
        return try body()
    }
}
