// SPDX-License-Identifier: Apache-2.0

internal import CCurl
internal import Glibc
public import Primitives
public import Transport

/// An HTTP/1.1 client with size and time limits. It retries as `RetryPolicy` decides, and follows no redirects.
///
/// All clients of a process share their open connections. If a server closes a reused connection without any answer,
/// an idempotent request is sent again on a new one. Requests go through the proxy that the environment names
/// (`https_proxy`, `http_proxy`, `all_proxy`, `no_proxy`), except those to the loopback interface and those that
/// `allows` guards.
public struct HTTPClient: Sendable {
    /// The trusted authorities and the client's certificate; nil trusts the system's authorities.
    public var tls: TLSContext?
    /// The size limit for a response body.
    public var bodyByteCountMax = 1 << 20
    /// The deadline of a call, with all its attempts.
    public var milliseconds: Int64 = 10_000
    /// Whether the client may connect to a numeric address; nil allows all. Checked after name resolution, so that a
    /// host name cannot bypass it. It is called on the thread of all transfers, and must not block.
    public var allows: (@Sendable (_ address: String) -> Bool)?
    /// False for a caller that schedules its own repeats: a call then makes one attempt at each address.
    public var retries = true
    /// Gets the body of a response with the status 200 in parts, which `bodyByteCountMax` then does not limit. Such a
    /// call is not repeated, and throws what this throws. While this runs, no transfer of the process proceeds.
    public var sink: (@Sendable ([UInt8]) throws -> Void)?
    /// Remembers the pauses that servers have asked for. Copies of a client share it.
    private let retrier: Retrier

    public init(tls: TLSContext? = nil, retrier: Retrier = Retrier()) { (self.tls, self.retrier) = (tls, retrier) }

    /// Makes a call, and returns the last response.
    ///
    /// - Parameters:
    ///   - method: The method, in upper case.
    ///   - fallbacks: The same resource at other servers.
    ///   - headers: Headers other than `host` and `content-length`, by lowercase name.
    ///   - isIdempotent: Nil judges by the method. DELETE does not count, because the repeat of one that has arrived
    ///     gets another answer, and may delete the next `latest`.
    /// - Throws: `HTTPClientFault`, `TLSFault`, `ConnectFault` or `CancellationError`.
    public func send(
        _ method: String, _ location: HTTPLocation, or fallbacks: [HTTPLocation] = [], headers: [String: String] = [:],
        body: [UInt8] = [], isIdempotent: Bool? = nil
    ) async throws -> HTTPResponse {
        let isIdempotent = isIdempotent ?? ["GET", "HEAD", "PUT"].contains(method)
        let answer = try await call(method, [location] + fallbacks, headers, isIdempotent: isIdempotent) {
            if !body.isEmpty || ["POST", "PUT", "PATCH"].contains(method) { $0.setBody(body) }
        }
        return HTTPResponse(answer, body: answer.body.array)
    }

    /// Like `send`, for idempotent requests with large bodies: it copies them only to and from libcurl's buffer.
    ///
    /// - Parameters:
    ///   - upload: The parts of the request's body; nil if it has none.
    ///   - byteCount: The likely size of the response's body.
    /// - Returns: The headers are empty for a success without an upload.
    public func exchange(
        _ method: String, _ location: HTTPLocation, headers: [String: String], upload: [SharedBytes]?,
        expecting byteCount: Int
    ) async throws -> (status: Int, headers: [String: String], body: SharedBytes) {
        let answer = try await call(method, [location], headers, isIdempotent: true) { transfer in
            if byteCount > 0 { transfer.expectBody(ofByteCount: byteCount) }
            if let upload {
                transfer.setUpload(upload)
                transfer.announceUpload(ofByteCount: upload.reduce(0) { $0 + $1.count })
            }
        }
        let needsHeaders = answer.status >= 300 || upload != nil
        return (answer.status, needsHeaders ? HTTPResponse(answer, body: []).headers : [:], answer.body)
    }

    /// POSTs a message for which only the status counts. A response body that is too long or breaks off is no failure,
    /// and is returned in part.
    public func deliver(
        _ body: [UInt8], to location: HTTPLocation, headers: [String: String] = [:]
    ) async throws -> HTTPResponse {
        let answer = try await call("POST", [location], headers, isIdempotent: false) { transfer in
            transfer.setBody(body)
            transfer.needsBody = false
        }
        return HTTPResponse(answer, body: answer.body.array)
    }

    /// Returns the body of a GET response, and throws unless its status is 200.
    public func read(_ location: HTTPLocation) async throws -> [UInt8] {
        let answer = try await send("GET", location, headers: ["accept": "application/json"])
        guard answer.status == 200 else { throw HTTPClientFault.status(answer.status) }
        return answer.body
    }

    private func call(
        _ method: String, _ locations: [HTTPLocation], _ headers: [String: String], isIdempotent: Bool,
        prepare: (Transfer) -> Void
    ) async throws -> Transfer.Answer {
        let terms = CallTerms(milliseconds: milliseconds, isIdempotent: isIdempotent, retries: retries && sink == nil)
        return try await retrier.call(locations.prefix(sink == nil ? .max : 1).map(\.server.description), terms) {
            host, milliseconds in
            let transfer = try transfer(method, locations[host], headers, withinMilliseconds: milliseconds)
            transfer.mayResend = isIdempotent
            transfer.sink = sink
            prepare(transfer)
            return try await TransferLoop.shared.run(transfer)
        } judge: { outcome in
            switch outcome {
            case .success(let answer) where answer.status < 400: nil
            case .success(let answer):
                TransientFault(HTTPResponse(answer, body: []), atSecondsSince1970: Int64(time(nil)))
            case .failure(let error): TransientFault(error)
            }
        }
    }

    private func transfer(
        _ method: String, _ location: HTTPLocation, _ headers: [String: String], withinMilliseconds milliseconds: Int64
    ) throws -> Transfer {
        let transfer = Transfer(
            to: location.server, milliseconds: milliseconds, bodyByteCountMax: bodyByteCountMax, allows: allows)
        transfer.set(CURLOPT_URL, location.description)
        transfer.set(CURLOPT_PROTOCOLS_STR, "http,https")
        transfer.set(CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1)
        // Web application firewalls refuse a request that does not name its program.
        transfer.set(CURLOPT_USERAGENT, "Myelin/\(releaseVersion)")
        transfer.set(CURLOPT_PATH_AS_IS, 1)
        transfer.set(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1)
        transfer.set(CURLOPT_CUSTOMREQUEST, method)
        transfer.set(CURLOPT_HTTPHEADER, try Self.lines(of: headers))
        if method == "HEAD" { transfer.set(CURLOPT_NOBODY, 1) }
        if location.usesTLS { try transfer.secure(with: tls) }
        return transfer
    }

    /// The headers in libcurl's notation, in which `name;` sends an empty value and `name:` suppresses a header that
    /// libcurl would add.
    private static func lines(of headers: [String: String]) throws(HTTPClientFault) -> [String] {
        // libcurl sends a line break as it is, which would let a value add headers or a second request.
        for (name, value) in headers where (name + value).utf8.contains(where: "\r\n\0".utf8.contains) {
            throw .invalidHeader(name: name)
        }
        return headers.map { name, value in value.isEmpty ? "\(name);" : "\(name): \(value)" }
            + ["accept", "content-type", "expect"].filter { headers[$0] == nil }.map { "\($0):" }
    }
}

extension HTTPResponse {
    fileprivate init(_ answer: Transfer.Answer, body: [UInt8]) {
        self.init(status: answer.status, contentType: "", body: body)
        // Interim responses come before the last status line, and trailers after the empty line that follows it.
        let start = answer.headerLines.lastIndex { $0.hasPrefix("HTTP/") } ?? 0
        for line in answer.headerLines[start...].dropFirst().prefix(while: { !$0.isEmpty }) {
            guard let colon = line.firstIndex(of: ":") else { continue }
            let value = String(line[colon...].dropFirst().drop(while: \.isWhitespace))
            switch line[..<colon].lowercased() {
            case "content-type": contentType = value
            case "set-cookie": cookies.append(value)
            case let name: headers[name] = headers[name].map { "\($0), \(value)" } ?? value
            }
        }
    }
}
