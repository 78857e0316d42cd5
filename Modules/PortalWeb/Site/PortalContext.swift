// SPDX-License-Identifier: Apache-2.0

internal import HTTPRouting
internal import Hummingbird

/// The context that Hummingbird passes to handlers with each request.
struct PortalContext: RequestContext {
    typealias Source = HTTPRequestSource

    var coreContext: CoreRequestContextStorage
    /// Numeric address of the client.
    let host: String

    init(source: HTTPRequestSource) {
        coreContext = CoreRequestContextStorage(source: source)
        host = source.host
    }
}
