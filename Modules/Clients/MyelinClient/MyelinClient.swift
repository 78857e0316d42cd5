// SPDX-License-Identifier: Apache-2.0

internal import KafkaRouting
package import Primitives
package import Transport
package import WireProtocol

/// A handle to a cluster, holding the connections and metadata that its producers and consumers share.
///
/// ```swift
/// let client = try MyelinClient(bootstrap: "127.0.0.1:9190")
/// let producer = Producer(client)
/// let stored = try await producer.produce(ProducerRecord(topic: "orders", key: "17", value: "paid"))
/// await producer.close()
/// await client.close()
/// ```
///
/// It speaks the framed RPC of the brokers, on their RPC ports; inside, the requests are those of the Kafka protocol,
/// so that it shares topics, groups and offsets with clients of any other language.
public struct MyelinClient: Sendable {
    /// Each request of the current task to a broker calls it first, so that a service can count them.
    @TaskLocal package static var noteCall: (@Sendable () -> Void)?

    let cluster: Cluster

    /// Creates a client. It connects only when first used.
    ///
    /// - Parameters:
    ///   - bootstrap: The RPC addresses of some brokers, as `host:port,host:port`. The default port is 9190. One
    ///     reachable broker is enough.
    ///   - clientID: Identifies the client in logs, metrics and quotas.
    ///   - createsTopics: Whether the first use of a topic may create it, if the brokers allow that. If so, a consumer
    ///     re-creates a topic that is deleted while it reads.
    ///   - credentials: How the client authenticates; nil means anonymously, over plaintext.
    /// - Throws: `.invalidArgument` if the bootstrap list is empty or invalid, or the credentials cannot be read.
    public init(
        bootstrap: String, clientID: String = "myelin-client", createsTopics: Bool = true,
        credentials: ClientCredentials? = nil
    ) throws(ClientError) {
        try self.init(
            bootstrap: bootstrap, clientID: clientID, createsTopics: createsTopics,
            credentials: credentials?.read() ?? RPCCredentials())
    }

    /// Creates a client from credentials that are already loaded.
    ///
    /// - Parameter hello: Declares the program's role to the cluster. It must agree with the program's certificate.
    package init(
        bootstrap: String, clientID: String = "myelin-client", createsTopics: Bool = true, hello: Hello = .client(),
        credentials: RPCCredentials
    ) throws(ClientError) {
        var addresses: [NetworkAddress] = []
        for part in bootstrap.split(separator: ",") {
            guard let address = NetworkAddress(parsing: String(part)) else {
                throw ClientError(.invalidArgument, "\"\(part)\" is not a valid address: write host:port")
            }
            addresses.append(address)
        }
        guard !addresses.isEmpty else {
            throw ClientError(.invalidArgument, "the bootstrap list is empty: write host:port,host:port")
        }
        cluster = Cluster(
            over: RPCSessions(clientID: clientID, hello: hello, credentials: credentials), bootstrap: addresses,
            createsTopics: createsTopics, watchesBrokers: true, keepsAbsentBrokers: true)
    }

    /// How many partitions a topic has.
    ///
    /// - Throws: `.refused("UNKNOWN_TOPIC_OR_PARTITION")` when there is no such topic and the cluster does not create
    ///   topics on first use.
    public func partitionCount(of topic: String) async throws(ClientError) -> Int {
        let cluster = cluster
        return try await retrying("asking for topic \(topic)", until: Deadline(afterMilliseconds: 10_000)) {
            () async throws(ClientError) in
            try await cluster.topic(topic).partitionCount
        }
    }

    /// For a service that watches the cluster anyway. From then on the client relies on it to learn of brokers.
    ///
    /// - Parameter answering: A broker that has just answered. The client asks it for metadata.
    package func use(brokers: [NodeID: NetworkAddress], answering: NodeID) async {
        await cluster.use(brokers: brokers, answering: answering)
    }

    /// Closes the connections. Close producers and consumers first.
    public func close() async { await cluster.close() }
}
