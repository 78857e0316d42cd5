// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
internal import Transport

/// A response, whose body may follow in parts.
struct HTTPAnswer: Sendable {
    /// Returns when the socket has taken the part, so a slow client slows the sender down.
    typealias PartWriter = @Sendable (ByteBuffer) async throws -> Void

    var response: HTTPResponse
    /// Writes the body in place of `response.body`. If it throws, the connection ends without the last chunk, by which
    /// the client knows that the body is incomplete.
    var stream: (@Sendable (_ write: @escaping PartWriter) async throws -> Void)?

    init(_ response: HTTPResponse) { self.response = response }
}
