// SPDX-License-Identifier: Apache-2.0

internal import Cryptography
internal import Text
package import Transport

/// The login of a page that reads with `EventSource`, which can set no header.
///
/// The cookie has the page's own secret, so every broker can check it and a revoked key ends it. Its name is made from
/// the page's origin, so no other site can use it. It has no `Path`, which makes the browser send it only below the
/// address of its topic, even behind a proxy that adds a prefix.
package struct LoginCookie {
    /// Browsers drop a cookie whose name and value are longer.
    private static let byteCountMax = 4_096
    private static let attributes = "HttpOnly; Secure; SameSite=None; Partitioned"

    private let name: String

    package init(for origin: String) {
        name = "myelin-" + Array(HashFunction.sha256.hash(origin.lowercased().utf8).prefix(16)).hexadecimal
    }

    /// The value of `Set-Cookie` that stores the value of an `Authorization` header.
    package func storing(_ authorization: String) throws -> String {
        let pair = "\(name)=\(authorization.formEncoded)"
        guard pair.utf8.count <= Self.byteCountMax else {
            throw ReaderRefusal(413, "The token is too long for a cookie. Read with fetch and an Authorization header.")
        }
        return "\(pair); \(Self.attributes)"
    }

    var removal: String { "\(name)=; Max-Age=0; \(Self.attributes)" }

    /// The login that the request's own page has stored, as the value of an `Authorization` header.
    package static func authorization(in request: HTTPRequest) -> String? {
        guard let cookies = request.headers["cookie"]?.split(whereSeparator: { "; ".contains($0) }) else { return nil }
        // A page of the broker's own origin names none when it reads.
        let isOwn = request.headers["sec-fetch-site"] == "same-origin"
        let ownOrigins = isOwn ? ["https", "http"].map { "\($0)://\(request.headers["host"] ?? "")" } : []
        for origin in request.page.map({ [$0] }) ?? ownOrigins {
            let prefix = LoginCookie(for: origin).name + "="
            guard let cookie = cookies.first(where: { $0.hasPrefix(prefix) }) else { continue }
            return String(cookie.dropFirst(prefix.count)).percentDecoded
        }
        return nil
    }

    /// The secret comes in the body, because a browser adds a password that it remembers to the headers.
    package static func authorization(inBody body: [UInt8]) throws -> String {
        let json = body.count <= 2 * byteCountMax ? try? JSONValue(parsing: body) : nil
        if let token = json?["token"]?.stringValue { return "Bearer \(token)" }
        guard let user = json?["user"]?.stringValue, let password = json?["password"]?.stringValue else {
            throw ReaderRefusal(400, #"Send {"user": "…", "password": "…"} or {"token": "…"}, in at most 8 KiB."#)
        }
        return "Basic " + Base64.encode("\(user):\(password)".utf8)
    }
}
