// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
internal import NIOHTTP1
public import Transport

/// Bounds of an `HTTPListener`.
public struct HTTPLimits: Hashable, Sendable {
    /// A larger body gets 413, larger headers (NIO's bound, 80 KiB) 400.
    public var bodyByteCountMax = 64 << 10
    /// Other limits of the body, by the beginning of the path, for routes that take whole files.
    public var uploadByteCountsMax: [String: Int] = [:]
    public var connectionCountMax = 128
    package var descriptorReserve = DescriptorReserve.whole
    /// Time for a request to arrive whole, from its first byte, and for a new connection to send that byte.
    public var requestMilliseconds: Int64 = 10_000
    /// How long a connection stays open between requests, unless its place is needed. Load balancers reuse one for
    /// 60 s, and fail a request if the server closes first.
    public var idleMilliseconds: Int64 = 75_000
    /// The handler's time limit, after which the client gets 503. A streamed body has it for each part.
    public var handlerMilliseconds: Int64 = 30_000
    public init() {}

    func bodyByteCountMax(at target: String) -> Int {
        uploadByteCountsMax.first { target.hasPrefix($0.key) }?.value ?? bodyByteCountMax
    }
}

/// The HTTP/1.1 server of the admin port, the schema registry, topics over HTTP and the portal.
///
/// It runs on a thread of its own, so that no request takes time from a shard.
public struct HTTPListener: Sendable {
    private let listener: ChannelListener

    /// Where it listens; the real port when 0 was asked for.
    public var address: NetworkAddress { listener.address }

    /// Listens on `host` (empty: every address of the machine) and `port` (0: any free one).
    ///
    /// - Parameters:
    ///   - tls: The listener's TLS context; nil for plaintext.
    ///   - section: Takes the requests to its paths in place of `refuse` and `respond`.
    ///   - refuse: Makes the response for a request that exceeds a size or time limit.
    ///     The target is the path that the request names, perhaps with its query.
    ///   - respond: May be called for several requests at once. Cancelled when it times out or the connection breaks.
    public static func bind(
        host: String, port: Int, limits: HTTPLimits = HTTPLimits(), tls: TLSContext? = nil,
        section: (any HTTPSection)? = nil,
        refuse: @escaping @Sendable (_ status: Int, _ reason: String, _ target: String) -> HTTPResponse = {
            status, reason, _ in
            HTTPResponse(status: status, text: "\(reason)\n")
        },
        respond: @escaping @Sendable (HTTPRequest) async -> HTTPResponse
    ) async throws(ListenerFault) -> HTTPListener {
        try await serve(host: host, port: port, limits: limits, tls: tls, section: section, refuse: refuse) {
            HTTPAnswer(await respond($0))
        }
    }

    static func serve(
        host: String, port: Int, limits: HTTPLimits, tls: TLSContext?, section: (any HTTPSection)? = nil,
        refuse: @escaping @Sendable (_ status: Int, _ reason: String, _ target: String) -> HTTPResponse,
        noteOversized: (@Sendable (HTTPRequest, _ reason: String) -> Void)? = nil,
        respond: @escaping @Sendable (HTTPRequest) async -> HTTPAnswer
    ) async throws(ListenerFault) -> HTTPListener {
        let connections = HTTPConnections(countMax: limits.connectionCountMax)
        let listener = try await ChannelListener(
            at: NetworkAddress(host: host, port: port), connectionCountMax: limits.connectionCountMax,
            reserve: limits.descriptorReserve, tls: tls
        ) { pipeline, peer in
            try pipeline.configureHTTPServerPipeline(withErrorHandling: true)
            try pipeline.addHandler(
                HTTPChannelHandler(
                    limits: limits, connections: connections, peer: peer, section: section, refuse: refuse,
                    noteOversized: noteOversized, respond: respond))
        }
        return HTTPListener(listener: listener)
    }

    /// Stops listening, cuts open connections and ends the thread.
    public func shutDown() async { await listener.shutDown() }
}
