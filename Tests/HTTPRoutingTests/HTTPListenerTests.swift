// SPDX-License-Identifier: Apache-2.0

import HTTPRouting
import NIOCore
import NIOPosix
import Testing
import Transport

@Suite("HTTP listener", .timeLimit(.minutes(1)))
struct HTTPListenerTests {
    /// Answers what it was asked; `/slow` never by itself.
    func withServer(limits: HTTPLimits = HTTPLimits(), _ body: (HTTPListener) async throws -> Void) async throws {
        let listener = try await HTTPListener.bind(host: "127.0.0.1", port: 0, limits: limits) { request in
            if request.path == "/slow" { try? await Task.sleep(for: .seconds(60)) }
            let text = "\(request.method) \(request.path) \(request.query) \(request.body.count)"
            return HTTPResponse(status: request.path == "/absent" ? 404 : 200, text: text)
        }
        try await body(listener)
        await listener.shutDown()
    }

    /// Sends `text`, and returns what arrives until the listener ends the connection.
    func exchange(_ text: String, with listener: HTTPListener) async throws -> String {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        let answer = loop.makePromise(of: String.self)
        ClientBootstrap(group: loop)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(Exchange(text, answer: answer))
                }
            }
            .connect(host: "127.0.0.1", port: listener.address.port)
            .cascadeFailure(to: answer)
        return try await answer.futureResult.get()
    }

    @Test("a request gets the handler's response, and the connection ends when it asks for that")
    func answers() async throws {
        try await withServer { listener in
            let text = try await exchange(
                "GET /metrics?a=b HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n", with: listener)
            #expect(text.hasPrefix("HTTP/1.1 200 OK\r\n"))
            #expect(text.hasSuffix("\r\n\r\nGET /metrics a=b 0"))
            #expect(text.contains("content-length: 18\r\n"))
        }
    }

    @Test("requests on one connection are answered in order")
    func pipelines() async throws {
        try await withServer { listener in
            let text = try await exchange(
                "GET /absent HTTP/1.1\r\nHost: x\r\n\r\n"
                    + "POST /b HTTP/1.1\r\nContent-Length: 3\r\nConnection: close\r\n\r\nabc",
                with: listener)
            #expect(text.hasPrefix("HTTP/1.1 404 Not Found\r\n"))
            #expect(text.contains("GET /absent  0HTTP/1.1 200 OK"))
            #expect(text.hasSuffix("POST /b  3"))
        }
    }

    @Test("HEAD gets the headers without a body")
    func answersHead() async throws {
        try await withServer { listener in
            let text = try await exchange("HEAD / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n", with: listener)
            #expect(text.contains("content-length: 9\r\n"))
            #expect(text.hasSuffix("\r\n\r\n"))
        }
    }

    @Test("a body beyond the limit gets 413, whatever it claims")
    func refusesLargeBody() async throws {
        var limits = HTTPLimits()
        limits.bodyByteCountMax = 10
        try await withServer(limits: limits) { listener in
            let body = String(repeating: "x", count: 11)
            let text = try await exchange("POST / HTTP/1.1\r\nContent-Length: 11\r\n\r\n\(body)", with: listener)
            #expect(text.hasPrefix("HTTP/1.1 413 "))
            #expect(text.contains("connection: close"))
        }
    }

    @Test("what is no HTTP gets 400 and an end")
    func refusesGarbage() async throws {
        try await withServer { listener in
            let text = try await exchange("\u{0}\u{1}garbage\r\n\r\n", with: listener)
            #expect(text.hasPrefix("HTTP/1.1 400 "))
        }
    }

    @Test("a request that does not arrive whole in time is cut, a handler that takes too long gets 503")
    func keepsDeadlines() async throws {
        var limits = HTTPLimits()
        limits.requestMilliseconds = 200
        try await withServer(limits: limits) { listener in
            let unfinished = try await exchange("GET / HTTP/1.1\r\nHo", with: listener)
            #expect(unfinished == "")
        }
        limits = HTTPLimits()
        limits.handlerMilliseconds = 200
        try await withServer(limits: limits) { listener in
            let text = try await exchange("GET /slow HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n", with: listener)
            #expect(text.hasPrefix("HTTP/1.1 503 "))
        }
    }

    @Test("a port that is taken is named in the error")
    func namesTakenPort() async throws {
        try await withServer { listener in
            await #expect(throws: ListenerFault.portInUse(listener.address)) {
                _ = try await HTTPListener.bind(host: "127.0.0.1", port: listener.address.port) { _ in
                    HTTPResponse(status: 200, text: "")
                }
            }
        }
    }
}

/// Sends on the event loop as soon as it is connected. A task could be late for the listener's deadline.
private final class Exchange: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private let request: String
    private let answer: EventLoopPromise<String>
    private var received = ""

    init(_ request: String, answer: EventLoopPromise<String>) { (self.request, self.answer) = (request, answer) }

    func channelActive(context: ChannelHandlerContext) {
        context.writeAndFlush(wrapOutboundOut(ByteBuffer(string: request)), promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) { received += String(buffer: unwrapInboundIn(data)) }

    func channelInactive(context: ChannelHandlerContext) { answer.succeed(received) }
}
