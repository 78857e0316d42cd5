// SPDX-License-Identifier: Apache-2.0

internal import KafkaAdminProtocol
internal import KafkaClient
internal import KafkaProtocol
internal import KafkaRouting
package import Linking
package import Metadata
package import NodeRuntime
internal import Primitives
package import Shard
package import Transport

/// Lets a shard reach the sources of links over the network.
package final class NetworkMirrorSource: MirrorSource, @unchecked Sendable {
    // Proof of @unchecked: every stored property that changes is touched on `loop` only.

    private let loop: ShardLoop
    private let region: String?
    private let log: EventLog?
    private let keyBarrier: KeyBarrier
    /// The callers of `copyKeys`, by the number of their call. They must not leave the loop.
    private var keyReplies: [Int: (String?) -> Void] = [:]
    private var keyCallCount = 0

    package init(on loop: ShardLoop, region: String?, log: EventLog? = nil, keyBarrier: KeyBarrier = KeyBarrier()) {
        self.keyBarrier = keyBarrier
        (self.loop, self.region, self.log) = (loop, region, log)
    }

    package func connection(to address: String, of link: Link) -> any SourceConnection {
        NetworkSourceConnection(
            to: address, propertiesPath: link.sourceConfig ?? "", clientID: link.clientID(region: region), on: loop
        ) { [log, name = link.name] in
            log?.warning("link '\(name)' cannot renew its token: \($0)", limitedBy: "link token")
        }
    }

    package func copiedKeyNeeds(of link: Link) -> [Int32]? { keyBarrier.copiedKeyNeeds(of: link) }

    package func needsKeys(for mirror: Mirror, in image: MetadataImage) -> Bool {
        keyBarrier.needsKeys(for: mirror, in: image)
    }

    package func copyKeys(for mirror: Mirror, in image: MetadataImage, then reply: @escaping (String?) -> Void) {
        keyCallCount += 1
        keyReplies[keyCallCount] = reply
        keyBarrier.copyKeys(for: mirror, in: image) { [self, number = keyCallCount] problem in
            loop.execute { [self] in keyReplies.removeValue(forKey: number)?(problem) }
        }
    }
}

/// The way to one broker of a source. It reads the properties file at first and after each fault, so an operator can
/// mend a password without touching the link.
private final class NetworkSourceConnection: SourceConnection, @unchecked Sendable {
    // Proof of @unchecked: every stored property that changes is touched on `loop` only.

    /// The time for connecting, and for the first bytes of an answer.
    private static let answerMilliseconds: Int64 = 15_000
    /// Kafka's `ConfigResource.Type.TOPIC`.
    private static let topicResource: Int8 = 2

    private let address: String
    private let propertiesPath: String
    private let clientID: String
    private let loop: ShardLoop
    private let renewalFailed: @Sendable (RemoteFault) -> Void
    private var client: (properties: ClientProperties, broker: RemoteBrokers)?
    private var mustRead = true
    /// The requests that wait while the file is read. The shard has only a few in flight.
    private var waiting: [(Result<RemoteBrokers, RemoteFault>) -> Void] = []
    private var isClosed = false

    init(
        to address: String, propertiesPath: String, clientID: String, on loop: ShardLoop,
        renewalFailed: @escaping @Sendable (RemoteFault) -> Void
    ) {
        self.renewalFailed = renewalFailed
        (self.address, self.propertiesPath, self.clientID, self.loop) = (address, propertiesPath, clientID, loop)
    }

    func metadata(_ request: MetadataRequest, then reply: @escaping (Result<MetadataResponse, SourceFault>) -> Void) {
        send(request, versions: MetadataRequest.clientVersions, waitMilliseconds: 0, then: reply)
    }

    func fetch(
        _ request: FetchRequest, versionMax: Int16, then reply: @escaping (Result<FetchResponse, SourceFault>) -> Void
    ) {
        send(
            request, versions: FetchRequest.linkVersions.lowerBound...versionMax,
            waitMilliseconds: Int64(request.maxWaitMs), then: reply)
    }

    func listOffsets(
        _ request: ListOffsetsRequest, then reply: @escaping (Result<ListOffsetsResponse, SourceFault>) -> Void
    ) {
        send(request, versions: ListOffsetsRequest.validVersions, waitMilliseconds: 0, then: reply)
    }

    func epochEnds(
        _ request: OffsetForLeaderEpochRequest,
        then reply: @escaping (Result<OffsetForLeaderEpochResponse, SourceFault>) -> Void
    ) { send(request, versions: 3...4, waitMilliseconds: 0, then: reply) }

    func settings(
        _ names: [String], of topics: [String],
        then reply: @escaping (Result<[String: [String: String]], SourceFault>) -> Void
    ) {
        var request = DescribeConfigsRequest()
        request.resources = topics.map { topic in
            var resource = DescribeConfigsRequest.DescribeConfigsResource()
            (resource.resourceType, resource.resourceName) = (Self.topicResource, topic)
            resource.configurationKeys = names
            return resource
        }
        send(request, versions: 1...4, waitMilliseconds: 0) { result in
            // The connection has served fetches, so the source has no such request.
            if case .failure(.misconfigured) = result { return reply(.success([:])) }
            reply(
                result.map { response in
                    let described = response.results.filter { $0.errorCode == 0 }.map { topic in
                        let values = topic.configs.compactMap { config in config.value.map { (config.name, $0) } }
                        return (topic.resourceName, Dictionary(values) { $1 })
                    }
                    return Dictionary(described) { $1 }
                })
        }
    }

    func close() {
        isClosed = true
        client.take()?.broker.close()
    }

    private func send<Request: ProtocolRequest>(
        _ request: Request, versions: ClosedRange<Int16>, waitMilliseconds: Int64,
        then reply: @escaping (Result<Request.Response, SourceFault>) -> Void
    ) {
        let deadline = loop.now.advanced(byMilliseconds: waitMilliseconds + Self.answerMilliseconds)
        let fail = { [self] (fault: RemoteFault) in
            mustRead = true
            // A fault can be known before this call has returned.
            _ = loop.schedule(afterMilliseconds: 0) { reply(.failure(SourceFault(fault))) }
        }
        let target: NetworkAddress
        do throws(RemoteFault) { target = try RemoteBrokers.addresses(in: [address])[0] } catch { return fail(error) }
        withBroker { result in
            switch result {
            case .failure(let fault): fail(fault)
            case .success(let broker):
                broker.send(to: target, versions: versions, until: deadline, { _ in request }) { result in
                    switch result {
                    case .success(let response): reply(.success(response))
                    case .failure(let fault): fail(fault)
                    }
                }
            }
        }
    }

    private func withBroker(_ use: @escaping (Result<RemoteBrokers, RemoteFault>) -> Void) {
        guard !isClosed else { return use(.failure(.closed)) }
        if let client, !mustRead { return use(.success(client.broker)) }
        waiting.append(use)
        guard waiting.count == 1 else { return }
        // Reading files blocks, which the loop must not. The task ends by itself.
        Task { [self, client] in
            let result = Result { () throws(RemoteFault) in try renewed(client) }
            loop.execute { [self] in
                if case .success(let fresh) = result, !isClosed {
                    if self.client?.broker !== fresh.broker { self.client?.broker.close() }
                    (self.client, mustRead) = (fresh, false)
                }
                for use in exchange(&waiting, with: []) { use(isClosed ? .failure(.closed) : result.map(\.broker)) }
            }
        }
    }

    /// The client for what the file says now, which is `known` if nothing has changed.
    private func renewed(
        _ known: (properties: ClientProperties, broker: RemoteBrokers)?
    ) throws(RemoteFault) -> (properties: ClientProperties, broker: RemoteBrokers) {
        let properties = try ClientProperties(contentsOf: propertiesPath)
        if let known, known.properties == properties { return known }
        return (
            properties,
            try RemoteBrokers(
                properties: properties, clientID: clientID, loop: loop,
                renewalFailed: renewalFailed)
        )
    }
}

extension SourceFault {
    fileprivate init(_ fault: RemoteFault) {
        switch fault.kind {
        case .misconfigured, .otherCluster, .unsupported, .malformed: self = .misconfigured(fault.message)
        case .untrusted, .loginRefused: self = .loginRefused(fault.message)
        case .unreachable, .outdated, .timedOut, .refused, .callFailed, .closed: self = .unreachable(fault.message)
        }
    }
}
