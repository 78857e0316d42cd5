// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
internal import NIOHTTP1
internal import Transport

/// Collects one request at a time, has it answered, and keeps the deadlines of a connection.
///
/// NIO's pipelining handler in front of it withholds the next request until this one is answered. It delivers that
/// request while the answer is being written, so the state must change before the write.
final class HTTPChannelHandler: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    private enum State {
        /// No byte of the next request has arrived.
        case waiting
        case receivingHead
        case receivingBody(HTTPRequestHead)
        case answering(Task<Void, Never>, isLast: Bool)
        /// The task sends the body of the connection's last answer.
        case streaming(Task<Void, Never>, isEndless: Bool)
        /// The request is refused, and its rest is dropped. Closing with bytes unread would reset the connection, and
        /// the client would lose the answer (RFC 9112, section 9.6).
        case draining
        case closing
    }

    /// Linux's `TCP_USER_TIMEOUT`: the milliseconds for which sent bytes may stay unacknowledged.
    private static let acknowledgementTimeout = NIOBSDSocket.Option(rawValue: 18)

    private let limits: HTTPLimits
    private let connections: HTTPConnections
    private let peer: ChannelListener.Peer
    private let section: (any HTTPSection)?
    private let refuse: @Sendable (_ status: Int, _ reason: String, _ target: String) -> HTTPResponse
    private let noteOversized: (@Sendable (HTTPRequest, _ reason: String) -> Void)?
    private let respond: @Sendable (HTTPRequest) async -> HTTPAnswer
    private var state = State.waiting
    private var body: [UInt8] = []
    /// `section`, if the current request is for it.
    private var chosen: (any HTTPSection)?
    /// The place of `body` in the budget of the section.
    private var share: MemoryBudget.Share?
    private let deadline = ConnectionDeadline()
    /// Nil before the first request.
    private var door: ConnectionDoor?
    /// Completes when the socket has taken the latest answer.
    private var sent: EventLoopFuture<Void>?

    init(
        limits: HTTPLimits, connections: HTTPConnections, peer: ChannelListener.Peer, section: (any HTTPSection)?,
        refuse: @escaping @Sendable (_ status: Int, _ reason: String, _ target: String) -> HTTPResponse,
        noteOversized: (@Sendable (HTTPRequest, _ reason: String) -> Void)?,
        respond: @escaping @Sendable (HTTPRequest) async -> HTTPAnswer
    ) {
        self.limits = limits
        self.connections = connections
        self.peer = peer
        self.section = section
        self.refuse = refuse
        self.noteOversized = noteOversized
        self.respond = respond
    }

    // MARK: The connection

    func handlerAdded(context: ChannelHandlerContext) {
        connections.opened()
        // A client may end its output after a request, and still wait for the answer.
        let channel = context.channel
        channel.setOption(.allowRemoteHalfClosure, value: true).whenFailure { _ in channel.close(promise: nil) }
    }

    func handlerRemoved(context: ChannelHandlerContext) { connections.closed(context.channel) }

    func channelActive(context: ChannelHandlerContext) { close(context, after: limits.requestMilliseconds) }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard event as? ChannelEvent == .inputClosed else { return }
        if case .streaming(_, let isEndless) = state {
            if isEndless { context.close(promise: nil) }
            return
        }
        guard case .answering(let task, _) = state else { return closeWhenSent(context) }
        state = .answering(task, isLast: true)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

    func channelInactive(context: ChannelHandlerContext) {
        deadline.cancel()
        door?.close()
        if case .answering(let task, _) = state { task.cancel() }
        if case .streaming(let task, _) = state { task.cancel() }
        state = .closing
        share = nil
        context.fireChannelInactive()
    }

    private func close(_ context: ChannelHandlerContext, after milliseconds: Int64) {
        setDeadline(milliseconds, context) { context.close(promise: nil) }
    }

    private func setDeadline(_ milliseconds: Int64, _ context: ChannelHandlerContext, _ act: @escaping () -> Void) {
        deadline.set(.now() + .milliseconds(milliseconds), on: context.eventLoop, act)
    }

    private func closeWhenSent(_ context: ChannelHandlerContext) {
        state = .closing
        guard let sent else { return context.close(promise: nil) }
        sent.assumeIsolated().whenComplete { _ in context.close(promise: nil) }
    }

    // MARK: Requests

    /// The decoder passes on nothing of a head until it is whole, so only this shows that one has begun.
    func channelReadComplete(context: ChannelHandlerContext) { beginRequest(context) }

    private func beginRequest(_ context: ChannelHandlerContext) {
        guard case .waiting = state else { return }
        state = .receivingHead
        connections.becameBusy(context.channel)
        close(context, after: limits.requestMilliseconds)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        beginRequest(context)
        switch (state, unwrapInboundIn(data)) {
        case (.receivingHead, .head(let head)):
            chosen = section?.covers(head.location.target) == true ? section : nil
            guard head.hasUTF8Target else {
                return drop(head, 400, "the path or the query is not valid UTF-8", context)
            }
            guard head.announcedByteCount <= bodyByteCountMax(of: head) else {
                return refuseBody(of: head, context)
            }
            state = .receivingBody(head)
            if head.expectsContinue {
                let interim = HTTPResponseHead(version: head.version, status: .continue)
                context.writeAndFlush(wrapOutboundOut(.head(interim)), promise: nil)
            }
        case (.receivingBody(let head), .body(let part)):
            guard body.count + part.readableBytes <= bodyByteCountMax(of: head) else {
                return refuseBody(of: head, context)
            }
            guard makeRoom(for: body.count + part.readableBytes, of: head) else {
                return drop(head, 503, "too many large bodies are in progress", context)
            }
            body.append(contentsOf: part.readableBytesView)
        case (.receivingBody(let head), .end): startAnswering(head, context)
        case (.draining, .end): closeWhenSent(context)
        default: break
        }
    }

    /// A body that has grown large takes all its announced room. Otherwise many bodies would each get a part, and none
    /// would end. A head alone takes nothing.
    private func makeRoom(for byteCount: Int, of head: HTTPRequestHead) -> Bool {
        guard let chosen, byteCount > MemoryBudget.freeByteCount else { return true }
        let held = share ?? MemoryBudget.Share(of: chosen.bodies)
        share = held
        return held.grow(to: max(byteCount, head.announcedByteCount))
    }

    private func bodyByteCountMax(of head: HTTPRequestHead) -> Int {
        chosen?.bodyByteCountMax ?? limits.bodyByteCountMax(at: head.uri)
    }

    // MARK: Answers

    private func refusal(of head: HTTPRequestHead, _ status: Int, _ reason: String) -> HTTPResponse {
        chosen?.refuse(status: status, reason: reason, target: head.location.target)
            ?? refuse(status, reason, head.uri)
    }

    private func refuseBody(of head: HTTPRequestHead, _ context: ChannelHandlerContext) {
        let reason = "body too large: the limit is \(bodyByteCountMax(of: head)) bytes"
        noteOversized?(head.request(with: [], from: peer), reason)
        drop(head, 413, reason, context)
    }

    /// Refuses a request before its end, and drops its body.
    private func drop(_ head: HTTPRequestHead, _ status: Int, _ reason: String, _ context: ChannelHandlerContext) {
        state = .draining
        body = []
        share = nil
        write(refusal(of: head, status, reason), to: head, context, isLast: true)
    }

    private func startAnswering(_ head: HTTPRequestHead, _ context: ChannelHandlerContext) {
        let loopBound = NIOLoopBound((self, context), eventLoop: context.eventLoop)
        let request = head.request(with: exchange(&body, with: []), from: peer)
        let held = share.take()
        let door = door ?? ConnectionDoor(to: context.eventLoop)
        self.door = door
        let task = Task { [respond, section = chosen] in
            let answer = if let section { await section.respond(to: request) } else { await respond(request) }
            withExtendedLifetime(held) {}
            guard let stream = answer.stream, head.method != .HEAD else {
                door.maybeExecute {
                    let (handler, context) = loopBound.value
                    handler.finishAnswering(answer.response, to: head, context)
                }
                return
            }
            @Sendable func send(_ part: HTTPPart<HTTPResponseHead, ByteBuffer>) async throws {
                try await door.submit { loopBound.value.0.send(part, isEndless: answer.isEndless, loopBound.value.1) }
            }
            do {
                try await send(.head(HTTPResponseHead(answer.response, to: head, isLast: true, isStreamed: true)))
                try await stream { try await send(.body($0)) }
                try await send(.end(nil))
            } catch {
                // The stream has logged the cause, and the missing last chunk tells the client.
            }
            door.maybeExecute { loopBound.value.0.closeWhenSent(loopBound.value.1) }
        }
        state = .answering(task, isLast: !head.allowsNextRequest)
        setDeadline(limits.handlerMilliseconds, context) {
            // The handler may still answer. That must not pass for the answer to a later request.
            self.state = .answering(task, isLast: true)
            self.finishAnswering(self.refusal(of: head, 503, "took too long"), to: head, context)
        }
    }

    /// Sends the handler's response or the timeout response, whichever comes first.
    private func finishAnswering(_ response: HTTPResponse, to head: HTTPRequestHead, _ context: ChannelHandlerContext) {
        guard case .answering(let task, var isLast) = state else { return }
        task.cancel()
        isLast = isLast || connections.isFull
        state = isLast ? .closing : .waiting
        // The deadline also closes the connection if the client never reads this response.
        close(context, after: isLast ? limits.requestMilliseconds : limits.idleMilliseconds)
        write(response, to: head, context, isLast: isLast)
        if isLast { return closeWhenSent(context) }
        sent?.assumeIsolated().whenSuccess {
            if case .waiting = self.state { self.connections.becameIdle(context.channel) }
        }
    }

    /// Sends a part of a streamed answer, unless the handler's time was up before its head.
    private func send(
        _ part: HTTPPart<HTTPResponseHead, ByteBuffer>, isEndless: Bool, _ context: ChannelHandlerContext
    ) -> EventLoopFuture<Void> {
        if case .answering(let task, _) = state {
            state = .streaming(task, isEndless: isEndless)
            // The socket takes small parts for a quarter of an hour after its client has vanished.
            let milliseconds = SocketOptionValue(clamping: limits.handlerMilliseconds)
            if isEndless { _ = context.channel.setOption(.tcpOption(Self.acknowledgementTimeout), value: milliseconds) }
        }
        guard case .streaming = state else { return context.eventLoop.makeFailedFuture(ChannelError.ioOnClosedChannel) }
        close(context, after: limits.handlerMilliseconds)
        switch part {
        case .head(let head): return context.writeAndFlush(wrapOutboundOut(.head(head)))
        case .body(let bytes):
            let written = context.writeAndFlush(wrapOutboundOut(.body(.byteBuffer(bytes))))
            // Once the reader has taken a part, an endless answer may be as quiet as an idle connection.
            written.assumeIsolated().whenSuccess {
                guard case .streaming(_, isEndless: true) = self.state else { return }
                self.close(context, after: self.limits.idleMilliseconds)
            }
            return written
        case .end: return context.writeAndFlush(wrapOutboundOut(.end(nil)))
        }
    }

    private func write(
        _ response: HTTPResponse, to head: HTTPRequestHead, _ context: ChannelHandlerContext, isLast: Bool
    ) {
        guard context.channel.isActive else { return }
        let responseHead = HTTPResponseHead(response, to: head, isLast: isLast, isStreamed: false)
        context.write(wrapOutboundOut(.head(responseHead)), promise: nil)
        if head.method != .HEAD, !response.body.isEmpty {
            context.write(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(bytes: response.body)))), promise: nil)
        }
        let promise = context.eventLoop.makePromise(of: Void.self)
        sent = promise.futureResult
        context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: promise)
    }
}

extension HTTPResponseHead {
    /// - Parameter isStreamed: Leaves out the length, so that NIO sends the body in chunks.
    fileprivate init(_ response: HTTPResponse, to request: HTTPRequestHead, isLast: Bool, isStreamed: Bool) {
        var headers = HTTPHeaders()
        headers.reserveCapacity(3 + response.headers.count)
        if !response.contentType.isEmpty { headers.add(name: "content-type", value: response.contentType) }
        if response.status != 204, !isStreamed {
            headers.add(name: "content-length", value: String(response.body.count))
        }
        for (name, value) in response.headers { headers.add(name: name, value: value) }
        for cookie in response.cookies { headers.add(name: "set-cookie", value: cookie) }
        if isLast || request.version == .http1_0 {
            headers.add(name: "connection", value: isLast ? "close" : "keep-alive")
        }
        self.init(version: request.version, status: HTTPResponseStatus(statusCode: response.status), headers: headers)
    }
}
