// SPDX-License-Identifier: Apache-2.0

internal import HTTPRouting
internal import HTTPTypes
internal import Hummingbird
internal import PortalService
internal import Transport

/// The context that Hummingbird passes to handlers with each request.
struct PortalContext: RequestContext {
    typealias Source = HTTPRequestSource

    var coreContext: CoreRequestContextStorage
    /// Numeric address of the client.
    var host: String
    /// Where the client reaches the portal, as `https://host`, for links that are passed on.
    var origin = ""
    /// Whether the client runs on the portal's own machine, and no proxy is known to stand between them.
    var isLocal = false

    init(source: HTTPRequestSource) {
        coreContext = CoreRequestContextStorage(source: source)
        host = source.host
    }
}

/// Completes the context with the two ends of a request, which a proxy hides.
struct RequestEnds: RouterMiddleware {
    typealias Context = PortalContext

    let proxies: TrustedProxies
    /// Where browsers reach the portal; nil if that is where it listens.
    let address: String?
    let usesTLS: Bool

    func handle(
        _ request: Request, context: PortalContext, next: (Request, PortalContext) async throws -> Response
    ) async throws -> Response {
        func header(_ name: String) -> String? { HTTPField.Name(name).flatMap { request.headers[$0] } }
        var context = context
        context.isLocal =
            NetworkAddress(host: context.host, port: 0).isLoopback && !proxies.contains(context.host)
            && request.asksForLoopback && address.map { Self.isLoopback(url: $0) } != false
        context.host = proxies.client(
            peer: context.host, forwardedFor: header("x-forwarded-for"), forwarded: header("forwarded"))
        context.origin = address ?? "\(usesTLS ? "https" : "http")://\(request.head.authority ?? "localhost")"
        return try await next(request, context)
    }

    private static func isLoopback(url: String) -> Bool {
        url.split(separator: "/").dropFirst().first.map { NetworkAddress.isLoopback(authority: String($0)) } ?? false
    }
}

extension Request {
    /// Whether the client has asked for this machine by name, and without a proxy.
    ///
    /// Another site can point its own name at 127.0.0.1 (DNS rebinding), but the browser then sends that name as the
    /// host. A proxy on this machine may rewrite the host, and adds its own headers.
    var asksForLoopback: Bool {
        let isProxied = headers.contains { field in
            let name = field.name.canonicalName
            return name.hasPrefix("x-forwarded-") || ["forwarded", "via", "x-real-ip"].contains(name)
        }
        return !isProxied && NetworkAddress.isLoopback(authority: head.authority ?? "")
    }
}

extension NetworkAddress {
    fileprivate static func isLoopback(authority: String) -> Bool {
        NetworkAddress(parsing: authority, portDefault: 80)?.isLoopback == true
    }
}
