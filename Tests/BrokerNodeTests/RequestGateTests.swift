// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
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
    static func sample(_ name: String, _ topic: TopicID, version: Int16) -> Self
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

    var refusalCode: ErrorCode {
        switch kind {
        case .topic: .topicAuthorizationFailed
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
            let isRefused = Self.refusals.contains(code)
            #expect(isRefused != rules.isEnough, "\(Request.apiKey) \(version): error \(code)")
            #expect(rules.isEnough || code == first.refusalCode.rawValue, "\(Request.apiKey) \(version): error \(code)")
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
            #expect(try code(with: others) == need.refusalCode.rawValue, "\(Request.apiKey) without \(need)")
            guard let operation = need.clusterOperation else { continue }
            let onCluster = AccessControlEntry(.allow, operation, on: .cluster, to: Self.alice.principal)
            #expect(!Self.refusals.contains(try code(with: others + [onCluster])), "\(Request.apiKey) by the cluster")
        }
    }

    private func needs<Request: SampleRequest>(of _: Request.Type, _ version: Int16) -> [SampleNeed] {
        // The handler asks for the topics, which are lists within a list.
        let topics = SampleNeed(.describe, .topic, in: Request.validVersions)
        return Request.needs.filter { $0.versions.contains(version) } + (Request.apiKey == .offsetFetch ? [topics] : [])
    }

    private func sample<Request: SampleRequest>(_: Request.Type, _ topic: TopicID, _ version: Int16) -> Request {
        let sample = Request.sample("orders", topic, version: version)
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
