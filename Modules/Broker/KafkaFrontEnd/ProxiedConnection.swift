// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
internal import KafkaProtocol
package import Primitives
package import Shard
package import Transport
package import WireProtocol

/// A Kafka connection that a broker opens for one request of a client which has no connection: a reader over HTTP.
///
/// The request takes the path of any other, so the client's ACLs, masks, quotas and bills apply to it.
/// - SeeAlso: docs/contributing/decisions/0098-http-reads.md
package final class ProxiedConnection {
    /// How a client may read a topic.
    package enum Access: Equatable, Sendable {
        case full, masked, refused, unknownTopic
    }

    /// The client id under which quotas apply to HTTP clients.
    package static let clientID = "myelin-http"
    /// The first version that names topics by their ids.
    package static let fetchVersion: Int16 = 13

    private static let sizePrefixByteCount = 4

    private let connection: KafkaConnection
    private let client: ClientIdentity
    private var output: [SharedBytes] = []
    /// The bytes that the response still lacks.
    private var missingByteCount = 0
    private var reply: ((Result<SharedBytes, RPCError>) -> Void)?

    /// The caller has checked the client's login. It must end the connection, by `send` or by `cancel`.
    package init(of client: ClientIdentity, software: String = "", on shard: BrokerShard) {
        self.client = client
        connection = KafkaConnection(shard: shard)
        connection.software = (software, "")
        connection.opened(on: self, by: client)
    }

    /// What a fetch of the topic would meet. A refusal is audited like that of a fetch.
    package func access(to topic: String) -> Access {
        let shard = connection.shard
        let context = RequestContext(
            connection: connection, slot: 0, api: .fetch, version: Self.fetchVersion, correlationID: 0,
            clientID: Self.clientID, arrival: shard.now, byteCount: 0, rates: nil)
        let route = FetchRoute.of(FetchRoute.Head(of: FetchRequest(), context, on: shard), context, on: shard)
        let target = FetchTarget(topic: .name(topic), index: PartitionIndex(0), fetchOffset: .zero, byteCountMax: 0)
        let (address, isMasked) = FetchAccess(context: context, route: route).resolve([target])[0]
        return switch address {
        case .known: isMasked ? .masked : .full
        case .refused: .refused
        case .unknownPartition, .unknownTopicID: .unknownTopic
        }
    }

    /// How long the client has to wait for this broker, because of what it has fetched before.
    package var throttleMilliseconds: Int32 { throttle?.milliseconds ?? 0 }

    private var throttle: Throttle? {
        guard connection.kafka.hasQuotas, let rates = connection.rates(ofClient: Self.clientID) else { return nil }
        let now = connection.shard.now
        let throttle = Throttle(rates, rates.fetch?.waitNanoseconds(at: now) ?? 0, for: .consumerByteRate, at: now)
        return throttle.nanoseconds > 0 ? throttle : nil
    }

    /// Serves the request, and then ends the connection.
    ///
    /// No connection stays that could be muted. So a throttled client's fetch gets only its throttle time.
    /// - Parameter reply: Called once, possibly before this returns, unless `cancel` comes first.
    package func send(_ request: SharedBytes, reply: @escaping (Result<SharedBytes, RPCError>) -> Void) {
        self.reply = reply
        var reader = ByteReader(request)
        guard let header = try? RequestHeader(decoding: &reader, headerVersion: 1),
            header.apiKey == APIKey.listOffsets.rawValue
                || header.apiKey == APIKey.fetch.rawValue && header.apiVersion == Self.fetchVersion
        else { return finish(.failure(RPCError(.invalidRequest, "the attachment is not the request of a reader"))) }
        guard header.apiKey == APIKey.fetch.rawValue, let throttle else { return connection.received(request) }
        var (response, writer) = (FetchResponse(), ByteWriter())
        response.throttleTimeMs = throttle.milliseconds
        ResponseHeader(correlationID: header.correlationID).encode(
            into: &writer, headerVersion: APIKey.fetch.responseHeaderVersion(for: Self.fetchVersion))
        response.encode(into: &writer, version: Self.fetchVersion)
        finish(.success(writer.shared))
    }

    package func cancel() {
        reply = nil
        connection.closed(.peerClosed)
    }

    /// The connection is still at work when it writes its response, so it is closed afterwards.
    private func finish(_ result: Result<SharedBytes, RPCError>) {
        guard let reply = reply.take() else { return }
        output = []
        connection.shard.schedule(afterMilliseconds: 0) { [connection] in connection.closed(.closedHere) }
        reply(result)
    }

    /// Registers the leader's end of `Replicas.proxyRead`.
    package static func register(in service: inout RPCService, shards: ShardSet) {
        service.rawForBrokers(Replicas.proxyRead) { call in
            guard let sender: Replicas.ForwardedProducer = try? call.request.decoded() else {
                return call.fail(RPCError(.invalidRequest, "the client of a proxied read does not decode"))
            }
            let proxied = ProxiedConnection(of: sender.client, on: shards[call.loop.index])
            call.observe { event in
                switch event {
                case .item, .end: break
                case .abandoned: proxied.cancel()
                case .stopping:
                    proxied.cancel()
                    call.fail(RPCError(.unavailable, "the broker is stopping"))
                }
            }
            proxied.send(call.request.attachment) { result in
                switch result {
                case .success(let response): call.respond(Payload(attachments: [response]))
                case .failure(let error): call.fail(error)
                }
            }
        }
    }
}

extension ProxiedConnection: ClientStream {
    package var peerHost: String { client.host }
    package var peerPort: Int { 0 }
    package var localHost: String { "" }
    package var localPort: Int { 0 }
    package var isRPC: Bool { true }
    package var pendingOutputByteCount: Int { 0 }

    /// Copies the bytes, so that the shard can reuse its large buffer for encoding.
    package func write(_ bytes: [UInt8]) { write(SharedBytes(bytes).copied) }

    package func write(_ bytes: SharedBytes) {
        guard reply != nil else { return }
        var piece = bytes
        if output.isEmpty {
            missingByteCount = Int(bytes.loadBigEndian(at: 0) as Int32)
            piece = bytes.slice(from: Self.sizePrefixByteCount, count: bytes.count - Self.sizePrefixByteCount)
        }
        output.append(piece)
        missingByteCount -= piece.count
        if missingByteCount == 0 { finish(.success(SharedBytes(joining: output))) }
    }

    package func writeFile(_ lease: DescriptorLease, position: Int64, count: Int) {
        guard let bytes = lease.bytes(at: position, count: count) else {
            return finish(.failure(RPCError(.storageFault, "a log could not be read for an answer")))
        }
        write(bytes)
    }

    package func close() { finish(.failure(RPCError(.unavailable, "the broker takes no requests at the moment"))) }

    // There is one request, and its response leaves at once.
    package func keepUntilSent(_ object: AnyObject) {}
    package func pauseReading() {}
    package func hold(_ byteCount: Int) {}
    package func resumeReading() {}
}
