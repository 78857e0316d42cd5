// SPDX-License-Identifier: Apache-2.0

internal import BrokerPorts
public import ClusterSecurity
internal import ClusterControl
internal import ControllerNode
internal import KafkaFrontEnd
internal import Metadata
public import Primitives
public import SchemaRegistry
internal import Settings
internal import Shard
internal import Tiering
public import Transport

/// What the schema registry asks of its broker.
extension BrokerNode {
    /// The id of a topic in this broker's metadata.
    public func topicID(named name: String) async -> TopicID? {
        try? await shards.run(on: BrokerShard.controllerShard) { $0.image.topic(named: name)?.id }
    }

    /// The access rules as they are now, and which topics exist; nil where access is not controlled.
    public func accessRules() async throws -> (authorizer: Authorizer, hasTopic: @Sendable (String) -> Bool)? {
        guard let policy = identity.settings.accessPolicy else { return nil }
        let image = try await shards.run(on: BrokerShard.controllerShard) { $0.image }
        return (Authorizer(policy, image.security), { image.topic(named: $0) != nil })
    }

    /// The masked fields of each topic, as they are now.
    public func maskedFields() async throws -> @Sendable (_ topic: String) -> [String] {
        let image = try await shards.run(on: BrokerShard.controllerShard) { $0.image }
        return { image.protection(of: $0).maskedFields }
    }

    /// What the key registry needs of the metadata.
    public func keyFacts() async throws -> (
        storage: KeyStorage, origins: @Sendable (String, (String) -> Bool) -> [String]
    ) {
        let (image, now, uploads) = try await shards.run(on: BrokerShard.controllerShard) {
            ($0.image, $0.wallClock, $0.image.hasTiers && $0.store?.standing != .reader)
        }
        let topic = image.topic(named: InternalTopic.encryptionKeys.name)?.id ?? .zero
        return (
            KeyStorage(
                registry: "\(identity.clusterID)/\(topic)", now: now, awaitsSnapshots: uploads,
                isUpgraded: image.supports(.keyChanges)),
            { CopyGraph(of: image).recordOrigins(of: $0, $1) }
        )
    }

    /// The link by which a topic has got its present right to write in a failover.
    ///
    /// - Parameter topic: nil for any topic.
    public func failoverLink(of topic: String?) async throws -> String? {
        let image = try await shards.run(on: BrokerShard.controllerShard) { $0.image }
        let id = topic.map { image.topic(named: $0)?.id ?? .zero }
        return image.links().first { link in
            image.mirrors(of: link.name).contains { mirror in
                mirror.topic == id ?? mirror.topic && mirror.state == .writable && mirror.hasFailedOver == true
            }
        }?.name
    }

    /// Whether another cluster's topic takes the writes in place of this one.
    public func isMirror(_ topic: String) async throws -> Bool {
        try await shards.run(on: BrokerShard.controllerShard) { shard in
            shard.image.topic(named: topic).flatMap { shard.image.mirror($0.id) }.map { $0.state != .writable } ?? false
        }
    }

    /// Why the broker refuses changes that it could not audit; nil if it can.
    public func auditObstacle() async throws -> String? {
        try await shards.run(on: BrokerShard.controllerShard) { $0.auditing?.obstacle }
    }

    /// Writes to the audit. For a change it returns when the record is stored.
    public func audit(
        _ action: String, by client: ClientIdentity, on resources: [String], _ outcome: AuditEvent.Outcome,
        detail: String
    ) async {
        let home = BrokerShard.controllerShard
        await withCheckedContinuation { (done: CheckedContinuation<Void, Never>) in
            shards.loops[home].execute { [shards] in
                let event = AuditEvent(
                    action, by: client, at: shards[home].wallClock, on: resources, outcome, detail: detail)
                guard outcome != .done else { return shards[home].audit(event) { done.resume() } }
                shards[home].audit(event)
                done.resume()
            }
        }
    }

    /// An HTTP port that stands beside a Kafka listener: on its address, with its TLS, for the clients that it admits.
    ///
    /// - Parameter name: Of the listener; nil: the first one.
    public func httpTerms(besideListener name: String?) throws(StartFailure) -> HTTPTerms {
        let settings = identity.settings
        let addresses = settings[.listeners].addresses
        guard let address = addresses.first(where: { $0.name == name?.uppercased() ?? $0.name }) else {
            throw .invalidListeners("there is none named \(name ?? ""), which myelin.registry.listener asks for")
        }
        let listener = KafkaListener(
            name: "HTTP beside \(address.name)",
            securityProtocol: settings[.listenerProtocols][address.name] ?? .plaintext)
        let advertised = settings[.advertisedListeners]?.addresses.first {
            $0.name == address.name || addresses.count == 1
        }
        return HTTPTerms(
            host: address.host, advertisedHost: reachableHost((advertised ?? address).host),
            tls: try listener.tls(settings.asSeen(by: .registry(beside: address.name)), log: log),
            demandsLogin: listener.securityProtocol.demandsLogin,
            takesSecretsInPlaintext: settings[.servesSecretsInPlaintext] || !settings.hasLogins)
    }

    /// Where other nodes, and this one as its own client, reach the RPC server that listens at `address`.
    public func advertisedRPCAddress(of address: NetworkAddress) -> NetworkAddress {
        NetworkAddress(host: identity.settings[.rpcAdvertisedHost] ?? reachableHost(address.host), port: address.port)
    }
}
