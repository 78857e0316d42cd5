// SPDX-License-Identifier: Apache-2.0

package import HTTPEvents
package import Settings
package import Transport

/// Decides what a topic's origins allow: for web pages (CORS), and for the handshake of CloudEvents' webhooks.
///
/// No answer to a write has `Access-Control-Allow-Credentials`, and a page may send only what needs a preflight. A
/// browser thus never sends an event with a password that it remembers. Nor does a page get to see what was read with
/// such a password.
package struct CrossOrigin {
    private static let preflightSeconds = 600
    /// What `EventSource` adds to a request by itself.
    private static let eventSourceHeaders = ["last-event-id", "cache-control"]

    private let request: HTTPRequest
    private let origins: HTTPOrigins

    package init(_ request: HTTPRequest, allowing origins: HTTPOrigins) {
        self.request = request
        self.origins = origins
    }

    /// Throws unless the request's page or sender is allowed.
    ///
    /// - Returns: The headers for every answer to the request.
    package func consent() throws(EventRefusal) -> [String: String] {
        let isAsking = request.method == "OPTIONS"
        guard let page = request.page else {
            guard isAsking, let sender = request.headers["webhook-request-origin"] else { return [:] }
            try check(sender)
            return ["webhook-allowed-origin": sender, "webhook-allowed-rate": "*"]
        }
        try check(page)
        var headers = [
            "access-control-allow-origin": page, "access-control-expose-headers": "retry-after", "vary": "origin",
        ]
        if isAsking {
            headers["access-control-allow-methods"] = "POST"
            headers["access-control-allow-headers"] = request.headers["access-control-request-headers"]
            headers["access-control-max-age"] = "\(Self.preflightSeconds)"
        }
        return headers
    }

    /// Like `consent`, for a request to read or to log in.
    package func consent(to call: ReadRoute.Call) throws(EventRefusal) -> [String: String] {
        guard request.page != nil else { return [:] }
        var headers = try consent()
        headers["access-control-expose-headers"] = (["retry-after"] + KeyLookup.headerNames).joined(separator: ", ")
        if request.method == "OPTIONS" {
            headers["access-control-allow-methods"] = call.methods.joined(separator: ", ")
        }
        if call == .login || usesNoPasswordOfBrowser { headers["access-control-allow-credentials"] = "true" }
        return headers
    }

    /// The browser keeps a preflight's result for the address, so one for `Content-Type` would also permit a write.
    private var usesNoPasswordOfBrowser: Bool {
        guard request.method == "OPTIONS" else { return request.headers["authorization"] == nil }
        let asked = request.headers["access-control-request-headers"]?.lowercased().split { ", ".contains($0) }
        return asked?.allSatisfy { Self.eventSourceHeaders.contains(String($0)) } ?? true
    }

    /// Refuses what a page can send without a preflight, such as a form.
    package func checkPreflight() throws(EventRefusal) {
        guard request.page != nil, request.headers["ce-specversion"] == nil else { return }
        let type = request.headers["content-type"]?.lowercased() ?? ""
        guard type.hasPrefix("application/"), !type.hasPrefix("application/x-www-form-urlencoded") else {
            throw EventRefusal(status: 415, "A page has to name its format, as in 'Content-Type: application/json'.")
        }
    }

    private func check(_ origin: String) throws(EventRefusal) {
        guard origins.allows(origin) else {
            throw EventRefusal(
                status: 403, "The topic's setting \(TopicSetting.httpOrigins.name) does not list this origin.")
        }
    }
}

extension HTTPRequest {
    /// The origin of the web page that sends the request. A bare DNS name in that header comes from no browser.
    var page: String? { headers["origin"].flatMap { $0 == "null" || $0.utf8.contains(UInt8(ascii: ":")) ? $0 : nil } }
}
