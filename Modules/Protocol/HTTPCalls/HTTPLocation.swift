// SPDX-License-Identifier: Apache-2.0

internal import CCurl
public import Transport

/// The parts of an `http` or `https` URL that a request needs.
public struct HTTPLocation: Hashable, Sendable, CustomStringConvertible {
    public let usesTLS: Bool
    public let server: NetworkAddress
    /// The request target: the path and the query.
    public let path: String

    /// Returns nil unless `url` is an `http` or `https` URL without a user or password.
    ///
    /// The parser is libcurl's, so the host that a caller checks is the one that gets the request. `URLComponents`
    /// would escape a query such as `a[]=%2F` a second time.
    public init?(_ url: String) {
        let text = String(url.prefix { $0 != "#" })
        guard text.utf8.allSatisfy({ $0 > 32 && $0 < 127 }), let parsed = unsafe curl_url() else { return nil }
        defer { unsafe curl_url_cleanup(parsed) }
        func part(_ name: CURLUPart) -> String? {
            var found: UnsafeMutablePointer<CChar>?
            defer { unsafe curl_free(found) }
            guard unsafe curl_url_get(parsed, name, &found, UInt32(CURLU_DEFAULT_PORT)) == CURLUE_OK else { return nil }
            return unsafe found.map { unsafe String(cString: $0) }
        }
        guard unsafe curl_url_set(parsed, CURLUPART_URL, text, UInt32(CURLU_PATH_AS_IS)) == CURLUE_OK,
            let scheme = part(CURLUPART_SCHEME), scheme == "http" || scheme == "https",
            part(CURLUPART_USER) == nil, part(CURLUPART_PASSWORD) == nil,
            // After one slash or three, libcurl would take the start of the path for the host.
            text.dropFirst(scheme.count + 1).prefix(while: { $0 == "/" }).count == 2,
            let host = part(CURLUPART_HOST), host.utf8.allSatisfy({ $0 < 127 && $0 != UInt8(ascii: "%") }),
            let port = part(CURLUPART_PORT)
        else { return nil }
        let zoned = part(CURLUPART_ZONEID).map { "\(host.dropLast())%\($0)]" }
        guard let server = NetworkAddress(parsing: "\(zoned ?? host):\(port)") else { return nil }
        (usesTLS, self.server) = (scheme == "https", server)
        path = (part(CURLUPART_PATH) ?? "/") + (part(CURLUPART_QUERY).map { "?\($0)" } ?? "")
    }

    public var description: String { "\(usesTLS ? "https" : "http")://\(server)\(path)" }
}
