// SPDX-License-Identifier: Apache-2.0

public import KafkaProtocol
internal import KafkaRouting
public import Primitives
internal import Synchronization
public import Transport
public import WireProtocol

/// A client of another cluster's Kafka port, for the control plane. That cluster may be Myelin, Kafka or Redpanda.
///
/// Any number of tasks may use it at once. Error codes inside a response are for the caller to check.
public final class RemoteCluster: Sendable {
    /// An end of a partition's log, with the timestamp that stands for it in ListOffsets.
    public enum End: Int64, Sendable {
        case earliest = -2
        case latest = -1
    }

    /// The time that a request may take unless the caller says otherwise.
    public static let millisecondsDefault: Int64 = 10_000

    public let properties: ClientProperties
    let client: RoutingClient<KafkaPort>
    /// The coordinators that were found, by group.
    let coordinators = Mutex<[String: NodeID]>([:])

    /// Reads the certificates, and blocks while it does. The first request connects.
    ///
    /// - Parameters:
    ///   - bootstrap: Addresses as `HOST:PORT`.
    ///   - clusterID: If set, a broker of another cluster is refused.
    ///   - renewalFailed: Called on any thread when no new token can be had, also while the old one still holds.
    public init(
        bootstrap: [String], properties: ClientProperties, clientID: String, clusterID: String? = nil, loop: ShardLoop,
        renewalFailed: @escaping @Sendable (RemoteFault) -> Void = { _ in }
    ) throws(RemoteFault) {
        self.properties = properties
        let addresses = try RemoteBrokers.addresses(in: bootstrap)
        let brokers = try RemoteBrokers(
            properties: properties, clientID: clientID, clusterID: clusterID, loop: loop, renewalFailed: renewalFailed)
        client = RoutingClient(
            over: KafkaPort(brokers), bootstrap: addresses, createsTopics: false, watchesBrokers: false)
    }

    /// Closes all connections. Pending and later requests fail with `.closed`.
    public func close() { client.transport.close() }

    /// The brokers and the named topics, or all topics for nil. It never creates a topic.
    public func metadata(
        topics: [String]?, withinMilliseconds milliseconds: Int64 = millisecondsDefault
    ) async throws(RemoteFault) -> MetadataResponse {
        try await client.metadata(topics: topics, until: client.time(after: milliseconds))
    }

    /// An end of each partition, as its leader knows it. Partitions that the cluster does not have are omitted.
    public func offsets(
        of partitions: [TopicPartition], _ end: End, readsCommitted: Bool = false,
        withinMilliseconds milliseconds: Int64 = millisecondsDefault
    ) async throws(RemoteFault) -> [TopicPartition: Offset] {
        try await client.offsets(
            of: partitions, at: end.rawValue, readsCommitted: readsCommitted, omitsAbsent: true,
            withinMilliseconds: milliseconds)
    }

    /// Sends a request in the newest of `versions` that the broker serves.
    ///
    /// - Parameter broker: Nil for any broker that can be reached.
    /// - Precondition: Every one of `versions` has the fields that `request` sets.
    public func send<Request: ProtocolRequest>(
        _ request: Request, to broker: NodeID? = nil, versions: ClosedRange<Int16> = Request.validVersions,
        withinMilliseconds milliseconds: Int64 = millisecondsDefault
    ) async throws(RemoteFault) -> Request.Response {
        try await client.send(to: broker, versions: versions, until: client.time(after: milliseconds)) { _ in request }
    }

    /// Throws `.unsupported` unless a broker serves the requests without which no record can be mirrored.
    public func checkVersions() async throws(RemoteFault) {
        try await withConnection(until: client.time(after: Self.millisecondsDefault)) { connection, reply in
            reply(
                Result { () throws(RemoteFault) in
                    _ = try connection.version(of: .fetch, in: FetchRequest.linkVersions)
                    _ = try connection.version(of: .listOffsets, in: ListOffsetsRequest.clientVersions)
                })
        }
    }

    /// Whether the cluster serves `call`.
    public func isMyelin(withinMilliseconds milliseconds: Int64 = millisecondsDefault) async throws(RemoteFault) -> Bool
    {
        try await withConnection(until: client.time(after: milliseconds)) { $1(.success($0.featureLevel != nil)) }
    }

    /// Calls an admin method of a Myelin cluster, with the rights of this client's login. The cluster serves only its
    /// `AdminService.methodsOfLinks` this way.
    ///
    /// - Throws: `.callFailed` with the method's error, which is `.notSupported` if the cluster's release lacks the
    ///   method or a field of the request, or `.unsupported` if the cluster is not Myelin.
    public func call<Request, Response>(
        _ method: UnaryMethod<Request, Response>, _ request: Request, to broker: NodeID? = nil,
        withinMilliseconds milliseconds: Int64 = millisecondsDefault
    ) async throws(RemoteFault) -> Response {
        let (descriptor, name, sent) = (method.descriptor, method.descriptor.name, Payload(request))
        let call = CarriedCall(
            method: method.id.rawValue, timeoutMilliseconds: Int32(clamping: milliseconds), message: sent.message)
        let deadline = client.time(after: milliseconds)
        let answer: CarriedCall.Answer = try await withConnection(to: broker, until: deadline) { connection, reply in
            guard let level = connection.featureLevel else {
                let message = "\(connection.address) is not a Myelin broker, so it does not serve \(name)"
                return reply(.failure(RemoteFault(.unsupported, message)))
            }
            do throws(RPCError) {
                try descriptor.check(sent, for: "the broker at \(connection.address)", at: level)
            } catch {
                return reply(.failure(RemoteFault(.callFailed(error), "\(error.message). \(error.remedy)")))
            }
            connection.exchange(
                name, key: CarriedCall.apiKey, version: CarriedCall.version, headerVersion: 1, until: deadline,
                encode: call.encode, decode: CarriedCall.Answer.init(decoding:), then: reply)
        }
        let (payload, refusal): (Payload, RPCError)
        payload = Payload(message: answer.message)
        do throws(DecodeError) {
            guard answer.isError else { return try payload.decoded() }
            refusal = try payload.decoded()
        } catch {
            throw RemoteFault(.malformed, "the source's answer to \(name) does not decode: \(error)")
        }
        let remedy = refusal.remedy.isEmpty ? "" : ". \(refusal.remedy)"
        throw RemoteFault(.callFailed(refusal), "the source refuses \(name): \(refusal.message)\(remedy)")
    }

    private func withConnection<Value: Sendable>(
        to broker: NodeID? = nil, until deadline: Instant,
        _ work: @escaping @Sendable (RemoteConnection, @escaping RemoteConnection.Reply<Value>) -> Void
    ) async throws(RemoteFault) -> Value {
        let address = try await client.address(ofBroker: broker, until: deadline)
        do throws(RemoteFault) {
            return try await client.transport.withConnection(to: address, until: deadline, work)
        } catch {
            if let broker { await client.doubtAddress(of: broker) }
            throw error
        }
    }
}
