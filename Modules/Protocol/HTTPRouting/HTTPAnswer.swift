// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
public import Transport

/// A response, whose body may follow in parts.
public struct HTTPAnswer: Sendable {
    /// Returns when the socket has taken the part, so a slow client slows the sender down.
    typealias PartWriter = @Sendable (ByteBuffer) async throws -> Void

    public var response: HTTPResponse
    /// Writes the body in place of `response.body`. If it throws, the connection ends without the last chunk, by which
    /// the client knows that the body is incomplete.
    var stream: (@Sendable (_ write: @escaping PartWriter) async throws -> Void)?
    /// Whether `stream` goes on for as long as the client stays, so that the listener has to notice when it leaves.
    private(set) var isEndless = false

    public init(_ response: HTTPResponse) { self.response = response }

    /// An answer whose body lasts until the client leaves, which cancels `body`.
    ///
    /// - Parameter body: Must write a part within `HTTPLimits.handlerMilliseconds` of the one before. A client that
    ///   does not take a part in that time is disconnected.
    public init(
        _ response: HTTPResponse,
        endless body:
            @escaping @Sendable (_ write: @escaping @Sendable ([UInt8]) async throws -> Void) async throws ->
            Void
    ) {
        self.response = response
        stream = { write in try await body { try await write(ByteBuffer(bytes: $0)) } }
        isEndless = true
    }
}
