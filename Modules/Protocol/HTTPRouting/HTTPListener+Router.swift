// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
public import Hummingbird
public import Logging
internal import NIOCore
public import Transport

/// What the connection tells about a request, and its logger.
public struct HTTPRequestSource: RequestContextSource {
    public let logger: Logger
    /// Numeric address of the client.
    public let host: String
    /// The client's certificate, if it presented one.
    public let certificate: PeerCertificate?
}

extension HTTPListener {
    /// Serves a Hummingbird router on an `HTTPListener`, within its limits. Bodies are buffered whole in memory, except
    /// that of a response without a content length, which is streamed.
    ///
    /// - Parameters:
    ///   - refuse: Makes the response for a request that exceeds a limit, is malformed or fails unexpectedly.
    ///   - noteOversized: Gets a request without its body, when that is refused for its size.
    ///   - logger: The logger for request contexts.
    ///   - responder: The result of `Router.buildResponder`.
    public static func bind<Responder: HTTPResponder>(
        host: String, port: Int, limits: HTTPLimits = HTTPLimits(), tls: TLSContext? = nil,
        refuse: @escaping @Sendable (_ status: Int, _ reason: String, _ target: String) -> Transport.HTTPResponse,
        noteOversized: (@Sendable (Transport.HTTPRequest, _ reason: String) -> Void)? = nil, logger: Logger,
        responder: Responder
    ) async throws(ListenerFault) -> HTTPListener
    where Responder.Context: RequestContext, Responder.Context.Source == HTTPRequestSource {
        try await serve(host: host, port: port, limits: limits, tls: tls, refuse: refuse, noteOversized: noteOversized)
        {
            (received: Transport.HTTPRequest) in
            let refuse = { (status: Int, reason: String) in refuse(status, reason, received.path) }
            let source = HTTPRequestSource(logger: logger, host: received.host, certificate: received.certificate)
            let context = Responder.Context(source: source)
            guard let request = Request(received) else {
                return HTTPAnswer(refuse(400, "bad request"))
            }
            do {
                return try await HTTPAnswer(responder.respond(to: request, context: context), logger: logger)
            } catch let error as any HTTPResponseError {
                return await failure(logger, refuse) {
                    try await HTTPAnswer(error.response(from: request, context: context), logger: logger)
                }
            } catch {
                return await failure(logger, refuse) { throw error }
            }
        }
    }

    /// Returns the response from `body`. If that throws, which means a bug, logs the error and answers 500.
    private static func failure(
        _ logger: Logger, _ refuse: (Int, String) -> Transport.HTTPResponse,
        _ body: () async throws -> HTTPAnswer
    ) async -> HTTPAnswer {
        do {
            return try await body()
        } catch {
            logger.error("a request over HTTP failed: \(error)")
            return HTTPAnswer(refuse(500, "internal error"))
        }
    }
}

extension Request {
    /// Returns nil if the request's method is not valid.
    fileprivate init?(_ received: Transport.HTTPRequest) {
        guard let method = HTTPTypes.HTTPRequest.Method(received.method) else { return nil }
        var fields = HTTPFields()
        for (name, value) in received.headers {
            if let name = HTTPField.Name(name) { fields[name] = value }
        }
        let path = received.query.isEmpty ? received.path : "\(received.path)?\(received.query)"
        self.init(
            head: .init(
                method: method, scheme: nil, authority: received.headers["host"], path: path, headerFields: fields),
            body: RequestBody(buffer: ByteBuffer(bytes: received.body)))
    }
}

extension HTTPAnswer {
    fileprivate init(_ routed: Response, logger: Logger) async throws {
        let (body, collected) = (routed.body, CollectedBody())
        if body.contentLength != nil { try await body.write(collected) }
        self.init(
            Transport.HTTPResponse(
                status: routed.status.code, contentType: routed.headers[.contentType] ?? "",
                body: Array(buffer: collected.buffer)))
        for field in routed.headers where ![.contentType, .contentLength].contains(field.name) {
            if field.name == .setCookie {
                response.cookies.append(field.value)
            } else {
                response.headers[field.name.rawName] = field.value
            }
        }
        guard body.contentLength == nil else { return }
        stream = { write in
            do {
                try await body.write(StreamedBody(writePart: write))
            } catch {
                logger.info("a download was cut short: \(error)")
                throw error
            }
        }
    }
}

private struct StreamedBody: ResponseBodyWriter {
    let writePart: HTTPAnswer.PartWriter
    func write(_ part: ByteBuffer) async throws { try await writePart(part) }
    func finish(_ trailingHeaders: HTTPFields?) {}
}

/// Collects a response body. Only the task that writes the body touches it.
private final class CollectedBody: ResponseBodyWriter, @unchecked Sendable {
    var buffer = ByteBuffer()
    func write(_ part: ByteBuffer) { buffer.writeImmutableBuffer(part) }
    func finish(_ trailingHeaders: HTTPFields?) {}
}
