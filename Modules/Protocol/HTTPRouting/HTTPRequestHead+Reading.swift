// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import NIOHTTP1
internal import Transport

extension HTTPRequestHead {
    /// The length that the client announces; 0 for a chunked body.
    var announcedByteCount: Int { value(of: "content-length").map { Int($0) ?? .max } ?? 0 }

    /// Whether the client waits for `100 Continue` before it sends the body (RFC 9110, section 10.1.1).
    var expectsContinue: Bool {
        version == .http1_1 && headers[canonicalForm: "expect"].contains { $0.lowercased() == "100-continue" }
    }

    /// Whether a further request can follow. NIO's decoder reads none after one that asks for another protocol, as
    /// Java's client does by default.
    var allowsNextRequest: Bool { isKeepAlive && method != .CONNECT && value(of: "upgrade") == nil }

    /// NIO puts U+FFFD in the place of other bytes, which would make one name of several.
    var hasUTF8Target: Bool { !uri.unicodeScalars.contains("\u{fffd}") }

    /// The first header of this lowercase name. Comparing the lengths first saves most of the time of NIO's look-up.
    private func value(of name: String) -> String? {
        headers.first { $0.name.utf8.count == name.utf8.count && $0.name.lowercasedASCII == name }?.value
    }

    /// A target may be a whole URL, whose host then overrides the header (RFC 9112, section 3.2.2).
    var location: (host: String?, target: String) {
        guard !uri.hasPrefix("/"), let url = URLComponents(string: uri, encodingInvalidCharacters: false),
            url.user == nil, let host = url.encodedHost
        else { return (nil, uri) }
        return (
            host + (url.port.map { ":\($0)" } ?? ""),
            url.percentEncodedPath + (url.percentEncodedQuery.map { "?\($0)" } ?? "")
        )
    }

    func request(with body: [UInt8], from peer: ChannelListener.Peer) -> HTTPRequest {
        var fields = [String: String](minimumCapacity: headers.count)
        for (name, value) in headers {
            let name = name.lowercasedASCII
            guard var joined = fields.updateValue(value, forKey: name) else { continue }
            joined += (name == "cookie" ? "; " : ", ") + value
            fields[name] = joined
        }
        let (host, target) = location
        if let host { fields["host"] = host }
        let path = Substring(target.utf8.prefix { $0 != UInt8(ascii: "?") })
        return HTTPRequest(
            method: method.rawValue, path: path.isEmpty ? "/" : String(path),
            query: String(target[path.endIndex...].dropFirst()), headers: fields, body: body, host: peer.host,
            certificate: peer.certificate)
    }
}

extension String {
    /// Names of headers are ASCII, so they need none of the Unicode tables that `lowercased()` consults.
    fileprivate var lowercasedASCII: String {
        let capitals = UInt8(ascii: "A")...UInt8(ascii: "Z")
        return String(decoding: utf8.map { capitals.contains($0) ? $0 | 0x20 : $0 }, as: UTF8.self)
    }
}
