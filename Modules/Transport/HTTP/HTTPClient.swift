// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix

/// An HTTP client with size and time limits. It opens one connection per request and does not follow redirects.
public struct HTTPClient: Sendable {
    /// The trusted authorities and the client's certificate; nil trusts the system's authorities.
    public var tls: TLSContext?
    /// The size limit for a response body.
    public var bodyByteCountMax = 1 << 20
    /// The time limit for a request and its response.
    public var milliseconds: Int64 = 10_000
    /// Whether the client may connect to a numeric address. Checked after name resolution, so that a host name cannot
    /// bypass it.
    public var allows: @Sendable (_ address: String) -> Bool = { _ in true }

    public init(tls: TLSContext? = nil) { self.tls = tls }

    /// Sends one request and returns the response.
    ///
    /// - Parameters:
    ///   - method: The method, in upper case.
    ///   - headers: Headers other than `host` and `content-length`.
    /// - Throws: `HTTPClientFault`, `TLSFault`, or the error from connecting.
    public func send(
        _ method: String, _ location: HTTPLocation, headers: [String: String] = [:], body: [UInt8] = []
    ) async throws -> HTTPResponse {
        let tls = location.usesTLS ? try self.tls ?? TLSContext(TLSSettings()) : nil
        let eventLoop = MultiThreadedEventLoopGroup.singleton.next()
        let answer = eventLoop.makePromise(of: HTTPResponse.self)
        var head = HTTPRequestHead(version: .http1_1, method: .RAW(value: method), uri: location.path)
        head.headers.add(name: "host", value: "\(location.server)")
        head.headers.add(name: "connection", value: "close")
        if !body.isEmpty { head.headers.add(name: "content-length", value: "\(body.count)") }
        for (name, value) in headers { head.headers.add(name: name, value: value) }
        let server = location.server
        ClientBootstrap(group: eventLoop)
            .resolver(NameResolver(server.host, .shared, on: eventLoop, allows: allows))
            .connectTimeout(.milliseconds(milliseconds))
            .channelInitializer { [head, milliseconds, bodyByteCountMax] channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    if let tls { try pipeline.addHandler(TLSHandler(tls, role: .client(serverName: server.host))) }
                    try pipeline.addHTTPClientHandlers()
                    try pipeline.addHandler(
                        HTTPAnswerHandler(
                            head, body, byteCountMax: bodyByteCountMax, milliseconds: milliseconds, answer: answer))
                }
            }
            .connect(host: server.host, port: server.port)
            .whenFailure { answer.fail($0) }
        return try await answer.futureResult.get()
    }

    /// Returns the body of a GET response, and throws unless its status is 200.
    public func read(_ location: HTTPLocation) async throws -> [UInt8] {
        let answer = try await send("GET", location, headers: ["accept": "application/json"])
        guard answer.status == 200 else { throw HTTPClientFault.status(answer.status) }
        return answer.body
    }
}

/// Why a server gave no answer that can be used.
public enum HTTPClientFault: Error, Hashable, Sendable {
    /// The status was not 200. Redirects are not followed.
    case status(Int)
    case tooLarge(byteCountMax: Int)
    case tooSlow(milliseconds: Int64)
    /// The connection ended before the answer did.
    case cutShort
    /// The name leads to an address that may not be connected to.
    case forbiddenAddress
}

extension HTTPClientFault: CustomStringConvertible {
    public var description: String {
        switch self {
        case .status(let status): "the server answered with status \(status), and redirects are not followed"
        case .tooLarge(let byteCountMax): "the answer has more than \(byteCountMax) bytes"
        case .tooSlow(let milliseconds): "the answer took longer than \(milliseconds) ms"
        case .cutShort: "the connection ended before the answer did"
        case .forbiddenAddress: "the server's address may not be connected to"
        }
    }
}

/// Sends one request and collects the answer.
private final class HTTPAnswerHandler: ChannelInboundHandler {
    typealias InboundIn = HTTPClientResponsePart
    typealias OutboundOut = HTTPClientRequestPart

    private let request: HTTPRequestHead
    private let requestBody: [UInt8]
    private let byteCountMax: Int
    private let milliseconds: Int64
    private let answer: EventLoopPromise<HTTPResponse>
    private var deadline: Scheduled<Void>?
    private var received = HTTPResponse(status: 0, contentType: "", body: [])

    init(
        _ request: HTTPRequestHead, _ requestBody: [UInt8], byteCountMax: Int, milliseconds: Int64,
        answer: EventLoopPromise<HTTPResponse>
    ) {
        self.request = request
        self.requestBody = requestBody
        self.byteCountMax = byteCountMax
        self.milliseconds = milliseconds
        self.answer = answer
    }

    func handlerAdded(context: ChannelHandlerContext) {
        deadline = context.eventLoop.assumeIsolated().scheduleTask(in: .milliseconds(milliseconds)) {
            self.end(.failure(HTTPClientFault.tooSlow(milliseconds: self.milliseconds)), context)
        }
    }

    func channelActive(context: ChannelHandlerContext) {
        context.write(wrapOutboundOut(.head(request)), promise: nil)
        if !requestBody.isEmpty {
            context.write(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(bytes: requestBody)))), promise: nil)
        }
        context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case .head(let head):
            received.status = Int(head.status.code)
            for (name, value) in head.headers {
                switch name.lowercased() {
                case "content-type": received.contentType = value
                case "set-cookie": received.cookies.append(value)
                case let name: received.headers[name] = received.headers[name].map { "\($0), \(value)" } ?? value
                }
            }
        case .body(let part):
            guard received.body.count + part.readableBytes <= byteCountMax else {
                return end(.failure(HTTPClientFault.tooLarge(byteCountMax: byteCountMax)), context)
            }
            received.body.append(contentsOf: part.readableBytesView)
        case .end: end(.success(received), context)
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { end(.failure(error), context) }

    func channelInactive(context: ChannelHandlerContext) { end(.failure(HTTPClientFault.cutShort), context) }

    /// Only the first result counts.
    private func end(_ result: Result<HTTPResponse, any Error>, _ context: ChannelHandlerContext) {
        deadline?.cancel()
        answer.completeWith(result)
        context.close(promise: nil)
    }
}
