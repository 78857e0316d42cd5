// SPDX-License-Identifier: Apache-2.0

public import KafkaProtocol
public import Primitives
internal import Synchronization
public import Transport
public import WireProtocol

/// A client of another cluster's Kafka port, for the control plane. That cluster may be Myelin, Kafka or Redpanda.
///
/// Any number of tasks may use it at once. Error codes inside a response are for the caller to check.
public final class RemoteCluster: Sendable {
    /// The time that a request may take unless the caller says otherwise.
    public static let millisecondsDefault: Int64 = 10_000

    public let properties: ClientProperties
    let brokers: RemoteBrokers
    /// The coordinators that were found, by group.
    let coordinators = Mutex<[String: NodeID]>([:])
    private let isClosed = Atomic(false)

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
        brokers = try RemoteBrokers(
            bootstrap: bootstrap, properties: properties, clientID: clientID, clusterID: clusterID, loop: loop,
            renewalFailed: renewalFailed)
    }

    deinit { close() }

    /// Closes all connections. Pending and later requests fail with `.closed`.
    public func close() {
        guard !isClosed.exchange(true, ordering: .relaxed) else { return }
        brokers.loop.execute { [brokers] in brokers.close() }
    }

    /// The brokers and the named topics, or all topics for nil. It never creates a topic.
    public func metadata(
        topics: [String]?, withinMilliseconds milliseconds: Int64 = millisecondsDefault
    ) async throws(RemoteFault) -> MetadataResponse {
        try await onLoop(milliseconds) { $0.metadata(topics: topics, until: $1, then: $2) }
    }

    /// Sends a request in the newest of `versions` that the broker serves.
    ///
    /// - Parameter broker: Nil for any broker that can be reached.
    /// - Precondition: Every one of `versions` has the fields that `request` sets.
    public func send<Request: ProtocolRequest>(
        _ request: Request, to broker: NodeID? = nil, versions: ClosedRange<Int16> = Request.validVersions,
        withinMilliseconds milliseconds: Int64 = millisecondsDefault
    ) async throws(RemoteFault) -> Request.Response {
        try await send(to: broker, versions: versions, withinMilliseconds: milliseconds) { _ in request }
    }

    /// Sends what `make` returns for the newest of `versions` that the broker serves.
    public func send<Request: ProtocolRequest>(
        to broker: NodeID? = nil, versions: ClosedRange<Int16> = Request.validVersions,
        withinMilliseconds milliseconds: Int64 = millisecondsDefault,
        _ make: @escaping @Sendable (_ version: Int16) -> Request
    ) async throws(RemoteFault) -> Request.Response {
        try await onLoop(milliseconds) { $0.send(to: broker, versions: versions, until: $1, make, then: $2) }
    }

    /// Throws `.unsupported` unless a broker serves the requests without which no record can be mirrored.
    public func checkVersions() async throws(RemoteFault) {
        try await onLoop(Self.millisecondsDefault) { brokers, deadline, reply in
            brokers.connection(to: nil, until: deadline) { result in
                reply(
                    Result { () throws(RemoteFault) in
                        _ = try result.get().version(of: .fetch, in: FetchRequest.linkVersions)
                        _ = try result.get().version(of: .listOffsets, in: ListOffsetsRequest.linkVersions)
                    })
            }
        }
    }

    /// Whether the cluster serves `call`. A Myelin from before links does not, and so counts as Kafka.
    public func isMyelin(withinMilliseconds milliseconds: Int64 = millisecondsDefault) async throws(RemoteFault) -> Bool
    {
        try await onLoop(milliseconds) { brokers, deadline, reply in
            brokers.connection(to: nil, until: deadline) { reply($0.map(\.isMyelin)) }
        }
    }

    /// Calls an admin method of a Myelin cluster, with the rights of this client's login. The cluster serves only its
    /// `AdminService.methodsOfLinks` this way.
    ///
    /// - Throws: `.callFailed` with the method's error, or `.unsupported` if the cluster is not Myelin.
    public func call<Request, Response>(
        _ method: UnaryMethod<Request, Response>, _ request: Request, to broker: NodeID? = nil,
        withinMilliseconds milliseconds: Int64 = millisecondsDefault
    ) async throws(RemoteFault) -> Response {
        let name = method.descriptor.name
        let call = CarriedCall(
            method: method.id.rawValue, timeoutMilliseconds: Int32(clamping: milliseconds),
            message: Payload(request).message)
        let answer: CarriedCall.Answer = try await onLoop(milliseconds) { brokers, deadline, reply in
            brokers.connection(to: broker, until: deadline) { result in
                switch result {
                case .failure(let fault): reply(.failure(fault))
                case .success(let connection) where !connection.isMyelin:
                    let message =
                        "\(connection.address) is not a Myelin broker with links, so it does not serve \(name)"
                    reply(.failure(RemoteFault(.unsupported, message)))
                case .success(let connection):
                    connection.exchange(
                        name, key: CarriedCall.apiKey, version: CarriedCall.version, headerVersion: 1, until: deadline,
                        encode: call.encode, decode: CarriedCall.Answer.init(decoding:), then: reply)
                }
            }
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

    /// Runs `work` on the loop with a deadline, and waits for its reply or for the task's cancellation.
    private func onLoop<Value: Sendable>(
        _ milliseconds: Int64,
        _ work: @escaping @Sendable (RemoteBrokers, Instant, @escaping (Result<Value, RemoteFault>) -> Void) -> Void
    ) async throws(RemoteFault) -> Value {
        guard !isClosed.load(ordering: .relaxed), !Task.isCancelled else { throw .closed }
        let deadline = brokers.loop.now.advanced(byMilliseconds: milliseconds)
        // A stream also ends when the task is cancelled.
        let (replies, sink) = AsyncStream.makeStream(of: Result<Value, RemoteFault>.self)
        brokers.loop.execute { [brokers] in work(brokers, deadline) { sink.yield($0) } }
        for await reply in replies { return try withExtendedLifetime(self) { reply }.get() }
        throw .closed
    }
}
