// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import KafkaProtocol
internal import Primitives
internal import Transport
internal import WireProtocol

/// What all connections to one cluster have in common.
struct ConnectionTerms: Sendable {
    let clientID: String
    let tls: TLSContext?
    let login: ClientProperties.Login?
    let tokens: TokenSupply?
    let kerberos: KerberosLogin?
    /// If set, a broker of another cluster is refused.
    let clusterID: String?
    /// Set for a `ListenerProbe`, whose connection is ready before any login: the name that the certificate must have.
    var probedName: String?

    var hasLogin: Bool { login != nil || tokens != nil || kerberos != nil }
}

/// One connection to a broker's Kafka port. Requests are answered in order, each within its deadline.
///
/// A connection that has failed or missed a deadline never recovers. Everything runs on `loop`.
final class RemoteConnection: FrameHandler, @unchecked Sendable {
    // Proof of @unchecked: every stored property that changes is touched on `loop` only.

    typealias Reply<Value> = (Result<Value, RemoteFault>) -> Void

    private struct Waiting {
        let correlationID: Int32
        let timer: ShardTimer
        /// Receives the frame after its correlation id.
        let reply: Reply<ByteReader>
    }

    /// The time for connecting, TLS and the login together.
    private static let openingMilliseconds: Int64 = 10_000
    /// Shorter, so that a caller has time left for the next address when one host is silent.
    private static let dialMilliseconds: Int64 = 4_000
    /// How long after its deadline a fetch's answer may still be arriving. A slow network takes minutes for many MiB,
    /// and would never deliver them if each attempt were cut short.
    private static let fetchMillisecondsMax: Int64 = 600_000
    /// Before version 8 a broker throttles a fetch by holding back its answer (KIP-219). Event Hubs asks its clients to
    /// wait this long.
    private static let heldFetchMilliseconds: Int64 = 60_000
    /// One wrong throttle time must not stop a link for days.
    private static let throttleMillisecondsMax: Int32 = 600_000
    private static let limits: ConnectionLimits = {
        var limits = ConnectionLimits()
        (limits.frameByteCountMin, limits.frameByteCountMax) = (4, 256 << 20)
        // This end has to close first. Azure drops a connection after 240 s, without telling the client.
        limits.idleMilliseconds = 180_000
        limits.frameMilliseconds = fetchMillisecondsMax
        return limits
    }()

    let address: NetworkAddress
    let terms: ConnectionTerms
    let loop: ShardLoop
    /// The versions that the broker serves, by API key.
    var versions: [Int16: ClosedRange<Int16>] = [:]
    /// The level at which the broker serves `CarriedCall`; nil unless it is a Myelin broker.
    var featureLevel: FeatureLevel?
    /// When the login is about to expire. From then on the pool gives new requests to a new connection.
    var retiresAt = Instant.distantFuture
    /// Runs while the login waits for a Kerberos ticket.
    var ticketTimer: ShardTimer?
    /// The pool holds back new requests until then, as the broker has asked.
    private(set) var throttledUntil: Instant?
    private(set) var fault: RemoteFault?

    private let dial: FrameDial
    private var frames: FrameConnection?
    private var waiting: Deque<Waiting> = []
    private var lastCorrelationID: Int32 = 0
    private var answeredAt = Instant.distantFuture
    /// Present until the connection is ready or has failed.
    private var opening: (timer: ShardTimer, done: (RemoteFault?) -> Void)?

    init(to address: NetworkAddress, _ terms: ConnectionTerms, on loop: ShardLoop) {
        (self.address, self.terms, self.loop) = (address, terms, loop)
        dial = FrameDial(address, as: terms.probedName, on: loop, tls: terms.tls, limits: Self.limits)
    }

    var unansweredCount: Int { waiting.count }

    /// Connects, negotiates versions and logs in. Calls `done` with nil when requests may be sent.
    func open(_ done: @escaping (RemoteFault?) -> Void) {
        let timer = loop.schedule(afterMilliseconds: Self.openingMilliseconds) { [self] in
            fail(RemoteFault(.unreachable, "\(address) did not answer within \(Self.openingMilliseconds) ms"))
        }
        opening = (timer, done)
        dial.start(withinMilliseconds: Self.dialMilliseconds, handler: self) { [self] failure in
            switch failure {
            case .unreachable(let reason): fail(RemoteFault(.unreachable, reason))
            case .tls(let fault): fail(distrust(fault))
            }
        }
    }

    /// Ends the opening, successfully.
    func becomeReady() {
        guard let (timer, done) = opening.take() else { return }
        timer.cancel()
        frames?.trust()
        done(nil)
    }

    /// Closes the connection, and fails everything that waits on it.
    func fail(_ fault: RemoteFault) {
        guard self.fault == nil else { return }
        self.fault = fault
        dial.cancel()
        frames.take()?.abort()
        if let (timer, done) = opening.take() {
            timer.cancel()
            done(fault)
        }
        while let next = waiting.popFirst() {
            next.timer.cancel()
            next.reply(.failure(fault))
        }
    }

    // MARK: Requests

    /// Sends what `make` returns for the newest of `wanted` that the broker serves.
    func send<Request: ProtocolRequest>(
        versions wanted: ClosedRange<Int16>, until deadline: Instant, _ make: (_ version: Int16) -> Request,
        then reply: @escaping Reply<Request.Response>
    ) {
        let (api, version): (APIKey, Int16)
        do throws(RemoteFault) {
            (api, version) = (
                Request.apiKey, try self.version(of: Request.apiKey, in: wanted.clamped(to: Request.validVersions))
            )
        } catch {
            return reply(.failure(error))
        }
        var deadline = deadline
        if api == .fetch {
            if version < 8 { deadline = deadline.advanced(byMilliseconds: Self.heldFetchMilliseconds) }
            // The connection is cut at the deadline only if no byte has come since the last answer.
            frames?.idleMilliseconds = deadline.milliseconds(since: answeredAt)
            deadline = deadline.advanced(byMilliseconds: Self.fetchMillisecondsMax)
        }
        exchange(
            api.name, key: api.rawValue, version: version, headerVersion: api.requestHeaderVersion(for: version),
            until: deadline, encode: { make(version).encode(into: &$0, version: version) },
            decode: { reader throws(DecodeError) in
                if api.responseHeaderVersion(for: version) >= 1 { try reader.skipTaggedFields() }
                return try Request.Response(decoding: &reader, version: version)
            },
            then: { [self] result in
                if let time = ((try? result.get()) as? any ThrottledResponse)?.throttleTimeMs, time > 0 {
                    throttledUntil = loop.now.advanced(byMilliseconds: Int64(min(time, Self.throttleMillisecondsMax)))
                }
                reply(result)
            })
    }

    /// The newest of `wanted` that the broker serves.
    func version(of api: APIKey, in wanted: ClosedRange<Int16>) throws(RemoteFault) -> Int16 {
        guard let served = versions[api.rawValue] else {
            throw RemoteFault(.unsupported, "\(address) does not serve \(api.name)")
        }
        guard served.overlaps(wanted) else {
            throw RemoteFault(
                .unsupported,
                "\(address) serves \(api.name) only in versions \(served.lowerBound) to \(served.upperBound), "
                    + "and a link needs one of \(wanted.lowerBound) to \(wanted.upperBound)")
        }
        return min(served.upperBound, wanted.upperBound)
    }

    /// Sends one frame and decodes its answer. Bytes in the answer share the memory that the socket was read into.
    func exchange<Value>(
        _ name: String, key: Int16, version: Int16, headerVersion: Int16, until deadline: Instant,
        encode: (inout ByteWriter) -> Void, decode: @escaping (inout ByteReader) throws(DecodeError) -> Value,
        then reply: @escaping Reply<Value>
    ) {
        guard let frames else { return reply(.failure(fault ?? .closed)) }
        lastCorrelationID &+= 1
        var writer = ByteWriter(capacity: 256)
        writer.writeInt32(0)
        RequestHeader(apiKey: key, apiVersion: version, correlationID: lastCorrelationID, clientID: terms.clientID)
            .encode(into: &writer, headerVersion: headerVersion)
        encode(&writer)
        writer.overwriteInteger(Int32(writer.count - 4), at: 0)
        let timer = loop.schedule(at: deadline) { [self] in
            fail(RemoteFault(.timedOut, "\(address) did not answer in time"))
        }
        waiting.append(
            Waiting(correlationID: lastCorrelationID, timer: timer) { [address] answer in
                reply(
                    answer.flatMap { reader in
                        var reader = reader
                        return Result { () throws(DecodeError) in try decode(&reader) }.mapError {
                            RemoteFault(.malformed, "the answer of \(address) to \(name) does not decode: \($0)")
                        }
                    })
            })
        frames.write(writer.bytes)
    }

    // MARK: FrameHandler

    func opened(_ connection: FrameConnection) {
        frames = connection
        // Until it has answered, the peer may be any kind of server, whose first bytes would pass for a large size.
        connection.frameByteCountMax = 1 << 20
        greet()
    }

    func received(_ frame: SharedBytes) {
        var reader = ByteReader(frame)
        guard let first = waiting.first, (try? reader.readInt32()) == first.correlationID else {
            return fail(RemoteFault(.malformed, "\(address) sent an answer to no request"))
        }
        waiting.removeFirst()
        answeredAt = loop.now
        if waiting.isEmpty { frames?.idleMilliseconds = Self.limits.idleMilliseconds }
        first.timer.cancel()
        first.reply(.success(reader))
    }

    func writabilityChanged(_ isWritable: Bool) {}

    func draining() {}

    func closed(_ reason: CloseReason) {
        if let fault = dial.tlsFault { return fail(distrust(fault)) }
        let advice = "Check that this is a Kafka port, and that security.protocol is that of its listener."
        switch reason {
        case .frameSizeInvalid where opening != nil:
            fail(RemoteFault(.malformed, "\(address) does not answer in the Kafka protocol. \(advice)"))
        case .frameSizeInvalid(let size): fail(RemoteFault(.malformed, "\(address) sent a frame of \(size) bytes"))
        case _ where opening != nil && !versions.isEmpty && !terms.hasLogin:
            fail(RemoteFault(.loginRefused, "\(address) closed the connection as if it demanded a login. \(advice)"))
        case _ where opening != nil:
            fail(RemoteFault(.unreachable, "\(address) closed the connection at its start. \(advice)"))
        case .idle, .tooSlow: fail(RemoteFault(.timedOut, "\(address) has fallen silent"))
        default: fail(RemoteFault(.unreachable, "the connection to \(address) was lost"))
        }
    }

    private func distrust(_ fault: TLSFault) -> RemoteFault {
        guard terms.probedName == nil else { return RemoteFault(.untrusted, "\(fault)") }
        return RemoteFault(
            .untrusted, "\(address): \(fault). Check security.protocol and the certificates in the link's properties.")
    }
}
