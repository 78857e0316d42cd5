// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import Logging
internal import NIOCore
internal import PortalAPI
package import PortalService

/// An API that a standard defines, such as SCIM. It has its own addresses, credentials, media type and errors.
package protocol StandardAPI: Sendable {
    /// Begins its addresses, as in `/scim/v2`.
    static var root: String { get }
    /// The addresses below the root that the audit log tells apart. It gets the requests for all others too.
    static var paths: [String] { get }
    static var mediaType: String { get }
    /// The bodies that may be larger than the listener's limit, by the beginning of their address below the root.
    static var uploadByteCountsMax: [String: Int] { get }

    /// Reports a failure that is not its own, such as a cluster that does not answer.
    static func refusal(status: Int, _ cause: String) -> StandardResponse

    init(service: SelfService)
    /// It has to authenticate the caller itself.
    func answer(_ request: StandardRequest) async throws -> StandardResponse
    /// Learns of a request that the listener has refused for its size. It has to authenticate the caller itself.
    func noteOversized(steps: [String], bearerToken: String?, refusedWith cause: String) async throws
}

package struct StandardRequest: Sendable {
    /// GET stands for HEAD too.
    package let method: String
    /// The steps of the address below the root, as they were sent.
    package let steps: [String]
    package let query: FormValues
    package let bearerToken: String?
    package let body: [UInt8]
    /// Numeric address of the client.
    package let host: String
    /// Where the client reaches the portal.
    package let origin: String
}

package struct StandardResponse: Sendable {
    package var status: Int
    package var body: String?
    package var headers: [String: String]

    package init(status: Int, body: String? = nil, headers: [String: String] = [:]) {
        (self.status, self.body, self.headers) = (status, body, headers)
    }
}

extension StandardAPI {
    func add(to router: Router<PortalContext>, logger: Logger) {
        for path in Self.paths + ["**"] {
            for method in [HTTPRequest.Method.get, .post, .put, .patch, .delete] {
                router.on(RouterPath("\(Self.root)/\(path)"), method: method) { request, context in
                    let answer = await answer(request, context, logger: logger)
                    var response = Response(
                        status: .init(code: answer.status),
                        headers: [.contentType: Self.mediaType, .cacheControl: "no-store"],
                        body: answer.body.map { ResponseBody(byteBuffer: ByteBuffer(string: $0)) } ?? ResponseBody())
                    response.add(answer.headers)
                    return response
                }
            }
        }
    }

    /// - Parameter authorization: The request's header.
    func noteOversized(at path: String, authorization: String?, refusedWith cause: String, logger: Logger) async {
        do {
            try await noteOversized(
                steps: Self.steps(of: path), bearerToken: Self.token(in: authorization), refusedWith: cause)
        } catch {
            logger.info("an oversized request to \(Self.root) raises no notice: \(error)")
        }
    }

    private static func steps(of path: String) -> [String] {
        path.split(separator: "/").dropFirst(root.split(separator: "/").count).map(String.init)
    }

    private static func token(in authorization: String?) -> String? {
        let credential = authorization?.split(separator: " ") ?? []
        return credential.count == 2 && credential[0].lowercased() == "bearer" ? String(credential[1]) : nil
    }

    private func answer(_ request: Request, _ context: PortalContext, logger: Logger) async -> StandardResponse {
        do {
            return try await answer(
                StandardRequest(
                    method: request.isSafe ? "GET" : request.method.rawValue, steps: Self.steps(of: request.uri.path),
                    query: FormValues(request.uri.query ?? ""),
                    bearerToken: Self.token(in: request.headers[.authorization]),
                    body: Array(buffer: try await request.body.collect(upTo: .max)), host: context.host,
                    origin: context.origin))
        } catch {
            let problem = Problem(error, of: request, logger: logger)
            var refusal = Self.refusal(status: problem.details.status, problem.details.detail)
            refusal.headers = problem.headers
            return refusal
        }
    }
}
