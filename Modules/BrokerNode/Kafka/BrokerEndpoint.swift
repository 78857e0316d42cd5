// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Settings

/// Where a client reaches a broker.
struct BrokerEndpoint {
    let id: NodeID
    let host: String
    let port: Int32
    let rack: String?
    let isFenced: Bool
}

/// Where a broker is reached, as responses of several APIs carry it.
protocol EndpointEntry {
    init()
    var nodeID: Int32 { get set }
    var host: String { get set }
    var port: Int32 { get set }
    var rack: String? { get set }
}

extension EndpointEntry {
    init(_ broker: BrokerEndpoint) {
        self.init()
        nodeID = broker.id.rawValue
        host = broker.host
        port = broker.port
        rack = broker.rack
    }
}

extension MetadataResponse.MetadataResponseBroker: EndpointEntry {}

extension BrokerShard {
    /// Brokers for a client to go on with: those that live, or, when all of them are fenced, the one that answers. A client
    /// that is told of nobody gives up every connection that it has, and librdkafka 2.16 makes no other one.
    func knownBrokers(to connection: KafkaConnection) -> [BrokerEndpoint] {
        let live = liveBrokers(reachedBy: connection)
        guard live.isEmpty else { return live }
        return liveBrokers(reachedBy: connection, includingFenced: true).filter { $0.id == node.id }
    }

    /// Brokers that clients are told of, by id, at the addresses of the listener that `connection` came to.
    ///
    /// This broker says what the client itself used to get here, the address that works, unless `advertised.listeners` or
    /// its registration says better.
    func liveBrokers(reachedBy connection: KafkaConnection, includingFenced: Bool = false) -> [BrokerEndpoint] {
        let isRPC = connection.stream?.isRPC ?? false
        return image.brokers().filter { includingFenced || !$0.isFenced }.map { broker in
            // A broker that has no listener of that name is told of at its first, as while listeners are added one broker at a time.
            let listener = broker.listeners.first { $0.name == connection.listener?.name } ?? broker.listeners.first
            var host = listener?.host ?? ""
            var port = Int32(listener?.port ?? 0)
            if isRPC { (host, port) = (broker.rpc?.host ?? "", Int32(broker.rpc?.port ?? 0)) }
            let saysBetter = isRPC ? broker.rpc != nil : node.hasAdvertisedListeners
            if broker.id == node.id, !saysBetter, let stream = connection.stream {
                (host, port) = (stream.localHost, Int32(stream.localPort))
                // A single node registers no RPC address.
                if isRPC, let advertised = node.settings[.rpcAdvertisedHost] { host = advertised }
            }
            return BrokerEndpoint(id: broker.id, host: host, port: port, rack: broker.rack, isFenced: broker.isFenced)
        }
    }
}
