// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import KafkaProtocol
internal import Primitives
internal import Synchronization
package import Transport
internal import WireProtocol

/// A Kafka protocol session with one broker, inside a `Clients.session` call. Requests are sent in order, each with a
/// deadline.
///
/// A failed session never recovers; its user must ask `RPCSessions` for a new one.
package final class BrokerSession: @unchecked Sendable {
    // Proof of @unchecked: the `let`s are immutable, and everything else is accessed only on `loop`. Every method that
    // callers use hops there first, and the call's events arrive there.

    /// The largest response that is accepted.
    private static let answerByteCountMax = 128 << 20
    /// The most requests in flight, which is as many as the broker accepts from one connection.
    private static let unansweredCountMax = 256

    private typealias Answer = Result<SharedBytes, ClientError>

    private struct Waiting {
        let correlationID: Int32
        let timer: ShardTimer
        /// nil once the deadline has passed; the answer is then dropped.
        var reply: ((Answer) -> Void)?
    }

    private let clientID: String
    private let loop: ShardLoop
    private let client: RPCClient
    private var address: NetworkAddress { client.address }
    private var stream: RPCRawStream?
    private var failure: ClientError?
    private var joiner = FrameJoiner(frameByteCountMax: answerByteCountMax)
    private var waiting: Deque<Waiting> = []
    /// The requests waiting to be sent, each with an optional callback for when it has been.
    private var unsent: Deque<(item: Payload, left: ((ClientError?) -> Void)?)> = []
    private var isSending = false
    private var nextCorrelationID: Int32 = 0
    private var versions: [Int16: ClosedRange<Int16>] = [:]
    private var features: Set<String> = []

    /// - Parameters:
    ///   - client: The RPC client whose connection carries this session, along with others.
    ///   - loop: The event loop of `client`.
    package init(_ client: RPCClient, clientID: String, loop: ShardLoop) {
        self.client = client
        self.clientID = clientID
        self.loop = loop
    }

    /// Asks the broker for its API versions and features. Must be called before any other request.
    package func open(withinMilliseconds milliseconds: Int64) async throws(ClientError) {
        var request = ApiVersionsRequest()
        request.clientSoftwareName = "myelin-client"
        request.clientSoftwareVersion = "0.1"
        let response = try await exchange(request, version: 3, withinMilliseconds: milliseconds)
        guard response.errorCode == 0 else { throw ClientError(code: response.errorCode, "broker \(address)") }
        let known = Dictionary(
            response.apiKeys.compactMap { api in
                api.minVersion <= api.maxVersion ? (api.apiKey, api.minVersion...api.maxVersion) : nil
            }, uniquingKeysWith: { first, _ in first })
        let features = Set(response.supportedFeatures.map(\.name))
        try await onLoop { ($0.versions, $0.features) = (known, features) }
    }

    func supports(_ feature: String) async throws(ClientError) -> Bool {
        try await onLoop { $0.features.contains(feature) }
    }

    /// Sends a request in the newest version that both sides support, at most `newest`, and waits for the response.
    ///
    /// - Throws: `.timedOut` when the deadline passes, else why the session failed.
    func call<Request: ProtocolRequest>(
        _ request: Request, newest: Int16, withinMilliseconds milliseconds: Int64
    ) async throws(ClientError) -> Request.Response {
        try await exchange(
            request, version: version(of: Request.apiKey, newest: newest), withinMilliseconds: milliseconds)
    }

    func version(of api: APIKey, newest: Int16) async throws(ClientError) -> Int16 {
        let range: ClosedRange<Int16>? = try await onLoop { $0.versions[api.rawValue] }
        guard let range, range.lowerBound <= newest else {
            throw ClientError(.refused("UNSUPPORTED_VERSION"), "broker \(address) does not serve \(api.name) here")
        }
        return min(newest, range.upperBound)
    }

    /// Sends a request that has no response. Returns once flow control has let it be sent.
    func post<Request: ProtocolRequest>(_ request: Request, newest: Int16) async throws(ClientError) {
        try await awaitLoop { [self] (reply: Reply<Void>) in
            if let failure { return reply.send(.failure(failure)) }
            let version = min(newest, versions[Request.apiKey.rawValue]?.upperBound ?? newest)
            enqueue(request, version: version) { reply.send($0.map { .failure($0) } ?? .success(())) }
        }
    }

    package var isUsable: Bool { get async { (try? await onLoop { $0.failure == nil }) == true } }

    package func close() async {
        try? await onLoop { session in
            session.stream?.cancel()
            session.fail(.closed)
        }
    }

    // MARK: On the loop

    /// Resumes a caller once. A loop that has ended drops its work, and the caller then gets `.closed`.
    private final class Reply<Value: Sendable>: Sendable {
        private let caller: Mutex<CheckedContinuation<Result<Value, ClientError>, Never>?>

        init(_ caller: CheckedContinuation<Result<Value, ClientError>, Never>) { self.caller = Mutex(caller) }

        deinit { send(.failure(.closed)) }

        func send(_ result: Result<Value, ClientError>) { caller.withLock { $0.take() }?.resume(returning: result) }
    }

    private func awaitLoop<Value>(_ body: @escaping @Sendable (Reply<Value>) -> Void) async throws(ClientError) -> Value
    {
        let result: Result<Value, ClientError> = await withCheckedContinuation { caller in
            let reply = Reply(caller)
            loop.execute { body(reply) }
        }
        return try result.get()
    }

    private func onLoop<Value: Sendable>(
        _ body: @escaping @Sendable (BrokerSession) -> Value
    ) async throws(ClientError) -> Value {
        try await awaitLoop { $0.send(.success(body(self))) }
    }

    func exchange<Request: ProtocolRequest>(
        _ request: Request, version: Int16, withinMilliseconds milliseconds: Int64
    ) async throws(ClientError) -> Request.Response {
        MyelinClient.noteCall?()
        let frame = try await awaitLoop { [self] (reply: Reply<SharedBytes>) in
            submit(request, version: version, withinMilliseconds: milliseconds, reply: reply.send)
        }
        do throws(DecodeError) {
            var reader = ByteReader(frame)
            _ = try ResponseHeader(
                decoding: &reader, headerVersion: Request.apiKey.responseHeaderVersion(for: version))
            return try Request.Response(decoding: &reader, version: version)
        } catch {
            throw ClientError(.malformedAnswer, "the answer to \(Request.apiKey.name) does not decode: \(error)")
        }
    }

    private func submit<Request: ProtocolRequest>(
        _ request: Request, version: Int16, withinMilliseconds milliseconds: Int64,
        reply: @escaping (Answer) -> Void
    ) {
        if let failure { return reply(.failure(failure)) }
        guard waiting.count < Self.unansweredCountMax else {
            let message = "\(Self.unansweredCountMax) requests to \(address) are unanswered"
            return reply(.failure(ClientError(.rpc(.overloaded), message, isRetriable: true)))
        }
        let correlationID = nextCorrelationID &+ 1
        let timer = loop.schedule(afterMilliseconds: milliseconds) { [weak self] in
            self?.expire(correlationID, Request.apiKey)
        }
        waiting.append(Waiting(correlationID: correlationID, timer: timer, reply: reply))
        enqueue(request, version: version)
    }

    private func enqueue<Request: ProtocolRequest>(
        _ request: Request, version: Int16, left: ((ClientError?) -> Void)? = nil
    ) {
        nextCorrelationID &+= 1
        let header = RequestHeader(
            apiKey: Request.apiKey.rawValue, apiVersion: version, correlationID: nextCorrelationID, clientID: clientID)
        var writer = ByteWriter()
        header.encode(into: &writer, headerVersion: Request.apiKey.requestHeaderVersion(for: version))
        request.encode(into: &writer, version: version)
        unsent.append((Payload(Clients.SessionItem(), attachments: [writer.shared]), left))
        sendNext()
    }

    private func sendNext() {
        guard !isSending, let (item, left) = unsent.popFirst() else { return }
        isSending = true
        let stream = stream ?? begin()
        stream.send(item) { [weak self] error in
            guard let self else { return }
            isSending = false
            left?(error.map { ClientError($0) })
            if error == nil { sendNext() }
        }
    }

    private func begin() -> RPCRawStream {
        let stream = client.openRaw(Clients.session, Payload(Clients.SessionRequest())) { [weak self] event in
            self?.receive(event)
        }
        self.stream = stream
        return stream
    }

    private func receive(_ event: RPCRawStream.Event) {
        switch event {
        case .item(let item, let cost):
            do throws(DecodeError) {
                try joiner.append(item.attachment) { answered($0) }
            } catch {
                stream?.cancel()
                fail(ClientError(.malformedAnswer, "broker \(address) sent an invalid frame size: \(error)"))
            }
            stream?.taken(cost)
        case .ended(.success):
            fail(ClientError(.rpc(.unavailable), "broker \(address) ended the session", isRetriable: true))
        case .ended(.failure(let error)): fail(ClientError(error))
        }
    }

    private func answered(_ frame: SharedBytes) {
        guard let first = waiting.popFirst() else { return }
        first.timer.cancel()
        first.reply?(.success(frame))
    }

    private func expire(_ correlationID: Int32, _ api: APIKey) {
        guard let place = waiting.firstIndex(where: { $0.correlationID == correlationID }) else { return }
        let reply = waiting[place].reply
        waiting[place].reply = nil
        reply?(.failure(.timedOut("\(api.name) at \(address)")))
    }

    private func fail(_ error: ClientError) {
        guard failure == nil else { return }
        failure = error
        stream = nil
        let (all, stranded) = (waiting, unsent)
        waiting = []
        unsent = []
        for one in stranded { one.left?(error) }
        for one in all {
            one.timer.cancel()
            one.reply?(.failure(error))
        }
    }
}
