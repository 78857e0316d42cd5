// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix

/// A request received over HTTP.
public struct HTTPRequest: Hashable, Sendable {
    /// In capitals: `GET`, `HEAD`, `POST`.
    public var method: String
    /// Without the query.
    public var path: String
    /// What follows `?`, undecoded; empty without one.
    public var query: String
    /// The headers by lowercase name. The values of a repeated header are joined with commas.
    public var headers: [String: String]
    public var body: [UInt8]
    /// Numeric address of the client.
    public var host: String
    /// The client's certificate, if it presented one.
    public var certificate: PeerCertificate?

    public init(
        method: String, path: String, query: String = "", headers: [String: String] = [:], body: [UInt8] = [],
        host: String = "", certificate: PeerCertificate? = nil
    ) {
        self.method = method
        self.path = path
        self.query = query
        self.headers = headers
        self.body = body
        self.host = host
        self.certificate = certificate
    }
}

public struct HTTPResponse: Hashable, Sendable {
    public var status: Int
    /// Empty where there is no body.
    public var contentType: String
    public var body: [UInt8]
    /// Headers other than `content-type`, `content-length` and `set-cookie`.
    public var headers: [String: String] = [:]
    /// Values of `set-cookie`.
    public var cookies: [String] = []

    public init(status: Int, contentType: String = "text/plain; charset=utf-8", body: [UInt8]) {
        self.status = status
        self.contentType = contentType
        self.body = body
    }

    public init(status: Int, text: String) { self.init(status: status, body: Array(text.utf8)) }
}

extension HTTPRequest {
    /// Answers this request for a server that has only the read-only `pages`.
    ///
    /// OPTIONS gets the same status as GET, because load balancers use it for health checks.
    /// - Parameter respond: Answers a request for one of `pages`.
    public func read(_ pages: [String], _ respond: () async -> HTTPResponse) async -> HTTPResponse {
        guard pages.contains(path) else {
            return HTTPResponse(status: 404, text: "not found; the pages are \(pages.joined(separator: ", "))\n")
        }
        if ["GET", "HEAD"].contains(method) { return await respond() }
        var response =
            method == "OPTIONS"
            ? await respond() : HTTPResponse(status: 405, text: "\(method) is not allowed: these pages are read-only\n")
        response.headers["allow"] = "GET, HEAD, OPTIONS"
        return response
    }
}

/// Bounds of an `HTTPListener`.
public struct HTTPLimits: Hashable, Sendable {
    /// A larger body gets 413, larger headers (NIO's bound, 80 KiB) 400.
    public var bodyByteCountMax = 64 << 10
    public var connectionCountMax = 128
    /// Time for a request to arrive whole, and for a connection to be kept open between requests.
    public var requestMilliseconds: Int64 = 10_000
    /// The handler's time limit, after which the client gets 503.
    public var handlerMilliseconds: Int64 = 30_000
    public init() {}
}

/// A small HTTP/1.1 server for what operators ask a node: metrics, health, readiness.
///
/// It runs on a thread of its own, so that no scrape takes time from a shard.
public final class HTTPListener: Sendable {
    /// Where it listens; the real port when 0 was asked for.
    public let address: NetworkAddress
    private let channel: any Channel
    private let eventLoops: MultiThreadedEventLoopGroup

    private init(address: NetworkAddress, channel: any Channel, eventLoops: MultiThreadedEventLoopGroup) {
        self.address = address
        self.channel = channel
        self.eventLoops = eventLoops
    }

    /// Listens on `host` (empty: every address of the machine) and `port` (0: any free one).
    ///
    /// - Parameters:
    ///   - tls: The listener's TLS context; nil for plaintext.
    ///   - refuse: Makes the response for a request that exceeds a size or time limit.
    ///   - respond: May be called for several requests at once. Cancelled when it times out or the client disconnects.
    public static func bind(
        host: String, port: Int, limits: HTTPLimits = HTTPLimits(), tls: TLSContext? = nil,
        refuse: @escaping @Sendable (_ status: Int, _ reason: String) -> HTTPResponse = { status, reason in
            HTTPResponse(status: status, text: "\(reason)\n")
        },
        respond: @escaping @Sendable (HTTPRequest) async -> HTTPResponse
    ) async throws(ListenerFault) -> HTTPListener {
        let reserved = try ReservedPort(NetworkAddress(host: host, port: port))
        let eventLoops = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        var connectionLimits = ConnectionLimits()
        connectionLimits.connectionCountMax = limits.connectionCountMax
        connectionLimits.connectionCountPerAddressMax = limits.connectionCountMax
        let ledger = ConnectionLedger(limits: connectionLimits)
        do {
            let bootstrap = ServerBootstrap(group: eventLoops)
                .serverChannelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture {
                        try channel.pipeline.syncOperations.addHandler(AcceptFailureHandler())
                    }
                }
                .childChannelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture {
                        guard case .admitted = ledger.admit("") else { throw ChannelError.inputClosed }
                        channel.closeFuture.whenComplete { _ in ledger.leave("") }
                        let security = tls.map { TLSHandler($0, role: .server) }
                        if let security { try channel.pipeline.syncOperations.addHandler(security) }
                        try channel.pipeline.syncOperations.configureHTTPServerPipeline(withErrorHandling: true)
                        try channel.pipeline.syncOperations.addHandler(
                            HTTPChannelHandler(limits: limits, tls: security, refuse: refuse, respond: respond))
                    }
                }
            let channel = try await reserved.open(with: bootstrap)
            return HTTPListener(address: reserved.address, channel: channel, eventLoops: eventLoops)
        } catch {
            await withCheckedContinuation { done in eventLoops.shutdownGracefully { _ in done.resume() } }
            throw ListenerFault(error, at: reserved.address)
        }
    }

    /// Stops listening, cuts open connections and ends the thread.
    public func shutDown() async {
        await withCheckedContinuation { done in eventLoops.shutdownGracefully { _ in done.resume() } }
    }
}
